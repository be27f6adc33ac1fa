# Generated from the types in api/response. To update this file, run: make generate
Absence:
  type: string
  enum:
    - InRollout
    - Deleted
  description: |-
    Absence explains why a path found by a search has no stored object.

    - `InRollout`: deleted, but a rollout still holds it for some clusters.
Acceptance:
  properties:
    timeline:
      type: string
      description: The timeline that was accepted. Creating a store, restoring into a different store, and recovering a store each start a new timeline.
    revision:
      type: integer
    clusters:
      items:
        type: string
      type: array
      description: Each as provider/cluster, or as the name of an entry in `clusterGroups`.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
  additionalProperties: false
  type: object
  required:
    - timeline
    - revision
    - clusters
  description: Acceptance names the clusters for which an admin has accepted the store's timeline.
Access:
  properties:
    clusters:
      items:
        type: string
      type: array
      description: The serving clusters, named as in `routes[].shares[].clusters`. Omitted if the entry applies to all of them.
    allow:
      items:
        $ref: '#/components/schemas/Permission'
      type: array
    deny:
      items:
        $ref: '#/components/schemas/Permission'
      type: array
    audit:
      $ref: '#/components/schemas/Audit'
      description: 'The permissions that dry-run policies, such as those from `authorization: audit`, would grant if they were enforced. Omitted if they would refuse no call.'
  additionalProperties: false
  type: object
  required:
    - allow
  description: Access holds a caller's permissions for a service. Deny takes precedence over Allow.
AddressState:
  type: string
  enum:
    - Matches
    - New
    - Differs
    - HostName
    - Conflict
    - Invalid
    - Unassigned
    - NotReported
  description: |-
    AddressState is the result of comparing a gateway's recorded and reported addresses.

    - `Matches`: the agent reports all recorded addresses.

    - `New`: the record has no address yet.

    - `Differs`: the record is out of date, or the gateway is behind NAT or a tunnel.

    - `HostName`: the record has a host name, which can't be compared with IP addresses.

    - `Conflict`: another cluster reports one of the addresses, or has it in its record.

    - `Invalid`: other clusters must not connect to the reported addresses.

    - `Unassigned`: the gateway has no Service, or its Service has no external address.

    - `NotReported`: no agent has reported on the gateway.
AgentEvent:
  type: string
  enum:
    - revoked
    - tokenIssued
    - admitted
    - accepted
    - denied
  description: |-
    AgentEvent says what a change to a cluster's agent record, or to a join request, did.

    - `revoked`: the agent's certificates were revoked.

    - `tokenIssued`: a join token was created.

    - `admitted`: an agent has used a token, or an admin has approved its key.

    - `accepted`: an admin has accepted the update that the agent had paused.

    - `denied`: an admin has denied the agent's join request.
AgentStatus:
  properties:
    version:
      type: string
      description: The agent's version.
    istiods:
      items:
        $ref: '#/components/schemas/Istiod'
      type: array
      description: The istiods that the agent could query.
    objects:
      type: integer
      description: The number of objects that were sent to the istiods.
    used:
      type: integer
      description: The number of objects that all istiods use unchanged. It is 0 if the agent could not query any istiod.
    unused:
      items:
        $ref: '#/components/schemas/UnusedObject'
      type: array
      description: The first twenty objects that are not used as sent, limited to those that the caller may see.
    pauseReason:
      type: string
      description: Why the agent has paused updates and keeps an older configuration. Omitted if the agent has the current configuration.
    pausedUpdate:
      $ref: '#/components/schemas/PausedUpdate'
      description: The effect of the update that the agent has paused until an admin accepts it.
    extraneous:
      type: integer
      description: 'The number of extraneous objects: Meshwright objects that an istiod has, but that are not in the cluster''s configuration.'
    extraneousObjects:
      items:
        $ref: '#/components/schemas/FailedObject'
      type: array
      description: The first twenty extraneous objects, if the caller may read the bundle.
    ackError:
      type: string
      description: Why the istiods have not acknowledged the configuration to the agent. Omitted if they have acknowledged it.
    readError:
      type: string
      description: Why the agent could not query an istiod for the objects that it uses. Omitted if all queries succeeded, or if the agent is not configured to query istiod.
    hubAddress:
      type: string
      description: The host and port that the agent has dialed.
    refusal:
      type: string
      description: Why the hub refuses the agent's stream despite accepting its certificate.
    clockSkewSeconds:
      type: integer
      description: The agent's clock minus the hub's clock, in seconds, with a resolution of one minute.
    onlyRelays:
      type: boolean
      description: Whether the agent only relays xDS, because it has no permissions to apply objects in the cluster's API server.
    endsAccess:
      type: boolean
      description: Whether the agent ends a client's access at its `until` by itself, also while it is offline.
    dataPlane:
      type: string
      enum:
        - sidecar
        - ambient
        - mixed
      description: Whether sidecars, ztunnels or both are connected to the istiods.
    revision:
      type: integer
      description: Revision of the configuration that the report describes.
    at:
      type: string
      format: date-time
      description: When the report was received. If nothing changes, this time is refreshed once an hour. Changed proxy counts refresh it at most once a minute.
  additionalProperties: false
  type: object
  required:
    - version
    - istiods
    - objects
    - used
    - unused
    - revision
    - at
  description: AgentStatus is the last report of a cluster's agent.
Analysis:
  properties:
    revision:
      type: integer
    findings:
      items:
        $ref: '#/components/schemas/Finding'
      type: array
    omitted:
      type: integer
      description: The number of clusters that were skipped because there are too many objects. Analyze these clusters individually.
    filtered:
      type: boolean
      description: Whether the list omits the findings of the projects that the caller may not read.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
  additionalProperties: false
  type: object
  required:
    - revision
    - findings
  description: Analysis holds the findings of Istio's analyzers for a set of clusters.
AppCalls:
  properties:
    app:
      type: string
      description: The app, as project/group/app.
    cluster:
      type: string
      description: The app's cluster.
    otherClusters:
      type: integer
      description: The number of the app's clusters that were not examined, if the question names no cluster. The verdict is then never allowed.
    verdict:
      $ref: '#/components/schemas/Verdict'
      description: The worst verdict of the app's declared calls and recently failed calls. A call that is limited to some requests counts as allowed. Unknown if there are no such calls.
    calls:
      items:
        $ref: '#/components/schemas/DeclaredCall'
      type: array
      description: The calls that the intents declare, the worst first.
    failedCalls:
      items:
        $ref: '#/components/schemas/FailedCall'
      type: array
      description: The calls from and to the app that proxies have reported, most severe first. An empty list does not prove that no call fails.
    reporting:
      $ref: '#/components/schemas/Reporting'
      description: Whether the app's cluster reports failed calls. Stale means that its agent is offline.
    clusters:
      items:
        $ref: '#/components/schemas/ClusterEvidence'
      type: array
      description: The evaluated clusters, starting with the app's cluster.
    notes:
      items:
        type: string
      type: array
      description: With `at`, what the answer is based on.
  additionalProperties: false
  type: object
  required:
    - app
    - cluster
    - verdict
    - calls
    - failedCalls
    - clusters
  description: AppCalls lists the calls of one app on one cluster.
ApplySet:
  properties:
    name:
      type: string
    revision:
      type: integer
      description: The store's revision at the time of the response.
    state:
      $ref: '#/components/schemas/ApplySetState'
      description: The first state that applies.
    message:
      type: string
      description: The reason for the state.
    documents:
      type: integer
      description: The number of documents in the set.
    filtered:
      type: boolean
      description: Whether the caller may not read all projects, so that the set may have more documents than the status covers.
    lastApply:
      $ref: '#/components/schemas/SetApply'
      description: The last apply that changed something or had an Idempotency-Key. Omitted if the documents were restored or labeled by other means.
    rollout:
      $ref: '#/components/schemas/SetRollout'
      description: An active rollout of the documents, or the aborted rollout of the last apply.
    drifted:
      items:
        $ref: '#/components/schemas/DriftedDocument'
      type: array
      description: The documents that were changed by other means since the last apply, at most 100 for each project.
    pendingDeletions:
      items:
        type: string
      type: array
      description: The paths of the pruned documents that are still in effect on some cluster.
    unplaced:
      items:
        type: string
      type: array
      description: The paths of the services and Istio resources that are placed on no registered cluster. They don't change the state.
    clusters:
      $ref: '#/components/schemas/SetClusterCounts'
      description: The clusters that the set affects, or on which its pruned documents are in effect.
    health:
      type: string
      enum:
        - Degraded
        - Progressing
        - Unknown
        - Healthy
      description: The worst health among the connected clusters, or Unknown if there are none.
    attention:
      items:
        $ref: '#/components/schemas/SetCluster'
      type: array
      description: At most 20 of the clusters that are not ready, connected clusters first.
  additionalProperties: false
  type: object
  required:
    - name
    - revision
    - state
    - documents
    - drifted
    - pendingDeletions
    - clusters
    - health
    - attention
  description: ApplySet is the status of an apply set. It covers only the documents that the caller may read.
ApplySetList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/ApplySet'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
ApplySetState:
  type: string
  enum:
    - RolledBack
    - Paused
    - RollingOut
    - Drifted
    - Failed
    - Progressing
    - Ready
  description: |-
    ApplySetState summarizes an apply set's status.

    - `RolledBack`: the rollout of the last apply was aborted, or is being aborted.

    - `Paused`: a rollout of the documents waits for someone to resume or abort it.

    - `RollingOut`: a rollout is delivering the documents.

    - `Drifted`: documents were changed by other means.

    - `Failed`: a cluster has rejected objects, or a problem fails one of the intents.

    - `Progressing`: a connected cluster is not ready, or no cluster has the documents yet.

    - `Ready`: all connected clusters have the documents, although some may be degraded.
Approvals:
  properties:
    approved:
      items:
        $ref: '#/components/schemas/ExpectedAgent'
      type: array
    alreadyApproved:
      items:
        $ref: '#/components/schemas/ExpectedAgent'
      type: array
    missing:
      items:
        $ref: '#/components/schemas/ExpectedAgent'
      type: array
      description: The agents that have no join request.
    refused:
      items:
        $ref: '#/components/schemas/RefusedAgent'
      type: array
      description: The expected agents whose requests the hub did not approve.
    mismatches:
      items:
        $ref: '#/components/schemas/JoinRequest'
      type: array
      description: The waiting requests that have an expected name or an expected key, but not the pair. They may come from an attacker.
    unlisted:
      type: integer
      description: The number of waiting requests that have neither an expected name nor an expected key.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
  additionalProperties: false
  type: object
  description: Approvals is the result of approving a list of expected agents. Each expected agent is in exactly one of the first four lists.
Audit:
  properties:
    allow:
      items:
        $ref: '#/components/schemas/Permission'
      type: array
    deny:
      items:
        $ref: '#/components/schemas/Permission'
      type: array
  additionalProperties: false
  type: object
  required:
    - allow
  description: Audit holds the permissions that a caller would have if the dry-run policies were enforced.
AuditedCall:
  properties:
    app:
      type: string
      description: The called app.
    podPort:
      type: integer
      description: The called port of the app's pods.
    namespace:
      type: string
      description: The caller's namespace. Omitted for callers without an identity.
    serviceAccount:
      type: string
      description: The caller's service account. Omitted for callers without an identity.
    clusters:
      type: integer
      description: The number of clusters that have reported such calls.
  additionalProperties: false
  type: object
  required:
    - app
    - podPort
    - clusters
  description: An AuditedCall stands for all calls from one service account to one port. It has no method or path, because the records' paths are abbreviated, and rules that were derived from them would refuse legitimate requests.
AuditedCalls:
  properties:
    calls:
      items:
        $ref: '#/components/schemas/AuditedCall'
      type: array
      description: An entry for each caller and port, at most 1,000. The calls that most clusters report come first.
    omitted:
      type: integer
      description: The number of entries beyond the limit.
    current:
      type: integer
      description: The number of clusters that run an audited service of the group, and report calls.
    stale:
      type: integer
      description: The number of such clusters whose agent is offline, so that recent calls are missing.
    "off":
      type: integer
      description: The number of clusters that run an audited service of the group, but report no calls or may have ambient pods.
  additionalProperties: false
  type: object
  required:
    - calls
    - current
    - stale
    - "off"
  description: AuditedCalls summarizes who has called the audited services of a group without being allowed by a client, across the fleet. It may be incomplete, because each agent keeps only a limited number of recent records.
BackupOrigin:
  properties:
    store:
      type: string
      description: The ID of the store that the backup was taken from.
    revision:
      type: integer
      description: The revision of the backup.
  additionalProperties: false
  type: object
  required:
    - store
    - revision
  description: BackupOrigin is the store and the revision from which a backup was taken.
BundleReport:
  properties:
    revision:
      type: integer
      minimum: 0
      description: The Meshwright-Revision of the bundle.
    hash:
      type: string
      maxLength: 200
      description: The ETag of the bundle.
    objects:
      items:
        $ref: '#/components/schemas/ReportedObject'
      type: array
      description: Per-object results. Objects that are not listed are considered applied.
    repairs:
      items:
        $ref: '#/components/schemas/Repair'
      type: array
      description: The objects that were changed or deleted in the cluster during the last day, and then restored. List the newest first, because the store keeps only the first ten.
  additionalProperties: false
  type: object
  required:
    - revision
    - hash
  description: BundleReport is the request body in which an installer reports the result of applying a bundle.
