{{- define "meshwright-agent.name" -}}
{{- if contains "agent" .Release.Name }}{{ .Release.Name | trunc 53 | trimSuffix "-" }}{{ else }}{{ .Release.Name | trunc 36 | trimSuffix "-" }}-meshwright-agent{{ end }}
{{- end }}

{{- /* The name and number of the port that istiod connects to. */}}
{{- define "meshwright-agent.port" -}}
{{ if .Values.certificate }}{ name: xds-tls, port: 15012 }{{ else }}{ name: xds, port: 15010 }{{ end }}
{{- end }}

{{- /* Nothing if the agent can't watch pods. */}}
{{- define "meshwright-agent.watchesPods" -}}
{{ if not (or (eq .Values.permissions "none") (get .Values.settings "relay-only")) }}true{{ end }}
{{- end }}

{{- /* The port for reports of failed calls, or nothing if the agent can't watch the pods that send them. */}}
{{- define "meshwright-agent.failedCallsPort" -}}
{{ if include "meshwright-agent.watchesPods" . }}15019{{ end }}
{{- end }}

{{- /* The agent's settings, keyed by flag name. */}}
{{- define "meshwright-agent.settings" -}}
{{- /* istiod, the kubelet and the proxies can't authenticate. The NetworkPolicy restricts access to the ports. */}}
{{- $s := dict "hub" .Values.hubs "state-secret" (printf "%s-state" (include "meshwright-agent.name" .)) "http-addr" ":15020" "insecure" (list "unauthenticated-xds" "unauthenticated-http") }}
{{- if eq .Values.permissions "none" }}
{{- $_ := set $s "relay-only" true }}
{{- else }}
{{- $_ := set $s "secret-namespaces" (prepend .Values.secretNamespaces .Release.Namespace) }}
{{- end }}
{{- with include "meshwright-agent.failedCallsPort" . }}
{{- $_ := set $s "failed-calls-addr" (printf ":%s" .) }}
{{- $_ := set $s "insecure" (append $s.insecure "unauthenticated-failed-calls") }}
{{- end }}
{{- if .Values.joinToken }}{{ $_ := set $s "join-token-file" "/etc/meshwright/join/token" }}{{ end }}
{{- if .Values.certificate }}
{{- $_ := merge $s (dict "xds-tls-addr" ":15012" "xds-cert" "/etc/meshwright/certificate/tls.crt" "xds-key" "/etc/meshwright/certificate/tls.key") }}
{{- else }}
{{- $_ := set $s "xds-addr" ":15010" }}
{{- end }}
{{- if .Values.istiods.readBack }}
{{- $namespace := .Values.istiods.namespace | default .Release.Namespace }}
{{- $_ := set $s "istiod-token-file" "/etc/meshwright/istiod/token" }}
{{- if not (include "meshwright-agent.watchesPods" .) }}
{{- $_ := set $s "istiod" (list (printf "http://%s-istiods.%s:15014" (include "meshwright-agent.name" .) $namespace)) }}
{{- else }}
{{- $labels := list }}
{{- range $key, $value := .Values.istiods.podLabels }}{{ $labels = append $labels (printf "%s=%s" $key $value) }}{{ end }}
{{- $_ := merge $s (dict "istiod-namespace" $namespace "istiod-selector" (join "," $labels)) }}
{{- end }}
{{- end }}
{{- mergeOverwrite $s .Values.settings | toYaml }}
{{- end }}

{{- /* The name of the PriorityClass that the chart creates, or nothing. */}}
{{- define "meshwright-agent.priorityClass" -}}
{{ if not (or .Values.priorityClassName (eq .Values.permissions "none")) }}meshwright-{{ .Release.Namespace }}-{{ include "meshwright-agent.name" . }}{{ end }}
{{- end }}
