{{- define "meshwright.name" -}}
{{- if contains "meshwright" .Release.Name }}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{ else }}{{ .Release.Name | trunc 29 | trimSuffix "-" }}-meshwright{{ end }}
{{- end }}

{{- /* The DNS domain that contains a name for each pod, whether or not the pod is ready. */}}
{{- define "meshwright.members" -}}
{{ include "meshwright.name" . }}-members.{{ .Release.Namespace }}.svc
{{- end }}

{{- /* The names of the certificate Secrets. If "clients" is empty, callers authenticate only with tokens. */}}
{{- define "meshwright.secrets" -}}
{{- $name := include "meshwright.name" . }}
{{- $tls := .Values.tls }}
{{- if $tls.certManager }}
members: {{ $tls.members | default (printf "%s-members" $name) }}
server: {{ $tls.server | default (printf "%s-server" $name) }}
clients: {{ $tls.clients | default (printf "%s-admin" $name) }}
{{- else }}
members: {{ required "tls.members must name a Secret, because tls.certManager is false" $tls.members }}
server: {{ required "tls.server must name a Secret, because tls.certManager is false" $tls.server }}
clients: {{ $tls.clients | quote }}
{{- if not (or $tls.clients (index .Values.settings "oidc-issuer")) }}
{{- fail "callers need credentials: specify a Secret in tls.clients, or set settings.oidc-issuer" }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The node's settings file. */}}
{{- define "meshwright.settings" -}}
{{- $secrets := include "meshwright.secrets" . | fromYaml }}
{{- /* List each pod individually. The Service's DNS name omits pods that aren't running, and those pods may hold the store. */}}
{{- $join := list }}
{{- range until (int .Values.replicas) }}
{{- $join = append $join (printf "%s-%d.%s:9019" (include "meshwright.name" $) . (include "meshwright.members" $)) }}
{{- end }}
{{- $s := dict
  "data-dir" "/var/lib/meshwright"
  "raft-addr" ":9019"
  "join" $join
  "bootstrap-expect" (int .Values.replicas)
  "raft-cert" "/etc/meshwright/members/tls.crt"
  "raft-key" "/etc/meshwright/members/tls.key"
  "raft-ca" "/etc/meshwright/members/ca.crt"
  "rest-addr" ":9018"
  "rest-cert" "/etc/meshwright/server/tls.crt"
  "rest-key" "/etc/meshwright/server/tls.key"
  "xds-tls-addr" ":15012"
  "xds-cert" "/etc/meshwright/server/tls.crt"
  "xds-key" "/etc/meshwright/server/tls.key" }}
{{- if $secrets.clients }}
{{- $_ := set $s "rest-client-ca" "/etc/meshwright/clients/ca.crt" }}
{{- $_ := set $s "xds-client-ca" "/etc/meshwright/clients/ca.crt" }}
{{- end }}
{{- if and .Values.tls.certManager (not .Values.tls.clients) }}{{ $_ := set $s "admin" "admin" }}{{ end }}
{{- if .Values.encryptionKeys }}{{ $_ := set $s "encryption-key-file" "/etc/meshwright/encryption/keys" }}{{ end }}
{{- if .Values.backups.enabled }}
{{- if eq (empty .Values.backups.volume) (empty .Values.backups.className) }}
{{- fail "the hub needs backups: set either backups.className to a storage class that supports ReadWriteMany, or backups.volume to a volume that all pods can write to; or set backups.enabled=false to run without scheduled backups" }}
{{- end }}
{{- $_ := set $s "backup-dir" "/var/backups/meshwright" }}
{{- end }}
{{- if .Values.xds.plaintext }}
{{- $_ := set $s "insecure" "plaintext-xds" }}
{{- $_ := set $s "xds-addr" ":15010" }}
{{- end }}
{{- mergeOverwrite $s .Values.settings | toYaml }}
{{- end }}
