{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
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
      {{- if .Values.tls.secret }}
      scheme: https
      tlsConfig:
        # Prometheus connects to the address of each pod, which the certificate does not name.
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca:
          secret:
            name: {{ .Values.tls.secret | quote }}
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
  name: {{ .Release.Name }}
  labels: {{- merge (include "ridgeline.label" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec: {{- .Files.Get "alerts.yml" | required "the chart lacks alerts.yml, a link to deploy/prometheus/alerts.yml" | nindent 2 }}
{{- end }}
