{{- $name := include "meshwright-agent.name" . }}
{{- $port := include "meshwright-agent.port" . | fromYaml }}
# The Service for xDS clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: {{ $port.name }}, port: {{ $port.port }}, targetPort: {{ $port.name }} }
{{- if .Values.serviceMonitor.enabled }}
---
# The Service that Prometheus scrapes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-metrics
  labels:
    {{- include "meshwright.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true # lets Prometheus alert on an agent that does not become ready
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 15020, targetPort: http }
{{- end }}
