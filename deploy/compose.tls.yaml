# Adds encryption to compose.yaml; see docs/operating/containers.md.
#   docker compose -f deploy/compose.yaml -f deploy/compose.tls.yaml up -d
x-node: &node
  depends_on:
    certificate:
      condition: service_completed_successfully
  environment:
    RIDGELINE_TLS_CERTIFICATE: /secrets/tls.pem
    RIDGELINE_TLS_KEY: /secrets/tls.pem
    RIDGELINE_CONSOLE_CA: /secrets/ca.pem
    # For commands that run in the container.
    RIDGELINE_CA: /secrets/ca.pem

services:
  # Creates one certificate for localhost, once. The key of its authority ends with this container.
  certificate:
    image: ridgeline
    user: root
    volumes: ["secrets:/secrets"]
    entrypoint: [bash, -euc]
    command:
      - |
        if [ -e /secrets/tls.pem ]; then exit; fi
        ridgeline cluster init --nodes all=localhost /tmp/new > /dev/null
        chown -R 10001:10001 /tmp/new
        chmod 600 /tmp/new/ca.pem /tmp/new/all/conf/tls.pem
        cp -p /tmp/new/ca.pem /tmp/new/all/conf/tls.pem /secrets
        rm -r /tmp/new

  n1: *node
  n2: *node
  n3: *node
