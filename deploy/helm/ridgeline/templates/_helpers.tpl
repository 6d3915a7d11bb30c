{{/* The same label as in deploy/kubernetes, if the release is named ridgeline. */}}
{{- define "ridgeline.label" -}}
app.kubernetes.io/name: {{ .Release.Name | quote }}
{{- end }}

{{- define "ridgeline.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{/* What the pods of nodes and of backups have in common. */}}
{{- define "ridgeline.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "ridgeline.restrictions" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "ridgeline.antiAffinityTerm" -}}
topologyKey: {{ index . 1 }}
labelSelector:
  matchLabels:
    {{- include "ridgeline.label" (index . 0) | nindent 4 }}
{{- end }}
