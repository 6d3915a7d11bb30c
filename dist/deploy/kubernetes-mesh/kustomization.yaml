# The nodes of ../kubernetes, which also accept connections without TLS; see docs/operating/tls.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
patches:
  - path: statefulset.yaml
