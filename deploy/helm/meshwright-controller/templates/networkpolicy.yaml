{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "meshwright-controller.name" . }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: http }]
      {{- with .Values.networkPolicy.http }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
