{{- $name := include "meshwright-controller.name" . }}
{{- /* ClusterRoles are cluster-scoped, so their names include the namespace. */}}
{{- $global := printf "%s-%s" .Release.Namespace $name }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $global }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
rules:
  - apiGroups: [meshwright.io]
    resources: [intentsets]
    verbs: [get, list, watch]
  - apiGroups: [meshwright.io]
    resources: [intentsets/status]
    verbs: [patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $global }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $global }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" . }}, namespace: {{ .Release.Namespace }} }]
---
# Grants what leader election needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create] # a rule with resourceNames can't grant create
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [meshwright-controller]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" . }}, namespace: {{ .Release.Namespace }} }]
