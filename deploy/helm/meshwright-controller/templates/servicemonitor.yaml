{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "meshwright-controller.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-metrics
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 15021, targetPort: http }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.strings" (merge (include "meshwright.labels" . | fromYaml) .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  endpoints:
    - { port: http, honorLabels: true } # the label "namespace" is the IntentSet's, not the pod's
{{- end }}
