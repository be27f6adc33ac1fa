{{- if and .Values.istiods.readBack (not (include "meshwright-agent.watchesPods" .)) }}
# This headless Service lets an agent that can't watch pods discover every istiod pod. Istio's own Service
# routes to a random pod.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "meshwright-agent.name" . }}-istiods
  namespace: {{ .Values.istiods.namespace | default .Release.Namespace }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    networking.istio.io/exportTo: "." # proxies in other namespaces don't need this Service
spec:
  clusterIP: None
  publishNotReadyAddresses: true # an istiod that is not ready still serves its connected proxies
  selector: {{- toYaml .Values.istiods.podLabels | nindent 4 }}
  ports:
    - { name: http-monitoring, port: 15014 }
{{- end }}
