{{- $name := printf "%s-%s-secrets" .Release.Namespace (include "meshwright-agent.name" .) }}
{{- $others := eq .Values.permissions "none" | ternary list .Values.secretNamespaces }}
{{- range prepend $others .Release.Namespace | uniq }}
---
# The agent applies the Secrets that intents require. In its own namespace, it also uses Secrets to store
# its state and to renew the mesh CA.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" $ }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
