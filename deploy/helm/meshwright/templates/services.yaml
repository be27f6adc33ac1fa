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
  type: {{ .Values.rest.service.type }}
  {{- if ne .Values.rest.service.type "ClusterIP" }}
  externalTrafficPolicy: Local # preserves the client's source address, which the NetworkPolicy needs
  {{- end }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: rest, port: 9018, targetPort: rest, appProtocol: https }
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
  type: {{ .Values.xds.service.type }}
  # A node without a leader is not ready, but still serves agents. A node that may be out of date
  # sends an istiod nothing, and closes the connection so that the client tries another node.
  publishNotReadyAddresses: true
  {{- if ne .Values.xds.service.type "ClusterIP" }}
  externalTrafficPolicy: Local # preserves the client's source address, which the NetworkPolicy needs
  {{- end }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: xds-tls, port: {{ .Values.xds.port }}, targetPort: xds-tls }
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
