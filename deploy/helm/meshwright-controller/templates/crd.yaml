# The definition is a template, because Helm never upgrades the files in a chart's crds folder.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: intentsets.meshwright.io
  labels: {{- include "meshwright.labels" . | nindent 4 }}
  annotations:
    # Deleting the definition would delete all IntentSets.
    helm.sh/resource-policy: keep
spec:
  group: meshwright.io
  scope: Namespaced
  names: { kind: IntentSet, listKind: IntentSetList, plural: intentsets, singular: intentset }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: State, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
        - { name: Synced, type: string, jsonPath: .status.synced }
        - { name: Health, type: string, jsonPath: .status.health }
        - { name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message' }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: >-
            An IntentSet carries a directory of Meshwright documents. The controller applies each generation to the hub
            once, in one transaction, as the apply set NAMESPACE.NAME. Deleting an IntentSet leaves its documents in the hub.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: The documents, and how to apply them.
              type: object
              required: [serviceAccountName]
              properties:
                serviceAccountName:
                  description: >-
                    The service account, in the IntentSet's namespace, whose token authenticates the apply. It must be
                    listed in the controller's Helm value serviceAccounts, and needs a role in the hub.
                  type: string
                  maxLength: 253
                  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'
                files:
                  description: >-
                    The text of each file, keyed by file name. Documents that are no longer in any file are deleted from
                    the hub. Don't include private keys, because everyone who can read the IntentSet can read the files.
                  type: object
                  additionalProperties: { type: string }
                  x-kubernetes-map-type: atomic
                confirm:
                  description: >-
                    Confirmations of the form NAMES@CHANGE. Copy an entry from the status of a refused generation, or
                    from a dry run. Each entry confirms only one change, so it can stay in the list.
                  type: array
                  items: { type: string, pattern: '^[^@ ]+@[0-9a-f]{16}$' }
                rollout:
                  description: >-
                    A rollout strategy, in the format of the file for `meshwright apply --rollout`. Without a strategy,
                    all clusters receive a change at once.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-map-type: atomic
                message:
                  description: A message for the hub's history. Like any change of the spec, changing it applies the files again.
                  type: string
            status:
              description: The result of the last apply, and its delivery to the clusters.
              type: object
              # Without a default, Flux and Helm would consider an IntentSet ready before the controller has seen it.
              default: { observedGeneration: -1 }
              properties:
                observedGeneration:
                  description: The generation that this status describes, or -1 if the controller has not seen the IntentSet.
                  type: integer
                  format: int64
                conditions:
                  description: >-
                    The reason of the Ready condition is the IntentSet's state. Reconciling is present while waiting may
                    help, and Stalled is present while someone has to act.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, description: "Ready, Reconciling or Stalled." }
                      status: { type: string, enum: ["True", "False", Unknown], description: Whether the condition holds. }
                      reason: { type: string, description: The IntentSet's state. }
                      message: { type: string, description: An explanation of the state. }
                      observedGeneration: { type: integer, format: int64, description: The generation that the condition describes. }
                      lastTransitionTime: { type: string, format: date-time, description: The time at which the condition's status last changed. }
                synced:
                  description: The number of clusters that are in sync, and the number of affected clusters, as in 288/301.
                  type: string
                health:
                  description: The worst health of the documents on any connected cluster.
                  type: string
                waitingSince:
                  type: string
                  format: date-time
                  description: When this generation began to wait for an earlier rollout.
                appliedKey:
                  description: The idempotency key of the last successful apply, which consists of the UID and the generation.
                  type: string
