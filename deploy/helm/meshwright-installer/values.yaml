# This cluster in Meshwright, as provider/cluster.
cluster: ""

# The URL of Meshwright's REST API, such as https://meshwright.example:9018.
server: ""
# Secret with ca.crt, the authority that has issued the server's certificate. By default the
# public authorities count.
serverCA: ""

# Secret with signing.pub, the public key of the server's `signing-key-file`. The installer then
# refuses bundles that were not signed with it.
verifyKey: ""

# How Meshwright knows the installer, which needs the role `installer` for the cluster. Set one
# of these.
credentials:
  # Secret with tls.crt and tls.key, a client certificate.
  certificate: ""
  # Secret with the entry `token`.
  token: ""
  # The audience of a token that this cluster issues to the installer, and renews. The server
  # must name this cluster's issuer in `oidc-issuer`, and the audience in `oidc-audience`.
  serviceAccountAudience: ""

# bundle-only leaves out what this cluster's istiod gets over xDS. With `all`, the installer may
# also write Istio's kinds, which it needs if the cluster's record says `delivery: bundle`.
channel: bundle-only

# The cluster has pods in ambient mode, so the installer may write the Istio kinds that these need.
ambient: false

# The `spec` of the cluster's record. It registers or updates the cluster. Without it, the
# cluster has to be registered.
clusterConfiguration: {}
#  region: eu-west
#  gateways: [{ name: eastwestgateway, role: eastwest, addresses: [192.0.2.10] }]

# More settings of the installer, by the names of its flags: `meshwright install --help` lists
# them. They win over those that the chart makes.
settings: {}
#  force-conflicts: true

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
