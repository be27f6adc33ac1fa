{{- $name := printf "%s-%s-tokens" .Release.Namespace (include "meshwright-controller.name" .) }}
{{- range $namespace, $accounts := .Values.serviceAccounts }}
{{- /* A rule with empty resourceNames would cover all of the namespace's accounts. */}}
{{- if $accounts }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote $namespace }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: {{ toJson $accounts }}
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote $namespace }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" $ }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
