{{- $name := include "meshwright-installer.name" . }}
{{- $credentials := .Values.credentials }}
{{- $given := compact (list $credentials.certificate $credentials.token $credentials.serviceAccountAudience) }}
{{- if gt (len $given) 1 }}{{ fail "credentials has more than one: Meshwright takes only one of them" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: { type: Recreate } # two installers would do the same work
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "meshwright.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- include "meshwright.strings" . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: true
      {{- include "meshwright.pod" . | nindent 6 }}
      containers:
        - name: installer
          {{- include "meshwright.container" . | nindent 10 }}
          args:
            - install
            - {{ .Values.cluster | quote }}
            - --server={{ .Values.server }}
            - --channel={{ .Values.channel }}
            {{- if .Values.serverCA }}
            - --ca-file=/etc/meshwright/server/ca.crt
            {{- end }}
            {{- if .Values.verifyKey }}
            - --verify-key=/etc/meshwright/signing/signing.pub
            {{- end }}
            {{- if $credentials.certificate }}
            - --cert-file=/etc/meshwright/credentials/tls.crt
            - --key-file=/etc/meshwright/credentials/tls.key
            {{- else if $given }}
            - --token-file=/etc/meshwright/credentials/token
            {{- end }}
            {{- if .Values.clusterConfiguration }}
            - --cluster-configuration=/etc/meshwright/cluster/cluster.yaml
            {{- end }}
            - --http-addr=:15020
            {{- include "meshwright.flags" .Values.settings | indent 12 }}
          {{- if .Values.env }}
          env: {{- include "meshwright.env" . | indent 12 }}
          {{- end }}
          ports:
            - { name: http, containerPort: 15020 }
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
          {{- if or .Values.serverCA .Values.verifyKey $given .Values.clusterConfiguration }}
          volumeMounts:
            {{- if .Values.serverCA }}
            - { name: server, mountPath: /etc/meshwright/server, readOnly: true }
            {{- end }}
            {{- if .Values.verifyKey }}
            - { name: signing, mountPath: /etc/meshwright/signing, readOnly: true }
            {{- end }}
            {{- if $given }}
            - { name: credentials, mountPath: /etc/meshwright/credentials, readOnly: true }
            {{- end }}
            {{- if .Values.clusterConfiguration }}
            - { name: cluster, mountPath: /etc/meshwright/cluster, readOnly: true }
            {{- end }}
          {{- end }}
      {{- if or .Values.serverCA .Values.verifyKey $given .Values.clusterConfiguration }}
      volumes:
        {{- if .Values.serverCA }}
        - name: server
          secret:
            secretName: {{ .Values.serverCA }}
            defaultMode: 0440
            items: [{ key: ca.crt, path: ca.crt }]
        {{- end }}
        {{- if .Values.verifyKey }}
        - name: signing
          secret: { secretName: {{ .Values.verifyKey }}, defaultMode: 0440, items: [{ key: signing.pub, path: signing.pub }] }
        {{- end }}
        {{- if $credentials.serviceAccountAudience }}
        - name: credentials
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600, audience: {{ $credentials.serviceAccountAudience | quote }} }
        {{- else if $given }}
        - name: credentials
          secret: { secretName: {{ first $given }}, defaultMode: 0440 }
        {{- end }}
        {{- if .Values.clusterConfiguration }}
        - name: cluster
          configMap: { name: {{ $name }}-cluster }
        {{- end }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
