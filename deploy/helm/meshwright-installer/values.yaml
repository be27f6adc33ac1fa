# This cluster in Meshwright, as provider/cluster.
cluster: ""

# The URL of Meshwright's REST API, such as https://meshwright.example:9018.
server: ""
# Secret with ca.crt, the authority that has issued the server's certificate. By default the
# system's authorities count, of which the image has none.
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

# More flags: `meshwright install --help` lists them.
extraArgs: []
#  - --force-conflicts

image:
  repository: meshwright
  tag: latest
imagePullSecrets: []

resources:
  requests: { cpu: 10m, memory: 64Mi }
  limits: { memory: 512Mi }

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
