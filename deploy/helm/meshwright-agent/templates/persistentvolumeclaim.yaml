{{- if .Values.storage.persistent }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "meshwright-agent.name" . }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep # a reinstalled agent keeps its certificate
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.storage.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources: { requests: { storage: {{ .Values.storage.size }} } }
{{- end }}
