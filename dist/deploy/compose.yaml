# Three nodes on one machine, with logins and TLS; see docs/operating/containers.md.
#   docker build -t ridgeline . && docker compose -f dist/deploy/compose.yaml up -d
name: ridgeline

x-node: &node
  image: ridgeline
  depends_on:
    setup:
      condition: service_completed_successfully
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m
  restart: unless-stopped
  stop_grace_period: 1m

x-settings: &settings
  RIDGELINE_HEAP: 192m
  RIDGELINE_AUTH_USERS: /secrets/users.properties
  RIDGELINE_TLS_CERTIFICATE: /secrets/tls.pem
  RIDGELINE_TLS_KEY: /secrets/tls.pem
  RIDGELINE_TLS_MESH: ${RIDGELINE_TLS_MESH:-false}
  RIDGELINE_CONSOLE_CA: /secrets/ca.pem
  # For commands that run in the container.
  RIDGELINE_CA: /secrets/ca.pem
  RIDGELINE_TRANSPORT_TYPE: libp2p
  RIDGELINE_TOPOLOGY_TYPE: gossip
  RIDGELINE_TOPOLOGY_GOSSIP_CLUSTER_KEY_FILE: /secrets/cluster.key
  RIDGELINE_TOPOLOGY_GOSSIP_FOUNDERS: 3
  RIDGELINE_TOPOLOGY_GOSSIP_SEEDS: n1:4002,n2:4002,n3:4002

services:
  # Creates the cluster key, a user with its token, and a certificate for localhost, once. The key of the authority is not kept.
  setup:
    image: ridgeline
    user: root
    volumes: ["secrets:/secrets"]
    environment:
      RIDGELINE_AUTH_USERS: /secrets/users.properties
    entrypoint: [bash, -euc]
    command:
      - |
        cd /secrets
        umask 077
        if [ ! -e cluster.key ]; then
          ridgeline user add admin --role admin > admin.token
          head -c 32 /dev/urandom | base64 > cluster.key
        fi
        if [ ! -e tls.pem ]; then
          ridgeline cluster init --nodes all=localhost /tmp/new > /dev/null
          cp /tmp/new/ca.pem /tmp/new/all/conf/tls.pem .
          rm -r /tmp/new
        fi
        chown 10001:10001 . *

  n1:
    <<: *node
    environment:
      <<: *settings
      RIDGELINE_NODE: n1
      RIDGELINE_ADVERTISE: localhost:8081
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE: /dns/n1/tcp/4001
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE_GOSSIP: n1:4002
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/data", "secrets:/secrets:ro"]

  n2:
    <<: *node
    environment:
      <<: *settings
      RIDGELINE_NODE: n2
      RIDGELINE_ADVERTISE: localhost:8082
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE: /dns/n2/tcp/4001
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE_GOSSIP: n2:4002
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/data", "secrets:/secrets:ro"]

  n3:
    <<: *node
    environment:
      <<: *settings
      RIDGELINE_NODE: n3
      RIDGELINE_ADVERTISE: localhost:8083
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE: /dns/n3/tcp/4001
      RIDGELINE_TOPOLOGY_GOSSIP_ADVERTISE_GOSSIP: n3:4002
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/data", "secrets:/secrets:ro"]

volumes:
  secrets:
  n1:
  n2:
  n3:
