{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "meshwright-agent.name" . }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: {{ (include "meshwright-agent.port" . | fromYaml).name }} }]
      {{- with .Values.networkPolicy.xds }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{ port: http }]
      {{- with .Values.networkPolicy.http }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if include "meshwright-agent.failedCallsPort" . }}
    - ports: [{ port: failed-calls }]
      {{- with .Values.networkPolicy.failedCalls }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
