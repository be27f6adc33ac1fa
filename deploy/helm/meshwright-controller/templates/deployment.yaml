{{- $name := include "meshwright-controller.name" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "meshwright.podLabels" . | nindent 8 }}
        # Keep the controller out of the mesh, so that a bad intent can't block the commit that corrects it.
        sidecar.istio.io/inject: "false"
        istio.io/dataplane-mode: none
      {{- /* The controller reads the hub's CAs only when it starts. */}}
      annotations: {{- include "meshwright.strings" (merge (dict "checksum/hub-ca" (sha256sum .Values.hubCA)) .Values.podAnnotations) | nindent 8 }}
    spec:
      automountServiceAccountToken: true
      {{- include "meshwright.pod" . | nindent 6 }}
      containers:
        - name: controller
          {{- include "meshwright.container" . | nindent 10 }}
          command: [meshwright-controller]
          args:
            {{- include "meshwright.flags" (include "meshwright-controller.settings" . | fromYaml) | indent 12 }}
          {{- if .Values.env }}
          env:
            {{- include "meshwright.env" . | indent 12 }}
          {{- end }}
          ports:
            - { name: http, containerPort: 15021 }
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          {{- if .Values.hubCA }}
          volumeMounts:
            - { name: hub, mountPath: /etc/meshwright/hub, readOnly: true }
      volumes:
        - { name: hub, configMap: { name: {{ $name }} } }
          {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
