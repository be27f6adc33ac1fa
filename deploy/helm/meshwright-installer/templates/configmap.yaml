{{- with .Values.clusterConfiguration }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "meshwright-installer.name" $ }}-cluster # the installer itself creates meshwright-installer
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
data:
  cluster.yaml: |
    spec: {{- toYaml . | nindent 6 }}
{{- end }}
