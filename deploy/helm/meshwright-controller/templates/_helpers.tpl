{{- define "meshwright-controller.name" -}}
{{- if contains "controller" .Release.Name }}{{ .Release.Name | trunc 53 | trimSuffix "-" }}{{ else }}{{ .Release.Name | trunc 31 | trimSuffix "-" }}-meshwright-controller{{ end }}
{{- end }}

{{- /* The controller's settings, keyed by flag name. */}}
{{- define "meshwright-controller.settings" -}}
{{- /* The kubelet and Prometheus don't authenticate. The NetworkPolicy can restrict access to the port. */}}
{{- $s := dict "server" .Values.hub "http-addr" ":15021" "insecure" (list "unauthenticated-http") }}
{{- if .Values.hubCA }}{{ $_ := set $s "ca-file" "/etc/meshwright/hub/ca.pem" }}{{ end }}
{{- mergeOverwrite $s .Values.settings | toYaml }}
{{- end }}
