{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "meshwright.name" . }}
{{- $endpoint := dict "port" "rest" "scheme" "https" }}
{{- if and .Values.tls.certManager (not .Values.tls.server) (not .Values.tls.clients) }}
{{- $secret := printf "%s-metrics" $name }}
{{- $_ := set $endpoint "tlsConfig" (dict
  "serverName" (printf "%s.%s.svc" $name .Release.Namespace)
  "ca" (dict "secret" (dict "name" $secret "key" "ca.crt"))
  "cert" (dict "secret" (dict "name" $secret "key" "tls.crt"))
  "keySecret" (dict "name" $secret "key" "tls.key")) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.strings" (merge (include "meshwright.labels" . | fromYaml) .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  endpoints:
    - {{- mergeOverwrite $endpoint .Values.serviceMonitor.endpoint | toYaml | nindent 6 }}
{{- end }}