BundleRevision:
  properties:
    revision:
      type: integer
      description: The revision at which the bundle or another of the cluster's objects changed.
    at:
      type: string
      format: date-time
    hash:
      type: string
      description: The ETag of the bundle's JSON representation from this revision on.
    objects:
      type: integer
      description: Number of objects in the bundle at that revision.
  additionalProperties: false
  type: object
  required:
    - revision
    - at
    - hash
    - objects
  description: BundleRevision is a revision at which a cluster's bundle changed.
BundleRevisionList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/BundleRevision'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
Call:
  properties:
    from:
      type: string
      description: The ID of the calling node.
    identity:
      type: string
      description: 'The identity of the callers: namespace/account, or namespace/* for any service account.'
    to:
      type: string
      description: The ID of the called node.
    host:
      type: string
      description: The host name that callers use. For per-cluster names, it starts with {cluster}.{provider}.
    port:
      type: integer
    protocol:
      type: string
    intent:
      type: string
      description: The path of the intent that describes the service.
    globalName:
      type: string
      description: The service's `globalName`. Omitted if the service has the default host name.
    ways:
      items:
        $ref: '#/components/schemas/Way'
      type: array
      description: How the calls are routed, secured and authorized. There are several entries if this differs between the callers' clusters.
  additionalProperties: false
  type: object
  required:
    - from
    - to
    - host
    - port
    - protocol
    - intent
    - ways
  description: Call describes the calls from one node to a port of another.
CallChange:
  properties:
    from:
      $ref: '#/components/schemas/TrafficNode'
    identity:
      type: string
      description: 'The identity of the callers: namespace/account, or namespace/* for any service account.'
    to:
      $ref: '#/components/schemas/TrafficNode'
      description: Named after the service instead of its app, if the caller may not read the service.
    host:
      type: string
    port:
      type: integer
    clusters:
      items:
        type: string
      type: array
      description: The callers' clusters, or the name of an entry in `clusterGroups`.
    effect:
      $ref: '#/components/schemas/CallEffect'
    fields:
      items:
        type: string
      type: array
      description: The changed fields on the path of calls that remain possible, such as routes.all.timeout. A field of a group or of a cluster record is followed by that document, as in "gateways.eastwest.addresses of dc".
    now:
      items:
        type: string
      type: array
      description: Statements that are true only after the change, such as "GET /items is allowed".
    before:
      items:
        type: string
      type: array
      description: Statements that were true only before the change, or why the calls are now impossible.
    text:
      type: string
      description: A readable description of the change.
    caller:
      type: string
      description: The callers and their clusters, as `text` begins with them if the effect is `different`. Changes in which the rest of `text` is equal can share a line.
    notEvaluated:
      items:
        $ref: '#/components/schemas/Unevaluated'
      type: array
      description: The objects whose effect on the calls can't be evaluated. The other fields don't take these objects into account.
    departure:
      type: boolean
      description: Whether the calls end because nothing is left to make or serve them on the callers' clusters.
    stillAdmitted:
      type: boolean
      description: Whether the calls end only because they lose their route. No policy refuses the caller.
  additionalProperties: false
  type: object
  required:
    - from
    - to
    - host
    - port
    - clusters
    - effect
    - now
    - before
    - text
    - caller
  description: CallChange is the effect of a write on one caller's calls to one port. Callers in several clusters share one CallChange if the effect is the same for all of them.
CallEffect:
  type: string
  enum:
    - possible
    - impossible
    - different
    - stillPossible
    - notEvaluated
  description: |-
    CallEffect is the kind of a CallChange.

    - `stillPossible`: the calls remain possible although the intents no longer allow them.
Caller:
  properties:
    name:
      type: string
      description: The caller's name. Omitted if authentication is disabled.
    groups:
      items:
        type: string
      type: array
      description: The caller's groups, in the form that role bindings use.
    roles:
      items:
        $ref: '#/components/schemas/CallerRole'
      type: array
    expiresAt:
      type: string
      format: date-time
      description: When the credential expires.
    warning:
      type: string
      description: Why the caller may lack groups, and therefore roles.
  additionalProperties: false
  type: object
  required:
    - roles
  description: Caller describes the identity and roles of a request's sender.
CallerAccess:
  properties:
    client:
      type: string
      description: The app, as project/group/app, or * for apps in other namespaces.
    identity:
      type: string
      description: The app's namespace and service account.
    clusters:
      items:
        type: string
      type: array
      description: The app's clusters, or the name of an entry in `clusterGroups`.
    port:
      type: integer
      description: The called port.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    pending:
      $ref: '#/components/schemas/Outcome'
      description: The outcome after the pending changes, if it differs.
  additionalProperties: false
  type: object
  required:
    - client
    - clusters
    - port
    - verdict
    - message
  description: CallerAccess is the outcome of one app's calls from a set of clusters to one port.
CallerPeriod:
  properties:
    client:
      type: string
      description: The app, as project/group/app, or * for apps in other namespaces. Omitted if `message` describes other callers, such as those outside the mesh.
    identity:
      type: string
      description: The app's namespace and service account.
    clusters:
      items:
        type: string
      type: array
      description: The app's clusters, or the name of an entry in `clusterGroups`.
    port:
      type: integer
      description: The called port.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    gained:
      $ref: '#/components/schemas/Moment'
      description: When the access began; omitted if it existed at `from`.
    lost:
      $ref: '#/components/schemas/Moment'
      description: When the access ended or changed; omitted if it still existed at `to`.
  additionalProperties: false
  type: object
  required:
    - verdict
    - message
  description: CallerPeriod is a time during which an app had the same access from some clusters.
CallerPeriods:
  properties:
    service:
      type: string
    from:
      $ref: '#/components/schemas/Moment'
      description: The first and the last revision that the answer covers, and when they were written. `from` is later than requested if `truncated` is true.
    to:
      $ref: '#/components/schemas/Moment'
    truncated:
      type: boolean
      description: Whether the answer omits the start of the period, because the history doesn't reach back, or has too many changes. A note says which.
    periods:
      items:
        $ref: '#/components/schemas/CallerPeriod'
      type: array
      description: Ordered by client, port and time.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    notes:
      items:
        type: string
      type: array
      description: What the answer is based on.
  additionalProperties: false
  type: object
  required:
    - service
    - from
    - to
    - periods
    - notes
  description: CallerPeriods lists who could call a service between two moments, according to the intents.
CallerRole:
  properties:
    role:
      $ref: '#/components/schemas/Role'
    project:
      type: string
      description: The project that the role is for, or * for all.
    cluster:
      type: string
      description: The cluster that the role is for, as provider/cluster.
  additionalProperties: false
  type: object
  required:
    - role
  description: CallerRole is a role that the caller has, for a project or a cluster.
Callers:
  properties:
    service:
      type: string
      description: The path of the service or external service.
    host:
      type: string
      description: The host name in the query, or else the global name of the service.
    callers:
      items:
        $ref: '#/components/schemas/CallerAccess'
      type: array
      description: A row for each app, port and outcome.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    notes:
      items:
        type: string
      type: array
      description: The callers that are not apps in the mesh, and so have no row. With `at`, also what the answer is based on.
  additionalProperties: false
  type: object
  required:
    - service
    - host
    - callers
  description: Callers lists who may call a service. Each row holds the outcome of an Explanation without a method or path.
Cause:
  type: string
  enum:
    - Client
    - Peer
    - SharedIdentity
    - Open
    - Audit
    - NotAClient
    - NoMatchingRule
    - Ended
    - Denied
    - ClosedNamespace
    - ClientNotPlaced
    - ServiceNotPlaced
    - UnknownName
    - UndeclaredPort
    - OutOfScope
    - NotAdmitted
    - SidecarScope
    - NoGateway
    - NoGatewayRoute
    - NoEndpoints
    - Aborted
    - Redirected
    - TLSMode
    - Identity
    - BypassesWaypoint
    - Quarantined
    - RawPolicy
    - ForeignPolicy
    - Outdated
    - DependsOnRequest
    - NeedsToken
    - Condition
    - NotEvaluated
    - UndeclaredHost
    - NotAcknowledged
    - UnknownRevision
    - Unverified
    - Disconnected
    - DiffersByCluster
    - TooManyClusters
    - NoDNSCapture
    - NoReadyPod
    - NoKubernetesService
    - WrongPort
    - GatewayDown
    - NoSidecar
    - DifferentRoots
    - TrustDomain
    - ServiceAccount
    - ProxyOutOfSync
    - ForeignRouting
    - WrongLabels
    - CAExpired
    - ProbeFailed
    - CallsFailing
    - Misconfigured
  description: |-
    A Cause is the reason for a verdict.

    - `Client`: the app is a client or declares the external service, and its intents allow the call.

    - `Peer`: the service's pods may call each other.

    - `SharedIdentity`: the app has the same identity as another app that may call.

    - `Open`: the service does not limit its callers.

    - `Audit`: the service only logs the calls that it would refuse.

    - `NotAClient`: no intent declares the app as a client.

    - `NoMatchingRule`: none of the client's rules allows the call.

    - `Ended`: the client's `until` has passed.

    - `Denied`: a deny rule matches.

    - `ClosedNamespace`: the namespace is closed, and no policy allows any call to the pods.

    - `ClientNotPlaced`: the app has no placement on the calling cluster.

    - `ServiceNotPlaced`: the service is not placed on any cluster.

    - `UnknownName`: the client's cluster lacks the service or its port.

    - `UndeclaredPort`: an external host has a virtual address, and no external service declares the port.

    - `OutOfScope`: no instance is in the service's scope.

    - `NotAdmitted`: the client's admittedBy excludes the serving cluster.

    - `SidecarScope`: the client proxy's Sidecar resource excludes the service.

    - `NoGateway`: a cluster record lacks a gateway or its address.

    - `NoGatewayRoute`: the gateway lacks the name, port or subset.

    - `NoEndpoints`: the route leads to no instance.

    - `Aborted`: a route injects an error.

    - `Redirected`: a route responds with a redirect.

    - `TLSMode`: the two ends disagree on mutual TLS, or the call lacks an identity.

    - `Identity`: the client is declared, but its identity is not allowed.

    - `BypassesWaypoint`: ambient pods refuse a call that only their waypoint could check.

    - `Quarantined`: one of the clusters is quarantined or retired.

    - `RawPolicy`: a policy from an Istio resource or a generator determines the verdict.

    - `ForeignPolicy`: a security policy from another source determines the verdict, or may change it.

    - `Outdated`: a cluster lacks a change that reverses the verdict.

    - `DependsOnRequest`: the query specifies no method and path.

    - `NeedsToken`: the verdict depends on the end user's token.

    - `Condition`: the verdict depends on a header, an address or an unspecified service account.

    - `NotEvaluated`: an object with an unknown effect is involved.

    - `UndeclaredHost`: the mesh's outboundTrafficPolicy determines the verdict.

    - `NotAcknowledged`: a cluster has not acknowledged any configuration.

    - `UnknownRevision`: a cluster's revision is no longer in the history.

    - `Unverified`: a cluster may use any of several revisions, and their verdicts differ.

    - `Disconnected`: the call is between two clusters, and one of them is disconnected from the hub.

    - `DiffersByCluster`: the client's clusters have different verdicts.

    - `TooManyClusters`: the call may reach more cluster classes than one response evaluates.

    - `NoDNSCapture`: the client's pods don't resolve global names.

    - `NoReadyPod`: the service has no ready pod.

    - `NoKubernetesService`: the Service is absent, lacks the port, or selects other pods.

    - `WrongPort`: the Service port's target or protocol differs from the intent.

    - `GatewayDown`: the east-west gateway lacks a ready pod, its Service or its port, or the waypoint lacks a ready pod.

    - `NoSidecar`: the pods at one end are not in the mesh, or their ztunnel is not ready.

    - `DifferentRoots`: the two meshes don't trust each other's root CA.

    - `TrustDomain`: a mesh's trust domain differs from its cluster record, or the mesh refuses the client's trust domain.

    - `ServiceAccount`: the service account of the pods at one end differs from their intent.

    - `ProxyOutOfSync`: a proxy on the path has not received its configuration, or rejects it.

    - `ForeignRouting`: a VirtualService, DestinationRule, Sidecar or Gateway from another source changes the call.

    - `WrongLabels`: the policies and the Service select different pods.

    - `CAExpired`: the mesh CA has expired.

    - `ProbeFailed`: an agent can't get through the gateway.

    - `CallsFailing`: proxies report that such calls keep failing.

    - `Misconfigured`: istiod's cluster domain or root namespace differs from the cluster record.
ClusterDiff:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster. If more than three clusters have identical changes, the name of an entry in `clusterGroups`.
    added:
      items:
        $ref: '#/components/schemas/Manifest'
      type: array
      description: Manifests.
    changed:
      items:
        $ref: '#/components/schemas/ObjectPatch'
      type: array
    removed:
      items:
        $ref: '#/components/schemas/ObjectRef'
      type: array
    delivery:
      $ref: '#/components/schemas/DeliveryChange'
      description: Present if the cluster's delivery channel would change.
  additionalProperties: false
  type: object
  required:
    - cluster
    - added
    - changed
    - removed
  description: ClusterDiff is the effect of a change on the generated objects of one cluster, or of each cluster in a ClusterGroup.
