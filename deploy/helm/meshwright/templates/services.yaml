{{- $name := include "meshwright.name" . }}
# The Service for the REST API. It routes only to nodes that accept writes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  {{- with .Values.rest.service.annotations }}
  annotations: {{- include "meshwright.strings" . | nindent 4 }}
  {{- end }}
spec:
  {{- include "meshwright.exposure" (list .Values.rest.service .Values.networkPolicy.rest) | nindent 2 }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - name: rest
      port: {{ .Values.rest.port }}
      targetPort: rest
      appProtocol: https
      {{- with .Values.rest.service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
---
# The Service for xDS clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-xds
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  {{- with .Values.xds.service.annotations }}
  annotations: {{- include "meshwright.strings" . | nindent 4 }}
  {{- end }}
spec:
  {{- include "meshwright.exposure" (list .Values.xds.service .Values.networkPolicy.xds) | nindent 2 }}
  # A node without a leader is not ready, but still serves agents. A node that may be out of date
  # sends an istiod nothing, and closes the connection so that the client tries another node.
  publishNotReadyAddresses: true
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - name: xds-tls
      port: {{ .Values.xds.port }}
      targetPort: xds-tls
      {{- with .Values.xds.service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- if .Values.xds.plaintext }}
    - { name: xds, port: 15010, targetPort: xds }
    {{- end }}
---
# This headless Service provides the DNS names that the members use to find each other before they are
# ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: raft, port: 9019, targetPort: raft }
