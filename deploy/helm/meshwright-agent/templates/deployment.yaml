{{- $name := include "meshwright-agent.name" . }}
{{- $port := include "meshwright-agent.port" . | fromYaml }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: { type: Recreate } # only one agent at a time may write the state
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "meshwright.podLabels" . | nindent 8 }}
        # Keep the agent out of the mesh: a proxy can't start without istiod, and istiod can't start without the
        # agent.
        sidecar.istio.io/inject: "false"
        istio.io/dataplane-mode: none
      {{- with .Values.podAnnotations }}
      annotations: {{- include "meshwright.strings" . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: true
      {{- include "meshwright.pod" . | nindent 6 }}
      {{- with include "meshwright-agent.priorityClass" . }}
      priorityClassName: {{ . }}
      {{- end }}
      containers:
        - name: agent
          {{- include "meshwright.container" . | nindent 10 }}
          args:
            - agent
            {{- include "meshwright.flags" (include "meshwright-agent.settings" . | fromYaml) | indent 12 }}
          {{- if .Values.env }}
          env:
            {{- include "meshwright.env" . | indent 12 }}
          {{- end }}
          ports:
            - { name: {{ $port.name }}, containerPort: {{ $port.port }} }
            - { name: http, containerPort: 15020 }
            {{- with include "meshwright-agent.failedCallsPort" . }}
            - { name: failed-calls, containerPort: {{ . }} }
            {{- end }}
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            {{- if .Values.istiods.readBack }}
            - { name: istiod, mountPath: /etc/meshwright/istiod, readOnly: true }
            {{- end }}
            {{- if .Values.joinToken }}
            - { name: join, mountPath: /etc/meshwright/join, readOnly: true }
            {{- end }}
            {{- if .Values.certificate }}
            - { name: certificate, mountPath: /etc/meshwright/certificate, readOnly: true }
            {{- end }}
      volumes:
        {{- if .Values.istiods.readBack }}
        - name: istiod
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600, audience: istio-ca }
        {{- end }}
        {{- if .Values.joinToken }}
        - name: join
          secret: { secretName: {{ .Values.joinToken }}, defaultMode: 0440, optional: true }
        {{- end }}
        {{- if .Values.certificate }}
        - name: certificate
          secret: { secretName: {{ .Values.certificate }}, defaultMode: 0440 }
        {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