ClusterEvidence:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    revision:
      type: integer
      description: The revision that the cluster has acknowledged, or 0.
    receivedRevision:
      type: integer
      description: The latest revision that the cluster has received, if that revision is not verified. The cluster may use any revision from `revision` to this one.
    current:
      type: boolean
      description: Whether the cluster has its current configuration.
    message:
      type: string
      description: Why the cluster's configuration is unknown. In that case, the cluster is evaluated against the latest intents.
    health:
      $ref: '#/components/schemas/HealthCondition'
      description: Health of the whole cluster; the hops show what affects this call.
  additionalProperties: false
  type: object
  required:
    - cluster
    - revision
    - current
    - health
  description: A ClusterEvidence identifies the acknowledged configuration that was used to evaluate a cluster.
ClusterFinding:
  properties:
    level:
      $ref: '#/components/schemas/Level'
    check:
      type: string
      description: The name of the check, such as DNSCapture.
    message:
      type: string
    fix:
      type: string
    intent:
      type: string
      description: The path of the intent or cluster record that the finding affects.
  additionalProperties: false
  type: object
  required:
    - level
    - check
    - message
    - intent
  description: ClusterFinding reports a fact about a cluster that is wrong or unknown.
ClusterGroup:
  properties:
    name:
      type: string
      description: The name that other fields use for the group. It is unique within the response, and is never a cluster's name. It is a label selector, such as `tier=shop`, if the selector matches exactly these clusters. Otherwise it ends with a number, as in `tier=shop#1` or `group#1`.
    description:
      type: string
      description: The text to show, such as "300 clusters with tier=shop". It is also unique within the response.
    clusters:
      items:
        type: string
      type: array
      description: The group's clusters, each as provider/cluster.
  additionalProperties: false
  type: object
  required:
    - name
    - description
    - clusters
  description: A ClusterGroup stands for several clusters that have identical results in a response. The response uses the group's name in place of a cluster name, and lists the group's clusters only once.
ClusterOutcome:
  properties:
    clusters:
      items:
        type: string
      type: array
      description: The callers' clusters, or the name of an entry in `clusterGroups`.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
  additionalProperties: false
  type: object
  required:
    - clusters
    - verdict
    - message
  description: A ClusterOutcome is the outcome of an Explanation without a method or path, for the callers in some clusters.
ClusterStatus:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
    revision:
      type: integer
      description: The store revision at which the cluster's configuration last changed, or the revision at which the node started, whichever is later.
    delivery:
      $ref: '#/components/schemas/Delivery'
    connectivity:
      $ref: '#/components/schemas/Connectivity'
    since:
      type: string
      format: date-time
      description: Omitted if the cluster has never connected.
    sinceEstimated:
      type: boolean
      description: Whether no running node saw the cluster disconnect, as after a restart. `since` is then the time of the cluster's last stored update, and the cluster may have stayed connected for longer.
    viaAgent:
      type: boolean
      description: Whether an agent is connected. If so, the acknowledgments in `types` come from the agent, and `agent` shows the state of istiod.
    connections:
      items:
        $ref: '#/components/schemas/ConnectionStatus'
      type: array
      description: Oldest first.
    types:
      items:
        $ref: '#/components/schemas/TypeStatus'
      type: array
      description: Sorted by name.
    refusals:
      items:
        $ref: '#/components/schemas/Refusal'
      type: array
      description: The xDS connections that the hub has refused since the cluster was last connected. The list has the latest attempt for each reason, with verified clients first. Refused connections never change the cluster's state, and the list is cleared when the node restarts.
    establishedAgents:
      type: integer
      description: The number of agent connections that have lasted for at least three minutes. A cluster runs one agent, so a higher number makes the cluster `Degraded`.
    awaitsFacts:
      type: boolean
      description: Whether an agent has connected, but has not reported its facts since. The health is `Unknown` until it does.
    installer:
      $ref: '#/components/schemas/InstallerStatus'
      description: Omitted if no installer has reported.
    agent:
      $ref: '#/components/schemas/AgentStatus'
      description: Omitted if no agent has reported.
    joinRequests:
      items:
        $ref: '#/components/schemas/JoinRequest'
      type: array
      description: The cluster's agents that the hub has not allowed to join.
    ignoredFields:
      items:
        type: string
      type: array
      description: The fields that were ignored in the installer's last write of the cluster record, and whose stored value still differs from the installer's.
    lag:
      $ref: '#/components/schemas/Lag'
    pending:
      $ref: '#/components/schemas/PendingChanges'
      description: The changes between the last configuration that the cluster acknowledged and its current configuration. Omitted if there are none.
    problems:
      items:
        $ref: '#/components/schemas/IntentProblem'
      type: array
      description: The problems that fail an intent on the cluster; they don't affect `sync`.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: About the intents that affect the cluster, including the problems that fail nothing.
    findings:
      items:
        $ref: '#/components/schemas/ClusterFinding'
      type: array
      description: The findings from the facts that the cluster's agent reports, as in the cluster's diagnosis.
    filtered:
      type: boolean
      description: Whether the status omits the problems, findings, objects and pending changes of the projects that the caller may not read.
    silentMembers:
      items:
        type: string
      type: array
      description: Members that did not respond, so their clusters' status may be incomplete.
    cutOff:
      type: string
      description: Set if the node can't reach a leader, with the time of its last contact. The node then accepts no writes or reports, so the whole status may be out of date.
    dnsNames:
      items:
        $ref: '#/components/schemas/DNSName'
      type: array
      description: The external names that resolve to the cluster, if the hub publishes them itself.
  additionalProperties: false
  type: object
  required:
    - cluster
    - sync
    - health
    - revision
    - delivery
    - connectivity
    - connections
    - types
    - lag
    - problems
    - warnings
  description: ClusterStatus compares a cluster's current configuration with what the cluster has reported.
Column:
  properties:
    name:
      type: string
      description: The heading, such as Host.
    wide:
      type: boolean
      description: Whether the column is shown only in wide output.
  additionalProperties: false
  type: object
  required:
    - name
  description: Column is a column of a Table.
ConnectionStatus:
  properties:
    address:
      type: string
    protocol:
      type: string
      description: One of sotw, delta and agent.
    sni:
      type: string
    authority:
      type: string
    node:
      type: string
      description: The xDS node ID.
    istioRevision:
      type: string
      description: ISTIO_REVISION in the node's metadata.
    authenticated:
      type: boolean
      description: Whether a credential identifies the cluster, rather than the dialed host.
    member:
      type: string
      description: The address of the node that the client is connected to, as shown in the list of members.
    since:
      type: string
      format: date-time
    types:
      items:
        $ref: '#/components/schemas/TypeStatus'
      type: array
    acknowledgedRevision:
      type: integer
      description: The revision of the last configuration that this istiod fully acknowledged.
  additionalProperties: false
  type: object
  required:
    - address
    - protocol
    - since
    - types
  description: ConnectionStatus is one live connection.
Connectivity:
  type: string
  enum:
    - Connected
    - Disconnected
    - NeverSeen
  description: Connectivity says whether a cluster has an xDS connection.
DNSName:
  properties:
    name:
      type: string
    records:
      items:
        $ref: '#/components/schemas/DNSRecord'
      type: array
      description: The records that the name should have.
    state:
      $ref: '#/components/schemas/DNSState'
    message:
      type: string
      description: The error and its fix.
    since:
      type: string
      format: date-time
  additionalProperties: false
  type: object
  required:
    - name
    - records
    - state
  description: DNSName is the status of an external name that the hub publishes.
DNSRecord:
  properties:
    type:
      type: string
      enum:
        - A
        - AAAA
        - CNAME
    values:
      items:
        type: string
      type: array
  additionalProperties: false
  type: object
  required:
    - type
    - values
  description: DNSRecord holds all of a name's records of one type.
DNSState:
  type: string
  enum:
    - Published
    - Pending
    - Failed
  description: |-
    DNSState says whether the name server has a name's records.

    - `Published`: the name server has the records.

    - `Pending`: the update is in progress, or the name server is unreachable.

    - `Failed`: the name server rejects the records, or the name has another owner.
DeclaredCall:
  properties:
    service:
      type: string
      description: The path of the service or external service.
    host:
      type: string
      description: The global name of the service, or the host outside the mesh.
    port:
      type: integer
      description: The called port.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    pending:
      $ref: '#/components/schemas/Outcome'
      description: The outcome after the pending changes, if it differs.
  additionalProperties: false
  type: object
  required:
    - service
    - host
    - port
    - verdict
    - message
  description: A DeclaredCall is the outcome of an Explanation without a method or path, for a call that an intent declares.
Deletion:
  properties:
    revision:
      type: integer
    at:
      type: string
      format: date-time
    by:
      type: string
  additionalProperties: false
  type: object
  required:
    - revision
    - at
  description: Deletion is the write that deleted an intent.
Delivery:
  type: string
  enum:
    - xds
    - bundle
    - both
  description: Delivery specifies the channels through which a cluster receives its objects.
DeliveryChange:
  properties:
    from:
      $ref: '#/components/schemas/Delivery'
    to:
      $ref: '#/components/schemas/Delivery'
  additionalProperties: false
  type: object
  required:
    - from
    - to
  description: DeliveryChange reports that a cluster's delivery channel changes.
Destination:
  properties:
    cluster:
      type: string
      description: The serving cluster. Omitted if the call reaches no cluster.
    alike:
      type: integer
      description: Number of other clusters with an identical configuration.
    version:
      additionalProperties:
        type: string
      type: object
      description: Pod labels, if a route selects a version.
    failover:
      type: boolean
      description: Whether the cluster receives the call only if nearer clusters fail.
    hops:
      items:
        $ref: '#/components/schemas/Hop'
      type: array
      description: The hops, in order. The list may stop at a hop that refuses the call.
  additionalProperties: false
  type: object
  required:
    - hops
  description: A Destination is one path that a call may take.
Diagnosis:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
      description: Also reflects the hidden findings.
    reportedAt:
      type: string
      format: date-time
      description: When the agent last reported the facts. If nothing changes, this time is refreshed once an hour.
    findings:
      items:
        $ref: '#/components/schemas/ClusterFinding'
      type: array
      description: The findings, most severe first.
    hidden:
      type: integer
      description: Number of findings about intents that the caller may not read.
    problems:
      items:
        $ref: '#/components/schemas/IntentProblem'
      type: array
      description: The problems that fail an intent on the cluster, as in the cluster's status.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: The problems that fail nothing.
    filtered:
      type: boolean
      description: Whether the diagnosis omits the problems, warnings and calls of the projects that the caller may not read.
    failedCalls:
      items:
        $ref: '#/components/schemas/FailedCall'
      type: array
      description: The calls that proxies have reported, most severe first. Includes only the records of apps that the caller may read.
    facts:
      type: object
      description: 'The agent''s observations: each istiod''s release and mesh configuration (`meshes`), the relevant Kubernetes objects (`kubernetes`), the `probes` of east-west gateways, `failedCalls`, and the `errors` that explain missing facts. Present only for callers who may read the cluster''s bundle.'
  additionalProperties: false
  type: object
  required:
    - cluster
    - sync
    - health
    - findings
    - problems
    - warnings
  description: Diagnosis compares the facts that a cluster's agent has reported with the cluster record and the intents.
DocumentChange:
  properties:
    name:
      type: string
      description: The kind and the full name.
    before:
      type: string
    after:
      type: string
  additionalProperties: false
  type: object
  required:
    - name
    - before
    - after
  description: DocumentChange holds a document's YAML before and after a write. Before or After is empty if the object does not exist at that point.
DocumentEvent:
  properties:
    type:
      type: string
      enum:
        - PUT
        - DELETE
    name:
      type: string
      description: The kind and the full name, such as service shop/prod/catalog.
    document:
      $ref: '#/components/schemas/Document'
  additionalProperties: false
  type: object
  required:
    - type
    - name
  description: DocumentEvent reports that a watched document has changed.
DocumentList:
  properties:
    kind:
      type: string
      enum:
        - List
    items:
      items:
        $ref: '#/components/schemas/Document'
      type: array
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      readOnly: true
  additionalProperties: false
  type: object
  required:
    - kind
    - items
  description: DocumentList is a list of documents. It can be sent to POST /v2/apply unchanged.
Drain:
  properties:
    intent:
      type: string
      description: The path of the service. Omitted, like `host`, if all proxies in the clusters are affected.
    host:
      type: string
    clusters:
      items:
        type: string
      type: array
      description: The clusters that run the service, or whose records change.
    text:
      type: string
      description: A one-sentence summary, including the reason.
    cause:
      $ref: '#/components/schemas/DrainCause'
  additionalProperties: false
  type: object
  required:
    - clusters
    - text
    - cause
  description: Drain reports that a write causes proxies to close their open connections to a service, or to all services if Intent is empty.
DrainCause:
  type: string
  enum:
    - cluster
    - policies
    - routes
    - trafficPolicy
    - ingress
  description: |-
    DrainCause is the kind of change that causes a Drain.

    - `cluster`: a cluster record changes.

    - `policies`: the policies of the service's pods change.

    - `routes`: the service's TCP routes change.

    - `trafficPolicy`: the idle timeout or the affinity of TCP connections changes.

    - `ingress`: the hosts or the Secret of an ingress gateway's HTTPS server change.
DriftedDocument:
  properties:
    path:
      type: string
    effect:
      type: string
      enum:
        - created
        - updated
        - deleted
  additionalProperties: false
  type: object
  required:
    - path
    - effect
  description: DriftedDocument is a document that was changed by other means since its apply set was last applied.
