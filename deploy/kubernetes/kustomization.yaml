# Three nodes with authentication; docs/operating/kubernetes.md describes the Secret that they need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - pod-disruption-budget.yaml
images:
  - name: ridgeline
    newTag: latest
