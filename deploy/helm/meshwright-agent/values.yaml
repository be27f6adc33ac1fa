# The hub's addresses, as host:port. Specify each node's `xds-tls-addr`, or a TCP proxy in front of the
# nodes. The agent connects to one address, and fails over to the next.
hubs: []

# The name of a Secret whose `token` key contains a join token. The script that `meshwright cluster add`
# prints creates this Secret. The agent rejoins when the token changes.
joinToken: ""

# Which kinds the agent may write to this cluster's API server:
#   none     None. The agent only relays xDS, and can access only the Secrets in its own namespace.
#   sidecar  The kinds that xDS can't deliver, such as Secrets, Services and NetworkPolicies, and
#            Istio's security policies and the EnvoyFilters that they depend on.
#   ambient  The above, plus the Istio kinds that reach ztunnel and waypoints only through the API server.
#   all      The above, plus all other Istio kinds. Use this if the cluster record sets `delivery: bundle`.
permissions: sidecar

# Namespaces in which the agent may read and write Secrets, in addition to its own. The namespaces must
# exist. If an intent's certificate needs a namespace that isn't listed here, `meshwright status` reports
# it.
secretNamespaces: []

# The name of a Secret that contains tls.crt and tls.key. If set, istiod connects to the agent over TLS on
# port 15012. Otherwise, it connects in plaintext on port 15010.
certificate: ""

# Selects the istiod pods of all replicas and revisions. The agent reads back which objects each istiod
# uses, and the cluster is in sync only if every istiod has exactly the expected configuration. istiod
# accepts these requests only from its own namespace, so install the agent in that namespace.
istiods:
  readBack: true
  namespace: "" # defaults to the agent's namespace
  podLabels: { app: istiod } # add labels to select only some of the istiods

# The peers that may connect to the agent, in the format of a NetworkPolicy's `from` field. An empty list
# allows all peers.
networkPolicy:
  enabled: true
  xds:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: istio-system } }
      podSelector: { matchLabels: { app: istiod } }
  http: [] # health, status and metrics
  failedCalls: # reports from sidecars and gateways, if the cluster record sets `reportFailedCalls`
    - namespaceSelector: {}

# Creates a ServiceMonitor for the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
# Creates a PrometheusRule for the Prometheus Operator, with the alerts described in docs/tasks/agent.md.
prometheusRule:
  enabled: false
  labels: {}
  # Changes to single alerts, by name: `enabled: false` removes an alert, and `severity` replaces its severity.
  alerts: {}

# Additional agent settings, keyed by flag name (see `meshwright agent --help`). They override the
# settings that the chart generates.
settings: {}
#  log-level: debug

image:
  repository: localhost/meshwright # the name of the image that `make image` builds
  tag: "" # defaults to the chart's appVersion
  digest: "" # sha256:…; overrides the tag
  pullPolicy: IfNotPresent # with Always, pods can't start while the registry is unreachable
imagePullSecrets: []

resources:
  requests: { cpu: 10m, memory: 64Mi } # enough for about 300 services; see docs/reference/benchmarks.md
  limits: { memory: 512Mi }

# Additional environment variables, in the format of a container's `env` field.
env: []

serviceAccount:
  create: true
  name: "" # defaults to the name of the chart's other objects
  annotations: {}

# These defaults meet the restricted Pod Security Standard. If the cluster assigns user IDs, as OpenShift
# does, set runAsUser, runAsGroup and fsGroup to null.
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
affinity: {}

# istiod can't start without the agent, so the agent leaves a lost node after 10 seconds instead of five minutes.
# If you set your own tolerations, include these.
tolerations:
  - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
  - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
# By default, the chart creates a class that ranks the agent above apps, unless `permissions` is none.
priorityClassName: ""