Effect:
  type: string
  enum:
    - created
    - updated
    - unchanged
    - deleted
  description: |-
    Effect is the outcome of one operation for its object.

    - `unchanged`: a PUT that changed nothing.
EndedAccess:
  properties:
    until:
      type: string
      format: date-time
    clients:
      items:
        type: string
      type: array
      description: Limited to those that the request covers, and that the caller may read.
  additionalProperties: false
  type: object
  required:
    - until
    - clients
  description: EndedAccess lists the clients whose `until` has passed.
Event:
  properties:
    revision:
      type: integer
    path:
      type: string
    type:
      type: string
      enum:
        - PUT
        - DELETE
    object:
      type: object
      description: The metadata and the document's spec after the change, if the object still exists.
  additionalProperties: false
  type: object
  required:
    - revision
    - path
    - type
  description: Event is a watch event for one change to one object.
Evidence:
  type: string
  enum:
    - proxies
    - istiod
    - acknowledgment
  description: |-
    Evidence is the strongest kind of report showing that a cluster has a change.

    - `proxies`: the agent has checked the pods and their proxies.

    - `istiod`: the agent has read the objects back from istiod.

    - `acknowledgment`: istiod has received the objects, or an installer has applied them.
ExpectedAgent:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster. A request may omit the default provider.
    key:
      type: string
      pattern: ^[0-9a-fA-F]{32}$
      description: The fingerprint of the agent's key, from the agent's log.
  additionalProperties: false
  type: object
  required:
    - cluster
    - key
  description: ExpectedAgent identifies an agent that an admin expects to request approval.
Explanation:
  properties:
    client:
      type: string
      description: The app, as project/group/app.
    identity:
      type: string
      description: The app's namespace and service account. The service account is * if no intent specifies it.
    cluster:
      type: string
      description: The client's cluster; with `callers`, the one whose hops are shown.
    service:
      type: string
      description: The path of the service or external service. Omitted for an undeclared host.
    host:
      type: string
      description: The host name in the query, or else the global name of the service.
    port:
      type: integer
      description: The called port.
    protocol:
      type: string
      description: The protocol of the port.
    method:
      type: string
      description: The HTTP method, if proxies can see it.
    path:
      type: string
      description: The request path, if proxies can see it.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    callers:
      items:
        $ref: '#/components/schemas/CallerAccess'
      type: array
      description: The client's clusters by their outcome, if the query names no cluster and the client runs on several. The verdict is then allowed or refused only if all of them agree.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    document:
      type: string
      description: 'YAML that would allow the call: a `clients` list with one entry to add to the service''s document or to replace in it, or the document of a new external service. It never removes access.'
    destinations:
      items:
        $ref: '#/components/schemas/Destination'
      type: array
      description: The destinations that the call may reach.
    omitted:
      type: integer
      description: The number of additional clusters that the call may reach but that are not listed.
    clusters:
      items:
        $ref: '#/components/schemas/ClusterEvidence'
      type: array
      description: The configuration against which each cluster was evaluated, starting with the client's cluster.
    pending:
      $ref: '#/components/schemas/PendingCall'
      description: The outcome once all clusters have received the stored intents. Omitted if nothing would change.
    notes:
      items:
        type: string
      type: array
      description: Assumptions and limitations that apply to this explanation.
    factNotes:
      items:
        type: string
      type: array
      description: Remarks on the facts that the clusters report, such as which facts are missing.
  additionalProperties: false
  type: object
  required:
    - client
    - cluster
    - host
    - port
    - protocol
    - verdict
    - message
    - destinations
    - clusters
  description: An Explanation says whether one call succeeds, and why. Each cluster is evaluated using the configuration that it has acknowledged.
ExposedKey:
  properties:
    fingerprint:
      type: string
      description: The fingerprint that intents show in place of the key.
    intent:
      type: string
      description: The path of the intent that delivered the key to the cluster. The intent may no longer exist.
    usedBy:
      items:
        type: string
      type: array
      description: The paths of the objects that currently contain the key.
  additionalProperties: false
  type: object
  required:
    - fingerprint
    - intent
    - usedBy
  description: ExposedKey is a private key that the cluster was able to download.
FailedCall:
  properties:
    cluster:
      type: string
      description: The cluster of the proxies that reported the calls.
    reporter:
      type: string
      description: Their app, as project/group/app. Omitted for a gateway.
    incoming:
      type: boolean
      description: The reporter is the callee.
    client:
      type: string
      description: The calling app, as project/group/app, if it is known.
    identity:
      type: string
      description: An incoming call's SPIFFE ID, without the scheme.
    source:
      type: string
      description: Describes the origin of an incoming call that has no identity.
    service:
      type: string
      description: The path of the called service, if it is known.
    host:
      type: string
      description: The name or the address that an outgoing call has dialed, if it is known.
    port:
      type: integer
    podPort:
      type: integer
      description: The port at which an incoming call arrived.
    method:
      type: string
    path:
      type: string
      description: The first two segments of the request path. An asterisk replaces an ID, and any further segments.
    reason:
      $ref: '#/components/schemas/FailureReason'
    level:
      $ref: '#/components/schemas/Level'
      description: Info unless the intents allow the call and it has failed recently.
    message:
      type: string
    fix:
      type: string
    declared:
      type: boolean
      description: The intents allow the call.
    persistent:
      type: boolean
      description: The call has failed in three of five minutes, and has not recovered.
    count:
      type: integer
      description: The number of records. A proxy may send several for one call. Refreshed every 15 minutes.
    firstSeen:
      type: string
      format: date-time
    lastSeen:
      type: string
      format: date-time
      description: Refreshed every 15 minutes.
  additionalProperties: false
  type: object
  required:
    - cluster
    - reason
    - level
    - message
    - count
    - firstSeen
    - lastSeen
  description: A FailedCall is a kind of call that the proxies of one app or gateway have reported as failed, refused or audited. Both ends may report the same calls, so counts must not be added up.
FailedObject:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    message:
      type: string
      description: What happened to the object, and why.
    pending:
      type: boolean
      description: The object was not refused, but is waiting, for example for a webhook or a waypoint.
    awaitsService:
      type: boolean
      description: Whether the object is pending only because it labels an app's own Service, which does not exist yet. Rollouts don't wait for such an object.
  additionalProperties: false
  type: object
  required:
    - kind
    - name
  description: FailedObject is an object in a bundle that could not be applied.
FailingClusters:
  properties:
    outage:
      type: integer
      description: The number of clusters in which the service can't be reached, or doesn't respond.
    warning:
      type: integer
      description: The number of clusters with only other lasting failures, such as denied requests.
    reporting:
      type: integer
      description: The number of clusters that report failed calls now, including the failing ones.
  additionalProperties: false
  type: object
  required:
    - outage
    - warning
    - reporting
  description: FailingClusters counts the clusters at one end of a service's calls.
FailingService:
  properties:
    service:
      type: string
      description: Project/group/service; the name of an external service starts with its kind.
    project:
      type: string
      description: The project whose pods fail to make or serve the calls, which may be a client's.
    outage:
      type: boolean
      description: Whether calls have an outage in at least half of the callers' or the servers' clusters, which is worth a page.
    callers:
      $ref: '#/components/schemas/FailingClusters'
      description: The clusters on which the project has placed a client.
    servers:
      $ref: '#/components/schemas/FailingClusters'
      description: The clusters on which the project runs the service.
    cluster:
      type: string
      description: A cluster whose diagnosis lists the failures, as provider/cluster.
    checks:
      items:
        type: string
      type: array
      description: The checks whose findings in the serving clusters explain the failures, if the project owns the cause.
  additionalProperties: false
  type: object
  required:
    - service
    - project
    - outage
    - callers
    - servers
    - cluster
  description: FailingService is a service whose calls keep failing, according to the proxies of one project.
FailureEffect:
  type: string
  enum:
    - degrades
    - pauses
    - delays
    - ignored
    - accepted
    - usual
  description: |-
    A FailureEffect says what a failing call does to a rollout.

    - `degrades`: its clusters count as Degraded, so the rollout waits, and fails unless the call recovers.

    - `pauses`: the call is refused, involves another project or an outside caller, or was failing before, so someone must decide.

    - `delays`: its clusters have just reconnected, or it was failing before, so the rollout waits for newer reports.

    - `ignored`: the call fails on too few clusters, or its clusters are still receiving the change.

    - `accepted`: someone has resumed the rollout despite the call.

    - `usual`: the call fails no more than usual.
FailureReason:
  type: string
  description: |-
    A FailureReason says how a call failed. The codes in the comments are Envoy's response flags: https://www.envoyproxy.io/docs/envoy/latest/configuration/observability/access_log/usage.

    - `Denied`: an authorization policy refused the call.

    - `Audited`: the call succeeded, but a dry-run policy would refuse it.

    - `Plaintext`: the port requires mutual TLS, and the caller did not use it (NR at the callee).

    - `Handshake`: the TLS handshake failed.

    - `NoEndpoint`: UH.

    - `NoConnection`: UF.

    - `NoRoute`: NR or NC.

    - `Reset`: UC.

    - `Timeout`: UT.

    - `Overflow`: UO.

    - `Injected`: FI.

    - `NoCertificate`: a gateway has not received the certificate for the caller's server name.

    - `InvalidToken`: the request's JSON Web Token failed verification.

    - `Other`: the proxy itself answered with an error, for example for a malformed request.
FieldChange:
  properties:
    field:
      items:
        type: string
      type: array
      description: The path to the field, such as `[spec, clients, frontend, allow]`. Clients, routes and long-form rules are identified by their names, and other rules by their text.
    effect:
      $ref: '#/components/schemas/FieldEffect'
      description: A field is `set`, `changed` or `unset`. A client, a route or a rule is `added` or `removed`, and their list may be `reordered`.
    before:
      description: The old value. Omitted if the field was not set, if a list was reordered, or if the value is large and the request omits objects. An entry of a list is always a map.
    after:
      description: The new value, in the same form as `before`.
  additionalProperties: false
  type: object
  required:
    - field
    - effect
  description: FieldChange is one difference between two versions of an object.
FieldEffect:
  type: string
  enum:
    - set
    - changed
    - unset
    - added
    - removed
    - reordered
  description: |-
    FieldEffect says how a field has changed.

    - `added`: a client, a route or a rule.
Finding:
  properties:
    level:
      type: string
      enum:
        - Error
        - Warning
        - Info
    code:
      type: string
      description: Istio's message code, such as IST0101.
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    message:
      type: string
    intent:
      type: string
      description: The path of the intent that the object comes from.
    clusters:
      items:
        type: string
      type: array
      description: The affected clusters, each as provider/cluster or as the name of an entry in `clusterGroups`.
  additionalProperties: false
  type: object
  required:
    - level
    - code
    - kind
    - namespace
    - name
    - message
    - clusters
  description: Finding is an analyzer's message about one object.
FleetCluster:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
    since:
      type: string
      format: date-time
      description: When the cluster connected or disconnected.
    sinceEstimated:
      type: boolean
      description: Whether `since` is only the time of a disconnected cluster's last stored update, as in the cluster's status.
    region:
      type: string
    zone:
      type: string
    labels:
      additionalProperties:
        type: string
      type: object
    problems:
      type: integer
      description: The number of problems that fail an intent or an external generator.
  additionalProperties: false
  type: object
  required:
    - cluster
    - sync
    - health
  description: FleetCluster is one cluster in a FleetEvent.
FleetEvent:
  properties:
    revision:
      type: integer
      description: The revision of the store.
    all:
      type: boolean
      description: Whether this event lists all clusters. If so, any cluster that is not listed no longer exists.
    clusters:
      items:
        $ref: '#/components/schemas/FleetCluster'
      type: array
      description: The clusters whose state has changed.
    removed:
      items:
        type: string
      type: array
      description: The clusters that no longer exist, as provider/cluster.
    silentMembers:
      items:
        type: string
      type: array
      description: Members that did not respond, so their clusters' status may be incomplete.
    cutOff:
      type: string
      description: Set if the node can't reach a leader, with the time of its last contact. The node then accepts no writes or reports, so the whole status may be out of date.
  additionalProperties: false
  type: object
  required:
    - revision
    - clusters
  description: FleetEvent is an event in the fleet status stream. The first event lists all clusters, and later events list only changes.
FleetStatus:
  properties:
    member:
      type: string
      description: The address of the responding node, as shown in the list of members.
    revision:
      type: integer
      description: The store's revision.
    builtRevision:
      type: integer
      description: The latest revision for which all configuration has been built.
    objects:
      additionalProperties:
        type: integer
      type: object
      description: The number of objects of each kind.
    clusters:
      $ref: '#/components/schemas/FleetTotals'
    needsAttention:
      items:
        $ref: '#/components/schemas/ListedCluster'
      type: array
      description: The first clusters that need attention, sorted by severity and then by name.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    silentMembers:
      items:
        type: string
      type: array
      description: Members that did not respond, so their clusters' status may be incomplete.
    cutOff:
      type: string
      description: Set if the node can't reach a leader, with the time of its last contact. The node then accepts no writes or reports, so the whole status may be out of date.
    failingServices:
      items:
        $ref: '#/components/schemas/FailingService'
      type: array
      description: 'The services whose calls keep failing in the projects that the caller may read: the outages first, and then by name.'
    rollouts:
      items:
        $ref: '#/components/schemas/Rollout'
      type: array
      description: The active rollouts that the caller may read, oldest first, in the same form as in the list of rollouts.
    filtered:
      type: boolean
      description: Whether the caller may not read all projects, so that `failingServices` and `rollouts` may be incomplete.
    refusals:
      items:
        $ref: '#/components/schemas/Refusal'
      type: array
      description: The last few istiods that the hub has turned away because they dialed a host that belongs to no cluster. Anyone who can reach the xDS port can cause an entry, so the entries change no cluster's state.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: What must be done before it causes a failure, such as upgrading agents or renewing certificates.
    orchestrators:
      items:
        $ref: '#/components/schemas/OrchestratorStatus'
      type: array
      description: The state of the responding node's readiness notifications to each configured orchestrator.
  additionalProperties: false
  type: object
  required:
    - member
    - revision
    - builtRevision
    - objects
    - clusters
    - needsAttention
  description: FleetStatus is the status of all clusters.
