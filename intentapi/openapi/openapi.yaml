# The paths of this document are generated from paths.yaml.tmpl, and follow at its end.
openapi: 3.1.0
info:
  title: Meshwright
  version: v2
  summary: Traffic intents for a fleet of Istio clusters.
  license: { name: Apache-2.0, identifier: Apache-2.0 }
  description: |
    **Documents** are the main interface. `POST /v2/apply` takes the same files as `meshwright apply`, and
    `/v2/documents/{kind}/{objectName}` reads, edits and deletes one document.

    **EMCO's paths** address the same objects one at a time, as `{metadata, spec}`. A `PUT` may omit the name.

    **Bodies.** Every operation that takes JSON also takes YAML as `application/yaml`. The operations do not list that media
    type, because some client generators do not support it. Unknown and repeated
    fields are refused, and so are unknown query parameters. Fields that a Kubernetes API server adds to an object, such
    as `status` and `metadata.managedFields`, are ignored.

    **Errors.** A 400 lists everything that is wrong with the form of a request: wrong types, unknown fields, and missing
    fields. If the form is right, a 422 lists every value that is out of range, breaks a rule, or makes a configuration
    that Istio refuses. A 409 names the stored object that prevents the request. Unless a 422 says otherwise, a list or map has
    at most 256 entries, and a text at most 1,024 bytes.

    **Versions.** The ETag of an object is its `metadata.resourceVersion`. The store checks `If-Match` and
    `If-None-Match: *` when it applies a write, after all earlier writes. Clients can edit an object as they read it and
    send it back, because the metadata that the store sets is ignored. A `resourceVersion` in a body is not a condition.

    **Aliases.** A path may have `traffic-group-intent` for `traffic-group-intents`, and `security` for `access-points`.
    The schemas name the aliases of fields. A body must not have a field and its alias.

    **Collections** are bare arrays. A collection below an object that does not exist is a 404. A collection below a
    project without groups is empty, because the segments above a group are not objects. Each page shows the store at the
    time of its request. To hear of the changes since then, watch from the `Meshwright-Revision` of the first page.

    **Private keys** are never shown. Responses, events and previews have a fingerprint instead. If a client sends the
    fingerprint back in a `PUT`, the object keeps its key.

    **Access.** A 401 says that the caller is not authenticated, and a 403 that it has no role that allows the request.
    `x-roles` lists for each operation the roles that allow it, for the project or cluster in the path. A transaction needs
    the roles of all its operations. Watches, previews and the audit leave out objects that the caller may not read. A server that
    does not authenticate callers answers only requests for `localhost` or an IP address, and others with 403.

    **Losing a role** ends writes at once, whichever node the caller asks: the store checks the roles again when it
    applies a write. It ends reads within 10 seconds. A node that can't reach the leader for longer answers 503, because
    it can't check roles. It still answers callers that need no role from the store: the admins in its configuration, and
    edges with a certificate of their own. It also answers everybody for `/metrics`, and admins for `/v2/members`.

    **Leases.** A client that must be the only one to do something acquires a lease under `/v2/leases`, and names its token
    in the header `Meshwright-Lease` of each write.

    **History.** The store keeps the last 64 MiB of changes. `/v2/history` shows those of one document,
    and `/v2/audit` those of all objects.

    **Every response** has the headers `Meshwright-Revision`, the store revision that it shows, and `X-Request-Id`. Every
    path answers 405 to a method that it does not have, and supports `HEAD` if it supports `GET`.
tags:
  - { name: documents, description: 'Services, clusters and all other kinds, by kind and name.' }
  - { name: clusters, description: 'The clusters of the fleet, and their configuration.' }
  - { name: agents, description: 'Agents, which bring clusters their configuration: how they join, and how they are revoked.' }
  - { name: intents, description: 'Traffic intents.' }
  - { name: rollouts, description: 'Changes that clusters get in waves. A write with the query parameter `rollout` starts one.' }
  - name: emco
    description: >-
      Resources that only EMCO has, so that its clients and files work unchanged. Labels and app intents are parts of
      clusters and groups: a write changes those, and a change of those shows here.
  - { name: access, description: 'Projects, roles, and the audit.' }
  - { name: generators, description: 'External generators, which give clusters objects of their own.' }
  - { name: store, description: 'The store and the fleet as a whole.' }
  - { name: node, description: One node of the store. }
  - name: registry
    description: >-
      A read-only OCI registry: clients pull the bundle of a cluster from `oci://HOST/bundles/PROVIDER/CLUSTER`. It has the
      objects that the channel `bundle` delivers to the cluster. A client sends a token as the password of basic
      authentication, with any user name.
security:
  - certificate: []
  - token: []
