# Where Meshwright is, as host:port: `xds-tls-addr` of its servers, or of other relays. The relay
# uses one of them, and goes on to the next when it fails.
hubs: []
# Secret with ca.crt, the authority that has issued the certificates of the hubs. By default the
# public authorities count.
hubCA: ""

# Secret whose entry `token` is a join token: `meshwright cluster token PROVIDER/CLUSTER` prints
# one. Once the relay has joined, it does not need the Secret any more.
joinToken: ""

storage:
  # Keep the certificate and the last configuration on a volume. Without it they are lost with
  # the pod: the next one needs a new join token, and a hub that answers.
  persistent: true
  size: 1Gi
  className: "" # the default is the cluster's

# Secret with tls.crt and tls.key. With it istiods use TLS on port 15012, and plaintext on port
# 15010 without it.
certificate: ""

# The monitoring ports of istiods. The relay asks them what they use of their configuration, and
# reports it. They answer only callers from their own namespace, so install the relay there. An
# empty list asks none. To reach each of several replicas, name a headless Service.
istiods: ["http://istiod.istio-system:15014"]

# More clusters, as provider/cluster, whose relays use this one as their hub. They need a
# certificate above, a way to the Service, and a place in networkPolicy.xds.
clusters: []
service:
  type: ClusterIP
  annotations: {}

# Who may reach the relay, as `from` of a NetworkPolicy has it. An empty list allows everybody.
networkPolicy:
  enabled: true
  xds:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: istio-system } }
      podSelector: { matchLabels: { app: istiod } }
  http: [] # health, status and metrics

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
# The alerts of docs/relay.md, for the Prometheus Operator.
prometheusRule:
  enabled: false
  labels: {}

# More settings of the relay, by the names of its flags: `meshwright relay --help` lists them.
# They win over those that the chart makes.
settings: {}
#  max-deletions: 80

image:
  repository: localhost/meshwright # the name that `make image` gives it
  tag: "" # the default is the chart's appVersion
  digest: "" # sha256:…, which wins over the tag
  pullPolicy: IfNotPresent # with Always, a machine that can't reach the registry starts no pod
imagePullSecrets: []

resources:
  requests: { cpu: 10m, memory: 64Mi }
  limits: { memory: 512Mi }

# More environment variables, as `env` of a container has them.
env: []

serviceAccount:
  create: true
  name: "" # the default is the name of the chart's other objects
  annotations: {}

# These meet the restricted Pod Security Standard. Where the cluster assigns user IDs, as
# OpenShift does, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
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
