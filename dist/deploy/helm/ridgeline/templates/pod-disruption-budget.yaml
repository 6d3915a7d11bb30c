# Three replicas tolerate the loss of one node.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ridgeline.name" . }}
  labels:
    {{ include "ridgeline.label" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{ include "ridgeline.label" . }}
