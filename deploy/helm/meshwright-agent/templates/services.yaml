{{- $name := include "meshwright-agent.name" . }}
{{- $port := include "meshwright-agent.port" . | fromYaml }}
# The Service for xDS clients and for reports of failed calls. The agent identifies a reporting pod by its
# address, which a ClusterIP Service preserves.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: {{ $port.name }}, port: {{ $port.port }}, targetPort: {{ $port.name }} }
    {{- with include "meshwright-agent.failedCallsPort" . }}
    # With the name of an HTTP protocol, sidecars would intercept this port on all addresses.
    - { name: tcp-failed-calls, port: {{ . }}, targetPort: failed-calls }
    {{- end }}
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
