{{- $name := include "meshwright.name" . }}
{{- $secrets := include "meshwright.secrets" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "meshwright.labels" . | nindent 4 }}
spec:
  replicas: {{ if .Values.recovery.pod }}0{{ else }}{{ .Values.replicas }}{{ end }}
  serviceName: {{ $name }}-members
  # New nodes bootstrap the store together, so no node becomes ready until the others are running. Updates
  # still replace the pods one at a time, and wait for each pod to become ready.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "meshwright.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "meshwright.podLabels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include "meshwright.settings" . | sha256sum }}
        {{- with .Values.podAnnotations }}{{ include "meshwright.strings" . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      {{- include "meshwright.pod" . | nindent 6 }}
      # preStop takes 5 s. Then the node transfers leadership and stops, which takes a second,
      # or longer if its disk stalls.
      terminationGracePeriodSeconds: 60
      containers:
        - name: server
          {{- include "meshwright.container" . | nindent 10 }}
          args:
            - server
            - --config=/etc/meshwright/settings/server.yaml
            - --advertise-addr=$(POD_NAME).{{ include "meshwright.members" . }}:9019
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- include "meshwright.env" . | indent 12 }}
          ports:
            - { name: rest, containerPort: 9018 }
            - { name: raft, containerPort: 9019 }
            - { name: xds-tls, containerPort: 15012 }
            {{- if .Values.xds.plaintext }}
            - { name: xds, containerPort: 15010 }
            {{- end }}
          # The node responds once it has read its log, which may take minutes.
          startupProbe:
            httpGet: { path: /healthz, port: rest, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 450
          livenessProbe:
            httpGet: { path: /healthz, port: rest, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
          # A node that can't accept writes is removed from the REST Service, and the PodDisruptionBudget counts it
          # as unavailable.
          readinessProbe:
            httpGet: { path: /readyz, port: rest, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep: { seconds: 5 } # gives the REST Service time to stop sending new connections
          volumeMounts:
            - { name: data, mountPath: /var/lib/meshwright }
            - { name: settings, mountPath: /etc/meshwright/settings, readOnly: true }
            - { name: members, mountPath: /etc/meshwright/members, readOnly: true }
            - { name: server, mountPath: /etc/meshwright/server, readOnly: true }
            {{- if $secrets.clients }}
            - { name: clients, mountPath: /etc/meshwright/clients, readOnly: true }
            {{- end }}
            {{- if .Values.encryptionKeys }}
            - { name: encryption, mountPath: /etc/meshwright/encryption, readOnly: true }
            {{- end }}
            {{- if .Values.backups.enabled }}
            - { name: backups, mountPath: /var/backups/meshwright }
            {{- end }}
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: settings
          configMap: { name: {{ $name }} }
        - name: members
          secret: { secretName: {{ $secrets.members }}, defaultMode: 0440 }
        - name: server
          secret: { secretName: {{ $secrets.server }}, defaultMode: 0440 }
        {{- if $secrets.clients }}
        - name: clients
          secret:
            secretName: {{ $secrets.clients }}
            defaultMode: 0440
            items: [{ key: ca.crt, path: ca.crt }]
        {{- end }}
        {{- if .Values.encryptionKeys }}
        - name: encryption
          secret:
            secretName: {{ .Values.encryptionKeys }}
            defaultMode: 0440
            items: [{ key: keys, path: keys }]
        {{- end }}
        {{- if .Values.backups.enabled }}
        - name: backups
          {{- .Values.backups.volume | default (dict "persistentVolumeClaim" (dict "claimName" (include "meshwright.backupsClaim" .))) | toYaml | nindent 10 }}
        {{- end }}
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "meshwright.selector" $ | nindent 14 }}
        {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "meshwright.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage.size }} } }
