{{- if and .Values.backups.enabled (not .Values.backups.volume) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "meshwright.backupsClaim" . }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [{{ .Values.backups.accessMode }}]
  {{- with .Values.backups.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources: { requests: { storage: {{ .Values.storage.size }} } }
{{- end }}
