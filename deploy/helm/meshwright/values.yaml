# The number of nodes. With three, one may be lost. Before you lower it, remove the
# members that go: docs/deployment.md says how.
replicas: 3

image:
  repository: localhost/meshwright # the name that `make image` gives it
  tag: "" # the default is the chart's appVersion
  digest: "" # sha256:…, which wins over the tag
  pullPolicy: IfNotPresent # with Always, a machine that can't reach the registry starts no pod
imagePullSecrets: []

# More settings of the server, by the names of its flags: `meshwright server --help` lists
# them. They win over those that the chart makes.
settings: {}
#  log-level: debug
#  oidc-issuer: https://login.example
#  oidc-audience: meshwright

tls:
  # Let cert-manager issue each certificate for which no Secret is named below.
  certManager: true
  # Secret with tls.crt, tls.key and ca.crt, which the nodes show each other. Its authority
  # must issue nothing else: who has one of its certificates can read and change everything.
  members: ""
  # Secret with tls.crt and tls.key, for REST and for istiods.
  server: ""
  # Secret with ca.crt, the authority that issues certificates to people and clusters. Name
  # who may do everything in settings.admin.
  clients: ""
  # The host names by which callers outside the cluster reach REST and xDS. cert-manager's
  # certificate is for them, too.
  hosts: []

# Secret whose entry `keys` has the keys that encrypt the data on the disks.
encryptionKeys: ""

rest:
  # With the type LoadBalancer or NodePort, callers outside the cluster reach the REST API. The
  # nodes end TLS themselves, because they read client certificates.
  service:
    type: ClusterIP
    annotations: {}

xds:
  # Serve only clusters with a certificate or a token. A relay has one, a stock istiod can't.
  requireCredentials: false
  # Serve istiods without TLS as well, on port 15010.
  plaintext: false
  # With the type LoadBalancer or NodePort, other clusters reach the nodes. Only machines that
  # run one of the pods answer.
  service:
    type: ClusterIP
    annotations: {}

# Of each node's volume. Helm can't change this later.
storage:
  size: 10Gi
  className: "" # the default is the cluster's

resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 4Gi }

# Who may reach the nodes, as `from` of a NetworkPolicy has it. An empty list allows everybody.
networkPolicy:
  enabled: true
  rest: []
  xds: []

# For the Prometheus Operator. `endpoint` is added to the endpoint of the ServiceMonitor. It
# must have a credential if cert-manager does not issue one.
serviceMonitor:
  enabled: false
  labels: {}
  endpoint: {}

# The alerts of docs/monitoring.md, for the Prometheus Operator.
prometheusRule:
  enabled: false
  labels: {}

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

# After the loss of a majority, as in docs/deployment.md. With the name of a pod, all nodes
# stop, and `meshwright recover` runs on the volume of that pod.
recovery:
  pod: ""
  confirm: false # without it, the command changes nothing

# Added to each pod, for example for `backup-dir`.
volumes: []
volumeMounts: []
