# Three nodes with logins and TLS; docs/operating/kubernetes.md describes the Secrets that they need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - pod-disruption-budget.yaml
  - majority-policy.yaml
images:
  - name: ridgeline
    newTag: latest
