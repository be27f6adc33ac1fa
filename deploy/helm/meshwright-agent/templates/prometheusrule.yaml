{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "meshwright-agent.name" . }}
  labels: {{- include "meshwright.strings" (merge (include "meshwright.labels" . | fromYaml) .Values.prometheusRule.labels) | nindent 4 }}
spec:
  {{- .Files.Get "rules.yaml" | nindent 2 }}
{{- end }}