FleetTotals:
  properties:
    total:
      type: integer
    connected:
      type: integer
    disconnected:
      type: integer
    neverSeen:
      type: integer
    behind:
      type: integer
      description: The number of clusters that lag behind, regardless of their state.
    withProblems:
      type: integer
      description: The number of clusters on which a problem fails an intent.
    unknown:
      type: integer
      description: The number of clusters whose configuration this node has not built yet, because the node has just started or the clusters are new. They are not counted in `behind` or `withProblems`.
    needsAttention:
      type: integer
      description: The number of clusters that are Degraded, are not InSync, or have problems. Clusters that are planned, retired or only waiting for their first istiod are not counted.
    waitingForIstiod:
      type: integer
      description: The number of clusters whose agent has not had an istiod yet.
    sync:
      $ref: '#/components/schemas/Tally'
      description: The number of clusters in each sync state.
    health:
      $ref: '#/components/schemas/Tally'
      description: The number of clusters in each health state.
  additionalProperties: false
  type: object
  required:
    - total
    - connected
    - disconnected
    - neverSeen
    - behind
    - withProblems
    - unknown
    - needsAttention
    - sync
    - health
  description: FleetTotals counts clusters.
FoundObject:
  properties:
    path:
      type: string
    kind:
      type: string
    description:
      type: string
    absence:
      $ref: '#/components/schemas/Absence'
      description: Why the object is not in the store. Omitted for stored objects.
  additionalProperties: false
  type: object
  required:
    - path
    - kind
  description: FoundObject is a search result.
FoundObjectList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/FoundObject'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
GatewayAddresses:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    gateway:
      type: string
      description: The gateway's name in the cluster record.
    state:
      $ref: '#/components/schemas/AddressState'
      description: The result of the comparison. Only with `New` and `Differs` are the reported addresses valid, and claimed by no other cluster.
    recorded:
      items:
        type: string
      type: array
      description: The addresses in the cluster record.
    reported:
      items:
        type: string
      type: array
      description: The load balancer addresses and external IPs in the agent's last report.
    claimedBy:
      type: string
      description: With `Conflict`, another cluster that reports one of the addresses or has it in its record.
    message:
      type: string
      description: With `Invalid`, what is wrong with the reported addresses.
  additionalProperties: false
  type: object
  required:
    - cluster
    - gateway
    - state
  description: GatewayAddresses compares the addresses in a cluster record with those that the cluster's agent last reported, for one east-west or ingress gateway.
GatewayAddressesList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/GatewayAddresses'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
GraphSize:
  properties:
    boxes:
      type: integer
      description: The number of nodes.
    arrows:
      type: integer
      description: One arrow represents all calls from one node to another.
    groups:
      items:
        $ref: '#/components/schemas/GroupGraphSize'
      type: array
      description: The groups within the requested path, to which the graph can be narrowed.
  additionalProperties: false
  type: object
  required:
    - boxes
    - arrows
  description: GraphSize is the size of a call graph's drawing.
GroupGraphSize:
  properties:
    group:
      type: string
      description: The path of the group.
    boxes:
      type: integer
    arrows:
      type: integer
  additionalProperties: false
  type: object
  required:
    - group
    - boxes
    - arrows
  description: GroupGraphSize is the size of the drawing of the calls from and to one group.
HealthCondition:
  properties:
    state:
      type: string
      enum:
        - Degraded
        - Progressing
        - Unknown
        - Healthy
      description: |-
        - `Degraded`: calls fail, or bypass a policy.

        - `Progressing`: pods are starting, or proxies are receiving a change.

        - `Unknown`: facts are missing, stale or inconclusive.

        - `Healthy`: the agent's current facts pass all checks.
    reason:
      type: string
      description: 'For health, the checks that cause the state, separated by commas. For sync, one of these: Rejected or Incomplete if Failed; NoEvidence or HistoryExpired if Unverified; Building, Behind or WaitingForIstiod if Pending; and Disconnected, NeverSeen, Planned, Retired or Quarantined if Offline.'
    message:
      type: string
      description: Explains the state.
  additionalProperties: false
  type: object
  required:
    - state
  description: A Condition is the sync or health status of a cluster or an intent, as in Argo CD. The sync condition says whether the cluster has the configuration. The health condition says whether the configuration works.
HistoryEntry:
  properties:
    revision:
      type: integer
    at:
      type: string
      format: date-time
    by:
      type: string
      description: Who made the change. Omitted if authentication was disabled.
    message:
      type: string
      description: The `message` parameter of the write. Unlike `by`, it is not verified.
    path:
      type: string
    effect:
      type: string
      enum:
        - created
        - updated
        - deleted
    before:
      type: object
      description: The metadata and the document's spec before the change, if the object existed. To roll back to this version, specify its resourceVersion.
    after:
      type: object
      description: The metadata and the document's spec after the change, if the object still exists.
    fields:
      items:
        $ref: '#/components/schemas/FieldChange'
      type: array
      description: The differences between `before` and `after`, if the object was replaced. `omitObjects` keeps them.
    agent:
      items:
        $ref: '#/components/schemas/AgentEvent'
      type: array
      description: What a change to the agent record or the join request at `path` did.
    rollout:
      $ref: '#/components/schemas/RolloutUpdate'
      description: What the rollout at `path` did. An object's history includes the steps of the rollouts that delivered it.
    ended:
      $ref: '#/components/schemas/EndedAccess'
      description: The access that the deadline at `path` has ended. A service's history includes the deadlines of its clients.
  additionalProperties: false
  type: object
  required:
    - revision
    - at
    - path
    - effect
  description: HistoryEntry is one change to one object. Before and After are set only for the kinds that users write.
HistoryEntryList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/HistoryEntry'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
Hop:
  properties:
    kind:
      $ref: '#/components/schemas/HopKind'
      description: The stage of the call that this hop describes.
    cluster:
      type: string
      description: The cluster whose configuration or facts determine the outcome.
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    probe:
      $ref: '#/components/schemas/Probe'
      description: An agent's attempt to use the hop. A success proves neither that a policy allows the call nor that the app responds.
  additionalProperties: false
  type: object
  required:
    - kind
    - cluster
    - verdict
    - message
  description: A Hop is one step of a call.
HopKind:
  type: string
  enum:
    - name
    - route
    - gateway
    - tls
    - policy
  description: A HopKind names a step of a call.
InstallerStatus:
  properties:
    state:
      type: string
      enum:
        - Failed
        - Pending
        - InSync
      description: Pending means that the bundle has changed since the report, that objects are pending, or that `error` is set.
    revision:
      type: integer
      description: The store revision of the bundle.
    at:
      type: string
      format: date-time
      description: When the report was received. If nothing changes, this time is refreshed once an hour.
    failed:
      type: integer
      description: The number of objects that could not be applied or deleted.
    objects:
      items:
        $ref: '#/components/schemas/FailedObject'
      type: array
      description: The first of the failed objects, limited to those that the caller may see.
    repairs:
      items:
        $ref: '#/components/schemas/Repair'
      type: array
      description: The repairs in the last day, newest first.
    error:
      type: string
      description: Why the agent currently can't apply any object.
  additionalProperties: false
  type: object
  required:
    - state
    - revision
    - at
    - failed
    - objects
  description: InstallerStatus is the last report from a cluster's installer, or from the agent acting as its installer.
IntentDelivery:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster, or the name of an entry in `clusterGroups`.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
    objects:
      items:
        $ref: '#/components/schemas/ObjectRef'
      type: array
    problems:
      items:
        $ref: '#/components/schemas/IntentProblem'
      type: array
      description: The problems that fail the intent on the cluster.
    findings:
      items:
        $ref: '#/components/schemas/ClusterFinding'
      type: array
      description: The findings that affect the intent. Omitted for a group of clusters.
    stillInEffect:
      items:
        $ref: '#/components/schemas/ObjectRef'
      type: array
      description: The intent's former objects that are still in effect, because the cluster has not acknowledged their removal.
    offline:
      type: boolean
      description: Set only if the request has skipOffline=true, or the cluster is planned.
  additionalProperties: false
  type: object
  required:
    - cluster
    - sync
    - health
    - objects
    - problems
  description: IntentDelivery is an intent's status on one cluster, or on a group of clusters with identical status.
IntentProblem:
  properties:
    name:
      type: string
      description: The kind of problem. The write that causes the problem returns a warning with the same name.
    intent:
      type: string
    message:
      type: string
  additionalProperties: false
  type: object
  required:
    - name
    - intent
    - message
  description: 'IntentProblem explains why an intent fails on a cluster: a declared call can''t work there, the cluster admits more than the intent says, or a part of the intent is omitted.'
IntentStatus:
  properties:
    path:
      type: string
    revision:
      type: integer
      description: The store's revision at the time of the response.
    clusters:
      items:
        $ref: '#/components/schemas/IntentDelivery'
      type: array
      description: Clusters that the intent affects or where it is still in effect, ordered by name.
    deleted:
      $ref: '#/components/schemas/Deletion'
      description: Present if the intent was deleted. The status then lists only the clusters on which the intent is still in effect.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    unplaced:
      items:
        type: string
      type: array
      description: The paths of the intents that are in effect nowhere, because they are placed on no registered cluster. These are the services and Istio resources that the path covers, or the external service at the path. No wait ends while there are any.
    message:
      type: string
      description: Why the intent, or a service in it, produces no configuration for any cluster, or for any of the callers' clusters.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: Probable mistakes, and the problems that fail nothing.
    silentMembers:
      items:
        type: string
      type: array
      description: Members that did not respond, so their clusters' status may be incomplete.
    cutOff:
      type: string
      description: Set if the node can't reach a leader, with the time of its last contact. The node then accepts no writes or reports, so the whole status may be out of date.
    dnsNames:
      items:
        $ref: '#/components/schemas/DNSName'
      type: array
      description: The external names of the services at or below the path, if the hub publishes them itself.
    sameService:
      items:
        type: string
      type: array
      description: The paths of the other services that describe the same Kubernetes Service. Objects that these services share are generated from all of them.
  additionalProperties: false
  type: object
  required:
    - path
    - revision
    - clusters
    - warnings
  description: IntentStatus is the status of an intent and its descendants.
Istiod:
  properties:
    name:
      type: string
    version:
      type: string
      description: The istiod's release.
    proxies:
      type: integer
      description: The number of proxies that are connected to this istiod.
    syncedProxies:
      type: integer
      description: The number of connected proxies that have this istiod's latest configuration.
  additionalProperties: false
  type: object
  required:
    - name
    - version
    - proxies
    - syncedProxies
  description: Istiod is the status of one istiod, as observed by the agent.
JoinRequest:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    key:
      type: string
      description: Fingerprint of the agent's key, which also appears in the agent's log.
    reason:
      type: string
      description: Why the hub refuses the agent.
    address:
      type: string
      description: The address from which the request came.
    since:
      type: string
      format: date-time
    sharedToken:
      type: string
      description: The ID of the shared token that the agent used.
    nameTaken:
      type: boolean
      description: Whether the agent used a shared token with the name of a cluster that is already registered.
    denied:
      type: boolean
    revoked:
      type: boolean
      description: Whether the agent's certificate was revoked, for example because its machine was replaced.
  additionalProperties: false
  type: object
  required:
    - cluster
    - key
    - reason
    - address
    - since
  description: JoinRequest is a request from an agent that the hub refuses until an admin approves it.
JoinRequests:
  properties:
    items:
      items:
        $ref: '#/components/schemas/JoinRequest'
      type: array
      description: At most one page; denied requests come last.
    total:
      type: integer
  additionalProperties: false
  type: object
  required:
    - items
    - total
  description: JoinRequests is a list of join requests, ordered by cluster.
