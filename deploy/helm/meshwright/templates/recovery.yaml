{{- with .Values.recovery.pod }}
apiVersion: v1
kind: Pod
metadata:
  # A pod's arguments are immutable, so the inspection pod and the recovery pod have different names.
  name: {{ . }}-{{ if $.Values.recovery.confirm }}recover{{ else }}inspect{{ end }}
  # This pod doesn't have the nodes' labels, so the Services and the PodDisruptionBudget don't select it.
  labels: {{- include "meshwright.strings" (merge (dict "app.kubernetes.io/name" "meshwright-recovery") (include "meshwright.labels" $ | fromYaml) $.Values.podLabels) | nindent 4 }}
  {{- with $.Values.podAnnotations }}
  annotations: {{- include "meshwright.strings" . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "meshwright.pod" $ | nindent 2 }}
  # A node locks its data directory, so this pod waits until the node has stopped.
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "meshwright.selector" $ | nindent 14 }}
  containers:
    - name: recover
      {{- include "meshwright.container" $ | nindent 6 }}
      args:
        - admin
        - recover
        - --config=/etc/meshwright/settings/server.yaml
        {{- if $.Values.recovery.confirm }}
        - --yes
        {{- end }}
      {{- if $.Values.env }}
      env: {{- include "meshwright.env" $ | indent 8 }}
      {{- end }}
      volumeMounts:
        - { name: data, mountPath: /var/lib/meshwright }
        - { name: settings, mountPath: /etc/meshwright/settings, readOnly: true }
        {{- if $.Values.encryptionKeys }}
        - { name: encryption, mountPath: /etc/meshwright/encryption, readOnly: true }
        {{- end }}
        {{- with $.Values.volumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-{{ . }} }
    - name: settings
      configMap: { name: {{ include "meshwright.name" $ }} }
    {{- with $.Values.encryptionKeys }}
    - name: encryption
      secret: { secretName: {{ . }}, defaultMode: 0440, items: [{ key: keys, path: keys }] }
    {{- end }}
    {{- with $.Values.volumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
