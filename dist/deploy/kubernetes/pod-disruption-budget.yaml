# Three replicas tolerate the loss of one node.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ridgeline
  labels:
    app.kubernetes.io/name: ridgeline
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ridgeline
