# The nodes of ../kubernetes with encryption; docs/operating/kubernetes.md describes the Secret that they need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
patches:
  - path: statefulset.yaml
