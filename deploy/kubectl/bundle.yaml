# The ApplySet parent, which tracks the objects that kubectl has applied. The label is a hash of the name and the kind.
apiVersion: meshwright.io/v1
kind: Bundle
metadata:
  name: mesh
  labels:
    applyset.kubernetes.io/id: applyset-5oUbtUvTdqd5YiMlhCh5qHaS4_pcmUHXio6xCHbWi84-v1
  annotations:
    applyset.kubernetes.io/tooling: kubectl/v1.36
    applyset.kubernetes.io/contains-group-kinds: ""
