{{- /*
Templates for the values that all Meshwright charts share. Each chart contains a copy of this
file, so that it can be installed without dependencies. A test checks that the copies are identical.
*/}}

{{- define "meshwright.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "meshwright.labels" -}}
{{ include "meshwright.selector" . }}
app.kubernetes.io/version: {{ include "meshwright.tag" . | trunc 63 | trimAll "._-" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{- /* Formats a value as a string. Helm reads 1000000 from a file as a float, which toString prints as 1e+06. */}}
{{- define "meshwright.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- /* Formats a map's values as strings. Helm reads `--set podLabels.version=1` as a number. */}}
{{- define "meshwright.strings" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}{{ $_ := set $strings $key (include "meshwright.text" $value) }}{{ end }}
{{- toYaml $strings }}
{{- end }}

{{- define "meshwright.tag" -}}
{{- include "meshwright.text" .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* A pod's labels. podLabels can't override the selector labels. */}}
{{- define "meshwright.podLabels" -}}
{{- include "meshwright.strings" (merge (include "meshwright.selector" . | fromYaml) .Values.podLabels) }}
{{- end }}

{{- define "meshwright.serviceAccountName" -}}
{{- $account := .Values.serviceAccount }}
{{- if $account.create }}{{ $account.name | default (include (printf "%s.name" .Chart.Name) .) }}
{{- else }}{{ required "serviceAccount.name must name a ServiceAccount, because serviceAccount.create is false" $account.name }}
{{- end }}
{{- end }}

{{- define "meshwright.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "meshwright.serviceAccountName" . }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- include "meshwright.strings" . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The common fields of a PodSpec. */}}
{{- define "meshwright.pod" -}}
serviceAccountName: {{ include "meshwright.serviceAccountName" . }}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- include "meshwright.strings" . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end }}

{{- /* The common fields of a Container. */}}
{{- define "meshwright.container" -}}
image: "{{ .Values.image.repository }}:{{ include "meshwright.tag" . }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
resources: {{- toYaml .Values.resources | nindent 2 }}
{{- end }}

{{- /* The items of `env`, with their values formatted as strings. */}}
{{- define "meshwright.env" -}}
{{- range .Values.env }}
{{- $variable := deepCopy . }}
{{- if hasKey . "value" }}{{ $_ := set $variable "value" (include "meshwright.text" .value) }}{{ end }}
- {{ toJson $variable }}
{{- end }}
{{- end }}

{{- /* Formats a map of settings as the items of `args`. */}}
{{- define "meshwright.flags" -}}
{{- range $name, $value := . }}
- {{ printf "--%s=%s" $name (kindIs "slice" $value | ternary (join "," $value) (include "meshwright.text" $value)) | quote }}
{{- end }}
{{- end }}
