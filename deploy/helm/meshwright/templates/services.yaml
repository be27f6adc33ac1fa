{{- $name := include "meshwright.name" . }}
# The REST API, on the nodes that accept writes.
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
  externalTrafficPolicy: Local # keeps the caller's address, which the NetworkPolicy needs
  {{- end }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: rest, port: 9018, targetPort: rest, appProtocol: https }
---
# For istiods.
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
  # A node without a leader is not ready, but still serves clusters. A node that has not caught up
  # since its start sends nothing, and closes the connection so that the client tries another node.
  publishNotReadyAddresses: true
  {{- if ne .Values.xds.service.type "ClusterIP" }}
  externalTrafficPolicy: Local # keeps the caller's address, which the NetworkPolicy needs
  {{- end }}
  selector: {{- include "meshwright.selector" . | nindent 4 }}
  ports:
    - { name: xds-tls, port: 15012, targetPort: xds-tls }
    {{- if .Values.xds.plaintext }}
    - { name: xds, port: 15010, targetPort: xds }
    {{- end }}
---
# Names for the members, by which they find each other before they are ready.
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
