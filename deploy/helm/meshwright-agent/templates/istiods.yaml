{{- if .Values.istiods.readBack }}
# Gives the agent the address of each istiod. Istio's own Service leads to a random one.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "meshwright-agent.name" . }}-istiods
  namespace: {{ .Values.istiods.namespace | default .Release.Namespace }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    networking.istio.io/exportTo: "." # the proxies of other namespaces need not know it
spec:
  clusterIP: None
  publishNotReadyAddresses: true # an istiod that is not ready keeps the proxies that it has
  selector: {{- toYaml .Values.istiods.podLabels | nindent 4 }}
  ports:
    - { name: http-monitoring, port: 15014 }
{{- end }}
