{{- if and .Values.backups.enabled .Values.backups.className }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "meshwright.name" . }}-backups
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteMany] # any node may be the leader, which writes the backups
  storageClassName: {{ .Values.backups.className }}
  resources: { requests: { storage: {{ .Values.storage.size }} } }
{{- end }}
