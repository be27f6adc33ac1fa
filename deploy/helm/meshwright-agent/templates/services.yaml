{{- $name := include "meshwright-agent.name" . }}
{{- $port := include "meshwright-agent.port" . | fromYaml }}
# For istiods, and for the agents of other clusters.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- include "meshwright.strings" . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: Local # keeps the caller's address, which the NetworkPolicy needs
  {{- end }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: {{ $port.name }}, port: {{ $port.port }}, targetPort: {{ $port.name }} }
{{- if .Values.serviceMonitor.enabled }}
---
# For Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-metrics
  labels:
    {{- include "meshwright.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true # an alert fires when the agent does not become ready
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 15020, targetPort: http }
{{- end }}
