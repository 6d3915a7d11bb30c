{{/* The name of the resources. A parent chart has the name of the release for its own. */}}
{{- define "ridgeline.name" -}}
{{ .Values.fullnameOverride | default (contains "/charts/" .Template.BasePath | ternary (printf "%s-%s" .Release.Name .Chart.Name) .Release.Name) }}
{{- end }}

{{/* Policies belong to no namespace, so their names must have it. */}}
{{- define "ridgeline.policy" -}}
{{ include "ridgeline.name" . }}-majority.{{ .Release.Namespace }}
{{- end }}

{{/* The Secret with the certificate; empty without one. */}}
{{- define "ridgeline.tlsSecret" -}}
{{ .Values.tls.secret | default (empty .Values.tls.mesh | ternary (printf "%s-tls" (include "ridgeline.name" .)) "") }}
{{- end }}

{{/* The same label as in deploy/kubernetes, if the release is named ridgeline. */}}
{{- define "ridgeline.label" -}}
app.kubernetes.io/name: {{ include "ridgeline.name" . | quote }}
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
