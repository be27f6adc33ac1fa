# The URL of the hub's REST API, such as https://hub.example:9018. The controller sends tokens nowhere else.
hub: ""

# The PEM certificates of the CAs that verify the hub. Defaults to the system's CAs. The pods restart when
# this value changes.
hubCA: ""

# The service accounts that IntentSets may use, keyed by namespace. The namespaces must exist. The
# controller can request any token of these accounts, so don't give them Kubernetes roles.
serviceAccounts: {}
#  shop: [intents]

# The replicas elect a leader, and the others stand by.
replicas: 2

# The peers that may connect to the controller, in the format of a NetworkPolicy's `from` field. An empty
# list allows all peers.
networkPolicy:
  enabled: true
  http: [] # health and metrics, which contain the names and states of the IntentSets

# Creates a ServiceMonitor for the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}

# Additional controller settings, keyed by flag name (see `meshwright-controller --help`). They override
# the settings that the chart generates.
settings: {}
#  interval: 1m

image:
  repository: localhost/meshwright # the name of the image that `make image` builds
  tag: "" # defaults to the chart's appVersion
  digest: "" # sha256:…; overrides the tag
  pullPolicy: IfNotPresent # with Always, pods can't start while the registry is unreachable
imagePullSecrets: []

resources:
  requests: { cpu: 10m, memory: 64Mi }
  limits: { memory: 512Mi }

# Additional environment variables, in the format of a container's `env` field.
env: []

serviceAccount:
  create: true
  name: "" # defaults to the name of the chart's other objects
  annotations: {}

# These defaults meet the restricted Pod Security Standard. If the cluster assigns user IDs, as OpenShift
# does, set runAsUser and runAsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
