{{- if not .Values.manualRollout }}
{{- /* It outlives the release: an API server can stop reading budgets for good once the last such policy is deleted. */}}
# A disruption budget binds only evictions. This policy applies it to rollouts and to 'kubectl delete pod', too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "ridgeline.policy" . }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  paramKind:
    apiVersion: policy/v1
    kind: PodDisruptionBudget
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
      - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [UPDATE]}
  matchConditions:
    - name: not-uninstalling
      expression: "!request.userInfo.username.endsWith(':generic-garbage-collector')"
  validations:
    - expression: >-
        request.operation != 'DELETE'
        || has(oldObject.metadata.deletionTimestamp)
        || !oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
        || params.status.currentHealthy > params.status.desiredHealthy
      message: another Ridgeline node is not ready, so the majority may need this one; see docs/operating/kubernetes.md
    - expression: >-
        request.operation != 'UPDATE'
        || object.spec.replicas >= oldObject.spec.replicas
        || object.spec.replicas >= 3
        && object.metadata.?annotations[?'ridgeline/scale-down-to'].orValue('') == string(object.spec.replicas)
      message: >-
        this would delete Ridgeline nodes; keep their number in your files, or remove them from the cluster first
        (docs/operating/kubernetes.md#remove-nodes)
    # The budget would count the leaving pod as a spare one.
    - expression: >-
        request.operation != 'UPDATE'
        || object.spec.replicas >= oldObject.spec.replicas
        || object.spec.template == oldObject.spec.template
      message: lower the number of Ridgeline nodes in a step of its own
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "ridgeline.policy" . }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: {{ include "ridgeline.policy" . }}
  validationActions: [Deny]
  paramRef:
    name: {{ include "ridgeline.name" . }}
    parameterNotFoundAction: Allow
  matchResources:
    objectSelector:
      matchLabels:
        {{ include "ridgeline.label" . }}
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
{{- end }}
