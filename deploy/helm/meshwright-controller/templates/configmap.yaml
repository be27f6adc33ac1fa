{{- with .Values.hubCA }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "meshwright-controller.name" $ }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
data:
  ca.pem: {{ quote . }}
{{- end }}
