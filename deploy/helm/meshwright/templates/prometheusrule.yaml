{{- if .Values.prometheusRule.enabled }}
{{- $spec := .Files.Get "rules.yaml" | fromYaml }}
{{- $names := list }}
{{- range $group := $spec.groups }}
{{- $rules := list }}
{{- range $group.rules }}
{{- $names = append $names .alert }}
{{- $override := get $.Values.prometheusRule.alerts .alert | default dict }}
{{- $_ := set .labels "severity" ($override.severity | default .labels.severity) }}
{{- if dig "enabled" true $override }}
{{- $rules = append $rules . }}
{{- end }}
{{- end }}
{{- $_ := set $group "rules" $rules }}
{{- end }}
{{- range $name, $_ := .Values.prometheusRule.alerts }}
{{- if not (has $name $names) }}
{{- fail (printf "prometheusRule.alerts: unknown alert %s: use one of %s" $name (join ", " $names)) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "meshwright.name" . }}
  labels: {{- include "meshwright.strings" (merge (include "meshwright.labels" . | fromYaml) .Values.prometheusRule.labels) | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
