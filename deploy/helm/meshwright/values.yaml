# The number of nodes. Three nodes tolerate the loss of one. Before you reduce this number, remove the
# extra members from the store; see docs/tasks/deployment.md.
replicas: 3

image:
  repository: localhost/meshwright # the name of the image that `make image` builds
  tag: "" # defaults to the chart's appVersion
  digest: "" # sha256:…; overrides the tag
  pullPolicy: IfNotPresent # with Always, pods can't start while the registry is unreachable
imagePullSecrets: []

# Additional node settings, keyed by flag name (see `meshwright server --help`). They override the
# settings that the chart generates.
settings: {}
#  log-level: debug
#  oidc-issuer: https://login.example
#  oidc-client-id: meshwright
#  oidc-name-claim: email
#  oidc-groups-claim: groups

# `meshwright admin init` creates the Secrets for `tls` and `encryptionKeys`, and a file of values that names them.
tls:
  # Use cert-manager to issue each certificate for which no Secret is specified below.
  certManager: false
  # The name of a Secret that contains tls.crt, tls.key and ca.crt, for mutual TLS between the nodes. Do not
  # use this CA for anything else: anyone with a certificate from it can read and change all data.
  members: ""
  # The name of a Secret that contains tls.crt and tls.key, for serving the REST API and xDS.
  server: ""
  # The name of a Secret that contains ca.crt, the CA that issues client certificates to users and clusters.
  # List the admins in settings.admin.
  clients: ""
  # The name of the Helm release whose Services these certificates name. If it is set, the chart refuses other names.
  release: ""
  # The host names that clients outside the cluster use for the REST API and xDS. They are added to the
  # certificate that cert-manager issues.
  hosts: []

# The name of a Secret whose `keys` key contains the keys for encryption at rest.
encryptionKeys: ""
# Run without encryptionKeys. The volumes and the backups then contain private keys in plaintext, and the hub
# can't issue mesh CAs.
allowUnencrypted: false

# Scheduled backups. You must choose their storage, or disable them. The settings
# backup-interval and backup-keep change the schedule. To restore a backup, you also need the keys in
# encryptionKeys, so keep a copy of them outside the cluster.
backups:
  enabled: true
  # A storage class that supports ReadWriteMany, and whose volumes outlast the cluster, such as NFS. The chart
  # claims a volume of storage.size, and keeps it when you uninstall the release.
  className: ""
  # A hub with one node can use ReadWriteOnce, and then needs no className. Backups on a volume of the default
  # class are usually lost with the cluster. Each access mode has its own claim, so you can change the mode later.
  accessMode: ReadWriteMany
  # Alternatively, a volume that all pods can write to at the same time, in the format of a pod's volume
  # without its name.
  volume: {}
  #  persistentVolumeClaim: { claimName: backups }

rest:
  # The port of the Service for users.
  port: 9018
  # Set the type to LoadBalancer or NodePort to expose the REST API outside the cluster. The nodes terminate
  # TLS themselves, because they need to read client certificates.
  service:
    type: ClusterIP
    nodePort: 0 # by default, Kubernetes chooses one
    ipFamilyPolicy: PreferDualStack # set SingleStack if your load balancer supports only one IP family
    annotations: {}

# xDS clients must authenticate. Agents do, but an unmodified istiod can't. To let istiod connect
# directly, an admin sets `allowUnauthenticated` in the cluster record.
xds:
  # Also serve xDS without TLS, on port 15010.
  plaintext: false
  # The port of the Service for agents. Many HTTP proxies and firewalls allow only 443.
  port: 15012
  # Set the type to LoadBalancer or NodePort to expose xDS to other clusters. A stated nodePort works on every
  # Kubernetes node. If networkPolicy lists peers, it works only on the nodes that run a Meshwright pod.
  service:
    type: ClusterIP
    nodePort: 0 # by default, Kubernetes chooses one
    ipFamilyPolicy: PreferDualStack # set SingleStack if your load balancer supports only one IP family
    annotations: {}

# The persistent volume for each node. Helm can't change these values after installation.
storage:
  size: 10Gi
  className: "" # defaults to the cluster's default storage class

resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 4Gi }

# The peers that may connect to the nodes, in the format of a NetworkPolicy's `from` field. An empty list
# allows all peers.
networkPolicy:
  enabled: true
  rest: []
  xds: []

# Creates a ServiceMonitor for the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
  # The name of a Secret that contains tls.crt, tls.key and ca.crt for Prometheus; see docs/tasks/monitoring.md.
  # It is not needed if cert-manager issues the certificates, or if `endpoint` has a credential.
  certificate: ""
  endpoint: {} # additional fields of the ServiceMonitor's endpoint

# Creates a PrometheusRule for the Prometheus Operator, with the alerts described in
# docs/tasks/monitoring.md.
prometheusRule:
  enabled: false
  labels: {}
  # Changes to single alerts, by name: `enabled: false` removes an alert, and `severity` replaces its severity.
  alerts: {}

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
tolerations: []
affinity: {}
priorityClassName: ""

# Recovers the store after a majority of its members is lost; see docs/tasks/recover-hub.md. If you specify
# a pod, all nodes are stopped, and `meshwright admin recover` runs on that pod's volume.
recovery:
  pod: ""
  confirm: false # if false, the command changes nothing

# Additional volumes and mounts for each pod, for example for the `signing-key-file` setting.
volumes: []
volumeMounts: []
