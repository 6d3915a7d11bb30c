# Three replicas tolerate the loss of one node.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{ include "ridgeline.label" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{ include "ridgeline.label" . }}
