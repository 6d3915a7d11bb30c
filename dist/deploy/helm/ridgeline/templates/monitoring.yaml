{{- $tls := include "ridgeline.tlsSecret" . }}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "ridgeline.name" . }}
  labels: {{- merge (include "ridgeline.label" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{ include "ridgeline.label" . }}
  podMetricsEndpoints:
    - port: management
      path: /q/metrics
      interval: 15s
      authorization:
        credentials:
          name: {{ required "monitoring.enabled needs monitoring.tokenSecret" .Values.monitoring.tokenSecret | quote }}
          key: token
      {{- if $tls }}
      scheme: https
      tlsConfig:
        # Prometheus connects to the address of each pod, which the certificate does not name.
        serverName: {{ include "ridgeline.name" . }}.{{ .Release.Namespace }}.svc
        ca:
          secret:
            name: {{ $tls | quote }}
            key: ca.crt
      {{- end }}
      # The alert rules and the dashboard expect this job.
      relabelings:
        - targetLabel: job
          replacement: ridgeline
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "ridgeline.name" . }}
  labels: {{- merge (include "ridgeline.label" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec: {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
