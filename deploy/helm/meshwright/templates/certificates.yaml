{{- $name := include "meshwright.name" . }}
{{- $tls := .Values.tls }}
{{- $labels := include "meshwright.labels" . }}
{{- $issuers := list }}{{ $certificates := list }}
{{- if and $tls.certManager (not $tls.members) }}
{{- $issuers = append $issuers (printf "%s-members-ca" $name) }}
{{- $members := include "meshwright.members" . }}
{{- $certificates = append $certificates (dict "name" "members" "issuer" "members-ca" "usages" (list "server auth" "client auth") "dnsNames" (list (printf "*.%s" $members))) }}
{{- end }}
{{- if and $tls.certManager (not (and $tls.server $tls.clients)) }}
{{- $issuers = append $issuers (printf "%s-ca" $name) }}
{{- end }}
{{- if and $tls.certManager (not $tls.server) }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $names := concat (list $service (printf "%s-xds.%s.svc" $name .Release.Namespace) "localhost") $tls.hosts }}
{{- $certificates = append $certificates (dict "name" "server" "issuer" "ca" "usages" (list "server auth") "dnsNames" $names) }}
{{- end }}
{{- if and $tls.certManager (not $tls.clients) }}
{{- range list "admin" "metrics" }}
{{- $certificates = append $certificates (dict "name" . "issuer" "ca" "usages" (list "client auth") "commonName" .) }}
{{- end }}
{{- end }}
{{- if $issuers }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-selfsigned
  labels: {{- $labels | nindent 4 }}
spec:
  selfSigned: {}
{{- end }}
{{- range $issuers }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ . }}
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ . }}
  commonName: {{ . }}
  isCA: true
  duration: 87600h # ten years
  privateKey: { algorithm: ECDSA, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-selfsigned, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ . }}
  labels: {{- $labels | nindent 4 }}
spec:
  ca: { secretName: {{ . }} }
{{- end }}
{{- range $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ .name }}
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ $name }}-{{ .name }}
  {{- with .commonName }}
  commonName: {{ . }}
  {{- end }}
  {{- with .dnsNames }}
  dnsNames: {{- toYaml . | nindent 4 }}
  {{- end }}
  usages: {{- toYaml .usages | nindent 4 }}
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  issuerRef: { name: {{ $name }}-{{ .issuer }}, kind: Issuer }
{{- end }}