components:
  securitySchemes:
    certificate:
      type: mutualTLS
      description: >-
        A client certificate. The caller's name is its SPIFFE ID, or its common name if it has none. The caller's
        groups are its organizations.
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: >-
        A token of an OIDC issuer. The caller's name is `issuer#subject`. Its groups are `issuer#group` for each group
        in the claim `groups`. The server's settings can choose other claims for its first issuer.
  parameters:
    ForceRetirement:
      name: force
      in: query
      description: 'Retire the cluster although its agent is connected.'
      schema: { type: boolean }
    NewTrustDomain:
      name: newTrustDomain
      in: query
      description: 'Give the cluster a new trust domain. The old one stays excluded until its mesh CA has expired.'
      schema: { type: boolean }
    provider: { name: provider, in: path, required: true, description: "The cluster provider.", schema: { $ref: '#/components/schemas/Name' } }
    cluster: { name: cluster, in: path, required: true, description: "The cluster.", schema: { $ref: '#/components/schemas/Name' } }
    project: { name: project, in: path, required: true, description: "The project.", schema: { $ref: '#/components/schemas/Name' } }
    compositeApp: { name: compositeApp, in: path, required: true, description: "The composite app.", schema: { $ref: '#/components/schemas/Name' } }
    version: { name: version, in: path, required: true, description: "The composite app's version.", schema: { $ref: '#/components/schemas/Name' } }
    group: { name: group, in: path, required: true, description: "The deployment intent group.", schema: { $ref: '#/components/schemas/Name' } }
    logicalCloud: { name: logicalCloud, in: path, required: true, description: "The logical cloud.", schema: { $ref: '#/components/schemas/Name' } }
    clusterLabel: { name: clusterLabel, in: path, required: true, description: "The label.", schema: { $ref: '#/components/schemas/Name' } }
    placementIntent: { name: placementIntent, in: path, required: true, description: "The generic placement intent.", schema: { $ref: '#/components/schemas/Name' } }
    appIntent: { name: appIntent, in: path, required: true, description: "The app intent.", schema: { $ref: '#/components/schemas/Name' } }
    groupIntent: { name: groupIntent, in: path, required: true, description: "The name of the list.", schema: { $ref: '#/components/schemas/Name' } }
    clusterReference: { name: clusterReference, in: path, required: true, description: "The cluster reference.", schema: { $ref: '#/components/schemas/Name' } }
    tg: { name: tg, in: path, required: true, description: "The traffic group intent.", schema: { $ref: '#/components/schemas/Name' } }
    inbound: { name: inbound, in: path, required: true, description: "The service.", schema: { $ref: '#/components/schemas/Name' } }
    client: { name: client, in: path, required: true, description: "The client.", schema: { $ref: '#/components/schemas/Name' } }
    ap: { name: ap, in: path, required: true, description: "The access point.", schema: { $ref: '#/components/schemas/Name' } }
    rule: { name: rule, in: path, required: true, description: "The routing rule.", schema: { $ref: '#/components/schemas/Name' } }
    outbound: { name: outbound, in: path, required: true, description: "The external service.", schema: { $ref: '#/components/schemas/Name' } }
    name: { name: name, in: path, required: true, description: "The Istio resource.", schema: { $ref: '#/components/schemas/Name' } }
    binding: { name: binding, in: path, required: true, description: "The role binding.", schema: { $ref: '#/components/schemas/Name' } }
    generator: { name: generator, in: path, required: true, description: 'The external generator.', schema: { $ref: '#/components/schemas/Name' } }
    member: { name: member, in: path, required: true, description: 'The id of a member, from the list of members.', schema: { $ref: '#/components/schemas/Name' } }
    lease: { name: lease, in: path, required: true, description: "The lease.", schema: { $ref: '#/components/schemas/Name' } }
    sharedToken: { name: sharedToken, in: path, required: true, description: "The ID of the shared token.", schema: { $ref: '#/components/schemas/Name' } }
    key: { name: key, in: path, required: true, description: "The fingerprint of the agent's key.", schema: { $ref: '#/components/schemas/Name' } }
    replace:
      name: replace
      in: query
      description: 'Replace a connected agent, or let a site with a shared token take the name of a registered cluster, which keeps its record.'
      schema: { type: boolean }
    timeline:
      name: timeline
      in: query
      description: 'The id of the timeline that the known ETag is from, as in the header Meshwright-Position. On another timeline, the answer has the bundle even if it is the same.'
      schema: { type: string }
    labelSelector:
      name: labelSelector
      in: query
      description: "Kubernetes' label selector: equality and sets (in, notin, exists)."
      schema: { type: string }
    limit:
      name: limit
      in: query
      description: 'The number of objects on a page. The server has an upper limit.'
      schema: { type: integer, minimum: 1 }
    continue:
      name: continue
      in: query
      description: 'The start of the page, from the Link header of the page before.'
      schema: { type: string }
    minRevision:
      name: minRevision
      in: query
      description: 'Wait until this node has this revision. If that takes too long, the response is a 504.'
      schema: { type: integer, minimum: 0 }
    consistency:
      name: consistency
      in: query
      description: 'With linearizable, the response shows everything that was committed before the request. The default is local: the state of this node.'
      schema: { type: string, enum: [local, linearizable], default: local }
    rollout:
      name: rollout
      in: query
      description: >-
        Bring the change to the clusters in waves. The objects are stored when the last wave has confirmed it. A write that
        changes the objects of no cluster is stored at once, as are new and deleted clusters, projects and role bindings.
        If an active rollout changes the same objects or services, a write that only reverts it or revokes access is stored at
        once. Any other write replaces that rollout, and must contain all of its objects (409).
        The value is a RolloutStrategy as YAML or JSON text.
      schema: { type: string }
      example: '{"waves":[{"percent":10}]}'
    rolloutName:
      name: rollout
      in: path
      required: true
      description: 'The name of a rollout, which is the revision at which it started.'
      schema: { type: string }
    diffFrom:
      name: from
      in: query
      required: true
      description: 'A revision, or a time (RFC 3339).'
      schema: { type: string }
    diffTo:
      name: to
      in: query
      description: 'A revision, or a time (RFC 3339). The default is now.'
      schema: { type: string }
    diffCluster:
      name: cluster
      in: query
      description: 'Show the objects and calls of this cluster only: provider/cluster.'
      schema: { type: string }
    dryRun:
      name: dryRun
      in: query
      description: >-
        Validate the request and return a Preview, but change nothing. Where `x-roles` has `editor`, a `viewer` of the
        project may send the dry run, too. It is judged like the write of an editor of that project alone.
      schema: { type: boolean, default: false }
    confirm:
      name: confirm
      in: query
      description: >-
        Carry out the write even if it takes protection or routes from a cluster. Without it, such a write gets a 409
        of the type urn:meshwright:problem:unconfirmed, whose errors say who could then call what. A request that only
        deletes objects which it names needs no confirmation, and neither do the resources of EMCO's orchestrator.
        The value true accepts every loss. A comma-separated list of paths, or of full names such as service/shop/prod/catalog,
        accepts only the losses of these objects, of the objects below them, and on these clusters. The objects need not exist.
      schema: { type: string, default: 'false' }
    cascade:
      name: cascade
      in: query
      description: 'Also delete everything below the object.'
      schema: { type: boolean, default: false }
    historyCascade:
      name: cascade
      in: query
      description: 'Also show the changes of the intents below this one.'
      schema: { type: boolean, default: false }
    sinceRevision:
      name: sinceRevision
      in: query
      description: 'Start after this revision. The default is the current one.'
      schema: { type: integer, minimum: 0 }
    auditSince:
      name: sinceRevision
      in: query
      description: 'Only changes after this revision.'
      schema: { type: integer, minimum: 0 }
    by:
      name: by
      in: query
      description: 'Only changes by this identity.'
      schema: { type: string }
    search:
      name: search
      in: query
      description: 'Words that must all be in the path, in upper or lower case.'
      schema: { type: string }
    searchPath:
      name: path
      in: query
      description: 'Only objects below this path.'
      schema: { type: string }
    searchKind:
      name: kind
      in: query
      description: 'Only objects of this kind, such as InboundIntent.'
      schema: { type: string }
    searchName:
      name: name
      in: query
      description: 'Only objects with this name, as the command line takes it: catalog, prod/catalog or shop/prod/catalog.'
      schema: { type: string }
    searchMatch:
      name: match
      in: query
      description: 'How the name is compared. The default is exact.'
      schema: { type: string, enum: [exact, prefix] }
    searchProject:
      name: project
      in: query
      description: 'Leave out the objects of other projects.'
      schema: { type: string }
    searchGroup:
      name: group
      in: query
      description: 'Leave out the objects of other deployment intent groups than this one: prod, or store/v1/prod.'
      schema: { type: string }
    searchAbsent:
      name: absent
      in: query
      description: 'After the stored objects, also find those that only a rollout has, and then those whose deletion is in the history.'
      schema: { type: boolean }
    searchLimit:
      name: limit
      in: query
      description: 'How many objects the response has at most. The default is also the limit: 1,000.'
      schema: { type: integer, minimum: 1 }
    kind:
      name: kind
      in: path
      required: true
      description: 'The kind of the documents. The singular is accepted too.'
      schema:
        type: string
        enum: [services, clients, accesspoints, routes, externalservices, istioresources, clusters, projects, groups, trafficgroups, logicalclouds, rolebindings, generators]
    objectName:
      name: objectName
      in: path
      required: true
      description: >-
        The full name of an object, such as shop/prod/catalog. Its slashes may be escaped. A shorter name, such as catalog,
        must match exactly one of the objects that the caller may read (409), so programs should use full names.
      schema: { type: string }
    set:
      name: set
      in: query
      description: >-
        Add the objects to this set, by giving them the label meshwright.io/set.
      schema: { type: string }
    prune:
      name: prune
      in: query
      description: >-
        Delete the objects of the set that no document describes.
      schema: { type: boolean, default: false }
    strict:
      name: strict
      in: query
      description: >-
        Reject EMCO's documents for which Meshwright has no resource, instead of skipping them with a warning.
      schema: { type: boolean, default: false }
    ignoreAbsent:
      name: ignoreAbsent
      in: query
      description: >-
        Skip the objects that do not exist.
      schema: { type: boolean, default: false }
    rollbackCascade:
      name: cascade
      in: query
      description: >-
        Also restore everything in a group.
      schema: { type: boolean, default: false }
    deleted:
      name: deleted
      in: query
      description: >-
        Whether the name may refer to a deleted object. With fallback it may only if no other object matches.
      schema: { type: string, enum: [exclude, fallback, include], default: exclude }
    watchDocuments:
      name: watch
      in: query
      description: >-
        Stream the documents that change after sinceRevision, as server-sent events. An event contains the current document,
        so several changes may produce one event. A document that no longer matches the selector is reported as deleted.
      schema: { type: boolean, default: false }
    tablePath:
      name: path
      in: query
      description: 'Only the object at this path, or the objects below it.'
      schema: { type: string }
    omitCells:
      name: omitCells
      in: query
      description: 'Leave out the columns, the cells and the states, which are most of the work.'
      schema: { type: boolean }
    exportPath:
      name: path
      in: query
      description: 'Only the object at this path, and the objects below it. The path may end at any slash.'
      schema: { type: string }
    trafficPath:
      name: path
      in: query
      description: 'Only calls from and to the apps of this deployment intent group, or of all groups below this path. The path of a service or an external service gives only the calls of that service.'
      schema: { type: string }
    trafficCluster:
      name: cluster
      in: query
      description: 'Only calls from this cluster, provider/cluster, and those that it answers as long as no instance fails. They follow from the last revision that it has confirmed.'
      schema: { type: string }
    trafficDrawing:
      name: drawing
      in: query
      description: 'Include the drawing that the web console shows.'
      schema: { type: boolean }
    callClient:
      name: client
      in: query
      required: true
      description: 'The calling app, or the name of a client. GROUP/APP and PROJECT/GROUP/APP say which one. * is an app in a namespace without clients.'
      schema: { type: string }
    callService:
      name: service
      in: query
      required: true
      description: 'The path of a service or an external service, or a host name: the global name of a service, or one outside the mesh.'
      schema: { type: string }
    callCluster:
      name: cluster
      in: query
      description: 'The cluster from which the calls come, provider/cluster. One call needs it if the app runs on several.'
      schema: { type: string }
    callPort:
      name: port
      in: query
      description: 'The port of the service. Default: the main port for one call, and all ports for the callers.'
      schema: { type: integer }
    callMethod:
      name: method
      in: query
      description: 'The method of the request. It needs a path.'
      schema: { type: string }
    callPath:
      name: path
      in: query
      description: 'The path of the request, perhaps with a query. It needs a method.'
      schema: { type: string }
    exportSelector:
      name: labelSelector
      in: query
      description: 'Only objects with these labels, in the syntax of Kubernetes, and the objects below them.'
      schema: { type: string }
    sealTo:
      name: sealTo
      in: query
      description: >-
        An age recipient for whom private keys are encrypted. In their place, the objects have `sha256:…,age:…`: the
        fingerprint, and an age file in base64. Without it, they have the fingerprints. It takes the role admin.
      schema: { type: string }
    pathPrefix:
      name: path
      in: query
      description: 'Only changes of the object at this path, and of objects below it. The path may end at any slash.'
      schema: { type: string }
    watch:
      name: watch
      in: query
      description: 'Wait until the bundle differs from the known one. If it does not change for a while, the response is a 304.'
      schema: { type: boolean, default: false }
    wait:
      name: wait
      in: query
      description: >-
        Wait until every cluster meets a condition, or until one is Rejected or Incomplete. in-sync ignores health. ready (or true)
        also requires that health is neither Degraded nor Progressing, and healthy that it is Healthy. For a deleted intent, each
        condition waits for the deletion. The response comes after a minute at most, so check its conditions.
      schema: { type: string, enum: [ready, in-sync, healthy, 'true', 'false'], default: 'false' }
    skipOffline:
      name: skipOffline
      in: query
      description: "Mark the offline clusters of an intent, and don't wait for them. Unless the intent is deleted, at least one cluster must meet the condition."
      schema: { type: boolean, default: false }
    etag:
      name: etag
      in: query
      description: 'The ETag of the known bundle. It is an alternative to If-None-Match.'
      schema: { type: string }
    tagLimit:
      name: 'n'
      in: query
      description: 'The number of tags to list.'
      schema: { type: integer, minimum: 0 }
    lastTag:
      name: last
      in: query
      description: 'List only tags that come after this one.'
      schema: { type: string }
    reference:
      name: reference
      in: path
      required: true
      description: 'A tag, or a digest such as sha256:9f86d081...'
      schema: { type: string }
    artifactType:
      name: artifactType
      in: query
      description: 'Only manifests of this type.'
      schema: { type: string }
    digest:
      name: digest
      in: path
      required: true
      description: 'A digest that a manifest has.'
      schema: { type: string }
    kinds:
      name: kinds
      in: query
      description: 'Only objects of these kinds, separated by commas. A minus before a kind leaves it out.'
      schema: { type: string }
    bundleProject:
      name: project
      in: query
      description: >-
        Return ProjectObjects instead of the bundle. This requires the role viewer or editor of the project, or admin. The response is
        JSON without a signature or an ETag. It can't be combined with watch, etag, timeline or revision.
      schema: { $ref: '#/components/schemas/Name' }
    channel:
      name: channel
      in: query
      description: >-
        Only objects that this channel delivers to the cluster. bundle-only means those that the cluster does not get
        over xDS as well.
      schema: { type: string, enum: [xds, bundle, bundle-only] }
    revision:
      name: revision
      in: query
      description: >-
        The bundle as it was at this revision. If the store no longer knows everything that it depended on, the response is a
        410 that names the oldest revision with a known bundle. This release generates the objects, so they may differ from
        those of an earlier release.
      schema: { type: integer, minimum: 0 }
    IfMatch:
      name: If-Match
      in: header
      description: 'Carry out the write only if the object has one of these ETags, or for *, if it exists. Otherwise the response is a 412.'
      schema: { type: string }
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: 'For a read, the response is a 304 if the object has one of these ETags. For a write, * means that the object must not exist yet; otherwise the response is a 412.'
      schema: { type: string }
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        The store carries out writes with the same key and content only once, as long as fewer than 10,000 other
        writes with keys came in between. Each project has keys of its own, and so has each cluster, which keeps 100. A repeated write gets the result of the first one, with the object as it is
        now. Its ETag is that of the first write, so that If-Match still protects later changes by others. The same
        key with another content is a 409.
      schema: { type: string, minLength: 1, maxLength: 200 }
    LeaseMatch:
      name: If-Match
      in: header
      description: 'The token of the lease, which is its ETag. If the lease has another token now, the response is a 412.'
      schema: { type: string }
    Lease:
      name: Meshwright-Lease
      in: header
      description: 'The lease that the write depends on, and its token, as in deploy=42. If the lease has another token now, the response is a 412.'
      schema: { type: string }
    RequestId:
      name: X-Request-Id
      in: header
      description: 'An id for the request. The server makes one if it is absent.'
      schema: { type: string, maxLength: 128 }
    LastEventID:
      name: Last-Event-ID
      in: header
      description: 'The id of the last event that the client has. It takes precedence over sinceRevision.'
      schema: { type: string }
  headers:
    ETag: { description: 'The version, in quotes.', schema: { type: string } }
    Docker-Content-Digest: { description: 'The digest of the body.', schema: { type: string } }
    Link: { description: 'The next page, as rel="next", if there is one.', schema: { type: string } }
    Meshwright-Revision: { description: 'The store revision that the response shows.', schema: { type: integer } }
    Meshwright-Store: { description: 'The id of the store.', schema: { type: string } }
    Meshwright-Position:
      description: >-
        JSON that says which writes the bundle comes from: the `timeline` with its `id` and `ancestors`, the `revision`, and
        the revision at which the bundle last `changed`. A new store, a restore into another store and a recovery each start a timeline.
      schema: { type: string }
    Meshwright-Signature: { description: 'The Ed25519 signature of the body, in base64, if the server has a key for it.', schema: { type: string } }
    Meshwright-Delivery-Signature:
      description: >-
        The signature of these four lines, each with a newline at its end: `cluster PROVIDER/CLUSTER`, `position` and `revision`
        with the headers Meshwright-Position and Meshwright-Revision, and `signature` with the header Meshwright-Signature.
      schema: { type: string }
    X-Request-Id: { description: The id of the request., schema: { type: string } }
    Warning: { description: 'A warning about a deletion, or about changes that the audit lacks (RFC 7234, section 5.5). There are at most five such headers. The status of the affected intents has all warnings about a deletion.', schema: { type: string } }
  responses:
    RolloutStarted:
      description: 'The rollout has started, or was delivering the same change already. The header Location has its path.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/json: { schema: { $ref: '#/components/schemas/Rollout' } }
    Malformed:
      description: 'The form of the request is wrong: the body is not JSON or YAML, a field is unknown or has the wrong type, or a name is invalid.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Unauthorized:
      description: 'The caller is not authenticated. The detail says why.'
      headers:
        WWW-Authenticate: { description: 'The credentials that the server accepts.', schema: { type: string } }
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Forbidden:
      description: "The caller has no role that allows it. The detail names the caller and the roles."
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    NotFound:
      description: "There is no such object, or the deployment intent group above it is missing."
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    NotAcceptable:
      description: 'The server has none of the media types in Accept.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Conflict:
      description: 'Something in the store prevents the request: the object exists, has children, or is used by others; its parent does not exist; or another intent has the same host.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Gone:
      description: 'The store no longer keeps the requested revision or object.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    PreconditionFailed:
      description: 'The condition in If-Match or If-None-Match is not met, or the lease has another token now.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    TooLarge:
      description: "The body is too large."
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    UnsupportedMediaType:
      description: "The body is neither JSON nor YAML."
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Invalid:
      description: 'The form of the request is right, but a value is out of range or breaks a rule.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    TooManyRequests:
      description: 'The caller or its project sends too many requests, or has too many watches. The detail names the limit.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Internal:
      description: 'The server failed. Its log has the details.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Unavailable:
      description: 'The node or the store can''t answer now. If outcome is unknown, a write may have been carried out.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Timeout:
      description: 'The node did not reach the requested revision in time.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
  examples:
    Cluster:
      value:
        metadata: { name: edge-1, labels: { tier: edge } }
        spec:
          network: net-1
          region: eu-west
          istio: { version: 1.29.6 }
          gateways:
            - { name: eastwestgateway, role: eastwest, addresses: [192.0.2.10], ports: { tls: 15443 } }
          authorities: [edge-1.hub.example.com]
    BundleReport:
      value:
        revision: 2
        hash: 9b74c9897bac770ffc029102a200c5de
        objects:
          - { kind: Secret, namespace: istio-system, name: shop, state: Failed, message: the field .data belongs to kubectl }
    ClusterConfiguration:
      value:
        spec:
          network: net-2
          gateways:
            - { name: eastwestgateway, role: eastwest, addresses: [192.0.2.20] }
    KeyValuePairs:
      value:
        metadata: { name: istio }
        spec:
          kv:
            - { istioIngressGatewayAddress: 192.0.2.11 }
            - { istioIngressGatewayPort: '32001' }
    KeyValueMap:
      value: { istioIngressGatewayAddress: 192.0.2.12, istioIngressGatewayHttpsPort: 32443 }
    ImpliedResource:
      value: { metadata: { name: shop } }
    ClusterLabel:
      value: { clusterLabel: core }
    LogicalCloud:
      value: { metadata: { name: shop }, spec: { namespace: shop } }
    AppIntent:
      value:
        metadata: { name: basket }
        spec: { app: basket, intent: { allOf: [{ clusterProvider: acme, clusterLabel: core }] } }
    DeploymentIntentGroup:
      value:
        metadata: { name: production }
        spec:
          namespace: shop
          placements:
            - { app: basket, clusters: [{ clusterProvider: acme, cluster: edge-1 }] }
            - { app: web, selector: { matchLabels: { tier: edge } } }
          serviceAccounts: { web: web }
    TrafficGroupIntent:
      value:
        metadata: { name: basket-traffic }
        spec: {}
    InboundIntent:
      value:
        metadata: { name: basket }
        spec:
          app: basket
          appLabel: app=basket
          serviceName: basket
          port: 8080
          protocol: HTTP
          management: { tlsType: MUTUAL }
          trafficPolicy:
            loadBalancing: { type: LEAST_REQUEST }
            circuitBreaking: { maxConnections: 100 }
    Client:
      value:
        metadata: { name: web }
        spec: { app: web, appLabel: app=web, serviceAccount: web }
    AccessPoint:
      value:
        metadata: { name: read }
        spec: { action: ALLOW, url: ['/basket/*'], access: [GET] }
    RoutingRule:
      value:
        metadata: { name: canary }
        spec:
          split:
            - { weight: 90, version: { labels: { version: v1 } } }
            - { weight: 10, version: { labels: { version: v2 } } }
    OutboundIntent:
      value:
        metadata: { name: payments }
        spec: { app: basket, externalServiceName: api.payments.example.com, port: 443, protocol: TLS, resolution: DNS }
    IstioResource:
      value:
        metadata: { name: retries }
        spec:
          clusters: { clusters: [{ clusterProvider: acme, cluster: edge-1 }] }
          resource:
            apiVersion: networking.istio.io/v1
            kind: VirtualService
            metadata: { name: reviews }
            spec:
              hosts: [reviews]
              exportTo: ['.']
              http:
                - route: [{ destination: { host: reviews } }]
                  retries: { attempts: 3, perTryTimeout: 2s }
    Lease:
      value: { holder: deployer-7c9f, duration: 15s }
    Project:
      value:
        metadata: { name: games }
        spec: { clusterSelector: { matchLabels: { tier: edge } }, namespaces: [games], hostSuffixes: [games.example] }
    RoleBinding:
      value:
        metadata: { name: shop-team }
        spec:
          role: editor
          project: shop
          subjects: [{ group: 'https://login.example#shop-team' }, { user: alice }]
    Generator:
      value:
        metadata: { name: rate-limits }
        spec: { host: rate-limits.mesh.example, port: 9443, priority: 10 }
    AddClusterRequest:
      value: { cluster: { metadata: { name: edge-8, labels: { tier: edge } }, spec: { region: eu-west } }, spec: { validFor: 24h } }
    SharedTokenRequest:
      value: { spec: { provider: acme, labels: { tier: edge }, trustDomainSuffix: shops.example } }
    JoinTokenRequest:
      value: { spec: { validFor: 30m } }
    AgentAuthority:
      value:
        metadata: { name: agent-authority }
        spec: { certificate: "-----BEGIN CERTIFICATE-----\n…", privateKey: "-----BEGIN PRIVATE KEY-----\n…" }
    LogLevel:
      value: { level: debug }
    Invitation:
      value: { address: 'hub-3.example:9019' }
    Transaction:
      value:
        operations:
          - method: POST
            path: /v2/cluster-providers/acme/clusters
            body: { metadata: { name: edge-9 }, spec: { network: net-9 } }
          - method: PUT
            path: /v2/cluster-providers/acme/clusters/edge-9
            body: { metadata: { name: edge-9 }, spec: { network: net-9, region: eu-west } }
          - { method: DELETE, path: /v2/cluster-providers/acme/clusters/edge-9 }
  schemas:
    # ---- shared by all objects
    Name:
      type: string
      description: Letters, digits, '-', '_' and '.', starting and ending with a letter or digit.
      pattern: '^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$'
      maxLength: 63
    Labels:
      type: object
      description: Kubernetes labels, at most 64.
      additionalProperties: { type: string }
      maxProperties: 64
    Metadata:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name: { $ref: '#/components/schemas/Name', description: 'The name of the object: at most 63 letters, digits, ''-'', ''_'' and ''.'', starting and ending with a letter or digit.' }
        description: { type: string, maxLength: 4096, description: 'A text for people. It has no effect on any cluster.' }
        userData1: { type: string, maxLength: 4096, description: 'A text for your own tools, as EMCO has it. Meshwright only stores it.' }
        userData2: { type: string, maxLength: 4096, description: 'A second text for your own tools. Meshwright only stores it.' }
        labels: { $ref: '#/components/schemas/Labels', description: 'Kubernetes labels, at most 64. Selectors choose clusters by them, and lists can be filtered by them.' }
        resourceVersion:
          type: string
          readOnly: true
          description: >-
            The store revision that last changed the object. It is also the ETag of the object. It is ignored in a
            write: use If-Match for a condition.
        generation: { type: integer, readOnly: true, description: 'The number of times that spec has changed. Ignored in a write.' }
        createdAt: { type: string, format: date-time, readOnly: true, description: Ignored in a write. }
        updatedAt: { type: string, format: date-time, readOnly: true, description: Ignored in a write. }
        quarantinedAt: { type: string, format: date-time, readOnly: true, description: 'Since when a cluster is quarantined. Ignored in a write.' }
        retiredAt: { type: string, format: date-time, readOnly: true, description: 'Since when a cluster is retired. Ignored in a write.' }
    Port: { type: integer, minimum: 1, maximum: 65535 }
    Duration: { type: string, description: 'From 1ms to 24h, such as 1.5s or 2m.' }
    Protocol:
      type: string
      x-any-case: [HTTP, HTTP2, GRPC, GRPC-WEB, HTTPS, TLS, TCP, MONGO, MYSQL, REDIS, UDP]
      description: 'HTTP, HTTP2, GRPC, GRPC-WEB, HTTPS, TLS, TCP, MONGO, MYSQL, REDIS or UDP, in upper or lower case. UDP needs serviceMesh none, because sidecars do not forward it.'
    Selector:
      type: object
      required: [matchLabels]
      additionalProperties: false
      description: 'Matches the clusters that have all of these labels. There must be at least one.'
      properties:
        matchLabels: { $ref: '#/components/schemas/Labels', description: 'The labels that a cluster must all have. There must be at least one.' }
    ClusterRef:
      type: object
      required: [clusterProvider]
      additionalProperties: false
      description: 'One cluster, or all clusters of the provider that have a label. It has either cluster or clusterLabel.'
      properties:
        clusterProvider: { $ref: '#/components/schemas/Name', description: 'The provider of the cluster, such as edge.' }
        cluster: { $ref: '#/components/schemas/Name', description: 'The name of the cluster within its provider.' }
        clusterLabel: { type: string, description: 'A label without a value, as EMCO has it.' }
    Clusters: { type: array, items: { $ref: '#/components/schemas/ClusterRef' } }
    Strings: { type: array, items: { type: string } }
    StringMap: { type: object, additionalProperties: { type: string } }
    Warnings:
      type: array
      items: { type: string }
      readOnly: true
      description: >-
        Warnings about the objects that the write affects, at most 100. Only responses to writes have them. They name intents that
        are legal but unwise, objects that some clusters can't get, and problems that Istio's analyzers find and did not
        find before the write. If a write changes nothing, they are the current warnings about the objects that it
        names. The status of an intent always has all its warnings, and the analysis of a cluster all that Istio's
        analyzers find. Ignored in a write.

    # ---- clusters
    Cluster:
      type: object
      required: [metadata]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/ClusterSpec' }
    ClusterConfiguration:
      type: object
      additionalProperties: false
      description: 'Like Cluster, but metadata is optional. Without it, the cluster keeps its metadata.'
      required: [spec]
      properties:
        metadata:
          type: object
          additionalProperties: false
          properties:
            name: { $ref: '#/components/schemas/Name' }
            description: { type: string, maxLength: 4096 }
            userData1: { type: string, maxLength: 4096 }
            userData2: { type: string, maxLength: 4096 }
            labels: { $ref: '#/components/schemas/Labels' }
            resourceVersion: { type: string }
            generation: { type: integer }
            createdAt: { type: string }
            updatedAt: { type: string }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/ClusterSpec' }
    ClusterSpec:
      type: object
      additionalProperties: false
      properties:
        network: { type: string, description: 'The name of the cluster''s network in Istio, as in its `global.network`.' }
        region: { type: string, description: 'The region of the cluster in Istio''s locality, for failover to the nearest instance and for the scope `region`.' }
        zone: { type: string, description: 'The zone of the cluster within its region, for failover to the nearest instance and for the scope `zone`.' }
        trustDomain: { type: string, description: 'The trust domain in the certificates of the cluster''s pods. Policies can tell callers of two clusters apart only if these differ. A new cluster gets its own, such as shop-7.mesh.internal, if the hub issues its CA or `meshwright cluster add` registers it. Otherwise the default is cluster.local. An update that omits the field keeps its value.' }
        planned: { type: boolean, description: 'The cluster is not open yet. It receives its configuration and may call other clusters, but they send it no calls, and DNS does not lead to it. Nothing waits for it while it is offline.' }
        meshCA: { type: string, enum: [hub, cluster], description: 'Who provides the CA with which istiod signs the certificates of pods. The default for a new cluster is hub if the hub has an issuing CA, unless the cluster has ambient pods, allowUnauthenticated or the trust domain cluster.local, or is registered in EMCO''s way. An update that omits the field keeps its value.' }
        clusterDomain: { type: string, default: cluster.local, description: 'The DNS suffix of the cluster''s Kubernetes services, as in NAME.NAMESPACE.svc.cluster.local.' }
        istio: { $ref: '#/components/schemas/IstioInstall', description: 'The Istio installation of the cluster.' }
        gateways: { type: array, items: { $ref: '#/components/schemas/Gateway' }, description: 'The Istio gateways that run in the cluster: for calls between clusters, from outside the mesh, and to outside services.' }
        authorities:
          type: array
          items: { type: string }
          description: 'The host names or addresses at which this cluster''s istiod connects to the xDS port.'
        allowUnauthenticated:
          type: boolean
          description: >-
            Serves the cluster to xDS clients without a credential, such as a stock istiod, until an agent of it has joined.
            Whoever reaches the xDS port can then read the cluster's configuration, without private keys, and confirm or reject
            its rollouts. An installer's change of this field needs an admin's consent. A node that authenticates nobody and listens only on loopback does not need it.
        dns:
          type: object
          additionalProperties: false
          description: 'The DNS zone in which services are published that are reachable from outside the mesh.'
          properties:
            provider:
              type: string
              description: |
                With rfc2136, the server itself updates the zone's name server, which its --dns-config names. With any
                other provider, such as coredns, the cluster's external-dns publishes the names. For aws, records that
                several clusters have get equal weights.
            zone: { type: string, description: 'The domain of the zone. Only names in it are published. Without it, all names are.' }
        ipFamilies:
          type: array
          items: { type: string, enum: [IPv4, IPv6] }
          description: |
            The IP families of the cluster's pods. The default follows from the addresses of its gateways. Each
            service gets a virtual address of each family, and gateways of other clusters are called at addresses of
            these families. Set both only if dual stack is on in the cluster's Istio (ISTIO_DUAL_STACK). It is off by
            default, and sidecars then capture only the IPv4 calls of dual-stack pods.
        delivery: { type: string, enum: [xds, bundle, both], default: both, description: 'The channels through which the cluster gets its objects: xDS to its istiod, the bundle, or both. Secrets and Namespaces are only in the bundle. With both, an agent also keeps the security policies in the API server. An istiod that connects over xDS is always served.' }
        dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'Whether pods have sidecars, are in ambient mode, or may be either, as during a migration. The default is sidecar.' }
    IstioInstall:
      type: object
      additionalProperties: false
      properties:
        version:
          type: string
          description: >-
            The release that the cluster runs, such as 1.29.6. An intent that needs a field of a newer release is
            refused. Without a version, the cluster is taken to run the newest.
        revision:
          type: string
          description: >-
            The revision of istiod in the generated Helm values. It also deploys the Gateway API gateways, such as waypoints.
            Every istiod uses all other objects, except Istio resources whose own label names another revision.
        rootNamespace: { type: string, default: istio-system, description: 'The namespace whose Istio configuration applies to the whole mesh, as in meshConfig.rootNamespace.' }
        pathNormalization:
          type: string
          enum: [DEFAULT, NONE, BASE, MERGE_SLASHES, DECODE_AND_MERGE_SLASHES]
          description: >-
            The value of meshConfig.pathNormalization.normalization in the mesh. The default is DECODE_AND_MERGE_SLASHES if
            the cluster's dataPlane is ambient or mixed, and otherwise Istio's default. Ambient pods require
            DECODE_AND_MERGE_SLASHES, or a call can bypass the paths of an access point by writing `%2F` for a slash.
    Gateway:
      type: object
      required: [name, role]
      additionalProperties: false
      properties:
        name:
          $ref: '#/components/schemas/Name'
          description: The name of the gateway's Kubernetes Service, such as istio-egressgateway.
        role: { type: string, enum: [eastwest, ingress, egress], description: 'Whether the gateway carries calls between clusters, into the mesh, or out of it.' }
        namespace: { type: string, default: istio-system, description: 'The namespace of the gateway''s pods and of its Service.' }
        selector:
          $ref: '#/components/schemas/Labels'
          description: |
            The labels of the gateway's pods. The default is the label that Istio's charts give them: `istio`, with the
            gateway's name less the prefix `istio-` as its value.
        addresses: { type: array, items: { type: string }, description: 'The IP addresses at which callers reach the gateway, or one host name.' }
        ports:
          type: object
          additionalProperties: false
          description: |
            The ports of the gateway at its addresses. A node port, from 30000 to 32767, is expected to lead to the
            default port of the gateway's Service.
          properties:
            tls: { type: integer, minimum: 1, maximum: 65535, default: 15443, description: 'The port at which an east-west gateway takes the calls of other clusters.' }
            http: { type: integer, minimum: 1, maximum: 65535, default: 80, description: 'The port at which an ingress gateway takes plain HTTP.' }
            https: { type: integer, minimum: 1, maximum: 65535, default: 443, description: 'The port at which an ingress or egress gateway takes TLS.' }
        tcpPorts:
          type: array
          description: >-
            The plain TCP ports of an ingress gateway's Service. A port that only some `cidrs` may call is exposed
            only if it is listed here, because a policy knows it by the port of the gateway's pods.
          items:
            type: object
            required: [port, targetPort]
            additionalProperties: false
            properties:
              port: { type: integer, minimum: 1, maximum: 65535, description: 'The port of the gateway''s Service, which callers connect to.' }
              targetPort: { type: integer, minimum: 1, maximum: 65535, description: 'The port of the gateway''s pods to which that port leads.' }
    KeyValue:
      type: object
      description: >-
        Keys: istioIngressGatewayAddress, istioIngressGatewayPort, istioIngressGatewayInternalPort,
        istioIngressGatewayHttpPort, istioIngressGatewayHttpsPort.
      additionalProperties: { type: [string, integer] }
    KeyValueMap: { $ref: '#/components/schemas/KeyValue' }
    KeyValuePairs:
      type: object
      required: [spec]
      additionalProperties: false
      properties:
        metadata:
          type: object
          additionalProperties: false
          properties:
            name: { type: string }
            description: { type: string }
            userData1: { type: string }
            userData2: { type: string }
        spec:
          type: object
          required: [kv]
          additionalProperties: false
          properties:
            kv: { type: array, items: { $ref: '#/components/schemas/KeyValue' } }

    # ---- intents
    LogicalCloud:
      type: object
      required: [metadata]
      additionalProperties: false
      description: 'A namespace that groups of a project share.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          additionalProperties: false
          description: 'EMCO''s clients also send `level`, `user` and `labels`. They mean nothing to Meshwright.'
          properties:
            namespace: { type: string, default: default, description: 'A DNS-1123 label. It can''t change while a group with another namespace names the cloud.' }
    ClusterLabel:
      type: object
      required: [clusterLabel]
      additionalProperties: false
      properties:
        clusterLabel: { type: string, description: 'The key of a label of the cluster that has no value.' }
        metadata: { type: object, description: 'Ignored: emcoctl sends it.' }
    AppIntent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: 'The placement of an app in its group.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [app, intent]
          additionalProperties: false
          properties:
            app: { $ref: '#/components/schemas/Name' }
            intent:
              type: object
              additionalProperties: false
              properties:
                selector: { type: string, description: Ignored. }
                allOf:
                  type: array
                  description: 'The app runs on all these clusters.'
                  items:
                    type: object
                    additionalProperties: false
                    properties:
                      clusterProvider: { $ref: '#/components/schemas/Name' }
                      cluster: { $ref: '#/components/schemas/Name' }
                      clusterLabel: { type: string }
                      anyOf: { $ref: '#/components/schemas/Clusters' }
                anyOf:
                  type: array
                  description: 'The app runs on the first of these clusters, which becomes part of allOf. EMCO may choose another one: a warning says which one was taken.'
                  items: { $ref: '#/components/schemas/ClusterRef' }
    ImpliedResource:
      type: object
      required: [metadata]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        spec: { type: object, description: Ignored. }
        warnings: { $ref: '#/components/schemas/Warnings' }
    DeploymentIntentGroup:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          additionalProperties: false
          description: >-
            EMCO's clients also send `compositeProfile`, `version` and `overrideValues`. They mean nothing to Meshwright. A
            `PUT` with a `compositeProfile` changes only the fields of EMCO's form, so the group keeps its placements.
          properties:
            namespace: { type: string, description: 'A DNS-1123 label. It may be left out if logicalCloud names a logical cloud: the group then has the namespace of that.' }
            logicalCloud: { type: string, description: 'If a logical cloud of this name exists in the project, the group must have its namespace.' }
            placements:
              type: array
              description: 'The clusters on which each app runs. An app without a placement runs nowhere, so nothing is generated for it.'
              items:
                type: object
                required: [app]
                additionalProperties: false
                description: 'Where an app runs: on the clusters in the list, and on those that the selector matches. `application` and `appName` are accepted for `app`.'
                properties:
                  app: { $ref: '#/components/schemas/Name', description: 'The name of the app, by which services and clients refer to it.' }
                  dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'That of the app, on all its clusters. The default is that of the group.' }
                  placementIntent: { type: string, description: 'The name of the placement in EMCO''s form: GENERIC-PLACEMENT-INTENT/APP-INTENT. The default is placements/APP.' }
                  clusters: { $ref: '#/components/schemas/Clusters', description: 'The clusters that run the app. Each named cluster must exist.' }
                  selector: { $ref: '#/components/schemas/Selector', description: 'The app also runs on each cluster that has all of these labels, including clusters that are added later.' }
            serviceAccounts: { $ref: '#/components/schemas/StringMap', description: 'The Kubernetes service account of each app, by the app''s name. Policies and callers recognize the app''s pods by it.' }
            appLabels:
              type: object
              description: 'The labels of each app''s pods, by the app''s name. They apply to services and clients without an appLabel.'
              additionalProperties: { $ref: '#/components/schemas/StringMap' }
            dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'That of the apps in the namespace. The default is that of each cluster.' }
            clients:
              type: array
              description: 'Apps of the group that are clients of all its services, including later ones. A service''s own client of the same name takes precedence.'
              items:
                type: object
                additionalProperties: false
                required: [name]
                properties:
                  name: { type: string, description: 'The name of the app.' }
                  allow: { type: array, items: { type: string }, description: 'The only calls that the app may make, such as `GET /metrics`. It is then a client of HTTP services only.' }
            appContexts:
              type: array
              description: 'The deployments by EMCO whose pods may be running. Meshwright maintains this list, and removes the placements of a deployment once EMCO has uninstalled it.'
              items:
                type: object
                required: [id]
                additionalProperties: false
                description: 'One deployment of the group.'
                properties:
                  id: { type: string, description: 'The ID of the app context in EMCO''s etcd.' }
                  active: { type: boolean, description: 'True from when EMCO starts to install the apps until it starts to terminate the group.' }
            sidecarScope:
              type: boolean
              default: false
              description: >-
                Generate a Sidecar for the namespace on each cluster where the group's apps run. The sidecars then get
                only the configuration of Istio's root namespace, and of the services that intents let the namespace call there:
                services, external services, and ServiceEntries in Istio resources. The Sidecar is for the whole
                namespace, so it includes the services that clients of other groups call from there, and the namespace can't have
                another Sidecar without a workloadSelector. It limits the configuration of the sidecars, not the services that the apps may
                call.
            gatewayApi:
              type: boolean
              default: false
              description: |
                Use the Kubernetes Gateway API (Gateway, HTTPRoute and the like) for clients outside the mesh, instead
                of Istio's Gateway and VirtualService, where it can express the same. These objects are only delivered
                in bundles, so a cluster with delivery `xds` keeps Istio's. They attach to the Service of the ingress
                gateway, which must have the name that the gateway has in the cluster's record.

                A service keeps Istio's objects if its clients need a certificate. All ports of a service keep them if
                one port needs a newer Istio release than the cluster's record names: TLS ports need 1.30, and TCP
                ports 1.31.

                A service also keeps Istio's objects if its routing rules for calls from outside have any of these: a
                path prefix other than `/`, or a regular expression for the path; a prefix of a header or query
                parameter; versions, retries, faults or CORS; a rewrite of a path that is not exact; a host with a
                port; or an order that is not from the more specific rule to the less specific one. For GRPC, only
                exact paths, headers and changes of headers are possible. Timeouts need Istio 1.24, mirrors 1.26, and
                redirects with 303, 307 or 308 need 1.30.
    TrafficGroupIntent:
      type: object
      required: [metadata]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { type: object, additionalProperties: false }
    InboundIntent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/InboundSpec' }
    InboundSpec:
      type: object
      required: [app, serviceName, port, protocol]
      additionalProperties: false
      description: |
        Accepted aliases: `application` and `appName` for `app`, `servicename` for `serviceName`, `externalname` for
        `externalName`, and `external-support` for `externalSupport`. A `port` may be a string of digits. A write
        replaces the aliases.

        With `serviceMesh: none`, the service and its clients get no Istio objects. The bundle has Kubernetes objects
        instead. On clusters that run the service, these are a NetworkPolicy, and a Service with the name, selector
        and ports of the app's own Service. The installer applies it over that Service: server-side apply merges the
        two, and an installer that prunes must not delete the Service together with the intent. On clusters that only
        have clients, they are a Service of the same name and namespace, with EndpointSlices that lead to the ingress
        gateways of the serving clusters on the service's own ports, or an ExternalName if a gateway has a host name.
        You have to set up the way from these gateways to the service yourself, and the status says so. Clients call
        {serviceName}.{namespace}. The global name has no effect.

        The NetworkPolicy allows calls of declared clients. Clients on the same cluster are identified by namespace
        and labels, and all clients by their `cidrs`: the addresses that the service's pods see. Without clients
        nobody may call, even if there are access points. `authorization: open` allows every pod of the cluster, and
        the `cidrs` of clients. A NetworkPolicy can only limit ports. So an access point for some methods or paths
        allows the whole ports that it names, or no port if it names none, and a DENY closes whole ports.

        With `management.sidecarProxy: no`, the service is called without mutual TLS and only within its cluster,
        because nothing terminates the mutual TLS of calls between clusters. Nobody checks the identity of callers. If
        the intent limits the calls of clients, the status says that this has no effect, and the bundle has a
        NetworkPolicy as above.

        Several services of a group may describe one Kubernetes Service: those with the same `app` and `serviceName`. They
        add up. The service has the ports, clients, routing rules and exposures of all of them. A client may call the
        ports of its own intent. Once one of them limits who may call, all do, except those with `authorization: open`.
        A port takes mutual TLS only if one of them says so, which is the default of `management.tlsType`. If two of
        them contradict each other, the write is refused with 409, which names the other intent and the field.
      properties:
        app: { $ref: '#/components/schemas/Name', description: 'The app that runs the service. Its placement in the group decides which clusters serve it.' }
        appLabel: { type: string, description: 'The key=value label of the serving pods. It overrides the labels that the group states for the app, and is required if there are none.' }
        serviceName: { type: string, description: The Kubernetes service in the group's namespace. }
        port: { $ref: '#/components/schemas/Port', description: 'The port of the Kubernetes service, which clients call.' }
        protocol: { $ref: '#/components/schemas/Protocol' }
        targetPort:
          $ref: '#/components/schemas/Port'
          description: >-
            The port of the pods to which the Service leads. Without it, rules that admit callers to this port alone
            assume the same number, and rules that deny calls cover each port that it may be.
        ports:
          type: array
          description: 'More ports of the Kubernetes service, besides `port`.'
          items:
            type: object
            required: [port, protocol]
            additionalProperties: false
            properties:
              name: { type: string, description: 'The name of the port in the generated objects.' }
              port: { $ref: '#/components/schemas/Port', description: 'The number of the port of the Kubernetes service.' }
              protocol: { $ref: '#/components/schemas/Protocol' }
              targetPort: { $ref: '#/components/schemas/Port', description: 'The port of the pods to which this port leads.' }
        openPorts:
          type: array
          items: { $ref: '#/components/schemas/Port' }
          description: >-
            Other TCP ports of the pods that every caller may use, even without a sidecar, such as that of their metrics.
            All other ports of the pods require mutual TLS if the service does, and admit only its clients once it has one.
        globalName:
          type: string
          description: >-
            The name that clients use. The default is {serviceName}.{namespace}.mesh.internal. It may be the service's own
            Kubernetes name. The global name or the Kubernetes name of another intent's service is a 409.
        externalSupport:
          type: boolean
          default: false
          description: |
            Let clients outside the mesh call the service, through all ingress gateways of the clusters that serve it.
            These are the gateways with the role `ingress` in the record of a cluster.

            HTTP services are reachable at the gateway's `http` port, or at its `https` port if there are
            `external.externalCerts`. TLS and HTTPS services are reachable at the `https` port by server name (SNI),
            and the gateway does not terminate their TLS. TCP, MONGO, MYSQL and REDIS services are reachable at the
            service's own port, or at the `https` port by server name if there are `external.externalCerts`.

            At a gateway's `http` and `https` ports, a name leads to one port of the service: the first one that these
            ports can serve. The status names the ports that can't be reached. Two services on one cluster can't have
            the same name and `external.pathPrefix` at the same gateway port, or the same TCP port (409).

            Unless `authorization` is open or audit, callers need a token if there is a `jwt`, and if a client has `cidrs`
            they must be such a client. Its access points then say which requests need a token.

            If the record of a cluster has `dns`, the name is published
            there: by the server itself if the provider is rfc2136, else by the cluster's external-dns, which gets a
            DNSEndpoint in the bundle. Then clusters that share a zone have different set identifiers.
        externalName:
          type: string
          description: >-
            The host name that clients outside the mesh use. The default is the global name. It has no effect without
            externalSupport. An HTTP service may have a wildcard such as `*.example.com`, which gets the hosts that no
            other intent names. Two wildcards on one cluster can't overlap (409).
        serviceMesh: { type: string, enum: [istio, none], default: istio, description: 'With none, the cluster gets only Kubernetes objects, in its bundle. See InboundSpec.' }
        management:
          type: object
          description: 'Whether the pods of the service have sidecars, and the TLS with which they are called.'
          additionalProperties: false
          properties:
            sidecarProxy: { type: string, enum: ['yes', 'no'], default: 'yes', description: 'With no, the pods have no sidecar. See InboundSpec.' }
            tlsType: { type: string, enum: [MUTUAL, SIMPLE, NONE], description: 'The default is MUTUAL, or NONE if there is no sidecar to terminate TLS. With SIMPLE, sidecars use TLS to call the service within its cluster, except on TLS and HTTPS ports, where the callers use TLS themselves. Its certificate must have its global or its Kubernetes name, and a CA that the image of the sidecars has. Such calls have no identity, and a sidecar before the service refuses them on HTTP ports.' }
        external:
          type: object
          additionalProperties: false
          description: 'How clients outside the mesh reach the service. It has no effect without externalSupport.'
          properties:
            pathPrefix:
              type: string
              description: >-
                The segments with which the paths of the service begin, such as `/api`. Intents of one project can
                divide a host in this way if they agree on the other fields of `external`. The longest prefix wins,
                and the service gets the whole path. The default is every path.
            httpsRedirect: { type: boolean, default: false, description: 'Answer plain HTTP for the host with a 301 to HTTPS. It needs externalCerts.' }
            clientsOnly:
              type: boolean
              default: false
              description: >-
                Admit only clients with `cidrs` from outside the mesh, even if there is none. While there is one,
                that holds without this field. A write that removes the last `cidrs` of an exposed service sets it in the
                same transaction, unless that transaction also writes the service.
            externalCerts:
              type: object
              additionalProperties: false
              description: >-
                The certificate with which ingress gateways terminate TLS. Give either certificates, or the name of an
                existing secret. Certificates are delivered as a Secret in the bundle to the namespace of each ingress
                gateway, so a cluster with delivery `xds` does not get them.
              properties:
                serviceCertificate: { type: string, description: 'Base64 PEM of the certificate, followed by its intermediate certificates.' }
                servicePrivateKey: { type: string, description: 'Base64 PEM of the key of serviceCertificate, without a passphrase. Responses show its fingerprint, sha256:… .' }
                caCertificate: { type: string, description: 'Base64 PEM. If it is set, clients need a certificate that it has signed (mutual TLS).' }
                credentialName:
                  type: string
                  description: >-
                    The name of a TLS secret in the namespace of the ingress gateways. Clients need no certificate:
                    for mutual TLS, give the certificates instead.
        headless:
          type: boolean
          description: |
            The Kubernetes service is headless. Within a cluster that serves it, clients can call each instance by its
            Kubernetes name, {instance}.{serviceName}.{namespace}. The global name leads to any instance, from every
            cluster. Clients can't choose an instance on another cluster.
        scope:
          type: string
          description: |
            The instances that a caller may reach. Policies admit only the clusters in scope, and a gateway exposes the
            service only if a caller comes through it.

            - Left out: a caller whose cluster runs the service uses that instance alone, and other callers reach all
              clusters that run it. With `trafficPolicy.locality` or a split by cluster, it is `fleet`.
            - `cluster`: the instance on the caller's cluster.
            - `zone`, `region`, `label:KEY`: the clusters that have the same value as the caller's. A cluster without
              a value has only its own instance.
            - `fleet`: all clusters, the nearest first.
        peers:
          type: string
          enum: [allow, deny]
          description: |
            Whether the service's pods on one cluster may call each other, on all ports. The default is `allow` if the
            app has a service account of its own. It is `deny` if the account is unknown, is `default`, or is shared
            with another app. If the app is a client of its own service, by default only that entry applies.
        exactPrincipals:
          type: boolean
          description: |
            Policies list the trust domain of each cluster that may call. Otherwise a pattern such as `shop-*`
            replaces eight or more numbered ones with CAs from the hub, for a client that is placed by labels. A pattern excludes
            the other current and former clusters, but admits any other CA below the same root whose trust domain matches. A long list slows each call, and each change of it ends open connections.
        perClusterNames:
          type: boolean
          description: |
            Clients with sidecars that reach other clusters can call the instance on one of them as
            {cluster}.{provider}.{global name}. All ports must speak HTTP or gRPC. Routing rules don't apply to these names.
        trafficPolicy:
          type: object
          description: 'How the proxies of callers distribute calls, limit connections and fail over.'
          additionalProperties: false
          properties:
            loadBalancing: { $ref: '#/components/schemas/LoadBalancing', description: 'How a caller chooses an instance. Give either `type` or `consistentHash`.' }
            circuitBreaking: { $ref: '#/components/schemas/CircuitBreaking', description: 'The limits of each caller''s connections and requests, and when it ejects a failing endpoint.' }
            locality: { $ref: '#/components/schemas/Locality', description: 'How calls are distributed among the clusters that run the service.' }
            tcpKeepalive: { $ref: '#/components/schemas/TCPKeepalive' }
            idleTimeout:
              $ref: '#/components/schemas/Duration'
              description: >-
                The time after which the proxies of callers close a connection without calls or, on a port without
                HTTP, without data. The default is 1h. If a service with HTTP ports is called from other clusters, a shorter
                time may not apply to TCP connections inside its own cluster.
        authorization:
          type: string
          enum: [clients, audit, open]
          default: clients
          description: |
            Who may call the service from inside the mesh.

            With `clients`, only declared clients may call, each as its `access` says. A service without clients
            refuses every caller inside the mesh.

            With `audit`, the intent refuses no call and does not require mutual TLS. The sidecars of the service log
            each call that `clients` would refuse. It can't be combined with `jwt`.

            With `open`, everybody may call.
        jwt:
          type: array
          description: >-
            The issuers of end-user tokens that the service accepts. The service needs an HTTP port. A call with the
            token of another issuer is refused. A call without a token is not: only access points with `users` require
            one, and callers outside the mesh need one, see externalSupport.
            The keys come from `jwks`, which may have only public keys, or from `jwksUri`. The server fetches those
            regularly and delivers them with the configuration. If it can't, the status has a problem and the last good
            keys stay. Each istiod itself fetches from the name of a Kubernetes Service, NAME.NAMESPACE.svc.
          items:
            type: object
            required: [issuer]
            additionalProperties: false
            properties:
              issuer: { type: string, description: 'The issuer, exactly as the claim `iss` of its tokens has it.' }
              jwksUri: { type: string, description: 'The URL from which the issuer''s public keys are fetched.' }
              jwks: { type: string, description: A JSON Web Key Set without private or symmetric keys. }
              audiences: { $ref: '#/components/schemas/Strings', description: 'A token must have one of these values in its claim `aud`.' }
              forwardOriginalToken: { type: boolean, description: 'Pass the token on to the app. Otherwise the proxy removes it from the call.' }
        istio:
          type: object
          additionalProperties: false
          writeOnly: true
          description: 'An older form of trafficPolicy and management. A write converts it.'
          properties:
            loadbalancing: { $ref: '#/components/schemas/LoadBalancing', description: 'The older name of trafficPolicy.loadBalancing.' }
            circuitBreaking: { $ref: '#/components/schemas/CircuitBreaking', description: 'The older name of trafficPolicy.circuitBreaking.' }
            mutualTLS: { type: string, description: 'A tlsType. true means MUTUAL, and false means NONE.' }
            sidecar-proxy: { type: string, description: 'yes or no. true and false mean the same.' }
    LoadBalancing:
      type: object
      additionalProperties: false
      properties:
        type: { type: string, x-any-case: [ROUND_ROBIN, LEAST_REQUEST, LEAST_CONN, RANDOM, PASSTHROUGH], description: 'ROUND_ROBIN, LEAST_REQUEST (also LEAST_CONN), RANDOM or PASSTHROUGH.' }
        consistentHash:
          type: object
          additionalProperties: false
          description: Exactly one of httpHeader, httpCookie, httpQueryParameter and useSourceIp.
          properties:
            httpHeader: { type: string, description: 'Calls with the same value of this header go to the same instance.' }
            httpCookie:
              type: object
              description: 'Calls with the same value of this cookie go to the same instance. The proxy sets the cookie if a call lacks it.'
              required: [name]
              additionalProperties: false
              properties:
                name: { type: string, description: 'The name of the cookie.' }
                path: { type: string, description: 'The path for which the proxy sets the cookie. It starts with a slash.' }
                ttl: { $ref: '#/components/schemas/Duration', description: 'The lifetime of the cookie, such as 1h. Without it, the cookie lasts for the browser''s session.' }
            httpQueryParameter: { type: string, description: 'Calls with the same value of this query parameter go to the same instance.' }
            useSourceIp: { type: boolean, description: 'Calls from the same IP address go to the same instance.' }
            minimumRingSize: { type: integer, minimum: 0, maximum: 16384, description: 'The least number of entries in the hash ring. A larger ring distributes calls more evenly, and takes more memory.' }
        warmupSeconds: { type: integer, minimum: 0, maximum: 86400, description: 'The time during which a new instance gets a growing share of the calls. It needs the type ROUND_ROBIN or LEAST_REQUEST.' }
    CircuitBreaking:
      type: object
      additionalProperties: false
      properties:
        maxConnections: { type: integer, minimum: 0, description: 'The largest number of HTTP/1.1 or TCP connections from one caller to the service.' }
        connectTimeout:
          $ref: '#/components/schemas/Duration'
          description: The default is 10s, or 2s for calls that can go to another cluster.
        http1MaxPendingRequests: { type: integer, minimum: 0, description: 'The largest number of one caller''s requests that wait for a connection. Further requests get a 503.' }
        http2MaxRequests: { type: integer, minimum: 0, description: 'The largest number of one caller''s requests that are in progress, in any version of HTTP.' }
        maxRequestsPerConnection: { type: integer, minimum: 0, description: 'The number of requests after which a caller closes a connection. The default is no limit.' }
        consecutive5xxErrors:
          type: integer
          minimum: 0
          description: >-
            The number of consecutive 5xx responses that eject an endpoint. The default is 5 if all endpoints are pods.
            Otherwise an endpoint may stand for a whole cluster, and is by default ejected after 5 gateway errors: 502,
            503 or 504. Callers that can reach other clusters also eject an endpoint after 2 failed connections in a row.
        interval: { $ref: '#/components/schemas/Duration', description: 'The time between two checks for endpoints to eject or to bring back, such as 10s.' }
        baseEjectionTime: { $ref: '#/components/schemas/Duration', description: 'How long an endpoint stays ejected the first time, such as 30s. Repeated ejections last longer.' }
        maxEjectionPercent: { type: integer, minimum: 0, maximum: 100, description: 'The largest share of the endpoints that can be ejected at the same time.' }
    TCPKeepalive:
      type: object
      additionalProperties: false
      description: >-
        Proxies probe a connection that has been silent for time, and close it after the given number of unanswered
        probes. Calls between clusters always have keepalive. The defaults are 15s, 5s and 3.
        Between clusters, callers also close a connection whose peer has taken no data for
        time plus probes times interval. Durations are whole seconds from 1s to 1h.
      properties:
        time: { $ref: '#/components/schemas/Duration', description: 'How long a connection is silent before the first probe, such as 30s.' }
        interval: { $ref: '#/components/schemas/Duration', description: 'The time between two probes, such as 10s.' }
        probes: { type: integer, minimum: 0, maximum: 127, description: 'The number of unanswered probes after which the connection is closed.' }
    Locality:
      type: object
      additionalProperties: false
      properties:
        mode: { type: string, enum: [local-first, weighted, none], description: 'With local-first, callers use the nearest instance and fail over to the others. With weighted, they follow `weights`. With none, all clusters get equal shares.' }
        failover:
          type: array
          description: 'The region to which the callers of each region fail over first.'
          items:
            type: object
            required: [from, to]
            additionalProperties: false
            properties:
              from: { type: string, description: 'The region of the callers.' }
              to: { type: string, description: 'The region that takes their calls when their own has no healthy instance.' }
        weights:
          type: object
          description: 'The weight of each provider/cluster. The sum must be 100.'
          additionalProperties: { type: integer, minimum: 0, maximum: 100 }
    Client:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [app]
          additionalProperties: false
          description: '`application` and `appName` are accepted for `app`, `servicename` for `serviceName`.'
          properties:
            app: { $ref: '#/components/schemas/Name', description: 'The app that calls. Its placement decides which clusters get a route to the service.' }
            appLabel: { type: string, description: 'The key=value label of the calling pods. It overrides the labels that the group states for the app. Routing rules and NetworkPolicies recognize the client by its labels.' }
            serviceName: { type: string, description: 'The Kubernetes service of the client, as EMCO''s clients send it. It does not identify the caller.' }
            namespaces:
              type: array
              items: { type: string }
              description: >-
                The namespaces from which the client calls. An empty list means the namespace of its group.
            cidrs:
              type: array
              items: { type: string }
              description: >-
                The addresses from which the client calls, directly or through an ingress gateway. While a client of an
                exposed service has any, other callers outside the mesh are refused, see `external.clientsOnly`. A client
                with only cidrs, whose app is placed on no cluster, runs outside the mesh.
            plaintext:
              type: boolean
              description: >-
                The client has no sidecar, and calls the pods directly from its `cidrs`. The service's ports then accept
                plain text from these addresses, and all other callers still need mutual TLS. The `cidrs` of such a client
                don't apply to calls through an ingress gateway.
            serviceAccount: { type: string, description: 'The client''s identity. Without it, the client is identified by its namespace.' }
            access:
              type: string
              enum: [all, listed]
              description: >-
                With `all`, the client may make every call, and with `listed` only those of its ALLOW access points.
                DENY access points apply with both. Left out, it is `listed` if the client has an ALLOW access point.
                A write that deletes the last one, or makes it a DENY, sets `listed` in the same transaction, unless
                that transaction also writes the client.
            group:
              type: object
              required: [project, compositeApp, version, group]
              additionalProperties: false
              description: 'The group of the client''s app, if it is not the group of the service.'
              properties:
                project: { $ref: '#/components/schemas/Name', description: 'The project of the group. Another project must list this one in its `clientProjects` before a tenant may name it.' }
                compositeApp: { $ref: '#/components/schemas/Name', description: 'The composite app of the group.' }
                version: { $ref: '#/components/schemas/Name', description: 'The version of that composite app.' }
                group: { $ref: '#/components/schemas/Name', description: 'The name of the group.' }
    AccessPoint:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [action, url, access]
          additionalProperties: false
          properties:
            action: { type: string, x-any-case: [ALLOW, DENY], description: 'Whether the calls are allowed or denied: ALLOW or DENY. A DENY wins over any ALLOW.' }
            url:
              type: array
              items: { type: string }
              description: >-
                The paths: exact, with a * at one end, or with the segments {*} and {**}. DENY also denies everything
                below a path, and the path with a slash or parameters at its end (`/admin/`, `/admin;x=1`). An empty
                list means every path.
            access: { type: array, items: { type: string }, description: 'Methods in full, or *. DENY of GET denies HEAD too. An empty list means every method.' }
            ports: { type: array, items: { $ref: '#/components/schemas/Port' }, description: 'The ports of the pods to which the access point applies. Without this field, it applies to all ports of the service.' }
            users:
              type: array
              description: >-
                The end users that the access point is for. A user matches an entry if the token is from its `issuer`,
                which must be in the service's `jwt` (409), for one of its `subjects`, if there are any, and
                has one of the values for each of its `claims`. A user has to match one entry. TCP and TLS ports have
                no tokens: ALLOW allows nothing there, and DENY denies every call of the client to those of these
                ports that are in `ports`.
              items:
                type: object
                required: [issuer]
                additionalProperties: false
                properties:
                  issuer: { type: string, description: 'The issuer of the user''s token, which must be in the service''s `jwt`.' }
                  subjects: { $ref: '#/components/schemas/Strings', description: 'The token must have one of these values in its claim `sub`. Without this field, any subject matches.' }
                  claims:
                    type: object
                    description: >-
                      The claims, by name. The name of a nested claim is in brackets: `[realm_access][roles]`. A claim
                      is a string or a list of strings. A value with a * at one end is a pattern.
                    additionalProperties: { $ref: '#/components/schemas/Strings' }
            when:
              type: array
              description: >-
                More conditions, which a call must all meet. The keys are those of Istio
                (https://istio.io/latest/docs/reference/config/security/conditions/): `request.headers[NAME]`,
                `request.auth.principal`, `.audiences`, `.presenter` and `.claims[NAME]`, `source.ip`, `remote.ip`,
                `source.namespace`, `source.principal`, `destination.ip`, `destination.port`, `connection.sni` and
                `experimental.envoy.filters.FILTER[KEY]`. The keys that begin with request need an HTTP port, like
                `users`.
              items:
                type: object
                required: [key]
                additionalProperties: false
                properties:
                  key: { type: string, description: 'The attribute of the call, such as request.headers[x-team] or source.ip.' }
                  values: { $ref: '#/components/schemas/Strings', description: 'The attribute must have one of these values.' }
                  notValues: { $ref: '#/components/schemas/Strings', description: 'The attribute must have none of these values.' }
    StringMatch:
      type: object
      additionalProperties: false
      properties:
        exact: { type: string, description: 'The value must equal this text.' }
        prefix: { type: string, description: 'The value must begin with this text.' }
        regex: { type: string, description: 'The whole value must match this regular expression, in RE2 syntax.' }
    RouteVersion:
      type: object
      required: [labels]
      additionalProperties: false
      description: >-
        A version of the service: the pods of its Kubernetes Service that have these labels. Meshwright does
        not know on which clusters such pods run. Calls to a version are distributed and fail over like all calls of
        the service. If the Service maps its ports, versions need targetPort only with ambient pods, with PASSTHROUGH
        load balancing, or on a cluster with its own clusterDomain.
      properties:
        labels: { $ref: '#/components/schemas/Labels', description: 'The labels of the version''s pods, such as `version: v2`. There must be at least one.' }
    HeaderChange:
      type: object
      description: Values are literal, so `%` does not start a variable. Content-Length and Transfer-Encoding can't be set or added.
      additionalProperties: false
      properties:
        set: { $ref: '#/components/schemas/StringMap', description: 'The headers to set, by name. Each replaces the values that the header has.' }
        add: { $ref: '#/components/schemas/StringMap', description: 'The headers to add, by name. Each is added to the values that the header has.' }
        remove: { $ref: '#/components/schemas/Strings', description: 'The names of the headers to remove.' }
    RoutingRule:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: |
        How the calls of clients to the service are routed. A rule applies to the global name and to the
        Kubernetes name of the service. It becomes a VirtualService in each namespace from which clients call, one for
        the Kubernetes name where the service runs, and subsets in the DestinationRules. Calls that match no rule go
        to the whole service.

        A service without an HTTP port can only have split (422). If a service has HTTP ports and others, its first
        rule with a split and without match also applies to the other ports. On TLS ports, a split applies to
        connections for the global name or the Kubernetes name.

        The clients, clusters and mirrors that a rule names must exist, and can't be deleted while it names them
        (409). An Istio resource must not have a VirtualService for the same calls (409).
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          additionalProperties: false
          properties:
            priority:
              type: integer
              minimum: 0
              maximum: 10000
              default: 0
              description: >-
                Rules with a higher priority are tried first. Among rules of the same priority, the more specific one
                is first: an exact path, then the longer prefix, a regular expression, and any path; then the rule
                with more conditions; then the order of names. Two rules of the same priority that match the same
                calls are refused (409).
            match:
              type: array
              description: 'A call matches the rule if it meets all conditions of one entry. Without entries, the rule matches every call.'
              items:
                type: object
                additionalProperties: false
                properties:
                  path: { $ref: '#/components/schemas/StringMatch', description: 'The condition for the path of the call. Give one of exact, prefix and regex.' }
                  headers: { type: object, additionalProperties: { $ref: '#/components/schemas/StringMatch' }, description: 'The conditions for headers, by the header''s name. A call must meet all of them.' }
                  queryParams: { type: object, additionalProperties: { $ref: '#/components/schemas/StringMatch' }, description: 'The conditions for query parameters, by the parameter''s name. A call must meet all of them.' }
                  methods: { $ref: '#/components/schemas/Strings', description: 'The call must have one of these HTTP methods. Without this field, every method matches.' }
                  clients:
                    type: array
                    items: { type: string }
                    description: 'Names of clients of this service. They are identified by namespace and app label, so callers outside the mesh never match.'
            split:
              type: array
              description: >-
                Distributes the calls. The sum of the weights must be 100. If a cluster does not serve the service, or
                callers can't reach it, its share goes to the other entries, and the status of the rule says so. The
                same happens to the share of other clusters if the calls for a version stay on the caller's cluster,
                because it serves the service and the locality mode is local-first.
              items:
                type: object
                required: [weight]
                additionalProperties: false
                description: 'An entry has a version, a cluster, or both.'
                properties:
                  weight: { type: integer, minimum: 1, maximum: 100, description: 'The percentage of the calls that go to this destination.' }
                  version: { $ref: '#/components/schemas/RouteVersion' }
                  cluster:
                    type: string
                    description: >-
                      The cluster, as provider/cluster. Callers in namespaces without clients, on a cluster that
                      serves the service, always get the instances of their own cluster.
            timeout: { $ref: '#/components/schemas/Duration', description: 'How long a caller waits for the response, including all retries, such as 5s.' }
            retries:
              type: object
              description: 'When and how often the caller''s proxy repeats a failed call.'
              required: [attempts]
              additionalProperties: false
              properties:
                attempts: { type: integer, minimum: 0, maximum: 10, description: 'The largest number of retries of one call. 0 turns retries off.' }
                perTryTimeout: { $ref: '#/components/schemas/Duration', description: 'How long each attempt may take, such as 500ms.' }
                'on': { type: string, description: 'Envoy''s retry conditions and status codes, separated by commas: 5xx,reset,503.' }
            fault:
              type: object
              description: 'Injects delays and errors, to test how callers handle them.'
              additionalProperties: false
              properties:
                delay:
                  type: object
                  description: 'Delays a share of the calls before they are forwarded.'
                  required: [percent, duration]
                  additionalProperties: false
                  properties:
                    percent: { type: number, description: 'The percentage of the calls that are delayed.' }
                    duration: { $ref: '#/components/schemas/Duration', description: 'The length of the delay, such as 2s.' }
                abort:
                  type: object
                  description: 'Answers a share of the calls with an HTTP status, and does not forward them.'
                  required: [percent, status]
                  additionalProperties: false
                  properties:
                    percent: { type: number, description: 'The percentage of the calls that are aborted.' }
                    status: { type: integer, description: 'The HTTP status of the answer, from 200 to 599.' }
            mirror:
              type: object
              description: 'Sends copies of the calls to a version or to another service, whose responses are discarded. Give either `version` or `inbound`.'
              additionalProperties: false
              properties:
                version: { $ref: '#/components/schemas/RouteVersion' }
                inbound:
                  type: string
                  description: >-
                    Another service of the traffic group, which must have an HTTP port and be in the mesh. Only
                    calls from namespaces from which its own clients call, too, are mirrored.
                percent: { type: number, minimum: 0, maximum: 100, default: 100, description: 'The percentage of the calls that are copied.' }
            rewrite:
              type: object
              description: 'Changes the path or the host of a call before it is forwarded.'
              additionalProperties: false
              properties:
                uri: { type: string, description: 'Replaces the prefix that matched, or the whole path if an exact path or a regular expression matched.' }
                authority: { type: string, description: 'The new value of the Host header.' }
            redirect:
              type: object
              description: 'Answers the call with a redirect, and does not forward it. Give at least one of uri, authority and scheme.'
              additionalProperties: false
              properties:
                uri: { type: string, description: 'The path of the new location. The default is that of the call.' }
                authority: { type: string, description: 'The host of the new location. The default is that of the call.' }
                scheme: { type: string, description: 'The scheme of the new location, http or https. The default is that of the call.' }
                status: { type: integer, description: 'The HTTP status: 301, 302, 303, 307 or 308. The default is 301.' }
            headers:
              type: object
              description: 'Changes the headers of requests and responses.'
              additionalProperties: false
              properties:
                request: { $ref: '#/components/schemas/HeaderChange', description: 'The changes to a request before it is forwarded.' }
                response: { $ref: '#/components/schemas/HeaderChange', description: 'The changes to a response before the caller gets it.' }
            cors:
              type: object
              description: 'The policy for calls that browsers make from pages of other origins.'
              additionalProperties: false
              properties:
                allowOrigins: { type: array, items: { $ref: '#/components/schemas/StringMatch' }, description: 'The origins whose pages may call. An origin must match one entry.' }
                allowMethods: { $ref: '#/components/schemas/Strings', description: 'The HTTP methods that these pages may use.' }
                allowHeaders: { $ref: '#/components/schemas/Strings', description: 'The request headers that these pages may send.' }
                exposeHeaders: { $ref: '#/components/schemas/Strings', description: 'The response headers that these pages may read.' }
                maxAge: { $ref: '#/components/schemas/Duration', description: 'How long a browser may keep the answer to a preflight request, in whole seconds, such as 10m.' }
                allowCredentials: { type: boolean, description: 'Let these pages send cookies and other credentials.' }
    OutboundIntent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: |
        A service outside the mesh. Only the namespace of the group can call it, on each cluster where the app runs.
        If external services have the same host, in one namespace of a cluster, they share a
        ServiceEntry, and must have the same resolution, endpoints and egressGateway.

        Those that also have the same port must have the same protocol, and originate TLS with the same sni or not at
        all. Their credentials may differ if their appLabels do. The host must not be the
        global name or the Kubernetes name of a service, or in a ServiceEntry of an Istio resource
        on the same cluster (409).
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [app, externalServiceName, port, protocol]
          additionalProperties: false
          description: '`application` and `appName` are accepted for `app`, a string of digits for `port`.'
          properties:
            app: { $ref: '#/components/schemas/Name', description: 'The app that calls the outside service. Its placement decides which clusters get the configuration.' }
            appLabel:
              type: string
              description: |
                The key=value label of the calling pods. It is required with certificates or credentialName, unless
                the calls go through an egress gateway: Istio gives a secret only to sidecars that a label selects.
                Other pods in the namespace open TLS without the credentials. With an egress gateway, their calls are
                refused. The labels that the group states for the app are not used here.
            externalServiceName:
              type: string
              description: A full host name, or with resolution NONE all hosts of a domain, as *.example.com.
            port:
              $ref: '#/components/schemas/Port'
              description: |
                The port that the app calls. The service must listen on the same port. The exception is port 80 with
                tls SIMPLE or MUTUAL, which leads to port 443.
            protocol:
              $ref: '#/components/schemas/Protocol'
              description: |
                The protocol of the app. With tls, it is the protocol inside TLS. TLS and HTTPS mean that the app
                itself uses TLS, so they exclude tls SIMPLE and MUTUAL. UDP is refused.

                HTTP calls name their host, and TLS connections their server. Calls of other protocols are recognized
                by their address. With resolution STATIC these are the addresses of the endpoints, which two hosts
                can't share on one port (409). With DNS the host gets virtual addresses, to which Istio's DNS capture
                resolves its name. So does any other host with endpoints.
            resolution:
              type: string
              enum: [DNS, STATIC, NONE]
              default: DNS
              description: |
                With DNS, the endpoints are looked up, or the host if there are none. STATIC requires endpoints that
                are IP addresses. With NONE, calls go to the address that the app chooses. NONE does not work with an
                egress gateway, or with a protocol whose calls do not name a host.
            endpoints: { $ref: '#/components/schemas/Strings', description: 'The host names or IP addresses to which calls go. Without them, calls go to the host itself.' }
            tls:
              type: object
              additionalProperties: false
              description: |
                The TLS that the mesh uses for the calls. The server's certificate must be for the name in sni, and
                signed by caCertificate or by the CA in the credential. Without either, it must be signed by a CA that
                the proxy's image trusts.

                Certificates are stored in a Secret in the namespace of the proxies that use it: that of the egress
                gateway, or that of the group. A Secret is only delivered in a bundle. On a cluster that gets no
                bundles, calls fail, and the status of the intent says that the Secret is missing. A sidecar gets a
                client certificate only if its service account may list secrets in its namespace.
              properties:
                mode: { type: string, x-any-case: [SIMPLE, MUTUAL, NONE], description: 'SIMPLE (the default), MUTUAL or NONE, in any case.' }
                sni: { type: string, description: 'The server name for SNI, which the certificate must have. The default is the host.' }
                clientCertificate: { type: string, description: 'The certificate that the proxies show with mode MUTUAL, as base64 PEM.' }
                clientPrivateKey: { type: string, description: 'The key of clientCertificate, as base64 PEM. Responses show its fingerprint, sha256:… .' }
                caCertificate: { type: string, description: 'The CA that must have signed the server''s certificate, as base64 PEM. It is required if there is a client certificate.' }
                credentialName:
                  type: string
                  description: |
                    The name of an existing secret in the namespace of the proxies that use it. It needs ca.crt, and
                    for mode MUTUAL also tls.crt and tls.key.
            egressGateway:
              type: boolean
              description: |
                Send the calls through the gateway of the cluster that has the role egress. They go to the Kubernetes
                service with the gateway's name, in its namespace, at its https port, by mutual TLS. No call goes
                around the gateway: on a cluster without one, calls fail, and the status of the intent says why.
                Only the app gets through: the pods with appLabel, and with the service account that the group names for
                the app. If neither is known, all pods of the namespace get through, or with a client certificate none.
    IstioResource:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [clusters, resource]
          additionalProperties: false
          properties:
            clusters:
              type: object
              description: 'The clusters that get the object: those in the list, and those that the selector matches.'
              additionalProperties: false
              properties:
                clusters: { $ref: '#/components/schemas/Clusters', description: 'The clusters by name. Each named cluster must exist.' }
                selector: { $ref: '#/components/schemas/Selector', description: 'Chooses each cluster that has all of these labels, including clusters that are added later.' }
            resource:
              type: object
              required: [apiVersion, kind, metadata]
              additionalProperties: false
              description: 'The Kubernetes object. Istio''s own rules validate its spec.'
              properties:
                apiVersion:
                  type: string
                  description: >-
                    The API version. For Istio's kinds it can be any version, because Istio reads all of them alike:
                    the object is delivered in the version that generated objects have. Kinds that are only delivered
                    in bundles (those of the Gateway API, NetworkPolicy and DNSEndpoint) keep their version, which the
                    chosen clusters must support.
                kind: { type: string, description: 'The kind of the object, such as EnvoyFilter or Telemetry.' }
                metadata:
                  type: object
                  description: 'The Kubernetes metadata of the object.'
                  required: [name]
                  additionalProperties: false
                  properties:
                    name: { type: string, description: 'The name of the object in its namespace.' }
                    namespace: { type: string, description: 'The default is the namespace of the group.' }
                    labels: { $ref: '#/components/schemas/Labels', description: 'The labels that the object has in the clusters.' }
                    annotations: { $ref: '#/components/schemas/StringMap', description: 'The annotations that the object has in the clusters.' }
                spec: { type: object, description: 'The spec of the object, with the fields of its kind. `meshwright validate` checks it, and an editor does not.' }

    # ---- access
    Generator:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: |
        Registers an external generator: a gRPC server that gives clusters objects of its own. The server asks it for the
        objects of each cluster, and asks again when an intent changes that concerns the cluster. While the generator
        fails, the clusters keep its last objects. There can be 32 of them.
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [host, port]
          additionalProperties: false
          properties:
            host: { type: string, description: 'The host name or IP address of the generator.' }
            port: { $ref: '#/components/schemas/Port', description: 'The port at which the generator serves gRPC.' }
            priority:
              type: integer
              minimum: 0
              maximum: 1000000
              description: >-
                Decides which generator an object belongs to that several of them give a cluster: the one with the lowest
                number, 1 by default. With equal numbers it is the one whose name comes first.
            tls:
              type: object
              additionalProperties: false
              description: >-
                How the generator is called over TLS, which is the default unless it is on the node's own machine or the
                nodes run with --insecure plaintext-generators. An empty object is enough to ask for TLS.
              properties:
                serverName: { type: string, description: 'The name in the generator''s certificate, if it is not `host`.' }
                caCertificate: { type: string, description: 'The certificates of the authorities that may have issued the generator''s, as base64 PEM. By default, those of the node''s system.' }
                clientCertificate: { type: string, description: 'The certificate that the generator is shown, as base64 PEM.' }
                clientPrivateKey: { type: string, description: 'Its private key, as base64 PEM. Responses show its fingerprint, sha256:… .' }
            timeout: { type: string, description: 'How long an answer may take: from 1s to 1m, by default 10s.' }
            refreshInterval:
              type: string
              description: >-
                After this time, the generator is asked again although nothing has changed, because its answer may depend
                on other things. From 10s to 24h, by default 10m.
    Project:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: >-
        The grants of a project. An editor who may not edit all projects can write only intents whose generated objects stay
        within them, and none without this object. Admins and editors of all projects need none.
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          additionalProperties: false
          properties:
            clusters: { type: array, items: { type: string }, description: 'The clusters that may get its objects, as provider/cluster, or `*` for all. At most 10,000.' }
            clusterSelector: { $ref: '#/components/schemas/Selector', description: 'Grants the clusters that have all of these labels, in addition to those in `clusters`.' }
            namespaces: { type: array, items: { type: string }, description: 'The namespaces that it may configure, with the host names of their services.' }
            hostSuffixes: { type: array, items: { type: string }, description: 'The other hosts that it may give its services, inside and outside the mesh. `games.example` grants this host and all below it.' }
            externalHosts: { type: array, items: { type: string }, description: 'The suffixes of the hosts that its own pods may call through external services and Istio resources.' }
            cidrs: { type: array, items: { type: string }, description: 'The IP addresses that its external services and Istio resources may have.' }
            ingressPorts: { type: array, items: { type: integer }, description: 'The ports of the ingress gateways at which it may expose plain TCP.' }
            resourceKinds: { type: array, items: { type: string }, description: 'The kinds of its Istio resources, such as AuthorizationPolicy.' }
            credentialNames: { type: array, items: { type: string }, description: 'The Secrets in the clusters that it may name.' }
            jwksHosts: { type: array, items: { type: string }, description: 'The hosts from which the keys of its token issuers may be fetched.' }
            clientProjects: { type: array, items: { type: string }, description: 'The other projects whose clients may name the groups of this project.' }
            metricQueries: { type: array, items: { type: string }, description: 'The Prometheus queries that the `metric` of its rollouts may have, to the letter.' }
            quota:
              type: object
              additionalProperties: false
              description: 'Limits for the viewers and editors of the project. A limit that is left out has its default.'
              properties:
                rollouts: { type: integer, description: 'The rollouts of its tenants that have not ended. The default is 4.' }
                watches: { type: integer, description: 'The watches and waiting requests of its viewers and editors on one node. The default is 256.' }
                addresses: { type: integer, description: 'Its services and external services that have a virtual address. The default is a 64th of the range, which is 1,024 for the default range.' }
                intents: { type: integer, description: 'Its stored objects, with those in its running rollouts. The default is 10,000.' }
                intentBytes: { type: integer, description: 'The size of its stored objects. The default is 32 MiB.' }
                keySets: { type: integer, description: 'The entries of `jwt` in its intents whose keys Meshwright fetches. The default is 256.' }
    RoleBinding:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: |
        Gives a role to users and groups. `x-roles` lists for each operation the roles that allow it:

        - A `viewer` reads its project, and may send dry runs for it. An `editor` also writes to it. Both see the records and the status of clusters.
        - An `installer` sends the record of its cluster, and installs its bundle.
        - An `edge` receives the configuration of its cluster.
        - An `admin` may do everything.

        In `x-roles`, `editor:*` is an editor of all projects, and `any` is every authenticated caller.
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [role, subjects]
          additionalProperties: false
          properties:
            role: { type: string, enum: [viewer, editor, installer, edge, admin], description: 'The role that the subjects get. A viewer or editor needs `project`, and an installer or edge needs `cluster`.' }
            project: { type: string, description: 'The project of a viewer or editor, or `*` for all projects. These roles require it.' }
            cluster: { type: string, description: 'The cluster of an installer or edge, as provider/cluster. These roles require it.' }
            allow: { $ref: '#/components/schemas/Allowance' }
            subjects:
              type: array
              description: 'The users and groups that get the role. Each entry has either `user` or `group`.'
              minItems: 1
              items:
                type: object
                additionalProperties: false
                description: 'A user or a group, with its name in the credential.'
                properties:
                  user: { type: string, description: 'The name of a user, as the server knows it. A name from a token begins with the issuer''s URL and a #.' }
                  group: { type: string, description: 'The name of a group in the credentials. A name from a token begins with the issuer''s URL and a #.' }

    # ---- transactions, previews, events
    Transaction:
      type: object
      required: [operations]
      additionalProperties: false
      properties:
        operations:
          type: array
          minItems: 1
          maxItems: 1000
          items:
            type: object
            required: [method, path]
            additionalProperties: false
            properties:
              method: { type: string, enum: [POST, PUT, DELETE] }
              path: { type: string, description: 'The path of an object. A POST may have the path of the collection, and the name in the body.' }
              body: { type: object, description: 'The object. A DELETE has none.' }
              ifMatch: { type: string, description: 'Like the header If-Match.' }
              ifNoneMatch: { type: string, description: 'Like the header If-None-Match.' }
              cascade: { type: boolean, description: 'Like the query parameter of DELETE.' }
    ObjectState:
      type: object
      additionalProperties: false
      description: >-
        The server-assigned state of an object, as far as the configuration of clusters depends on it.
        It counts only in a write that creates the object, which then takes the role admin.
      properties:
        createdAt: { type: string, format: date-time, description: 'When the object was created. Istio prefers the older of two objects that conflict.' }
        quarantinedAt: { type: string, format: date-time, description: 'Since when the cluster is quarantined.' }
        retiredAt: { type: string, format: date-time, description: 'Since when the cluster is retired.' }
        virtualAddresses:
          type: object
          additionalProperties: false
          required: [v4, v6]
          description: 'The virtual addresses of the global name of a service, or of the host of an external service. It gets others if these are in use. Addresses in 240.240.0.0/16 and 2001:2::/48, which istiod allocates from, are refused.'
          properties:
            v4: { type: string, description: 'The virtual IPv4 address.' }
            v6: { type: string, description: 'The virtual IPv6 address.' }
    Document: {} # see derived.go
    DocumentList:
      type: object
      required: [kind, items]
      additionalProperties: false
      properties:
        kind: { type: string, enum: [List] }
        items: { type: array, items: { $ref: '#/components/schemas/Document' } }
        warnings: { $ref: '#/components/schemas/Warnings' }
    DocumentEvent:
      type: object
      required: [type, name]
      additionalProperties: false
      properties:
        type: { type: string, enum: [PUT, DELETE] }
        name: { type: string, description: 'The kind and the full name, such as service shop/prod/catalog.' }
        document: { $ref: '#/components/schemas/Document' }
    GeneratorResult:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: 'The last objects that a generator gave a cluster. Clients write it only with the state from an export.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        spec:
          type: object
          required: [objects]
          additionalProperties: false
          properties:
            objects:
              type: array
              description: 'The objects that the generator gave the cluster.'
              items:
                type: object
                required: [resource]
                additionalProperties: false
                properties:
                  resource: { type: object, description: 'The Kubernetes object, as the cluster gets it.' }
                  intents: { $ref: '#/components/schemas/Strings', description: 'The paths of the intents from which the generator made the object.' }
    TransactionResult:
      type: object
      required: [revision, results]
      additionalProperties: false
      properties:
        revision: { type: integer }
        results:
          type: array
          description: 'The result of each operation, in order.'
          items:
            type: object
            required: [path, effect]
            additionalProperties: false
            properties:
              path: { type: string }
              effect: { type: string, enum: [created, replaced, unchanged, deleted] }
              name: { type: string, description: 'For a write of documents: the kind and the full name, such as service shop/prod/catalog.' }
              object: { type: object, description: 'For /v2/transactions: the object after the operation, if it exists.' }
        running: { $ref: '#/components/schemas/RunningRollouts' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    LogLevel:
      type: object
      required: [level]
      additionalProperties: false
      properties:
        level: { type: string, enum: [debug, info, warn, error] }
    AgentAuthority:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: 'The authority that issues the certificates of agents, and signs the configuration that they keep on their disks.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          type: object
          required: [certificate, privateKey]
          additionalProperties: false
          properties:
            certificate:
              type: string
              description: >-
                PEM of the authority's certificate. Those of earlier authorities may follow: their certificates still count.
            privateKey: { type: string, description: 'PEM of the ECDSA P-256 key of the first certificate. Responses show its fingerprint, sha256:… .' }
    Agent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: 'The join tokens, revocations and acceptance of the agents of a cluster.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        spec:
          type: object
          additionalProperties: false
          properties:
            joinTokens:
              type: array
              items:
                type: object
                required: [expiresAt]
                additionalProperties: false
                properties:
                  expiresAt: { type: string, format: date-time }
                  usedAt: { type: string, format: date-time, description: 'When an agent joined with it.' }
                  usedBy: { type: string, description: 'The fingerprint of the key with which the agent joined, or which an admin approved.' }
            certificatesValidFrom: { type: string, format: date-time, description: 'Certificates that were issued earlier are revoked.' }
            accepted:
              type: object
              description: 'The last acceptance. It counts while the store is on this timeline.'
              required: [timeline, at]
              additionalProperties: false
              properties:
                timeline: { type: string }
                at: { type: string, format: date-time, description: 'When an admin accepted. It does not cover what the cluster gets from another store afterwards.' }
    IssuingCA:
      type: object
      required: [chain, privateKey]
      additionalProperties: false
      properties:
        chain: { type: string, maxLength: 32768, description: 'The certificates from the issuing CA up to and including the root, in PEM format. The CA must allow one more CA below it.' }
        privateKey: { type: string, maxLength: 32768, description: 'The key of the issuing CA, in PEM format.' }
    RotationStep:
      type: object
      additionalProperties: false
      properties:
        leaveBehind: { type: array, maxItems: 10000, items: { type: string }, description: 'Clusters not to wait for, as provider/cluster. Calls to and from them fail until they catch up.' }
        podsRestarted: { type: boolean, description: 'Do not wait 24 hours for pods to renew their certificates, because all were restarted after istiod loaded the latest CA.' }
    MeshCA:
      type: object
      required: [expiresAt, roots]
      additionalProperties: false
      properties:
        expiresAt: { type: string, format: date-time, description: 'When the issuing CA expires.' }
        roots:
          type: array
          description: 'The roots that clusters trust, the older one first.'
          items:
            type: object
            required: [role, fingerprint, expiresAt, certificate]
            additionalProperties: false
            properties:
              role: { type: string, enum: [Previous, Current, Next], description: 'New CAs are issued below the current root.' }
              fingerprint: { type: string, description: 'The SHA-256 hash of the certificate.' }
              expiresAt: { type: string, format: date-time }
              certificate: { type: string, description: 'In PEM format.' }
        blockers:
          type: array
          description: 'The clusters that delay the next step of a root rotation.'
          items:
            type: object
            required: [clusters, reason]
            additionalProperties: false
            properties:
              clusters: { $ref: '#/components/schemas/Strings', description: 'Clusters, or names in clusterGroups.' }
              reason: { type: string }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    Quarantine:
      type: object
      required: [cluster, since, keys, hasAllKeys, warnings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: provider/cluster }
        since: { type: string, format: date-time, description: 'When the quarantine began.' }
        unconfirmed: { $ref: '#/components/schemas/Strings', description: 'The clusters, or names in clusterGroups, that must enforce the quarantine and have not confirmed it yet.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        keys:
          type: array
          description: 'The private keys of all intents whose apps have run on the cluster, as far back as the history goes.'
          items:
            type: object
            required: [fingerprint, intent, usedBy]
            additionalProperties: false
            properties:
              fingerprint: { type: string, description: 'The text that intents show in the place of the key.' }
              intent: { type: string, description: 'The path of the intent that gave the key to the cluster. It may be gone.' }
              usedBy: { type: array, items: { type: string }, description: 'The paths of the objects that have the key now.' }
        hasAllKeys: { type: boolean, description: 'Whether the history reaches back to the registration of the cluster.' }
        warnings: { type: array, items: { type: string }, description: 'The ways in which the cluster may still have an effect.' }
    LifecycleChange:
      type: object
      required: [cluster, warnings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: provider/cluster }
        newTrustDomain: { type: string, description: 'The trust domain that a release has assigned.' }
        warnings: { type: array, items: { type: string }, description: 'The warnings of the write, and the role bindings that count again.' }
    Acceptance:
      type: object
      required: [timeline, revision, clusters]
      additionalProperties: false
      properties:
        timeline: { type: string, description: 'The timeline that was accepted. A new store, a restore into another store and a recovery each start one.' }
        revision: { type: integer }
        clusters: { $ref: '#/components/schemas/Strings' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
    JoinTokenRequest:
      type: object
      additionalProperties: false
      properties:
        spec:
          type: object
          additionalProperties: false
          properties:
            validFor: { type: string, description: 'How long the token can be used: from 1s to 168h, 1h by default.' }
            replace: { type: boolean, description: 'Issue the token although an agent of the cluster is connected. That agent is revoked when the token is used.' }
    AddClusterRequest:
      type: object
      additionalProperties: false
      properties:
        cluster: { $ref: '#/components/schemas/Cluster', description: 'The record. Its default network is the name of the cluster.' }
        spec:
          type: object
          additionalProperties: false
          properties:
            validFor: { type: string, description: 'How long the token can be used: from 1s to 168h, 1h by default.' }
            replace: { type: boolean, description: 'Issue the token although an agent of the cluster is connected. That agent is revoked when the token is used.' }
    SharedTokenRequest:
      type: object
      required: [spec]
      additionalProperties: false
      properties:
        spec:
          type: object
          required: [provider]
          additionalProperties: false
          properties:
            provider: { $ref: '#/components/schemas/Name' }
            labels: { $ref: '#/components/schemas/Labels' }
            trustDomainSuffix: { type: string, description: 'Each site has the trust domain of its name below this one. The default is the suffix of global names, such as mesh.internal.' }
            validFor: { type: string, description: 'How long the token can be used: from 1s to 2160h, 168h by default.' }
    JoinToken:
      type: object
      required: [cluster, token, expiresAt]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, provider/cluster, or provider/* for a shared token.' }
        id: { type: string, description: 'The ID of a shared token.' }
        token: { type: string, description: 'The token. It ends with the fingerprint by which the agent authenticates the hub.' }
        expiresAt: { type: string, format: date-time }
        script: { type: string, description: 'The shell script for the site. It contains the token.' }
        registered: { type: boolean, description: 'Whether the request has registered the cluster.' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    SharedToken:
      type: object
      required: [id, provider, expiresAt]
      additionalProperties: false
      properties:
        id: { type: string }
        provider: { type: string }
        labels: { $ref: '#/components/schemas/Labels' }
        trustDomainSuffix: { type: string }
        expiresAt: { type: string, format: date-time }
    Allowance:
      type: object
      additionalProperties: false
      description: >-
        The changes of its cluster's record that an installer may make. It may always change ipFamilies,
        istio.revision and istio.pathNormalization.
      properties:
        fields:
          type: array
          items: { type: string }
          description: 'Fields of the record, such as zone, gateways or istio.version. A version is allowed only if the record has one that is not newer.'
        gatewayCIDRs:
          type: array
          items: { type: string }
          description: "The ranges in which the record's gateways may get new addresses. They also bound the field gateways."
    JoinRequest:
      type: object
      required: [cluster, key, reason, address, since]
      additionalProperties: false
      description: 'An agent that the hub refuses unless an admin approves it.'
      properties:
        cluster: { type: string, description: provider/cluster }
        key: { type: string, description: "The fingerprint of the agent's key, which its log shows too." }
        reason: { type: string, description: 'Why the hub refuses the agent.' }
        address: { type: string, description: 'The address from which the request came.' }
        since: { type: string, format: date-time }
        sharedToken: { type: string, description: 'The ID of its shared token.' }
        nameTaken: { type: boolean, description: 'Whether it has a shared token, and the name of a registered cluster.' }
        denied: { type: boolean }
    Invitation:
      type: object
      required: [address]
      additionalProperties: false
      properties:
        address: { type: string, description: 'The address at which the node listens for other members, as host:port.' }
    Member:
      type: object
      required: [id, address, role, leader, reachable, revision, lag, format]
      additionalProperties: false
      description: A node of the store.
      properties:
        id: { type: string }
        address: { type: string, description: 'The address at which the other members reach it.' }
        role:
          type: string
          enum: [voter, read-replica]
          description: 'The role. A new member is a read replica until it has caught up.'
        leader: { type: boolean }
        reachable: { type: boolean, description: 'Whether it answered. If it did not, the fields below are absent.' }
        missing: { type: string, description: 'Why it can''t serve.' }
        revision: { type: integer, description: 'The last revision that it has applied.' }
        lag: { type: integer, description: 'The number of log entries that it has not applied yet.' }
        format: { type: integer, description: 'The newest log format that its release can read.' }
    Lease:
      type: object
      required: [holder, duration]
      additionalProperties: false
      description: 'The right to be the only client that does something.'
      properties:
        name: { type: string, readOnly: true }
        holder: { type: string, description: 'The holder. Each process needs a name of its own.' }
        duration: { type: string, description: 'How long the lease lasts, from 1s to 24h.' }
        token: { type: integer, readOnly: true, description: 'The revision at which the lease was granted. Each grant has a greater one.' }
        grantedAt: { type: string, format: date-time, readOnly: true }
        expiresAt: { type: string, format: date-time, readOnly: true, description: 'When the lease expires, if it is not renewed.' }
    Rollback:
      type: object
      required: [to]
      additionalProperties: false
      properties:
        to: { type: [integer, string], description: 'A revision, or a time (RFC 3339).' }
    RolloutStrategy:
      type: object
      required: [waves]
      additionalProperties: false
      description: 'In which waves clusters get a change, and the conditions for the next wave.'
      properties:
        waves:
          type: array
          description: 'The affected clusters that no wave chooses form a last wave.'
          items:
            type: object
            additionalProperties: false
            properties:
              percent: { type: integer, minimum: 1, maximum: 100, description: 'The share of the affected clusters that has the change after this wave.' }
              clusters: { $ref: '#/components/schemas/Strings', description: 'Clusters by name: provider/cluster.' }
              matchLabels: { type: object, additionalProperties: { type: string }, description: 'Clusters that have all of these labels.' }
        soak: { type: string, description: 'How long each wave is watched after it has confirmed the change, such as 10m.' }
        description: { type: string, description: 'The purpose of the change.' }
        timeout: { type: string, default: 10m, description: 'A connected cluster that has not confirmed after this time has failed.' }
        maxFailures: { type: integer, default: 0, description: 'How many clusters may fail without a rollback.' }
        absent:
          type: object
          additionalProperties: false
          description: 'The policy for clusters that are not connected.'
          properties:
            policy: { type: string, enum: [wait, skip, late], default: wait, description: 'The wave waits for it, goes on without it, or counts it as failed after the timeout.' }
            waitFor: { type: integer, description: 'With the policy wait, a wave goes on without absent clusters once so many have confirmed.' }
            after: { type: string, default: 2m, description: 'How long a cluster may take to reconnect before it is absent.' }
        metric:
          type: object
          required: [query]
          additionalProperties: false
          description: 'A Prometheus query whose values must stay in a range while a wave soaks.'
          properties:
            query: { type: string, description: 'PromQL. $clusters stands for a regular expression of the clusters that have the change, without their providers.' }
            min: { type: number, description: 'The lowest value that is acceptable.' }
            max: { type: number, description: 'The highest value that is acceptable.' }
    RunningRollouts:
      type: array
      items: { type: string }
      description: 'The rollouts that were delivering some of the operations of the write already. These operations change nothing.'
    RolloutStep:
      type: object
      required: [wave, clusters]
      additionalProperties: false
      description: 'Clusters that get the change together. A wave has several steps if some of its clusters depend on others.'
      properties:
        wave: { type: integer, description: 'Counts from 1.' }
        clusters:
          $ref: '#/components/schemas/Strings'
          description: 'Each is provider/cluster, or a name in clusterGroups. The list of all rollouts only counts more than three.'
        required:
          type: object
          additionalProperties: { $ref: '#/components/schemas/Strings' }
          description: 'By phase, the clusters without which the rollout never goes on, because clients in other steps need them.'
        startRevision: { type: integer, description: 'The revision from which the clusters get the change.' }
        rollbackRevision: { type: integer, description: 'The revision from which they no longer do.' }
    Rollout:
      type: object
      required: [name, createdAt, changes, strategy, phase, since, steps, reached, events]
      additionalProperties: false
      properties:
        name: { type: string }
        by: { type: string, description: 'Who has started it.' }
        createdAt: { type: string, format: date-time }
        changes:
          type: array
          items:
            type: object
            required: [method, path]
            additionalProperties: false
            properties:
              method: { type: string, enum: [POST, PUT, DELETE] }
              path: { type: string }
              object: { type: object, description: 'The object to write, until the rollout ends.' }
        strategy: { $ref: '#/components/schemas/RolloutStrategy' }
        phase: { type: string, enum: [Progressing, Soaking, Paused, RollingBack, Succeeded, RolledBack, Superseded] }
        since: { type: string, format: date-time, description: 'The time of the last event.' }
        reason: { type: string, description: 'Why it is paused, rolled back or superseded.' }
        steps: { type: array, items: { $ref: '#/components/schemas/RolloutStep' } }
        reached: { type: integer, description: 'How many of the steps get the change.' }
        events:
          type: array
          description: 'The latest 100, oldest first.'
          items:
            type: object
            required: [action, revision, at]
            additionalProperties: false
            properties:
              action: { type: string, enum: [start, promote, pause, resume, abort, supersede, amend] }
              revision: { type: integer }
              at: { type: string, format: date-time }
              by: { type: string }
              reason: { type: string }
        message: { type: string, description: 'The reason why an active rollout waits. Lists leave it out.' }
        clusters:
          type: object
          description: 'The clusters that have got the change of an active rollout, by their names in the steps. Lists leave them out.'
          additionalProperties:
            type: object
            required: [sync, health]
            additionalProperties: false
            properties:
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              evidence:
                type: string
                enum: [proxies, istiod, acknowledgment]
                description: 'How far the confirmation reaches: the agent has checked the proxies, the agent has read the objects back from istiod, or istiod or an installer has acknowledged them.'
        warnings: { $ref: '#/components/schemas/Strings', description: 'The warnings of the write that has started it.' }
        running: { $ref: '#/components/schemas/RunningRollouts' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
    FoundObject:
      type: object
      required: [path, kind]
      additionalProperties: false
      properties:
        path: { type: string }
        kind: { type: string }
        description: { type: string }
        absence: { type: string, enum: [InRollout, Deleted], description: 'Why the store has no object at the path. A stored object lacks this field.' }
    Table:
      type: object
      required: [columns, rows]
      additionalProperties: false
      properties:
        columns:
          type: array
          description: 'The columns. A page without rows has none.'
          items:
            type: object
            required: [name]
            additionalProperties: false
            properties:
              name: { type: string, description: 'The heading, such as Host.' }
              wide: { type: boolean, description: 'Narrow tables leave the column out.' }
        rows:
          type: array
          description: 'The objects, ordered by path.'
          items:
            type: object
            required: [path, cells]
            additionalProperties: false
            properties:
              path: { type: string, description: 'The path of the object.' }
              cells: { type: array, description: 'The items of each column, such as the ports of a service.', items: { type: array, items: { type: string } } }
              state: { type: string, description: 'The state of a cluster, or the worst state of an intent on any cluster. An intent that concerns no cluster has none.' }
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
    AuditEntry:
      type: object
      required: [revision, at, path, effect]
      additionalProperties: false
      properties:
        revision: { type: integer }
        at: { type: string, format: date-time }
        by: { type: string, description: 'Who made the change. It is absent if the server did not authenticate callers.' }
        path: { type: string }
        effect: { type: string, enum: [created, replaced, deleted] }
    HistoryEntry:
      type: object
      required: [revision, at, path, effect]
      additionalProperties: false
      properties:
        revision: { type: integer }
        at: { type: string, format: date-time }
        by: { type: string, description: 'Like in the audit.' }
        path: { type: string }
        effect: { type: string, enum: [created, replaced, deleted] }
        before: { type: object, description: 'The object before the change, if it existed. A rollback takes its resourceVersion.' }
        after: { type: object, description: 'The object after the change, if it still exists.' }
    ObjectRef:
      type: object
      required: [kind, namespace, name]
      additionalProperties: false
      properties:
        kind: { type: string }
        namespace: { type: string }
        name: { type: string }
    Preview:
      type: object
      required: [revision, clusters, objects, traffic, warnings]
      additionalProperties: false
      description: 'The changes that a write would make for each cluster.'
      properties:
        objects:
          type: array
          description: 'The objects that the write would change, as far as the caller may read them.'
          items:
            type: object
            required: [path, effect]
            additionalProperties: false
            properties:
              path: { type: string }
              effect: { type: string, enum: [created, replaced, deleted] }
        documents:
          type: array
          description: 'The documents that contain these objects, as YAML. The text is empty if the document does not exist.'
          items:
            type: object
            required: [name, before, after]
            additionalProperties: false
            properties:
              name: { type: string }
              before: { type: string }
              after: { type: string }
        traffic:
          type: array
          description: 'The effects of the write on calls. It is empty if nobody calls differently.'
          items: { $ref: '#/components/schemas/TrafficChange' }
        needsConfirmation: { $ref: '#/components/schemas/Strings', description: 'The effects for which the write is refused unless it has confirm=true.' }
        notes: { $ref: '#/components/schemas/Strings', description: 'The effects that belong to no declared call: other ports of the pods that close or open, and services whose identity other clusters do not check.' }
        drains:
          type: array
          description: 'The services whose open connections end, because proxies replace their listeners.'
          items:
            type: object
            required: [intent, host, clusters, text]
            additionalProperties: false
            properties:
              intent: { type: string, description: 'The path of the service.' }
              host: { type: string }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the service.' }
              text: { type: string, description: 'The same in one sentence, with the reason.' }
        steps: { type: array, items: { $ref: '#/components/schemas/RolloutStep' }, description: 'The steps of the rollout that the write would start.' }
        running: { $ref: '#/components/schemas/RunningRollouts' }
        revision: { type: integer, description: 'The revision on which the preview is based.' }
        clusters:
          type: array
          items:
            type: object
            required: [cluster, added, changed, removed]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'provider/cluster, or the name of one of the clusterGroups if more than three clusters change alike.' }
              added: { type: array, items: { $ref: '#/components/schemas/Manifest' } }
              changed:
                type: array
                items:
                  type: object
                  required: [kind, namespace, name]
                  additionalProperties: false
                  properties:
                    kind: { type: string }
                    namespace: { type: string }
                    name: { type: string }
                    patch: { type: object, description: 'A JSON merge patch (RFC 7396). After 512 KiB of a preview it is left out, added objects have only their names, and a warning says so.' }
              removed: { type: array, items: { $ref: '#/components/schemas/ObjectRef' } }
              delivery:
                type: object
                description: 'Present if the cluster would receive its objects through another channel.'
                required: [from, to]
                additionalProperties: false
                properties:
                  from: { type: string }
                  to: { type: string }
        warnings: { $ref: '#/components/schemas/Strings', description: 'The warnings that the write would return.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
    ClusterGroups:
      type: array
      description: 'The answer says the same of all clusters in a group, and has the name of the group in the place of theirs.'
      items:
        type: object
        required: [name, clusters]
        additionalProperties: false
        properties:
          name: { type: string, description: 'A description such as "300 clusters with tier=shop", which is unique in the answer.' }
          clusters: { $ref: '#/components/schemas/Strings', description: 'The members, each as provider/cluster.' }
    Traffic:
      type: object
      required: [nodes, calls]
      additionalProperties: false
      properties:
        nodes: { type: array, items: { $ref: '#/components/schemas/TrafficNode' } }
        note: { type: string, description: 'Which configuration the graph shows. It is missing if the clusters have confirmed the current one.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        drawing:
          type: object
          description: 'The root element of the SVG drawing. Each element has a name, and may have attributes, text and children. It is present only with drawing=true, and only if the graph is small enough to draw.'
        calls:
          type: array
          items:
            type: object
            required: [from, to, host, port, protocol, intent, ways]
            additionalProperties: false
            properties:
              from: { type: string, description: 'The id of the calling node.' }
              identity: { type: string, description: 'The identity of the callers: namespace/account, or namespace/* for any service account.' }
              to: { type: string, description: 'The id of the called node.' }
              host: { type: string, description: 'The name by which the service is called. For per-cluster names it begins with {cluster}.{provider}.' }
              port: { type: integer }
              protocol: { type: string }
              intent: { type: string, description: 'The path of the intent that describes the service.' }
              ways:
                type: array
                description: 'How the service is called. Callers on different clusters may do it in different ways.'
                items: { $ref: '#/components/schemas/TrafficWay' }
    TrafficNode:
      type: object
      required: [id, kind, name]
      additionalProperties: false
      properties:
        id: { type: string }
        kind:
          type: string
          enum: [app, anyApp, plaintext, outside, host]
          description: 'An app of a group; all apps that are not declared as clients; workloads without a sidecar; callers outside the mesh; or a service outside the mesh.'
        name: { type: string }
        group: { type: string, description: 'The path of the app''s group.' }
        clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters where the app calls or is called, or the name of one of the clusterGroups.' }
    TrafficWay:
      type: object
      required: [clusters, possible, summary]
      additionalProperties: false
      properties:
        clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the callers, or the name of one of the clusterGroups.' }
        possible: { type: boolean, description: 'Whether any call succeeds.' }
        summary: { $ref: '#/components/schemas/Strings', description: 'The rest in words, such as "GET /items is allowed".' }
        problems: { $ref: '#/components/schemas/Strings', description: 'Why calls are not possible.' }
        access:
          type: array
          description: 'The permissions of callers. There are several elements if this depends on the cluster of the service.'
          items:
            type: object
            required: [allow]
            additionalProperties: false
            properties:
              clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the service, named as in a share.' }
              allow: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
              deny: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
              audit:
                type: object
                required: [allow]
                additionalProperties: false
                description: 'The permissions that dry-run policies, such as those of authorization `audit`, would give if they were enforced. It is absent if they would refuse no call.'
                properties:
                  allow: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
                  deny: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
        routes:
          type: array
          description: 'Where the calls go. The first route that matches a call decides.'
          items:
            type: object
            additionalProperties: false
            properties:
              rule: { type: string, description: 'The path of the routing rule, if one decides.' }
              when: { $ref: '#/components/schemas/Strings', description: 'A call has to match one of these.' }
              redirect: { type: boolean }
              byName: { type: boolean, description: 'The caller chooses one of the clusters, by a per-cluster name.' }
              shares:
                type: array
                items:
                  type: object
                  required: [weight, clusters, tls]
                  additionalProperties: false
                  properties:
                    weight: { type: integer, description: 'The share of the calls in percent.' }
                    version: { $ref: '#/components/schemas/StringMap' }
                    clusters:
                      type: array
                      description: 'The clusters in the order in which they are used: the next element counts only when all instances of those before it fail. The caller''s own cluster is called own. The name of one of the clusterGroups stands for its members, apart from the caller''s cluster and those of earlier elements.'
                      items: { $ref: '#/components/schemas/Strings' }
                    tls: { type: string, enum: [MUTUAL, SIMPLE, NONE], description: 'The TLS that the mesh opens.' }
                    refused: { type: boolean, description: 'The service refuses these calls, although it accepts others: without mutual TLS they have no identity.' }
        gateways: { type: array, description: 'The gateways that calls may pass.', items: { type: string, enum: [eastwest, ingress, egress] } }
        decidedBy: { $ref: '#/components/schemas/Strings', description: 'The policies of Istio resources and generators without which the access would be another one.' }
        notEvaluated: { $ref: '#/components/schemas/TrafficUnevaluated' }
    TrafficUnevaluated:
      type: array
      description: 'The objects whose effect on the calls is not known. The other members hold only apart from these.'
      items:
        type: object
        required: [text]
        additionalProperties: false
        properties:
          intent: { type: string, description: 'The path of the intent that gives the object, if the caller may read it.' }
          text: { type: string, description: 'The name of the object and its possible effect.' }
    TrafficPermission:
      type: object
      additionalProperties: false
      description: 'Calls that match all of these. Without any member it is every call.'
      properties:
        methods: { $ref: '#/components/schemas/Strings' }
        paths: { $ref: '#/components/schemas/Strings' }
        users: { $ref: '#/components/schemas/Strings', description: 'Issuer and subject of the tokens, one of which is needed.' }
        when:
          type: array
          items:
            type: object
            required: [key]
            additionalProperties: false
            properties:
              key: { type: string }
              values: { $ref: '#/components/schemas/Strings' }
              notValues: { $ref: '#/components/schemas/Strings' }
    TrafficChange:
      type: object
      required: [from, to, host, port, clusters, effect, aspects, now, before, text]
      additionalProperties: false
      properties:
        from: { $ref: '#/components/schemas/TrafficNode' }
        to: { $ref: '#/components/schemas/TrafficNode' }
        host: { type: string }
        port: { type: integer }
        clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the callers, or the name of one of the clusterGroups.' }
        identity: { type: string, description: 'The identity of the callers: namespace/account, or namespace/* for any service account.' }
        effect:
          type: string
          enum: [possible, impossible, different, stillPossible, notEvaluated]
          description: 'The effect on the calls. With stillPossible, they succeed although the intents no longer allow them.'
        notEvaluated: { $ref: '#/components/schemas/TrafficUnevaluated' }
        aspects: { type: array, description: 'The respects in which the calls differ, if they stay possible.', items: { type: string, enum: [access, routes, security] } }
        now: { $ref: '#/components/schemas/Strings', description: 'The facts that hold only after the change.' }
        before: { $ref: '#/components/schemas/Strings', description: 'The facts that held only before the change, or why the calls become impossible.' }
        text: { type: string, description: 'The change in words.' }
    Verdict:
      type: string
      enum: [allowed, refused, unknown]
      description: 'Whether a call succeeds. It is also unknown if only some of the calls are refused.'
    Cause:
      type: string
      description: 'The reason for a verdict. A hop that merely passes the call on has none.'
      enum:
        [Client, Peer, SharedIdentity, Open, Audit, NotAClient, NoAccessPoint, Denied, ClientNotPlaced, ServiceNotPlaced, UnknownName,
         OutOfScope, SidecarScope, NoGateway, NoGatewayRoute, NoEndpoints, Aborted, Redirected, TLSMode, Identity, BypassesWaypoint, Quarantined, RawPolicy,
         Outdated, DependsOnRequest, NeedsToken, Condition, NotEvaluated, UndeclaredHost, NotConfirmed, UnknownRevision, TooManyClusters,
         NoDNSCapture, NoReadyPod, NoKubernetesService, WrongPort, GatewayDown, NoSidecar, DifferentRoots, TrustDomain, ServiceAccount,
         ProxyOutOfSync, ForeignPolicy, WrongLabels, CAExpired, Misconfigured]
    Outcome:
      type: object
      required: [verdict, message]
      additionalProperties: false
      properties:
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'The reason in words.' }
        decidedBy: { type: string, description: 'The path of the intent, Istio resource or cluster that decides, if the caller may read it.' }
        fix: { type: string, description: 'The command or edit that helps.' }
    Hop:
      type: object
      required: [kind, cluster, verdict, message]
      additionalProperties: false
      properties:
        kind: { type: string, enum: [name, route, gateway, tls, policy], description: 'The step of the call.' }
        cluster: { type: string, description: 'The cluster whose configuration or facts decide.' }
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'The reason in words.' }
        decidedBy: { type: string, description: 'The path of the intent, Istio resource or cluster that decides, if the caller may read it.' }
        fix: { type: string, description: 'The command or edit that helps.' }
    Explanation:
      type: object
      required: [client, cluster, host, port, protocol, verdict, message, destinations, clusters]
      additionalProperties: false
      properties:
        client: { type: string, description: 'The app, as PROJECT/GROUP/APP.' }
        identity: { type: string, description: 'Its namespace and service account, or * for an account that no intent states.' }
        cluster: { type: string, description: 'The cluster of the client.' }
        service: { type: string, description: 'The path of the service or external service. An undeclared host has none.' }
        host: { type: string, description: 'The global name of the service, or the host outside the mesh.' }
        port: { type: integer, description: 'The called port.' }
        protocol: { type: string, description: 'The protocol of the port.' }
        method: { type: string, description: 'The method, if proxies see it.' }
        path: { type: string, description: 'The path, if proxies see it.' }
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'The reason in words.' }
        decidedBy: { type: string, description: 'The path of the intent, Istio resource or cluster that decides, if the caller may read it.' }
        fix: { type: string, description: 'The command or edit that helps.' }
        document: { type: string, description: 'A document in YAML with which the intents would allow the call. It has only new objects.' }
        destinations:
          type: array
          description: 'The ways that the call may take.'
          items:
            type: object
            required: [hops]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'The cluster of the service. It is absent if the call reaches none.' }
              alike: { type: integer, description: 'The number of further clusters with an equal configuration.' }
              version: { type: object, additionalProperties: { type: string }, description: 'The labels of the pods that a routing rule chooses.' }
              failover: { type: boolean, description: 'The cluster gets the call only if nearer ones fail.' }
              hops: { type: array, items: { $ref: '#/components/schemas/Hop' }, description: 'The steps in order. They may end at one that refuses.' }
        omitted: { type: integer, description: 'The number of further clusters that the call may reach.' }
        clusters:
          type: array
          description: "The configuration by which each cluster was judged, the client's first."
          items:
            type: object
            required: [cluster, revision, current, health]
            additionalProperties: false
            properties:
              cluster: { type: string, description: provider/cluster }
              revision: { type: integer, description: 'The revision that it has confirmed, or 0.' }
              current: { type: boolean, description: 'It has its current configuration.' }
              message: { type: string, description: 'Why its configuration is unknown. It is judged by the intents then.' }
              health: { $ref: '#/components/schemas/HealthCondition' }
        pending:
          type: object
          description: 'The outcome once all clusters have the stored intents and the running rollouts. It is absent if these alter nothing.'
          required: [verdict, message, hops]
          additionalProperties: false
          properties:
            verdict: { $ref: '#/components/schemas/Verdict' }
            cause: { $ref: '#/components/schemas/Cause' }
            message: { type: string, description: 'The reason in words.' }
            decidedBy: { type: string, description: 'The path of the intent, Istio resource or cluster that decides, if the caller may read it.' }
            fix: { type: string, description: 'The command or edit that helps.' }
            hops: { type: array, items: { $ref: '#/components/schemas/Hop' }, description: 'The hops that change.' }
        notes: { $ref: '#/components/schemas/Strings', description: 'Assumptions and limits of the answer.' }
    Callers:
      type: object
      required: [service, host, callers]
      additionalProperties: false
      properties:
        service: { type: string, description: 'The path of the service or external service.' }
        host: { type: string, description: 'The global name of the service, or the host outside the mesh.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        callers:
          type: array
          description: 'A row for each app, port and outcome.'
          items:
            type: object
            required: [client, clusters, port, verdict, message]
            additionalProperties: false
            properties:
              client: { type: string, description: 'The app, as PROJECT/GROUP/APP, or * for the apps of other namespaces.' }
              identity: { type: string, description: 'Its namespace and service account.' }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the app, or the name of one of the clusterGroups.' }
              port: { type: integer, description: 'The called port.' }
              verdict: { $ref: '#/components/schemas/Verdict' }
              cause: { $ref: '#/components/schemas/Cause' }
              message: { type: string, description: 'The reason in words.' }
              decidedBy: { type: string, description: 'The path of the intent, Istio resource or cluster that decides, if the caller may read it.' }
              fix: { type: string, description: 'The command or edit that helps.' }
              pending: { $ref: '#/components/schemas/Outcome', description: 'The outcome after the pending changes, if it is another one.' }
    Outage:
      type: object
      required: [cluster, services, calls]
      additionalProperties: false
      properties:
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        cluster: { type: string }
        services:
          type: array
          description: 'The services that run on the cluster.'
          items:
            type: object
            required: [intent, host, clusters, text]
            additionalProperties: false
            properties:
              intent: { type: string }
              host: { type: string }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters where the service still runs, or the name of one of the clusterGroups. Without any, it is lost.' }
              text: { type: string, description: 'The loss in one sentence.' }
        calls:
          type: array
          description: 'The impact on calls from other clusters that this one answers.'
          items:
            type: object
            required: [from, host, port, clusters, effect, to, text]
            additionalProperties: false
            properties:
              from: { $ref: '#/components/schemas/TrafficNode' }
              host: { type: string }
              port: { type: integer }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters of the callers, or the name of one of the clusterGroups.' }
              effect:
                type: string
                enum: [fail, someFail, failOver, stay]
                description: 'All fail; some fail; clusters answer them that did not before; or those answer them that already answer a part.'
              to: { $ref: '#/components/schemas/Strings', description: 'The clusters that answer the calls then, named as in a share of the graph.' }
              text: { type: string, description: 'The loss in one sentence.' }
    Manifest:
      type: object
      required: [apiVersion, kind, metadata]
      properties:
        apiVersion: { type: string }
        kind: { type: string }
        metadata: { type: object }
        spec: { type: object }
    Bundle:
      type: object
      required: [apiVersion, kind, items]
      additionalProperties: false
      properties:
        apiVersion: { const: v1 }
        kind: { const: List }
        items: { type: array, items: { $ref: '#/components/schemas/Manifest' } }
    ProjectObjects:
      type: object
      description: "The objects that come only from one project's intents, without Secrets. This is not a bundle, and can't be installed."
      required: [cluster, project, objects]
      additionalProperties: false
      properties:
        cluster: { type: string, description: provider/cluster }
        project: { type: string }
        objects: { type: array, items: { $ref: '#/components/schemas/Manifest' } }
    BundleRevision:
      type: object
      required: [revision, at, hash, objects]
      additionalProperties: false
      properties:
        revision: { type: integer, description: 'The revision at which the bundle changed.' }
        at: { type: string, format: date-time }
        hash: { type: string, description: 'The ETag that the bundle has had since, as JSON.' }
        objects: { type: integer, description: 'The number of its objects.' }
    BundleReport:
      type: object
      required: [revision, hash]
      additionalProperties: false
      properties:
        revision: { type: integer, minimum: 0, description: 'The Meshwright-Revision of the bundle.' }
        hash: { type: string, maxLength: 200, description: 'The ETag of the bundle.' }
        objects:
          type: array
          description: 'Objects that are not listed count as applied.'
          items:
            type: object
            required: [kind, name, state]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              state: { type: string, enum: [Applied, Failed, Deleted] }
              message: { type: string, description: 'Why it failed.' }
              pending: { type: boolean, description: 'With the state Failed: the object only waits for its waypoint.' }
        repairs: { $ref: '#/components/schemas/Repairs' }
    Repairs:
      type: array
      description: 'The objects that somebody changed or deleted in the cluster during the last day, and that were restored. The store keeps the first ten, which are the newest.'
      items:
        type: object
        required: [kind, name, at]
        additionalProperties: false
        properties:
          kind: { type: string }
          namespace: { type: string }
          name: { type: string }
          message: { type: string, description: 'How it was changed, and by which tool.' }
          at: { type: string, format: date-time, description: 'The time of the repair, by the clock of the cluster.' }
    InstallerReport:
      type: object
      required: [state, revision, at, failed, objects]
      additionalProperties: false
      description: 'The last report of the agent or installer that applies the bundle. It is missing if there is none.'
      properties:
        state: { type: string, enum: [Rejected, Pending, InSync], description: 'Pending means that the bundle has changed since, that objects wait for a waypoint, or that there is an error.' }
        error: { type: string, description: 'Why the agent can''t apply any object now.' }
        repairs: { $ref: '#/components/schemas/Repairs' }
        revision: { type: integer, description: 'The store revision of the bundle.' }
        at: { type: string, format: date-time, description: 'When this was reported. A report without news renews the time once an hour.' }
        failed: { type: integer, description: 'The number of objects that could not be applied or deleted.' }
        objects:
          type: array
          description: 'The first of these objects, as far as the caller may know of them.'
          items:
            type: object
            required: [kind, name]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              message: { type: string }
              pending: { type: boolean, description: 'The object only waits for its waypoint.' }
    AgentReport:
      type: object
      required: [version, revision, at, istiods, objects, used, unused]
      additionalProperties: false
      description: |
        The last report of the cluster's agent: the objects that its istiods really use. An istiod
        acknowledges everything, even objects that it drops. The report is missing if the cluster has no agent.
      properties:
        version: { type: string, description: 'The version of the agent.' }
        refusal: { type: string, description: 'Why the hub refuses the stream of the agent, although it accepts its certificate.' }
        clockSkewSeconds: { type: integer, description: "The agent's clock minus the hub's, in whole minutes." }
        onlyRelays: { type: boolean, description: 'The agent has no permissions in the API server of the cluster, and applies no objects there.' }
        revision: { type: integer, description: 'The store revision of the configuration that the report is about.' }
        at: { type: string, format: date-time, description: 'When this was reported. A report without news renews the time once an hour, and new numbers of proxies once a minute.' }
        istiods:
          type: array
          description: 'The istiods that the agent could ask.'
          items:
            type: object
            required: [name, version, proxies, syncedProxies]
            additionalProperties: false
            properties:
              name: { type: string }
              version: { type: string, description: 'Its release.' }
              proxies: { type: integer, description: 'The number of proxies that are connected to it.' }
              syncedProxies: { type: integer, description: 'The number of these proxies that have its newest configuration.' }
        objects: { type: integer, description: 'The number of objects that the istiods were sent.' }
        used: { type: integer, description: 'The number of objects that all istiods use as they were sent, 0 if the agent could ask none.' }
        unused:
          type: array
          description: 'The first twenty of the others, as far as the caller may know of them.'
          items:
            type: object
            required: [kind, name, state]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              state:
                type: string
                enum: [Dropped, Shadowed]
                description: >-
                  Dropped: istiod ignores the object, or a part of it. Shadowed: it uses an object of the same name
                  from another source, such as the cluster's own API server.
              message: { type: string, description: 'The reason, and the fix.' }
        surplus: { type: integer, description: 'The number of objects of Meshwright that an istiod has although the configuration does not.' }
        surplusObjects:
          type: array
          description: 'The first twenty of them, if the caller may read the bundle.'
          items:
            type: object
            required: [kind, name]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              message: { type: string, description: 'Its source, and the fix.' }
        dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'Whether sidecars, ztunnels or both are connected to the istiods.' }
        heldBack: { type: string, description: 'Why the agent keeps an older configuration. It is missing if the agent has the current one.' }
        hold:
          type: object
          description: 'The effect of an update that the agent holds back until an admin accepts it.'
          required: [timeline, created, replaced, deleted, objects]
          additionalProperties: false
          properties:
            timeline: { type: string, description: 'The timeline of the store that has sent the update.' }
            created: { type: integer, description: 'The number of objects that the update would create.' }
            replaced: { type: integer }
            deleted: { type: integer }
            objects:
              type: array
              description: 'The first twenty of these objects, if the caller may read the whole bundle. Authorization policies come first.'
              items:
                type: object
                required: [effect, kind, name]
                additionalProperties: false
                properties:
                  effect: { type: string, enum: [created, replaced, deleted] }
                  kind: { type: string }
                  namespace: { type: string }
                  name: { type: string }
        ackError: { type: string, description: 'Why the istiods have not acknowledged the configuration to the agent. It is missing if they have.' }
        readError: { type: string, description: 'Why the agent could not ask an istiod which objects it uses. It is missing if it could ask all, or is not told to ask any.' }
    Event:
      type: object
      required: [revision, path, type]
      additionalProperties: false
      properties:
        revision: { type: integer }
        path: { type: string }
        type: { type: string, enum: [PUT, DELETE] }
        object: { type: object, description: 'The object after the change, if it still exists.' }

    # ---- status
    VersionAt:
      type: object
      required: [version, revision, at]
      additionalProperties: false
      properties:
        version: { type: string }
        revision: { type: integer }
        at: { type: string, format: date-time }
    TypeStatus:
      type: object
      required: [type]
      additionalProperties: false
      properties:
        type: { type: string, description: group/Kind }
        state:
          type: string
          enum: [Rejected, Unverified, Pending, Sent, InSync]
          description: 'The state of the current version, in the words of the status of an intent. The types of a connection leave it out.'
        wanted: { type: string, description: 'The version that the cluster should have.' }
        sent: { $ref: '#/components/schemas/VersionAt' }
        acknowledged: { $ref: '#/components/schemas/VersionAt' }
        rejected:
          type: object
          required: [version, message, at]
          additionalProperties: false
          properties:
            version: { type: string }
            message: { type: string }
            at: { type: string, format: date-time }
    SyncCondition:
      type: object
      required: [state]
      additionalProperties: false
      description: 'Whether a cluster has its configuration, or the part of it that belongs to an intent or a rollout.'
      properties:
        state:
          type: string
          enum: [Quarantined, Rejected, Unverified, Incomplete, Pending, Sent, Disconnected, NeverSeen, Unknown, InSync, Planned, Retired]
          description: |
            Quarantined: an admin has shut the cluster out. Rejected: the cluster rejects or ignores a part of the configuration.
            Unverified: nothing shows that the istiod behind the agent has it, or that the bundle was applied.
            Incomplete: a part could not be generated. Pending: the cluster has not confirmed it yet. Sent: it is pending, and has left the hub.
            Disconnected: the cluster is not connected. NeverSeen: it never was.
            Planned: the cluster is planned, and is not connected. Retired: an admin has retired it.
            Unknown: this node has not built the configuration yet, or the history no longer tells. InSync: the cluster has confirmed it.
        message: { type: string, description: 'The reason for the state.' }
    HealthCondition:
      type: object
      required: [state]
      additionalProperties: false
      description: "Whether the configuration works, according to the facts that the cluster's agent reports."
      properties:
        state:
          type: string
          enum: [Degraded, Progressing, Unknown, Healthy]
          description: |
            Degraded: calls fail, or bypass a policy. Progressing: pods are starting, or proxies are receiving a change.
            Unknown: facts are missing or old, or an object applies whose effect the hub does not know. Healthy: all checks pass.
        reason: { type: string, description: 'The checks that cause the state, separated by commas.' }
        message: { type: string, description: "A summary of these checks. The cluster's diagnosis has the details." }
    Connectivity: { type: string, enum: [Connected, Disconnected, NeverSeen] }
    Lag:
      type: object
      required: [types]
      additionalProperties: false
      properties:
        types: { type: integer, description: 'The number of resource types whose current version is not acknowledged. A bundle that its installer has not applied as a whole counts as one.' }
        oldestRevision: { type: integer, description: 'The store revision of the oldest version that is not acknowledged.' }
    IntentProblem:
      type: object
      required: [intent, message]
      additionalProperties: false
      properties:
        intent: { type: string }
        message: { type: string }
    SilentMembers:
      type: array
      items: { type: string }
      description: 'Members that did not answer. The status of clusters that are connected to them may be incomplete.'
    ClusterFinding:
      type: object
      required: [level, check, message, intent]
      additionalProperties: false
      properties:
        level:
          type: string
          enum: [Error, Progressing, Unknown, Warning, Info]
          description: 'Error: calls fail, or get around a policy. Unknown: a fact is missing or old. Warning: calls may fail later, or take a longer way. Progressing: it should go away by itself. Info: it is normal, such as an app without pods.'
        check: { type: string, description: 'The name of the check, such as DNSCapture.' }
        message: { type: string }
        fix: { type: string }
        intent: { type: string, description: "The path of the intent that needs the fact, or of the cluster's record." }
    Diagnosis:
      type: object
      required: [cluster, sync, health, findings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: provider/cluster }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        reportedAt: { type: string, format: date-time, description: 'When the agent last confirmed the facts. Without news, that is stored once an hour.' }
        findings: { type: array, items: { $ref: '#/components/schemas/ClusterFinding' }, description: 'The worst first.' }
        hidden: { type: integer, description: 'The number of findings about intents that the caller may not read.' }
        facts:
          type: object
          description: "The agent's observations, for callers who may read the cluster's bundle. Fields that are false or empty are left out."
          properties:
            meshes: { type: array, items: { type: object }, description: 'The release and the mesh configuration of the istiods. Equal ones appear once.' }
            kubernetes: { type: object, description: "The istiods' pods, the SHA-256 fingerprints of the root certificates, the localities of the nodes, and the namespaces, pods and Services of the intents." }
            errors: { type: array, items: { type: string }, description: 'Why some facts are missing.' }
    Analysis:
      type: object
      required: [revision, findings]
      additionalProperties: false
      properties:
        revision: { type: integer }
        findings:
          type: array
          items:
            type: object
            required: [level, code, kind, namespace, name, message, clusters]
            additionalProperties: false
            properties:
              level: { type: string, enum: [Error, Warning, Info] }
              code: { type: string, description: "Istio's message code, such as IST0101." }
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              message: { type: string }
              intent: { type: string, description: 'The path of the intent that the object comes from.' }
              clusters: { type: array, items: { type: string }, description: 'The clusters on which it is wrong, each as provider/cluster, or the name of one of the clusterGroups.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        leftOut: { type: integer, description: 'How many clusters were not analyzed, because there are too many objects. Analyze them one by one.' }
    ClusterStatus:
      type: object
      required: [cluster, sync, health, revision, delivery, connectivity, connections, types, lag, problems, warnings]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        cluster: { type: string, description: provider/cluster }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        revision: { type: integer, description: 'The store revision at which the configuration of the cluster last changed, or the revision at which the node started, if that is later.' }
        delivery: { type: string, enum: [xds, bundle, both] }
        connectivity: { $ref: '#/components/schemas/Connectivity' }
        since: { type: string, format: date-time }
        viaAgent: { type: boolean, description: "Whether an agent is connected. The acknowledgments in types are then the agent's, and its report has the state of istiod." }
        connections:
          type: array
          items:
            type: object
            required: [since, types]
            description: 'One open connection. The client itself reports its identity.'
            properties:
              member: { type: string, description: 'The node that the client is connected to, by its address in the list of members.' }
              confirmedRevision: { type: integer, description: 'The revision of the last configuration that this istiod had exactly.' }
              since: { type: string, format: date-time }
              types: { type: array, items: { $ref: '#/components/schemas/TypeStatus' } }
        types: { type: array, items: { $ref: '#/components/schemas/TypeStatus' } }
        installer: { $ref: '#/components/schemas/InstallerReport' }
        agent: { $ref: '#/components/schemas/AgentReport' }
        refusals:
          type: array
          description: >-
            The xDS connections that the hub has refused since the cluster was last connected: the latest for each reason, with verified
            clients first. Refusals never change the state, and a node forgets them when it restarts.
          items:
            type: object
            required: [at, reason, address, verified]
            additionalProperties: false
            properties:
              at: { type: string, format: date-time }
              reason: { type: string, description: 'Why the connection was refused, and what to do.' }
              address: { type: string, description: 'The address of the client.' }
              member: { type: string, description: 'The node that refused the connection.' }
              verified: { type: boolean, description: 'Whether the client had a credential of the cluster. Otherwise, it could be anybody.' }
        joinRequests: { type: array, items: { $ref: '#/components/schemas/JoinRequest' }, description: 'The agents of the cluster that the hub refuses.' }
        ignoredFields: { type: array, items: { type: string }, description: "The fields that were ignored in the installer's last write of the record, and that still have a different value." }
        pending:
          type: object
          required: [confirmedRevision]
          additionalProperties: false
          description: 'The changes from the last configuration that the cluster has confirmed to the current one. It is missing if there are none.'
          properties:
            confirmedRevision: { type: integer, description: 'The bundle of this revision has the confirmed objects. It is 0 if the cluster has confirmed none.' }
            message: { type: string, description: 'Why the changes are unknown.' }
            intents: { $ref: '#/components/schemas/Strings', description: 'The paths of the intents whose objects differ, as far as the caller may know of them. A service stands for its clients and routes.' }
            calls: { type: array, items: { $ref: '#/components/schemas/TrafficChange' }, description: 'How the changes of these intents affect calls from and to the cluster.' }
            tooManyCalls: { type: boolean, description: 'The calls are left out, because there are too many to compare.' }
            clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        lag: { $ref: '#/components/schemas/Lag' }
        problems: { type: array, items: { $ref: '#/components/schemas/IntentProblem' } }
        warnings:
          type: array
          items: { $ref: '#/components/schemas/IntentProblem' }
          description: 'Warnings about the intents that affect the cluster.'
        findings:
          type: array
          items: { $ref: '#/components/schemas/ClusterFinding' }
          description: 'The findings about the facts of a cluster that has an agent, as in its diagnosis.'
        dnsNames:
          type: array
          items: { $ref: '#/components/schemas/DNSNameStatus' }
          description: 'The external names that lead to the cluster, if the server itself publishes them: at most one page.'
    IntentStatus:
      type: object
      required: [path, revision, clusters, warnings]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        path: { type: string }
        revision: { type: integer }
        message: { type: string, description: 'Why no cluster, or no cluster of the callers, gets anything.' }
        deleted:
          type: object
          required: [revision, at]
          additionalProperties: false
          description: 'The deletion of the intent. The status then lists only the clusters on which the intent is still in force.'
          properties:
            revision: { type: integer }
            at: { type: string, format: date-time }
            by: { type: string }
        sameService:
          type: array
          items: { type: string }
          description: 'The paths of the other services that describe the same Kubernetes Service. Objects that the service has only once are generated from all of them.'
        clusters:
          type: array
          items:
            type: object
            required: [cluster, sync, health, objects, problems]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'provider/cluster, or a name in clusterGroups.' }
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              findings: { type: array, items: { $ref: '#/components/schemas/ClusterFinding' }, description: 'The findings that concern the intent. A group of clusters has none.' }
              offline: { type: boolean, description: 'The cluster is Disconnected or NeverSeen. It is set only with skipOffline=true.' }
              stillInForce:
                type: array
                description: 'Earlier objects of the intent, whose removal the cluster has not confirmed.'
                items: { $ref: '#/components/schemas/ObjectRef' }
              objects: { type: array, items: { $ref: '#/components/schemas/ObjectRef' } }
              problems: { type: array, items: { $ref: '#/components/schemas/IntentProblem' } }
        warnings:
          type: array
          items: { $ref: '#/components/schemas/IntentProblem' }
          description: 'Warnings about the intent, and about the objects above and below it.'
        dnsNames:
          type: array
          items: { $ref: '#/components/schemas/DNSNameStatus' }
          description: 'The external names of the services at or below the path, if the server itself publishes them: at most one page.'
    DNSNameStatus:
      type: object
      required: [name, records, state]
      additionalProperties: false
      description: 'The state of an external name at its name server, which the server updates itself (RFC 2136).'
      properties:
        name: { type: string }
        records:
          type: array
          description: 'The records that the name should have.'
          items:
            type: object
            required: [type, values]
            additionalProperties: false
            properties:
              type: { type: string, enum: [A, AAAA, CNAME] }
              values: { type: array, items: { type: string } }
        state:
          type: string
          enum: [Published, Pending, Failed]
          description: |
            Published: the name server has the records. Pending: they are on their way, or the name server can't be
            reached. Failed: the name server refuses them, or somebody else has made records of this name.
        message: { type: string, description: 'The problem, and its fix.' }
        since: { type: string, format: date-time }
    RestoreResult:
      type: object
      required: [revision, backup, created, replaced, deleted]
      additionalProperties: false
      properties:
        revision: { type: integer, description: The store's revision after the restore. }
        backup:
          type: object
          required: [store, revision]
          additionalProperties: false
          properties:
            store: { type: string, description: 'The id of the store that the backup was made from.' }
            revision: { type: integer, description: 'The revision of the backup.' }
        created: { type: integer, description: 'The number of objects that only the backup had.' }
        replaced: { type: integer, description: 'The number of objects that were different in the backup.' }
        deleted: { type: integer, description: 'The number of objects that the backup did not have.' }
        warnings: { $ref: '#/components/schemas/Strings' }
        needsConfirmation: { $ref: '#/components/schemas/Strings', description: 'In a dry run, the effects for which the restore is refused unless it has confirm=true.' }
    FleetStatus:
      type: object
      required: [member, revision, builtRevision, objects, clusters, needsAttention]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        member: { type: string, description: 'The node that answers, by its address in the list of members.' }
        revision: { type: integer }
        builtRevision: { type: integer, description: 'The revision for which the configuration of all clusters has been built.' }
        objects: { type: object, description: 'The number of objects of each kind.', additionalProperties: { type: integer } }
        clusters:
          type: object
          required: [total, connected, disconnected, neverSeen, behind, withProblems, unknown, needsAttention]
          additionalProperties: false
          properties:
            total: { type: integer }
            connected: { type: integer }
            disconnected: { type: integer }
            neverSeen: { type: integer }
            behind: { type: integer, description: 'Clusters that have a lag, in whichever state.' }
            withProblems: { type: integer }
            needsAttention: { type: integer, description: 'Clusters that are not InSync, or are Degraded.' }
            health: { type: object, additionalProperties: { type: integer }, description: 'The number of clusters in each health state.' }
            unknown:
              type: integer
              description: >-
                Clusters for which this node has not built the configuration yet, because it has just started or they are new.
                They do not count as behind or as having problems.
        needsAttention:
          type: array
          description: 'The first clusters that need attention: the worst states first, and then by name.'
          items:
            type: object
            required: [cluster, sync, health, lag]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'provider/cluster, or a name in clusterGroups.' }
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              lag: { $ref: '#/components/schemas/Lag', description: 'A group has the largest lag of its clusters.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        oldestUnacknowledgedRevision: { type: integer }
        orchestrators:
          type: array
          description: 'Whether the configured orchestrators know that the node that answers is ready.'
          items: { $ref: '#/components/schemas/OrchestratorReport' }
    FleetEvent:
      type: object
      required: [revision, clusters]
      additionalProperties: false
      properties:
        revision: { type: integer, description: 'The revision of the store.' }
        all: { type: boolean, description: 'Whether the event has all clusters: any other no longer exists.' }
        clusters: { type: array, items: { $ref: '#/components/schemas/ClusterState' }, description: 'The clusters whose state has changed.' }
        removed: { type: array, items: { type: string }, description: 'The clusters that no longer exist, as provider/cluster.' }
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
    ClusterState:
      type: object
      required: [cluster, sync, health]
      additionalProperties: false
      description: 'The state of a cluster in a line. The status of the cluster says more.'
      properties:
        cluster: { type: string, description: provider/cluster }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        since: { type: string, format: date-time, description: 'Since when the cluster has been connected, or disconnected.' }
        region: { type: string }
        zone: { type: string }
        labels: { $ref: '#/components/schemas/Labels' }
        problems: { type: integer, description: 'The number of generation problems, including external generators that fail.' }
    Login:
      type: object
      description: The settings for signing in with OpenID Connect. The ID token is the credential.
      required: [issuer, clientId, scopes]
      additionalProperties: false
      properties:
        issuer: { type: string, description: 'The URL of the provider, whose discovery document has the endpoints.' }
        clientId: { type: string, description: 'The ID of a public client, which has no secret.' }
        scopes: { type: array, items: { type: string }, description: 'The scopes to request, as far as the provider supports them.' }
    Caller:
      type: object
      required: [roles]
      additionalProperties: false
      properties:
        name: { type: string, description: 'It is absent if the server does not authenticate callers.' }
        groups: { type: array, items: { type: string }, description: 'The groups of the caller, as role bindings name them.' }
        roles:
          type: array
          items:
            type: object
            required: [role]
            additionalProperties: false
            properties:
              role: { type: string, enum: [viewer, editor, installer, edge, admin] }
              project: { type: string, description: 'The project that the role is for, or * for all.' }
              cluster: { type: string, description: 'The cluster that the role is for, as provider/cluster.' }
        expiresAt: { type: string, format: date-time, description: 'When the credential expires.' }
    OrchestratorReport:
      type: object
      required: [name, taken]
      additionalProperties: false
      properties:
        name: { type: string, description: 'The URL of the orchestrator, or of the registration at EMCO.' }
        event: { type: string, enum: [ready, stopping], description: 'The last event that the node reported. It is absent before the node was ready.' }
        taken: { type: boolean, description: 'Whether the orchestrator has taken the event.' }
        attempts: { type: integer, description: 'The number of attempts to report the event.' }
        at: { type: string, format: date-time, description: 'The time of the last attempt.' }
        error: { type: string, description: 'Why the last attempt failed.' }
    Health:
      type: object
      required: [status]
      additionalProperties: false
      properties:
        status: { type: string, enum: [alive, ready] }

    # ---- errors
    Problem:
      type: object
      required: [type, title, status, detail, requestId]
      additionalProperties: false
      description: 'An error, as problem details (RFC 9457).'
      properties:
        type: { type: string }
        title: { type: string }
        status: { type: integer }
        detail: { type: string }
        errors:
          type: array
          description: 'Everything that is wrong with the request.'
          items:
            type: object
            required: [field, message]
            additionalProperties: false
            properties:
              field: { type: string, description: 'The JSON pointer of the field in the body, a field path such as spec.clients[0].allow in a document, or ?name for a query parameter.' }
              file: { type: string, description: 'The name of the file in the form.' }
              line: { type: integer, description: 'The line in the stream of documents, counted from 1.' }
              document: { type: integer, description: 'The number of the document in its stream, counted from 1.' }
              message: { type: string }
        outcome: { const: unknown, description: The write may or may not have been carried out. }
        requestId: { type: string }
