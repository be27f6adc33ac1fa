{{- define "meshwright-installer.name" -}}
{{- if contains "installer" .Release.Name }}{{ .Release.Name | trunc 53 | trimSuffix "-" }}{{ else }}{{ .Release.Name | trunc 32 | trimSuffix "-" }}-meshwright-installer{{ end }}
{{- end }}
