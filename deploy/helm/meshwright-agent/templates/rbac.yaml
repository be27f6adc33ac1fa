{{- if ne .Values.permissions "none" }}
{{- $name := include "meshwright-agent.name" . }}
{{- /* ClusterRoles are cluster-scoped, so their names include the namespace. */}}
{{- $global := printf "%s-%s" .Release.Namespace $name }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $global }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
rules:
  # The agent applies these kinds.
  - apiGroups: [""]
    resources: [namespaces] # never deleted
    verbs: [get, list, watch, create, patch]
  - apiGroups: [""]
    resources: [services]
    verbs: &all [get, list, watch, create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: *all
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: *all
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, httproutes, grpcroutes, tlsroutes, tcproutes, referencegrants]
    verbs: *all
  - apiGroups: [externaldns.k8s.io]
    resources: [dnsendpoints]
    verbs: *all
  - apiGroups: [security.istio.io]
    resources: [peerauthentications, requestauthentications, authorizationpolicies]
    verbs: *all
  - apiGroups: [networking.istio.io]
    resources: [envoyfilters] # policies that match paths depend on an EnvoyFilter
    verbs: *all
  {{- if eq .Values.permissions "all" }}
  - apiGroups: [networking.istio.io]
    resources: [serviceentries, workloadentries, workloadgroups, destinationrules, gateways, virtualservices, sidecars, proxyconfigs]
    verbs: *all
  - apiGroups: [telemetry.istio.io]
    resources: [telemetries]
    verbs: *all
  - apiGroups: [extensions.istio.io]
    resources: [wasmplugins, trafficextensions]
    verbs: *all
  {{- else if eq .Values.permissions "ambient" }}
  - apiGroups: [networking.istio.io]
    resources: [serviceentries, workloadentries, virtualservices]
    verbs: *all
  {{- end }}
  # The agent reads the cluster's facts from these kinds, and from namespaces and services.
  - apiGroups: [""]
    resources: [pods, nodes]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [replicasets, statefulsets, daemonsets] # only while a service has no pods
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [istio-ca-root-cert]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $global }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $global }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" . }}, namespace: {{ .Release.Namespace }} }]
---
# Grants access to the ConfigMap that records the installed objects.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create] # a rule with resourceNames can't grant create
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [meshwright-installer]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ include "meshwright.serviceAccountName" . }}, namespace: {{ .Release.Namespace }} }]
{{- end }}
