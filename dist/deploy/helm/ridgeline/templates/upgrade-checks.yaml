{{- /* Refuses upgrades before Helm changes anything. Lookups find nothing in "helm template". */}}
{{- $name := include "ridgeline.name" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $nodes := int $.Values.nodes }}
{{- if and (lt $nodes (int .spec.replicas)) (ne (dig "annotations" "ridgeline/scale-down-to" "" .metadata) (toString $nodes)) }}
{{- fail (printf "this would delete Ridgeline nodes; set nodes=%d, or remove them from the cluster first (docs/operating/kubernetes.md#remove-nodes)" (int .spec.replicas)) }}
{{- end }}
{{- /* A policy that this upgrade creates comes too late for the first pod. */}}
{{- if and (not $.Values.manualRollout) (lt (int .status.readyReplicas) (int .spec.replicas)) }}
{{- if not (lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" (include "ridgeline.policy" $)) }}
{{- fail "a Ridgeline node is not ready, so the majority may need all others; repair it first, or set manualRollout=true" }}
{{- end }}
{{- end }}
{{- else }}
{{- /* Under another name, the nodes would get new volumes. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if eq (first .spec.template.spec.containers).name "ridgeline" }}
{{- fail (printf "the Ridgeline nodes of this release are named %s; keep that with fullnameOverride=%[1]s" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
