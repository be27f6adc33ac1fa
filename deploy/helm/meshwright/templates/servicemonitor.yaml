{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "meshwright.name" . }}
{{- /* Without honorLabels, the Operator's label "service" would replace the name of a failing service. */}}
{{- $endpoint := dict "port" "rest" "scheme" "https" "honorLabels" true }}
{{- $secret := .Values.serviceMonitor.certificate }}
{{- if and .Values.tls.certManager (not .Values.tls.server) (not .Values.tls.clients) }}
{{- $secret = $secret | default (printf "%s-metrics" $name) }}
{{- end }}
{{- if $secret }}
{{- $_ := set $endpoint "tlsConfig" (dict
  "serverName" (printf "%s.%s.svc" $name .Release.Namespace)
  "ca" (dict "secret" (dict "name" $secret "key" "ca.crt"))
  "cert" (dict "secret" (dict "name" $secret "key" "tls.crt"))
  "keySecret" (dict "name" $secret "key" "tls.key")) }}
{{- end }}
{{- $endpoint = mergeOverwrite $endpoint .Values.serviceMonitor.endpoint }}
{{- $tls := $endpoint.tlsConfig | default dict }}
{{- $hasToken := or $endpoint.authorization $endpoint.oauth2 $endpoint.bearerTokenSecret $endpoint.bearerTokenFile }}
{{- if not (or $tls.cert $tls.certFile $hasToken) }}
{{- fail "Prometheus needs a credential: run `meshwright admin issue DIRECTORY prometheus --role viewer --project '*'`, store its files in a Secret, and name that Secret in serviceMonitor.certificate; see `meshwright help tasks/monitoring`" }}
{{- end }}
{{- if not (or $tls.serverName $tls.insecureSkipVerify) }}
{{- fail "Prometheus can't verify the hub's certificate at a pod's address: set serverName and ca in serviceMonitor.endpoint.tlsConfig" }}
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
    - {{- toYaml $endpoint | nindent 6 }}
{{- end }}