JoinToken:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster, or provider/* for a shared token.
    id:
      type: string
      description: The ID of a shared token.
    token:
      type: string
      description: The token. It ends with the fingerprint that the agent uses to authenticate the hub. It is omitted if the script is for a cluster that keeps its connected agent.
    expiresAt:
      type: string
      format: date-time
    script:
      type: string
      description: Shell commands to run for the cluster; they contain the token.
    registered:
      type: boolean
      description: The request also registered the cluster.
    defaults:
      items:
        type: string
      type: array
      description: The omitted fields of the cluster record that the request filled in, as lines of YAML.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
  additionalProperties: false
  type: object
  required:
    - cluster
  description: JoinToken is a newly created join token. This is the only response that reveals the token.
Lag:
  properties:
    types:
      type: integer
      description: The number of resource types whose current version has not been acknowledged. A bundle that the installer has not fully applied counts as one type.
    acknowledgedRevision:
      type: integer
      description: The revision of the configuration that a cluster that is behind has. Omitted if it has acknowledged none.
  additionalProperties: false
  type: object
  required:
    - types
  description: Lag is how far a cluster is behind its current configuration.
LeaseList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/Lease'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
Level:
  type: string
  enum:
    - Error
    - Progressing
    - Unknown
    - Warning
    - Info
  description: |-
    Level is the severity of a finding.

    - `Error`: calls fail, or bypass a policy.

    - `Progressing`: the problem should resolve itself.

    - `Unknown`: the fact is missing or stale.

    - `Warning`: calls may fail later, or take a longer route.

    - `Info`: normal, but may explain a failed call, such as an app without pods.
LifecycleChange:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    newTrustDomain:
      type: string
      description: The new trust domain that was assigned when the cluster was released.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
  additionalProperties: false
  type: object
  required:
    - cluster
    - warnings
  description: LifecycleChange is the outcome of retiring or releasing a cluster.
ListedCluster:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster, or the name of an entry in `clusterGroups`.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
    problems:
      type: integer
      description: The number of problems that fail an intent on the cluster, or on each cluster of a group.
    lag:
      $ref: '#/components/schemas/Lag'
      description: For a group of clusters, the largest lag of any cluster in the group.
  additionalProperties: false
  type: object
  required:
    - cluster
    - sync
    - health
    - lag
  description: ListedCluster is a cluster that needs attention, or a group of clusters with identical status. For a group, Lag is the largest lag.
Login:
  properties:
    issuer:
      type: string
      description: The provider's URL. The endpoints are listed in its discovery document.
    clientId:
      type: string
      description: The ID of a public client, which has no secret.
    scopes:
      items:
        type: string
      type: array
      description: Scopes to request, if the provider supports them.
  additionalProperties: false
  type: object
  required:
    - issuer
    - clientId
    - scopes
  description: Login describes how users sign in with OpenID Connect. The resulting ID token is their credential.
MemberList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/Member'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
MeshCA:
  properties:
    expiresAt:
      type: string
      format: date-time
      description: When the issuing CA expires.
    roots:
      items:
        $ref: '#/components/schemas/Root'
      type: array
      description: The root certificates that clusters trust, oldest first.
    blockers:
      items:
        $ref: '#/components/schemas/RotationBlocker'
      type: array
      description: The clusters that are blocking the next step of a root rotation.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
  additionalProperties: false
  type: object
  required:
    - expiresAt
    - roots
  description: MeshCA describes the CA that the hub uses to issue the clusters' mesh CAs.
Moment:
  properties:
    revision:
      type: integer
    at:
      type: string
      format: date-time
      description: Omitted for the empty store before the first write.
  additionalProperties: false
  type: object
  required:
    - revision
  description: Moment is a revision of the store, and its time.
NodeKind:
  type: string
  enum:
    - app
    - anyApp
    - plaintext
    - outside
    - gateway
    - host
  description: |-
    NodeKind is the kind of a caller or service.

    - `app`: an app in a group, including its services.

    - `anyApp`: all apps that are not declared as clients of the service that they call.

    - `plaintext`: workloads without a sidecar, which have no identity.

    - `outside`: callers outside the mesh.

    - `gateway`: the ingress gateways, if their routes to the service are not from Meshwright.

    - `host`: a service outside the mesh.
ObjectChange:
  properties:
    path:
      type: string
    effect:
      type: string
      enum:
        - created
        - updated
        - deleted
  additionalProperties: false
  type: object
  required:
    - path
    - effect
  description: ObjectChange is the effect of a write on a stored object.
ObjectPatch:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    patch:
      type: object
      description: A JSON merge patch (RFC 7396). Once a preview exceeds 512 KiB, patches are omitted, added objects contain only their names, and the response includes a warning.
  additionalProperties: false
  type: object
  required:
    - kind
    - namespace
    - name
  description: ObjectPatch is the change to a generated object, as a JSON merge patch (RFC 7396).
ObjectRef:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
  additionalProperties: false
  type: object
  required:
    - kind
    - namespace
    - name
  description: ObjectRef names a generated object.
OperationResult:
  properties:
    name:
      type: string
      description: The kind and the full name, such as service shop/prod/catalog.
    path:
      type: string
    effect:
      $ref: '#/components/schemas/Effect'
  additionalProperties: false
  type: object
  required:
    - name
    - path
    - effect
  description: OperationResult is the effect of a write on one document.
OrchestratorStatus:
  properties:
    name:
      type: string
      description: The URL of the orchestrator, or of the registration at EMCO.
    event:
      type: string
      enum:
        - ready
        - stopping
      description: The last event that the node reported. Omitted until the node is ready.
    taken:
      type: boolean
      description: The orchestrator has received the event.
    attempts:
      type: integer
      description: Number of attempts to send the event.
    at:
      type: string
      format: date-time
      description: Time of the last attempt.
    error:
      type: string
      description: Error from the last attempt.
  additionalProperties: false
  type: object
  required:
    - name
    - taken
  description: OrchestratorStatus says whether an orchestrator has received a node's latest event.
Outcome:
  properties:
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
  additionalProperties: false
  type: object
  required:
    - verdict
    - message
  description: An Outcome is the verdict on a call or on one of its hops.
PausedObject:
  properties:
    effect:
      type: string
      enum:
        - created
        - updated
        - deleted
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
  additionalProperties: false
  type: object
  required:
    - effect
    - kind
    - name
  description: PausedObject is an object that a paused update would create, replace or delete.
PausedUpdate:
  properties:
    timeline:
      type: string
      description: Timeline of the store that sent the update.
    created:
      type: integer
      description: The number of objects that the update would create.
    replaced:
      type: integer
    deleted:
      type: integer
    objects:
      items:
        $ref: '#/components/schemas/PausedObject'
      type: array
      description: The first twenty affected objects, if the caller may read the whole bundle. Authorization policies are listed first.
    quarantinedDomains:
      items:
        type: string
      type: array
      description: The first twenty trust domains whose quarantine the agent knows of, but the store has lost. The agent stays paused until the quarantines are repeated, or an acceptance names these trust domains. Omitted unless the caller may read the whole bundle.
    admitted:
      type: integer
      description: The number of identities that the update would admit, and that the cluster now refuses.
    identities:
      items:
        type: string
      type: array
      description: 'The first twenty of those identities: principals, CIDRs, or * for any caller. Omitted unless the caller may read the whole bundle.'
  additionalProperties: false
  type: object
  required:
    - timeline
    - created
    - replaced
    - deleted
    - objects
  description: PausedUpdate describes an update that an agent has paused until an admin accepts it.
PendingCall:
  properties:
    verdict:
      $ref: '#/components/schemas/Verdict'
    cause:
      $ref: '#/components/schemas/Cause'
      description: Omitted for a hop that only forwards the call.
    message:
      type: string
      description: A human-readable explanation.
    decidedBy:
      type: string
      description: The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
    fix:
      type: string
      description: A suggested command or edit, in complete sentences.
    until:
      type: string
      description: The time at which the deciding client's access will end, if the caller may read that client.
    admittedBy:
      type: string
      description: A description of the only clusters that admit the deciding client, if the caller may read that client.
    hops:
      items:
        $ref: '#/components/schemas/Hop'
      type: array
      description: Only the hops that change.
  additionalProperties: false
  type: object
  required:
    - verdict
    - message
    - hops
  description: A PendingCall is the outcome that a call will have once all clusters have received the stored intents and the running rollouts.
PendingChanges:
  properties:
    acknowledgedRevision:
      type: integer
      description: The revision of the last configuration that the cluster acknowledged, or 0 if it has acknowledged none.
    message:
      type: string
      description: Why the changes are unknown.
    intents:
      items:
        type: string
      type: array
      description: The paths of the intents whose objects have changed, limited to those that the caller may see. Changes to clients and routes are listed under their service.
    calls:
      items:
        $ref: '#/components/schemas/CallChange'
      type: array
      description: How the pending changes affect calls from and to the cluster.
    tooManyCalls:
      type: boolean
      description: Whether `calls` is omitted because there are too many calls to compare.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
  additionalProperties: false
  type: object
  required:
    - acknowledgedRevision
  description: PendingChanges are the differences between a cluster's last acknowledged configuration and its current configuration.
Permission:
  properties:
    methods:
      items:
        type: string
      type: array
    paths:
      items:
        type: string
      type: array
      description: As in a rule.
    users:
      items:
        type: string
      type: array
      description: The accepted tokens, by issuer and subject. A call must present one of them.
    when:
      items:
        $ref: '#/components/schemas/PermissionCondition'
      type: array
      description: All conditions must hold.
  additionalProperties: false
  type: object
  description: Permission matches calls. An empty field matches all calls.
PermissionCondition:
  properties:
    key:
      type: string
      description: The attribute to check, such as request.headers[x-team] or source.ip.
    values:
      items:
        type: string
      type: array
      description: The attribute must have one of these values.
    notValues:
      items:
        type: string
      type: array
      description: The attribute must have none of these values.
  additionalProperties: false
  type: object
  required:
    - key
  description: 'PermissionCondition is one of Istio''s authorization conditions: https://istio.io/latest/docs/reference/config/security/conditions/.'
Preview:
  properties:
    revision:
      type: integer
      description: The store's revision before the change.
    clusters:
      items:
        $ref: '#/components/schemas/ClusterDiff'
      type: array
      description: Only the affected clusters, ordered by each entry's first cluster name.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
    objects:
      items:
        $ref: '#/components/schemas/ObjectChange'
      type: array
      description: The objects that the write would change, limited to those that the caller may read.
    documents:
      items:
        $ref: '#/components/schemas/DocumentChange'
      type: array
      description: The documents that contain these objects, as YAML. `before` or `after` is empty if the document does not exist at that point.
    traffic:
      items:
        $ref: '#/components/schemas/CallChange'
      type: array
      description: The write's effects on declared calls, and on calls to open services. `notes` describes the other calls.
    drains:
      items:
        $ref: '#/components/schemas/Drain'
      type: array
      description: The open connections that would be closed, because proxies replace their listeners.
    notes:
      items:
        type: string
      type: array
      description: 'Effects that are not tied to a declared call: other pod ports that open or close, and services whose identity other clusters can''t verify.'
    steps:
      items:
        $ref: '#/components/schemas/RolloutStep'
      type: array
      description: The steps of the rollout that the write would start.
    running:
      items:
        type: string
      type: array
      description: The other rollouts that are still delivering some of this write's objects.
    needsConfirmation:
      items:
        type: string
      type: array
      description: The effects that cause the write to be rejected unless it is sent with confirm=true.
    needsApproval:
      items:
        type: string
      type: array
      description: Why the write is rejected unless an approver of a protected namespace sends it.
    filtered:
      type: boolean
      description: Whether the caller may not read all projects. The preview then covers only what the caller may see, and the calls of the caller's apps to other projects' services have no details.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
  additionalProperties: false
  type: object
  required:
    - revision
    - clusters
    - warnings
    - objects
    - traffic
  description: Preview is the result of a dry run, or the difference between two revisions.
Probe:
  properties:
    cluster:
      type: string
      description: The agent's cluster.
    result:
      $ref: '#/components/schemas/ProbeResult'
    current:
      type: boolean
      description: Whether the result is at most four minutes old.
    message:
      type: string
      description: What was tried, when, and with what result.
  additionalProperties: false
  type: object
  required:
    - cluster
    - result
    - current
    - message
  description: A Probe is an agent's attempt to use a hop. A success proves neither that a policy allows the call nor that the app responds.
ProbeResult:
  type: string
  description: |-
    A ProbeResult is the outcome of a probe. An agent reports a failure only after several attempts.

    - `Verified`: a sidecar behind the gateway proved its identity.

    - `Connected`: the address accepted a connection, and there was no port to try.

    - `NoConnection`: the connection was refused or timed out, or the name did not resolve.

    - `NoAnswer`: the handshake timed out.

    - `Reset`: the peer closed the connection, or is not a sidecar.

    - `Untrusted`: the certificate is not valid under the roots of the agent's mesh.

    - `WrongIdentity`: the certificate is for another trust domain or namespace.
ProjectObjects:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    project:
      type: string
    objects:
      items:
        $ref: '#/components/schemas/Manifest'
      type: array
      description: Manifests.
  additionalProperties: false
  type: object
  required:
    - cluster
    - project
    - objects
  description: 'ProjectObjects lists the objects that one project''s intents generate for a cluster, without Secrets. For the project "*", it lists all objects except Secrets. It is deliberately not a Kubernetes List: a tool that pruned by it would delete all other objects.'
Quarantine:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    since:
      type: string
      format: date-time
      description: When the quarantine began.
    keys:
      items:
        $ref: '#/components/schemas/ExposedKey'
      type: array
      description: The private keys in all intents whose apps have run on the cluster, as far back as the history goes.
    keysComplete:
      type: boolean
      description: Whether `keys` is complete, because the history goes back to the cluster's registration.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: About the gaps in the quarantine.
    unenforceable:
      type: boolean
      description: Whether other clusters can't refuse the cluster's calls, because it shares its trust domain with a cluster that is in service. The warning TrustDomainShared names those clusters.
    unacknowledged:
      items:
        type: string
      type: array
      description: The clusters that must enforce the quarantine but have not acknowledged it yet. May include the names of entries in `clusterGroups`.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
  additionalProperties: false
  type: object
  required:
    - cluster
    - since
    - keys
    - keysComplete
    - warnings
  description: Quarantine describes a quarantined cluster, and the work that remains for its admin.
Refusal:
  properties:
    at:
      type: string
      format: date-time
    reason:
      type: string
      description: Why the connection was refused, and what to do.
    address:
      type: string
      description: The client's address.
    member:
      type: string
      description: The node whose log has the details.
    host:
      type: string
      description: The host that the client dialed, if that host belongs to no cluster. It is the only client-supplied text here.
    verified:
      type: boolean
      description: Whether the client presented one of the cluster's credentials. If not, the client could be anyone.
  additionalProperties: false
  type: object
  required:
    - at
    - reason
    - address
    - verified
  description: Refusal records the last time that the hub refused a cluster's xDS connection for a particular reason.
RefusedAgent:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster. A request may omit the default provider.
    key:
      type: string
      pattern: ^[0-9a-fA-F]{32}$
      description: The fingerprint of the agent's key, from the agent's log.
    message:
      type: string
  additionalProperties: false
  type: object
  required:
    - cluster
    - key
    - message
  description: RefusedAgent is an expected agent whose join request the hub did not approve.
Rejection:
  properties:
    version:
      type: string
    message:
      type: string
    at:
      type: string
      format: date-time
  additionalProperties: false
  type: object
  required:
    - version
    - message
    - at
  description: Rejection is a client's NACK of a version.
Repair:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    message:
      type: string
      description: What happened to the object, and why.
    pending:
      type: boolean
      description: The object was not refused, but is waiting, for example for a webhook or a waypoint.
    awaitsService:
      type: boolean
      description: Whether the object is pending only because it labels an app's own Service, which does not exist yet. Rollouts don't wait for such an object.
    at:
      type: string
      format: date-time
      description: When the object was repaired, according to the cluster's clock.
  additionalProperties: false
  type: object
  required:
    - kind
    - name
    - at
  description: Repair is a bundle object that was restored after someone changed or deleted it in the cluster. Its message describes the change.
ReportedObject:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    message:
      type: string
      description: What happened to the object, and why.
    pending:
      type: boolean
      description: The object was not refused, but is waiting, for example for a webhook or a waypoint.
    awaitsService:
      type: boolean
      description: Whether the object is pending only because it labels an app's own Service, which does not exist yet. Rollouts don't wait for such an object.
    state:
      type: string
      enum:
        - Applied
        - Failed
        - Deleted
  additionalProperties: false
  type: object
  required:
    - kind
    - name
    - state
  description: ReportedObject is the result of installing one object.
Reporting:
  type: string
  enum:
    - Current
    - Stale
    - "Off"
    - NoAgent
    - NotListening
    - Unsupported
  description: |-
    Reporting says whether a cluster reports the calls that fail, and if not, why.

    - `Stale`: the agent is offline, so the hub lacks its latest records.

    - `Off`: the cluster record doesn't set reportFailedCalls.

    - `NoAgent`: no agent has reported the cluster's facts.

    - `NotListening`: the agent runs without --failed-calls-addr.

    - `Unsupported`: all proxies are ztunnels, or older than Istio 1.30.
RestoreResult:
  properties:
    revision:
      type: integer
      description: The store's revision after the restore.
    backup:
      $ref: '#/components/schemas/BackupOrigin'
    created:
      type: integer
      description: The number of objects that were created, because they existed only in the backup.
    replaced:
      type: integer
      description: The number of objects that were replaced, because they differed from the backup.
    deleted:
      type: integer
      description: The number of objects that were deleted, because they were not in the backup.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
    needsConfirmation:
      items:
        type: string
      type: array
      description: In a dry run, the effects that cause the restore to be rejected unless it is sent with confirm=true.
  additionalProperties: false
  type: object
  required:
    - revision
    - backup
    - created
    - replaced
    - deleted
  description: RestoreResult is the result of restoring a backup.
Role:
  type: string
  enum:
    - viewer
    - editor
    - installer
    - cluster
    - admin
  description: |-
    Role is a set of permissions. The OpenAPI document lists the roles that each path needs.

    - `viewer`: reads a project.

    - `editor`: reads and writes a project.

    - `installer`: submits a cluster record and installs the cluster's bundle.

    - `cluster`: receives a cluster's configuration.

    - `admin`: has all permissions.
Rollout:
  properties:
    name:
      type: string
    by:
      type: string
      description: Who started the rollout.
    createdAt:
      type: string
      format: date-time
    changes:
      items:
        $ref: '#/components/schemas/RolloutChange'
      type: array
    strategy:
      $ref: '#/components/schemas/RolloutStrategy'
    phase:
      $ref: '#/components/schemas/RolloutPhase'
    since:
      type: string
      format: date-time
      description: Time of the last event.
    reason:
      type: string
      description: Why the rollout was paused, rolled back or superseded.
    steps:
      items:
        $ref: '#/components/schemas/RolloutStep'
      type: array
    reached:
      type: integer
      description: Number of steps that currently receive the change.
    events:
      items:
        $ref: '#/components/schemas/RolloutEvent'
      type: array
      description: The latest 100 events, oldest first.
    needsAttention:
      type: boolean
      description: The hub has paused the rollout, so someone must resume or abort it.
    changeMessage:
      type: string
      description: The `message` parameter of the write that started the rollout.
    blocksRepetition:
      type: boolean
      description: The change was aborted, and a write that repeats it is rejected.
    message:
      type: string
      description: What an active rollout is waiting for. Omitted in lists.
    clusters:
      additionalProperties:
        $ref: '#/components/schemas/RolloutCluster'
      type: object
      description: The clusters that an active rollout has reached, keyed by the names used in `steps`. Omitted in lists.
    laggingClusters:
      type: integer
      description: The number of clusters that have not acknowledged the change of a rollout that has succeeded, or the reversal of one that was rolled back. Omitted in lists.
    lagging:
      items:
        type: string
      type: array
      description: The clusters that `laggingClusters` counts, or the name of an entry in `clusterGroups`. Omitted in lists.
    failedCalls:
      items:
        $ref: '#/components/schemas/RolloutCall'
      type: array
      description: The changed calls that have recently failed on the clusters that an active rollout has reached, at most 50, the gravest first. Omitted in lists.
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
      description: The groups named in the other fields; omitted in lists.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
      description: The warnings about a write or an action. Otherwise, the versions without pods to which the services of an active rollout route calls. Omitted in lists.
    running:
      items:
        type: string
      type: array
      description: The other rollouts that are still delivering some of this write's objects.
  additionalProperties: false
  type: object
  required:
    - name
    - createdAt
    - changes
    - strategy
    - phase
    - since
    - steps
    - reached
    - events
  description: Rollout is a change that is delivered to clusters in waves.
RolloutAction:
  type: string
  enum:
    - start
    - promote
    - complete
    - pause
    - resume
    - abort
    - cancel
    - forget
    - supersede
  description: |-
    RolloutAction moves a rollout to another phase or step.

    - `promote`: ends the wait for the current step, or the soak.

    - `complete`: takes all remaining steps at once, of the rollout or of its rollback.

    - `cancel`: like Abort, but the change is not at fault, so it may be written again.

    - `forget`: allows an aborted change to be written again.
RolloutCall:
  properties:
    message:
      type: string
    reason:
      $ref: '#/components/schemas/FailureReason'
    effect:
      $ref: '#/components/schemas/FailureEffect'
    clusters:
      items:
        type: string
      type: array
      description: The clusters on which the call fails. Omitted for a call between two projects.
    usualRate:
      type: integer
      description: The usual number of records per hour on those clusters. Omitted if one of their agents has run for less than 15 minutes.
    recentRate:
      type: integer
      description: The number of records per hour in the three minutes before the agents' reports. While nothing changes, agents report every 15 minutes.
    lastSeen:
      type: string
      format: date-time
  additionalProperties: false
  type: object
  required:
    - message
    - reason
    - effect
    - recentRate
    - lastSeen
  description: A RolloutCall is a kind of call that a rollout changes, and that has recently failed.
RolloutChange:
  properties:
    method:
      type: string
      enum:
        - PUT
        - DELETE
    path:
      type: string
  additionalProperties: false
  type: object
  required:
    - method
    - path
  description: RolloutChange is one operation of a rollout.
RolloutCluster:
  properties:
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
      description: Ignores problems that predate the rollout or belong to other projects.
    evidence:
      $ref: '#/components/schemas/Evidence'
      description: Set once the cluster is in sync.
    absent:
      type: boolean
      description: The cluster was last seen longer ago than the strategy's `absentAfter`.
    reporting:
      $ref: '#/components/schemas/Reporting'
      description: Whether the rollout learns of the calls that fail on the cluster.
  additionalProperties: false
  type: object
  required:
    - sync
    - health
    - reporting
  description: RolloutCluster says whether a cluster has a rollout's change or, after a rollback, the configuration without the change.
RolloutEvent:
  properties:
    action:
      $ref: '#/components/schemas/RolloutAction'
    revision:
      type: integer
    at:
      type: string
      format: date-time
    by:
      type: string
    reason:
      type: string
  additionalProperties: false
  type: object
  required:
    - action
    - revision
    - at
  description: RolloutEvent is an action that was taken.
RolloutList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/Rollout'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
RolloutPhase:
  type: string
  enum:
    - Progressing
    - Soaking
    - Paused
    - RollingBack
    - Succeeded
    - RolledBack
    - Superseded
  description: |-
    RolloutPhase is the state of a rollout.

    - `Progressing`: waiting for the current step's clusters to acknowledge the change.

    - `Soaking`: a wave has acknowledged the change and is being monitored.

    - `Paused`: waiting for someone to resume or abort the rollout.

    - `RollingBack`: waiting for the current step's clusters to acknowledge the rollback.

    - `Succeeded`: all clusters receive the change.

    - `RolledBack`: the change was withdrawn from all clusters.

    - `Superseded`: the restore of a backup has replaced the change.
RolloutStep:
  properties:
    wave:
      type: integer
      description: The wave's number, starting at 1.
    clusters:
      items:
        type: string
      type: array
      description: The sorted clusters, each as provider/cluster. A response may instead name an entry in `clusterGroups`. The list of all rollouts omits this field and `required`.
    required:
      additionalProperties:
        items:
          type: string
        type: array
      type: object
      description: The step's clusters that serve clients in other steps, keyed by the phase in which those clients need them. In that phase, the rollout never proceeds without these clusters.
    startRevision:
      type: integer
      description: The first revision at which the step's clusters have the change.
    rollbackRevision:
      type: integer
      description: The revision at which the change is rolled back on these clusters.
  additionalProperties: false
  type: object
  required:
    - wave
  description: RolloutStep is a set of clusters that receive the change at the same revision. A wave has several steps if some of its clusters depend on others.
RolloutUpdate:
  properties:
    phase:
      $ref: '#/components/schemas/RolloutPhase'
    reason:
      type: string
      description: Why the rollout was paused, rolled back or superseded at this revision.
    previousPhase:
      $ref: '#/components/schemas/RolloutPhase'
      description: Set if the revision has changed an existing rollout's phase.
    clusters:
      items:
        type: string
      type: array
      description: The clusters that the rollout reached or reverted. Omitted if the caller may read only some of the rollout's objects.
    wave:
      type: integer
      description: The first wave of these clusters, or 0 if there are none.
    rollback:
      type: boolean
      description: Whether the change was reverted on these clusters.
  additionalProperties: false
  type: object
  required:
    - phase
  description: RolloutUpdate describes what a rollout did at one revision.
Root:
  properties:
    role:
      $ref: '#/components/schemas/RootRole'
      description: The root's role in a rotation. New CAs are issued under the Current root.
    fingerprint:
      type: string
      description: The SHA-256 hash of the certificate.
    expiresAt:
      type: string
      format: date-time
    certificate:
      type: string
      description: The certificate, in PEM format.
  additionalProperties: false
  type: object
  required:
    - role
    - fingerprint
    - expiresAt
    - certificate
  description: Root is a root certificate that the fleet trusts.
RootRole:
  type: string
  enum:
    - Previous
    - Current
    - Next
  description: |-
    RootRole is the role of a root in a rotation.

    - `Previous`: trusted until the rotation finishes.

    - `Current`: new cluster CAs chain to this root.

    - `Next`: being distributed to the clusters.
RotationBlocker:
  properties:
    clusters:
      items:
        type: string
      type: array
      description: Cluster names, or the names of entries in `clusterGroups`.
    reason:
      type: string
  additionalProperties: false
  type: object
  required:
    - clusters
    - reason
  description: RotationBlocker lists the clusters that delay the next step of a root rotation for the same reason.
Route:
  properties:
    rule:
      type: string
      description: The route intent that this entry comes from.
    when:
      items:
        type: string
      type: array
      description: The route's match conditions. A call must meet at least one.
    redirect:
      type: boolean
    byName:
      type: boolean
      description: Whether the caller selects one of the clusters by using a per-cluster name.
    rewritesPath:
      type: boolean
      description: Whether the route rewrites the path. The service's rules then see the new path.
    inheritsClusterSplit:
      type: boolean
      description: Whether the route has no split of its own, and inherits a split by cluster from the route without a match.
    shares:
      items:
        $ref: '#/components/schemas/Share'
      type: array
  additionalProperties: false
  type: object
  description: Route is the destination of the calls that match it and no earlier route.
Row:
  properties:
    path:
      type: string
      description: The path of the object.
    cells:
      items:
        items:
          type: string
        type: array
      type: array
      description: The items in each column, such as a service's ports.
    sync:
      $ref: '#/components/schemas/Tally'
      description: The number of an intent's clusters in each sync state. Omitted for other objects, and for an intent that affects no cluster.
    health:
      $ref: '#/components/schemas/Tally'
      description: Like `sync`, for the health states.
    annotations:
      additionalProperties:
        type: string
      type: object
      description: The object's annotations. Included only if the parameter `path` names this object.
  additionalProperties: false
  type: object
  required:
    - path
    - cells
  description: Row is one object in a Table.
SVGElement:
  properties:
    name:
      type: string
    attributes:
      additionalProperties:
        type: string
      type: object
    text:
      type: string
    children:
      items:
        $ref: '#/components/schemas/SVGElement'
      type: array
  additionalProperties: false
  type: object
  required:
    - name
  description: SVGElement is an element of an SVG drawing. The web console builds its DOM from these, because its content security policy forbids parsing markup.
SetApply:
  properties:
    revision:
      type: integer
    at:
      type: string
      format: date-time
    by:
      type: string
    message:
      type: string
    idempotencyKey:
      type: string
  additionalProperties: false
  type: object
  required:
    - revision
    - at
  description: SetApply is the last write that applied an apply set.
SetCluster:
  properties:
    cluster:
      type: string
      description: The cluster, as provider/cluster.
    document:
      type: string
      description: The path of a document that is not ready on the cluster.
    sync:
      $ref: '#/components/schemas/SyncCondition'
    health:
      $ref: '#/components/schemas/HealthCondition'
    offline:
      type: boolean
  additionalProperties: false
  type: object
  required:
    - cluster
    - document
    - sync
    - health
  description: SetCluster is the worst status that an apply set's documents have on one cluster.
SetClusterCounts:
  properties:
    total:
      type: integer
    inSync:
      type: integer
    offline:
      type: integer
      description: The number of clusters that are neither connected nor in sync.
    needsAttention:
      type: integer
      description: The number of clusters that are not ready, including the offline clusters.
  additionalProperties: false
  type: object
  required:
    - total
    - inSync
    - offline
    - needsAttention
  description: SetClusterCounts counts the clusters that an apply set affects, or on which its pruned documents are in effect.
SetRollout:
  properties:
    name:
      type: string
    phase:
      $ref: '#/components/schemas/RolloutPhase'
  additionalProperties: false
  type: object
  required:
    - name
    - phase
  description: SetRollout names a rollout of an apply set's documents.
Share:
  properties:
    weight:
      type: integer
      description: The percentage of the calls.
    version:
      additionalProperties:
        type: string
      type: object
      description: Labels of the instances.
    clusters:
      items:
        items:
          type: string
        type: array
      type: array
      description: The destination clusters in failover order. An element is used only when all instances in the earlier elements have failed. `own` means the caller's own cluster. The name of an entry in `clusterGroups` stands for that group's clusters, except the caller's cluster and the clusters in earlier elements.
    tls:
      $ref: '#/components/schemas/TLSMode'
      description: The kind of TLS that the mesh originates. MUTUAL occurs only for an external service.
    refused:
      type: boolean
      description: Whether the service refuses this share of the calls although it accepts others, because calls without mutual TLS have no identity.
  additionalProperties: false
  type: object
  required:
    - weight
    - clusters
    - tls
  description: Share is the portion of a route's calls that goes to one set of instances.
SharedToken:
  properties:
    id:
      type: string
    provider:
      type: string
    labels:
      additionalProperties:
        type: string
      type: object
    region:
      type: string
    zone:
      type: string
    trustDomainSuffix:
      type: string
    expiresAt:
      type: string
      format: date-time
  additionalProperties: false
  type: object
  required:
    - id
    - provider
    - expiresAt
  description: SharedToken describes a join token that many clusters can use.
SharedTokenList:
  properties:
    items:
      items:
        $ref: '#/components/schemas/SharedToken'
      type: array
  additionalProperties: false
  type: object
  required:
    - items
SyncCondition:
  properties:
    state:
      type: string
      enum:
        - Failed
        - Unverified
        - Pending
        - Offline
        - InSync
      description: |-
        - `Failed`: part of the configuration is rejected or incomplete.

        - `Unverified`: there is no evidence that istiod or the API server has exactly the configuration.

        - `Pending`: the configuration is on its way.

        - `Offline`: the cluster is not connected.

        - `InSync`: the cluster has acknowledged the configuration.
    reason:
      type: string
      description: 'For health, the checks that cause the state, separated by commas. For sync, one of these: Rejected or Incomplete if Failed; NoEvidence or HistoryExpired if Unverified; Building, Behind or WaitingForIstiod if Pending; and Disconnected, NeverSeen, Planned, Retired or Quarantined if Offline.'
    message:
      type: string
      description: Explains the state.
  additionalProperties: false
  type: object
  required:
    - state
  description: A Condition is the sync or health status of a cluster or an intent, as in Argo CD. The sync condition says whether the cluster has the configuration. The health condition says whether the configuration works.
TLSMode:
  type: string
  enum:
    - ISTIO_MUTUAL
    - SIMPLE
    - DISABLE
    - MUTUAL
  description: TLSMode is the kind of TLS on a connection. The values are those of Istio's ClientTLSSettings. See https://istio.io/latest/docs/reference/config/networking/destination-rule/#ClientTLSSettings-TLSmode.
Table:
  properties:
    columns:
      items:
        $ref: '#/components/schemas/Column'
      type: array
      description: The columns. Empty if the page has no rows.
    rows:
      items:
        $ref: '#/components/schemas/Row'
      type: array
      description: The objects, ordered by path.
    silentMembers:
      items:
        type: string
      type: array
      description: Members that did not respond, so their clusters' status may be incomplete.
  additionalProperties: false
  type: object
  required:
    - columns
    - rows
  description: Table is one page of objects of one kind, with the columns that the CLI and the console show.
Tally:
  additionalProperties:
    type: integer
  type: object
  description: A Tally counts the clusters in each sync state, or in each health state.
Traffic:
  properties:
    nodes:
      items:
        $ref: '#/components/schemas/TrafficNode'
      type: array
    calls:
      items:
        $ref: '#/components/schemas/Call'
      type: array
    clusterGroups:
      items:
        $ref: '#/components/schemas/ClusterGroup'
      type: array
    note:
      type: string
      description: Explains which calls and which configuration the graph shows. Omitted if the caller may see all calls, and the clusters have acknowledged the current configuration.
    drawing:
      $ref: '#/components/schemas/SVGElement'
      description: The root element of the SVG drawing. Each element has a name, and may have attributes, text and children. It is present only with drawing=true, and only if the graph is small enough to draw.
    tooLarge:
      $ref: '#/components/schemas/GraphSize'
      description: The size of a graph that is too large to draw. It is present only with drawing=true. The calls are then not evaluated, so `nodes` and `calls` are empty.
  additionalProperties: false
  type: object
  required:
    - nodes
    - calls
  description: 'Traffic is the call graph: callers, services, and the calls between them. Any list of clusters in the graph may include names from ClusterGroups.'
TrafficNode:
  properties:
    id:
      type: string
    kind:
      $ref: '#/components/schemas/NodeKind'
    name:
      type: string
    group:
      type: string
      description: The path of the app's group.
    clusters:
      items:
        type: string
      type: array
      description: The clusters on which the app makes or serves calls, or the name of an entry in `clusterGroups`. The graph of one cluster omits the clusters that serve calls only after a failover.
  additionalProperties: false
  type: object
  required:
    - id
    - kind
    - name
  description: TrafficNode is a caller, a service, or both.
TransactionResult:
  properties:
    revision:
      type: integer
    results:
      items:
        $ref: '#/components/schemas/OperationResult'
      type: array
      description: The result for each document, in order.
    running:
      items:
        type: string
      type: array
      description: Rollouts that were already delivering some of the operations.
    warnings:
      items:
        $ref: '#/components/schemas/Warning'
      type: array
  additionalProperties: false
  type: object
  required:
    - revision
    - results
  description: |-
    TransactionResult is the result of a write of documents.

    The response to a write has up to 100 warnings. They report intents that are valid but probably mistaken, objects that can't be delivered to some clusters, and new findings of Istio's analyzers. If a write changes nothing, the response contains the current warnings for the objects in the request. For the complete list, read the intent's status and the cluster's analysis.
TypeStatus:
  properties:
    type:
      type: string
      description: The resource type, as group/Kind.
    state:
      type: string
      enum:
        - Failed
        - Unverified
        - Pending
        - InSync
      description: The state of the current version, with the same meaning as in an intent's status. Omitted in the per-connection list of types.
    wanted:
      type: string
      description: The current version; only for a whole cluster.
    sent:
      $ref: '#/components/schemas/VersionAt'
    acknowledged:
      $ref: '#/components/schemas/VersionAt'
    rejected:
      $ref: '#/components/schemas/Rejection'
      description: Cleared by a later acknowledgment.
  additionalProperties: false
  type: object
  required:
    - type
  description: TypeStatus reports which versions of a resource type were sent, acknowledged and rejected. For a whole cluster, Sent is the version most recently sent on any connection, and Acknowledged is the version that all connections have acknowledged.
Unevaluated:
  properties:
    intent:
      type: string
      description: The intent that supplies the object; omitted if the caller may not read it.
    text:
      type: string
      description: Names the object and describes its possible effect.
  additionalProperties: false
  type: object
  required:
    - text
  description: Unevaluated is an object whose effect on some calls is not known.
UnusedObject:
  properties:
    kind:
      type: string
    namespace:
      type: string
    name:
      type: string
    message:
      type: string
      description: What happened to the object, and why.
    pending:
      type: boolean
      description: The object was not refused, but is waiting, for example for a webhook or a waypoint.
    awaitsService:
      type: boolean
      description: Whether the object is pending only because it labels an app's own Service, which does not exist yet. Rollouts don't wait for such an object.
    state:
      $ref: '#/components/schemas/UnusedState'
  additionalProperties: false
  type: object
  required:
    - kind
    - name
    - state
  description: UnusedObject is an object that an istiod does not use exactly as it was sent. Its message explains why.
UnusedState:
  type: string
  enum:
    - Dropped
    - Shadowed
  description: |-
    UnusedState says why an istiod does not use an object.

    - `Dropped`: istiod ignores all or part of the object.

    - `Shadowed`: istiod uses an object with the same name from another source.
Verdict:
  type: string
  enum:
    - allowed
    - refused
    - unknown
  description: |-
    A Verdict says whether a call succeeds.

    - `unknown`: also used if only some of the calls are refused.
VersionAt:
  properties:
    version:
      type: string
    revision:
      type: integer
      description: The store's revision when the version was sent.
    at:
      type: string
      format: date-time
  additionalProperties: false
  type: object
  required:
    - version
    - revision
    - at
  description: VersionAt is a resource type's version at a point in time.
Warning:
  properties:
    name:
      type: string
      description: The kind of warning, such as TargetPortUnknown. Names don't change, but a release may add names.
    object:
      type: string
      description: The qualified name of the object that the warning is about, such as service/shop/prod/catalog. It is omitted if the warning is not about a single object.
    subject:
      type: string
      description: What the message refers to, such as "service catalog on shop-1". Show it before the message, followed by a colon. It is omitted if the message is complete without it.
    message:
      type: string
      description: An explanation for people. Its wording may change in any release.
  additionalProperties: false
  type: object
  required:
    - name
    - message
  description: Warning reports something that is valid, but may be a mistake or need attention.
Way:
  properties:
    clusters:
      items:
        type: string
      type: array
      description: The callers' clusters, or the name of an entry in `clusterGroups`. Empty if the caller is not placed on any cluster.
    possible:
      type: boolean
      description: Whether the configuration lets any call succeed. See `outcomes` for whether calls really do.
    summary:
      items:
        type: string
      type: array
      description: A readable summary of the other fields, such as "GET /items is allowed".
    problems:
      items:
        type: string
      type: array
      description: The reasons why calls fail.
    abortedBy:
      type: string
      description: The path of the route that answers all allowed calls with an injected error. The service still admits the callers.
    access:
      items:
        $ref: '#/components/schemas/Access'
      type: array
      description: The callers' permissions. There are several entries if the permissions differ between the serving clusters.
    routes:
      items:
        $ref: '#/components/schemas/Route'
      type: array
      description: Where the calls go. The first matching route applies.
    gateways:
      items:
        type: string
        enum:
          - eastwest
          - ingress
          - egress
      type: array
      description: The gateways that calls may pass through.
    decidedBy:
      items:
        type: string
      type: array
      description: The policies from IstioResources and generators that change the callers' access.
    notEvaluated:
      items:
        $ref: '#/components/schemas/Unevaluated'
      type: array
      description: The objects whose effect on the calls can't be evaluated. The other fields don't take these objects into account.
    outcomes:
      items:
        $ref: '#/components/schemas/ClusterOutcome'
      type: array
      description: The outcomes that /v2/why returns without a method and a path, the worst first. Each of the callers' clusters appears in one outcome. A message may name one of several equivalent clusters. The verdict is unknown for clusters that were not evaluated, and for possible calls that /v2/why can't explain, such as calls from outside the mesh.
  additionalProperties: false
  type: object
  required:
    - clusters
    - possible
    - summary
  description: Way describes access and routing for the callers in a set of clusters.
