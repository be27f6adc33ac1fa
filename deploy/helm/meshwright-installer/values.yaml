# This cluster in Meshwright, as provider/cluster.
cluster: ""

# The URL of Meshwright's REST API, such as https://meshwright.example:9018.
server: ""
# Secret with ca.crt, the CA that issued the server's certificate. The default is the public CAs.
serverCA: ""

# Secret with signing.pub, the public key of the server's `signing-key-file`. The installer then
# rejects bundles that were not signed with that key.
verifyKey: ""

# The installer's credential, which needs the role `installer` for the cluster. Set only one.
credentials:
  # Secret with tls.crt and tls.key, a client certificate.
  certificate: ""
  # Secret with the key `token`.
  token: ""
  # The audience of a token that this cluster issues to the installer, and renews. The server
  # must name this cluster's issuer in `oidc-issuer`, and the audience in `oidc-audience`.
  serviceAccountAudience: ""

# bundle-only omits the objects that this cluster's istiod gets over xDS. With `all`, the installer
# may also write Istio's kinds, which it needs if the cluster record has `delivery: bundle`.
channel: bundle-only

# Set this if the cluster has ambient pods. The installer may then write the Istio kinds that they need.
ambient: false

# The `spec` of the cluster record. It registers or updates the cluster. Without it, the
# cluster must already be registered.
clusterConfiguration: {}
#  region: eu-west
#  gateways: [{ name: eastwestgateway, role: eastwest, addresses: [192.0.2.10] }]

# More installer settings, by flag name: see `meshwright install --help`. They override the chart's.
settings: {}
#  force-conflicts: true

image:
  repository: localhost/meshwright # the name that `make image` gives it
  tag: "" # the default is the chart's appVersion
  digest: "" # sha256:…, which overrides the tag
  pullPolicy: IfNotPresent # with Always, a machine that can't reach the registry starts no pod
imagePullSecrets: []

resources:
  requests: { cpu: 10m, memory: 64Mi }
  limits: { memory: 512Mi }

# More environment variables, in the format of a container's `env`.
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
