{{- with include "meshwright-agent.priorityClass" . }}
# Some platforms admit system-cluster-critical only in kube-system, so the agent has a class of its own.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels: {{- include "meshwright.labels" $ | nindent 4 }}
value: 1000000000
description: Meshwright's agent, without which istiod can't start.
{{- end }}
