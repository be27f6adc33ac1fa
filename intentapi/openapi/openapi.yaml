# The paths of this document are generated from paths.yaml.tmpl, and follow at its end.
openapi: 3.1.0
info:
  title: Meshwright
  version: v2
  summary: Traffic intents for a fleet of Istio clusters.
  license: { name: Apache-2.0, identifier: Apache-2.0 }
  # /docs shows the first paragraph as its introduction, and the other paragraphs below the operations.
  description: |
    **Documents** are the main interface. `POST /v2/apply` accepts the same files as `meshwright apply`, and
    `/v2/documents/{kind}/{objectName}` reads, edits or deletes a single document.

    **Bodies.** Every operation that accepts JSON also accepts YAML as `application/yaml`. The operations do not list
    that media type, because some client generators do not support it. Unknown fields, duplicate fields and unknown
    query parameters are rejected. Fields that a Kubernetes API server adds to an object, such as `status` and
    `metadata.managedFields`, are ignored.

    **Errors.** A 400 response lists all structural errors in a request: wrong types, unknown fields and missing fields.
    If the request is well-formed, a 422 response lists every value that is out of range, violates a rule, or produces
    configuration that Istio would reject. A 409 response names the stored object that conflicts with the request.
    Unless a 422 response states a different limit, a list or map may have at most 256 entries, and a string at most
    1,024 bytes.

    **Versions.** An object's ETag is its `metadata.resourceVersion`. The store checks `If-Match` and `If-None-Match: *`
    when it applies a write, after all earlier writes. You can read an object, edit it and send it back, because the
    metadata that the store sets is ignored. A `resourceVersion` in the body does not make a write conditional.

    **Aliases.** The schemas list the aliases of fields. A body must not contain both a field and its alias.

    **Collections.** Each page reflects the store at the time of its own request. To follow later changes, watch from
    the first page's `Meshwright-Revision`.

    **Private keys** are never returned. Responses, events and previews contain a fingerprint instead. If you send the
    fingerprint back in a `PUT`, the object keeps its key.

    **Access.** A 401 response means that the caller is not authenticated, and a 403 that none of the caller's roles
    allows the request. For each operation, `x-roles` lists the roles that allow it on the project or cluster in the
    path. A transaction requires the roles for all of its operations. Watches, previews and the history omit objects
    that the caller may not read. A node with authentication disabled serves only requests addressed to `localhost` or
    an IP address, and returns 403 for all others.

    **Revoking a role** blocks writes immediately on every node, because the store checks roles again when it applies a
    write. It blocks reads within 10 seconds. A node that can't reach the leader for longer than that returns 503,
    because it can't check roles. Such a node still serves callers whose role doesn't come from the store: the admins in
    its configuration, and clusters that have their own certificate. It also still serves `/metrics` to everyone, and
    `/v2/members` to admins.

    **Leases.** A client that needs mutual exclusion acquires a lease under `/v2/leases`, and sends the lease's token in
    the `Meshwright-Lease` header of each write.

    **History.** The store keeps the last 64 MiB of changes. `/v2/history` lists them.

    **Every response** has the headers `Meshwright-Revision`, which is the store revision that the response reflects,
    and `X-Request-Id`. Every path returns 405 for an unsupported method, and supports `HEAD` if it supports `GET`.
tags:
  - { name: documents, description: 'Services, clusters and all other kinds, by kind and name.' }
  - { name: status, description: 'Whether changes have reached the clusters, and what needs attention.' }
  - { name: traffic, description: 'Which calls are allowed, and why.' }
  - { name: history, description: 'Past changes, and how to undo them.' }
  - { name: rollouts, description: 'Changes that are delivered to clusters in waves. A write with the `rollout` query parameter starts a rollout.' }
  - { name: clusters, description: 'The fleet''s clusters and their configuration.' }
  - { name: agents, description: 'Joining and revoking agents, which deliver configuration to clusters.' }
  - { name: access, description: 'Signing in, and the caller''s identity and roles.' }
  - { name: store, description: 'The store as a whole: exports, searches, watches, leases, members and backups.' }
  - { name: node, description: 'A single node of the hub.' }
  - name: registry
    description: >-
      A read-only OCI registry. Clients pull a cluster's bundle from `oci://HOST/bundles/PROVIDER/CLUSTER`. It contains
      the objects that the `bundle` channel delivers to the cluster. To authenticate, send a token as the basic
      authentication password, with any user name.
  - name: emco
    x-displayName: EMCO compatibility
    description: |
      You need these paths only for EMCO's clients and files, which work unchanged. The paths address the same objects
      as documents do, one at a time, as `{metadata, spec}`. A `PUT` may omit the name. Labels are stored as part of
      clusters, and app intents as part of groups, so a change made through either API is visible in the other.

      **Names.** In documents and in all other responses, a group's name starts with its composite app and version, as
      in `store~v1~prod`, and an intent's name starts with its traffic group, as in `web~catalog`. The prefixes
      `default~v1~` and `default~` are omitted. A client, an access point or a routing rule has its service's version.

      **Aliases.** In a path, `traffic-group-intent` is an alias for `traffic-group-intents`, and `security` for
      `access-points`.

      **Collections** are plain arrays. Listing a collection below an object that does not exist returns 404. A
      collection below a project without groups is empty instead, because the path segments above a group are not
      objects.
security:
  - certificate: []
  - token: []
components:
  securitySchemes:
    certificate:
      type: mutualTLS
      description: >-
        A client certificate. The caller's name is the certificate's SPIFFE ID, or its common name if it has no SPIFFE
        ID. The caller's groups are the certificate's organizations.
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: >-
        A token from an OIDC issuer. The caller's name is `issuer#subject`. The caller's groups are `issuer#group` for
        each entry in the `groups` claim. The hub can be configured to use other claims for its first issuer.
  parameters:
    ForceRetirement:
      name: force
      in: query
      description: 'Retire the cluster even if its agent or istiod is connected.'
      schema: { type: boolean }
    NewTrustDomain:
      name: newTrustDomain
      in: query
      description: 'Assign a new trust domain to the cluster. The old trust domain stays excluded until its mesh CA expires.'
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
    groupIntent: { name: groupIntent, in: path, required: true, description: 'The name of the group''s list of intents.', schema: { $ref: '#/components/schemas/Name' } }
    clusterReference: { name: clusterReference, in: path, required: true, description: "The cluster reference.", schema: { $ref: '#/components/schemas/Name' } }
    tg: { name: tg, in: path, required: true, description: "The traffic group intent.", schema: { $ref: '#/components/schemas/Name' } }
    inbound: { name: inbound, in: path, required: true, description: "The service.", schema: { $ref: '#/components/schemas/Name' } }
    client: { name: client, in: path, required: true, description: "The client.", schema: { $ref: '#/components/schemas/Name' } }
    ap: { name: ap, in: path, required: true, description: "The access point.", schema: { $ref: '#/components/schemas/Name' } }
    rule: { name: rule, in: path, required: true, description: 'The route.', schema: { $ref: '#/components/schemas/Name' } }
    outbound: { name: outbound, in: path, required: true, description: "The external service.", schema: { $ref: '#/components/schemas/Name' } }
    name: { name: name, in: path, required: true, description: "The Istio resource.", schema: { $ref: '#/components/schemas/Name' } }
    binding: { name: binding, in: path, required: true, description: "The role binding.", schema: { $ref: '#/components/schemas/Name' } }
    generator: { name: generator, in: path, required: true, description: 'The external generator.', schema: { $ref: '#/components/schemas/Name' } }
    member: { name: member, in: path, required: true, description: 'The member''s ID, as shown in the list of members.', schema: { $ref: '#/components/schemas/Name' } }
    lease: { name: lease, in: path, required: true, description: "The lease.", schema: { $ref: '#/components/schemas/Name' } }
    sharedToken: { name: sharedToken, in: path, required: true, description: "The ID of the shared token.", schema: { $ref: '#/components/schemas/Name' } }
    key: { name: key, in: path, required: true, description: "The fingerprint of the agent's key.", schema: { $ref: '#/components/schemas/Name' } }
    replace:
      name: replace
      in: query
      description: >-
        Replace a connected agent, or let a cluster that joins with a shared token take over the name of a registered
        cluster. The existing cluster record is kept.
      schema: { type: boolean }
    timeline:
      name: timeline
      in: query
      description: >-
        The ID of the timeline that the client's ETag comes from, as in the Meshwright-Position header. If the store is
        on a different timeline, the response contains the bundle even if it has not changed.
      schema: { type: string }
    labelSelector:
      name: labelSelector
      in: query
      description: 'A Kubernetes label selector. Both equality-based and set-based requirements (in, notin, exists) are supported.'
      schema: { type: string }
    limit:
      name: limit
      in: query
      description: 'The maximum number of objects per page. The hub also enforces its own maximum.'
      schema: { type: integer, minimum: 1 }
    continue:
      name: continue
      in: query
      description: 'The continuation token from the previous page''s Link header.'
      schema: { type: string }
    minRevision:
      name: minRevision
      in: query
      description: 'Wait until this node has applied this revision. If the wait times out, the response is a 504.'
      schema: { type: integer, minimum: 0 }
    consistency:
      name: consistency
      in: query
      description: >-
        With `linearizable`, the response reflects every write that was committed before the request. The default,
        `local`, returns this node's current state.
      schema: { type: string, enum: [local, linearizable], default: local }
    rollout:
      name: rollout
      in: query
      description: |
        Deliver the change to the clusters in waves. The value is a RolloutStrategy, as YAML or JSON. The objects are
        stored at once, and each cluster keeps the previous versions until the rollout reaches it.

        No rollout starts for a write that only revokes access, or that changes no cluster's configuration. New and
        deleted clusters, projects and role bindings always take effect at once. If an active rollout changes the same
        objects or services, the new rollout continues it from the first wave.
      schema: { type: string }
      example: '{"waves":[{"percent":10}]}'
    rolloutName:
      name: rollout
      in: path
      required: true
      description: 'The rollout''s name, which is the revision at which it started.'
      schema: { type: string }
    at:
      name: at
      in: query
      description: >-
        Answer for an earlier moment: a revision, a date such as 2026-03-01 (the start of that day), a time such as
        2026-03-01T14:00:00Z, or a duration before now such as 36h or 7d. The default time zone is UTC. The caller's
        current roles apply. The response contains nothing that clusters report, such as acknowledgments or health, and
        calls are evaluated against the configuration that each cluster was assigned. If the history does not go back
        that far, the status is 410.
      schema: { type: string }
    diffFrom:
      name: from
      in: query
      required: true
      description: 'The starting point: a revision or a time, in the format of the `at` parameter.'
      schema: { type: string }
    diffTo:
      name: to
      in: query
      description: 'The end point: a revision or a time, in the format of the `at` parameter. Defaults to now.'
      schema: { type: string }
    diffCluster:
      name: cluster
      in: query
      description: 'Show only the objects and calls of this cluster, specified as provider/cluster.'
      schema: { type: string }
    message:
      name: message
      in: query
      description: >-
        Free text to record in the history, such as a Git commit and its author. Everyone who may read one of the changed
        objects can read it. Line breaks and invisible characters are replaced with spaces, and the text is shortened to
        256 characters.
      schema: { type: string }
    dryRun:
      name: dryRun
      in: query
      description: >-
        Validate the request and return a Preview, without changing anything. If `x-roles` includes `editor`, a `viewer`
        of the project may also send a dry run. It is then evaluated as if an editor of only that project had sent it.
        A viewer of all projects may also send a dry run of POST /v2/apply with clusters, projects or role bindings,
        which is evaluated as if an admin had sent it.
      schema: { type: boolean, default: false }
    confirm:
      name: confirm
      in: query
      description: |
        Apply the write even if it removes protection or routes from a cluster, or breaks declared calls. Without this
        parameter, such a write fails with a 409 of type urn:meshwright:problem:unconfirmed, whose errors describe these
        effects. No confirmation is needed for a request that only deletes objects that it names explicitly, or for the
        resources of EMCO's orchestrator.

        The value true confirms all such effects. A comma-separated list of paths or full names, such as
        service/shop/prod/catalog, confirms only the effects on the listed objects, on the objects below them, and on
        the listed clusters. The listed objects need not exist.
      schema: { type: string, default: 'false' }
    confirmations:
      name: confirmations
      in: query
      description: |
        Confirmations that each count for only one change, separated by spaces. Each has the form NAMES@CHANGE, where
        NAMES is a value of the confirm parameter, and CHANGE is a digest of the objects that the write changes.
        Confirmations of other changes are ignored. If this parameter is present, even without a value, a rejection
        or a dry run shows the confirmation that the write lacks.
      schema: { type: string }
    cascade:
      name: cascade
      in: query
      description: 'Also delete everything below the object.'
      schema: { type: boolean, default: false }
    historyCascade:
      name: cascade
      in: query
      description: 'Include the objects below this one, such as the services of a group. The entries of its own document are always included.'
      schema: { type: boolean, default: true }
    sinceRevision:
      name: sinceRevision
      in: query
      description: 'Start after this revision. Defaults to the current revision.'
      schema: { type: integer, minimum: 0 }
    omitObjects:
      name: omitObjects
      in: query
      description: 'Omit the objects before and after each change, and the values in `fields` that exceed 512 bytes.'
      schema: { type: boolean, default: false }
    historySince:
      name: sinceRevision
      in: query
      description: 'Return only changes after this revision.'
      schema: { type: integer, minimum: 0 }
    by:
      name: by
      in: query
      description: 'Return only changes made by this identity.'
      schema: { type: string }
    search:
      name: search
      in: query
      description: 'Words that must all appear in the object''s path. Case-insensitive.'
      schema: { type: string }
    searchPath:
      name: path
      in: query
      description: 'Return only objects within this object, such as group/prod.'
      schema: { type: string }
    searchKind:
      name: kind
      in: query
      description: 'Return only objects of this kind, such as Service.'
      schema: { type: string }
    searchName:
      name: name
      in: query
      description: >-
        Return only objects with this name, written as on the command line: catalog, prod/catalog or shop/prod/catalog.
      schema: { type: string }
    searchMatch:
      name: match
      in: query
      description: 'How the name is matched. Defaults to exact.'
      schema: { type: string, enum: [exact, prefix] }
    searchProject:
      name: project
      in: query
      description: 'Exclude objects that belong to other projects.'
      schema: { type: string }
    searchGroup:
      name: group
      in: query
      description: 'Exclude objects that belong to other groups. Specify the group by its name, such as prod.'
      schema: { type: string }
    searchAbsent:
      name: absent
      in: query
      description: >-
        After the stored objects, also return deleted objects that a rollout still holds, followed by those that are
        still in the history.
      schema: { type: boolean }
    searchLimit:
      name: limit
      in: query
      description: 'The maximum number of objects to return. The default and the upper limit are both 1,000.'
      schema: { type: integer, minimum: 1 }
    kind:
      name: kind
      in: path
      required: true
      description: >-
        The kind of the objects. The singular form is also accepted. Clients, access points and routes are entries of a
        Service document, so they can't be read, edited or rolled back as documents.
      schema:
        type: string
        enum: [services, clients, accesspoints, routes, externalservices, istioresources, clusters, projects, groups, logicalclouds, rolebindings, generators]
    objectName:
      name: objectName
      in: path
      required: true
      description: >-
        The object's full name, such as shop/prod/catalog. Slashes may be escaped. A shorter name, such as catalog, must
        match exactly one object that the caller may read (409), so programs should use full names.
      schema: { type: string }
    set:
      name: set
      in: query
      description: >-
        Add the objects to this apply set, by labeling them with meshwright.io/set.
      schema: { type: string }
    applySet:
      name: applySet
      in: path
      required: true
      description: 'The name of the apply set.'
      schema: { type: string }
    prune:
      name: prune
      in: query
      description: >-
        Delete the objects in the apply set that are not in the request. A request without documents empties the set,
        which requires `confirm` or `confirmations`.
      schema: { type: boolean, default: false }
    strict:
      name: strict
      in: query
      description: >-
        Reject EMCO documents that have no corresponding Meshwright resource, instead of skipping them with a warning.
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
        For a group, also restore everything in it.
      schema: { type: boolean, default: false }
    deleted:
      name: deleted
      in: query
      description: >-
        Whether the name may refer to a deleted object. With `fallback`, deleted objects are considered only if no other
        object matches.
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
      description: 'Return only this object, such as service/catalog, or the objects within it.'
      schema: { type: string }
    omitCells:
      name: omitCells
      in: query
      description: 'Omit the columns, cells and states, which are the most expensive parts to compute.'
      schema: { type: boolean }
    exportPath:
      name: path
      in: query
      description: 'Export only this object, such as group/prod, and the objects within it.'
      schema: { type: string }
    trafficPath:
      name: path
      in: query
      description: >-
        Show only calls from and to the apps in this group or project, such as group/prod. For a service or an
        external service, show only the calls to that service.
      schema: { type: string }
    trafficCluster:
      name: cluster
      in: query
      description: >-
        Show only the calls that this cluster (provider/cluster) makes, and the calls that it serves when no instance
        has failed. The result is based on the last revision that the cluster has acknowledged.
      schema: { type: string }
    trafficDrawing:
      name: drawing
      in: query
      description: 'Include the drawing that the web console shows.'
      schema: { type: boolean }
    auditedGroup:
      name: path
      in: query
      required: true
      description: 'The group, such as group/prod.'
      schema: { type: string }
    callApp:
      name: app
      in: query
      required: true
      description: 'The app. Use GROUP/APP or PROJECT/GROUP/APP if the name is ambiguous.'
      schema: { type: string }
    callClient:
      name: client
      in: query
      required: true
      description: >-
        The calling app, or the name of a client. Use GROUP/APP or PROJECT/GROUP/APP if the name is ambiguous. * means
        any app in a namespace that has no clients.
      schema: { type: string }
    callService:
      name: service
      in: query
      required: true
      description: >-
        A service or an external service such as service/catalog, a host name with an optional port, or a URL. The host name is a
        service's global name, its Kubernetes name in any form, or a host outside the mesh. The path of an HTTP URL
        replaces the parameter `path`, and `method` then defaults to GET.
      schema: { type: string }
    callCluster:
      name: cluster
      in: query
      description: >-
        The cluster that the calls come from, as provider/cluster. To explain a single call, it is required if the app
        runs on several clusters.
      schema: { type: string }
    callPort:
      name: port
      in: query
      description: >-
        The service's port. Defaults to the main port when explaining a single call, and to all ports when listing
        callers.
      schema: { type: integer }
    callMethod:
      name: method
      in: query
      description: 'The request''s HTTP method. Requires `path`.'
      schema: { type: string }
    callPath:
      name: path
      in: query
      description: 'The request''s path, optionally with a query string. Requires `method`.'
      schema: { type: string }
    exportSelector:
      name: labelSelector
      in: query
      description: 'Export only the objects that match this Kubernetes label selector, and the objects below them.'
      schema: { type: string }
    sealTo:
      name: sealTo
      in: query
      description: >-
        An age recipient to encrypt private keys for. Each key is then exported as `sha256:…,age:…`: its fingerprint,
        followed by a base64-encoded age file. Without this parameter, only fingerprints are exported. Requires the
        admin role.
      schema: { type: string }
    pathPrefix:
      name: path
      in: query
      description: 'Return only changes to this object, such as group/prod, and the objects within it.'
      schema: { type: string }
    watch:
      name: watch
      in: query
      description: >-
        Wait until the bundle differs from the one that the client has. If it does not change before the wait times out,
        the response is a 304.
      schema: { type: boolean, default: false }
    wait:
      name: wait
      in: query
      description: >-
        Wait until every cluster meets a condition, or until any cluster is Rejected or Incomplete. `in-sync` ignores
        health. `ready` (or `true`) also requires health to be neither Degraded nor Progressing. `healthy` requires
        health to be Healthy. For a deleted intent, every condition waits for the deletion to complete. The request
        returns after at most a minute, so check the conditions in the response.
      schema: { type: string, enum: [ready, in-sync, healthy, 'true', 'false'], default: 'false' }
    skipOffline:
      name: skipOffline
      in: query
      description: >-
        Mark the intent's offline clusters in the response, and don't wait for them. Unless the intent is deleted, at
        least one cluster must still meet the condition.
      schema: { type: boolean, default: false }
    etag:
      name: etag
      in: query
      description: 'The ETag of the bundle that the client has. An alternative to the If-None-Match header.'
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
      description: 'Return only manifests of this type.'
      schema: { type: string }
    digest:
      name: digest
      in: path
      required: true
      description: 'A digest from a manifest.'
      schema: { type: string }
    kinds:
      name: kinds
      in: query
      description: 'Return only objects of these kinds, separated by commas. Prefix a kind with a minus sign to exclude it.'
      schema: { type: string }
    bundleProject:
      name: project
      in: query
      description: >-
        Return this project's ProjectObjects instead of the bundle. Requires the viewer or editor role for the project,
        or the admin role. The response is JSON, without a signature or an ETag. This parameter can't be combined with
        watch, etag or timeline. The value `*` selects all of the cluster's objects except Secrets, requires the role for
        all projects, and is the only value that can be combined with revision.
      schema: { anyOf: [{ $ref: '#/components/schemas/Name' }, { type: string, enum: ['*'] }] }
    revision:
      name: revision
      in: query
      description: >-
        Return the bundle as it was at this revision. If the history no longer contains everything that the bundle
        depended on, the response is a 410 that names the oldest available revision. The objects are regenerated by the
        current release, so they may differ from what an earlier release generated.
      schema: { type: integer, minimum: 0 }
    IfMatch:
      name: If-Match
      in: header
      description: >-
        Apply the write only if the object has one of these ETags or, for *, if the object exists. Otherwise the
        response is a 412.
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
        Makes a write safe to retry. The store applies writes with the same key and content only once, provided that
        fewer than 10,000 other writes with keys occurred in between. Keys are scoped to a project or to a cluster, and
        a cluster keeps only 100. A repeated write returns the first write's result, with the object's current content.
        The ETag is still the first write's, so that If-Match protects later changes by others. Reusing a key with
        different content returns a 409.
      schema: { type: string, minLength: 1, maxLength: 200 }
    LeaseMatch:
      name: If-Match
      in: header
      description: 'The lease''s token, which is also its ETag. If the lease now has a different token, the response is a 412.'
      schema: { type: string }
    Lease:
      name: Meshwright-Lease
      in: header
      description: >-
        The name and token of the lease that the write depends on, such as deploy=42. If the lease now has a different
        token, the response is a 412.
      schema: { type: string }
    RequestId:
      name: X-Request-Id
      in: header
      description: 'An ID for the request. If it is omitted, the hub generates one.'
      schema: { type: string, maxLength: 128 }
    LastEventID:
      name: Last-Event-ID
      in: header
      description: 'The ID of the last event that the client received. It takes precedence over sinceRevision.'
      schema: { type: string }
  headers:
    ETag: { description: 'The version, in quotes.', schema: { type: string } }
    Docker-Content-Digest: { description: 'The digest of the body.', schema: { type: string } }
    Link: { description: 'The URL of the next page, as rel="next", if there is one.', schema: { type: string } }
    Meshwright-Revision: { description: 'The store revision that the response reflects.', schema: { type: integer } }
    Meshwright-Store: { description: 'The store''s ID.', schema: { type: string } }
    Meshwright-Position:
      description: >-
        A JSON object that identifies the bundle's position in the store's history: the `timeline` with its `id` and
        `ancestors`, the `revision`, and the revision at which the bundle last `changed`. Creating a store, restoring
        into a different store, and recovering a store each start a new timeline.
      schema: { type: string }
    Meshwright-Signature: { description: 'The base64-encoded Ed25519 signature of the body. Present only if the hub has a signing key.', schema: { type: string } }
    Meshwright-Delivery-Signature:
      description: >-
        A signature over four newline-terminated lines: `cluster PROVIDER/CLUSTER`, `position` followed by the
        Meshwright-Position header, `revision` followed by the Meshwright-Revision header, and `signature` followed by
        the Meshwright-Signature header.
      schema: { type: string }
    X-Request-Id: { description: 'The request''s ID.', schema: { type: string } }
    Warning: { description: 'A warning about a deletion, or about changes that are missing from the history (RFC 7234, section 5.5). A response has at most five Warning headers. For all warnings about a deletion, read the status of the affected intents.', schema: { type: string } }
  responses:
    RolloutStarted:
      description: >-
        The write is stored, and its rollout has started. The Location header contains the rollout's path.
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/json: { schema: { $ref: '#/components/schemas/Rollout' } }
    Malformed:
      description: >-
        The request is malformed: the body is not valid JSON or YAML, a field is unknown or has the wrong type, or a
        name is invalid.
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Unauthorized:
      description: 'The caller is not authenticated. The `detail` field explains why.'
      headers:
        WWW-Authenticate: { description: 'The credentials that the hub accepts.', schema: { type: string } }
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Forbidden:
      description: 'None of the caller''s roles allows the request. The `detail` field names the caller and the roles.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    NotFound:
      description: 'The object, or the group that would contain it, does not exist.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    NotAcceptable:
      description: 'The hub can''t produce any of the media types in the Accept header.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Conflict:
      description: >-
        The request conflicts with the store's contents. For example, the object already exists, has children or is in
        use; its parent does not exist; or another intent has the same host.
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
      description: 'The If-Match or If-None-Match condition is not met, or the lease now has a different token.'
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
      description: 'The request is well-formed, but a value is out of range or violates a rule.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    TooManyRequests:
      description: >-
        The caller or its project has sent too many requests, or has too many watches. The `detail` field names the
        limit.
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Internal:
      description: 'An internal error occurred. See the node''s log for details.'
      headers:
        Meshwright-Revision: { $ref: '#/components/headers/Meshwright-Revision' }
        X-Request-Id: { $ref: '#/components/headers/X-Request-Id' }
      content:
        application/problem+json: { schema: { $ref: '#/components/schemas/Problem' } }
    Unavailable:
      description: 'The node or the store is temporarily unavailable. If `outcome` is unknown, the write may have been applied.'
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
      value: { spec: { provider: acme, labels: { tier: edge }, region: eu-west, trustDomainSuffix: shops.example } }
    ApprovalRequest:
      value: { agents: [{ cluster: acme/edge-9, key: 9b74c9897bac770ffc029102a200c5de }] }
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
    # The schemas in documents.yaml are inserted here.
    # The schemas of PUT bodies are inserted here; see derived.go.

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
        description: { type: string, maxLength: 4096, description: 'A free-form description for people. It has no effect on any cluster.' }
        userData1: { type: string, maxLength: 4096, description: 'Free-form text for your own tools, as in EMCO. Meshwright stores it but does not interpret it.' }
        userData2: { type: string, maxLength: 4096, description: 'Additional free-form text for your own tools, like `userData1`. Meshwright stores it but does not interpret it.' }
        labels: { $ref: '#/components/schemas/Labels', description: 'Kubernetes-style labels, at most 64. Cluster selectors match on them, and you can filter lists by them.' }
        annotations: { $ref: '#/components/schemas/StringMap', description: 'Data for your own tools, as in a document.' }
        resourceVersion:
          type: string
          readOnly: true
          description: >-
            The store revision that last changed the object. It is also the object's ETag. Ignored in a write: use the
            If-Match header for a conditional write.
        generation: { type: integer, readOnly: true, description: 'The number of times that the spec has changed. Ignored in a write.' }
        createdAt: { type: string, format: date-time, readOnly: true, description: 'When the object was created. Ignored in a write.' }
        updatedAt: { type: string, format: date-time, readOnly: true, description: 'When the object was last changed. Ignored in a write.' }
        quarantinedAt: { type: string, format: date-time, readOnly: true, description: 'When the cluster was quarantined. Ignored in a write.' }
        retiredAt: { type: string, format: date-time, readOnly: true, description: 'When the cluster was retired. Ignored in a write.' }
    Port: { type: integer, minimum: 1, maximum: 65535 }
    Duration: { type: string, description: 'From 1ms to 24h, such as 1.5s or 2m.' }
    ClusterRef:
      type: object
      required: [clusterProvider]
      additionalProperties: false
      description: >-
        Refers to one cluster, or to all of a provider's clusters that have a label. Specify either `cluster` or
        `clusterLabel`.
      properties:
        clusterProvider: { $ref: '#/components/schemas/Name', description: 'The cluster''s provider, such as `edge`.' }
        cluster: { $ref: '#/components/schemas/Name', description: 'The name of the cluster within its provider.' }
        clusterLabel: { type: string, description: 'An EMCO-style label, which has a key but no value. Selects all of the provider''s clusters with this label.' }
    Clusters: { type: array, items: { $ref: '#/components/schemas/ClusterRef' } }
    Strings: { type: array, items: { type: string } }
    StringMap: { type: object, additionalProperties: { type: string } }
    Warnings:
      type: array
      items: { type: string }
      readOnly: true
      description: >-
        Up to 100 warnings about the objects that the write affects. Present only in responses to writes, and ignored in
        a write. Warnings report intents that are valid but probably mistaken, objects that can't be delivered to some
        clusters, and new findings of Istio's analyzers. If a write changes nothing, the response contains the current
        warnings for the objects in the request. For the complete list, read the intent's status, or the cluster's
        analysis for the findings of Istio's analyzers.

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
      description: 'Like Cluster, but all fields are optional. The cluster record keeps the fields that are omitted.'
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
            annotations: { $ref: '#/components/schemas/StringMap' }
            resourceVersion: { type: string }
            generation: { type: integer }
            createdAt: { type: string }
            updatedAt: { type: string }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/ClusterSpec' }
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
      description: 'A namespace that is shared by several groups in a project.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          $ref: '#/components/schemas/LogicalCloudSpec'
          description: 'EMCO''s clients also send `level`, `user` and `labels`. Meshwright ignores them.'
    ClusterLabel:
      type: object
      required: [clusterLabel]
      additionalProperties: false
      properties:
        clusterLabel: { type: string, description: 'The key of a cluster label that has no value.' }
        metadata: { type: object, description: 'Ignored. It is accepted because emcoctl sends it.' }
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
                  description: 'The app runs on all of these clusters.'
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
                  description: >-
                    The app runs on the first of these clusters, which is added to `allOf`. EMCO may choose a different
                    cluster, so a warning reports which one Meshwright chose.
                  items: { $ref: '#/components/schemas/ClusterRef' }
    ImpliedResource:
      type: object
      required: [metadata]
      additionalProperties: false
      properties:
        metadata:
          type: object
          required: [name]
          description: 'The response repeats the metadata. It is not stored, so the limits for stored objects do not apply.'
          additionalProperties: false
          properties:
            name: { type: string }
            description: { type: string }
            userData1: { type: string }
            userData2: { type: string }
            labels: { $ref: '#/components/schemas/StringMap' }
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
            EMCO's clients also send `compositeProfile`, `version` and `overrideValues`. Meshwright ignores them. A
            `PUT` that includes `compositeProfile` changes only the fields that EMCO defines, so the group keeps its
            placements.
          properties:
            namespace: { type: string, description: 'The Kubernetes namespace in which the group''s apps run. Must be a DNS-1123 label. It may be omitted if `logicalCloud` refers to a logical cloud, in which case the group uses the logical cloud''s namespace.' }
            logicalCloud: { type: string, description: 'The name of an EMCO logical cloud. If the project has a logical cloud with this name, the group must use the same namespace.' }
            placements:
              type: array
              description: >-
                The clusters on which each app runs. An app without a placement doesn't run anywhere, so no
                configuration is generated for it.
              items:
                type: object
                required: [app]
                additionalProperties: false
                description: >-
                  Places an app on the clusters in `clusters` and on the clusters that `selector` matches. `application`
                  and `appName` are accepted as aliases for `app`.
                properties:
                  app: { $ref: '#/components/schemas/Name', description: 'The name of the app. Services and clients refer to the app by this name.' }
                  dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'The app''s data plane mode on all of its clusters. Defaults to the group''s `dataPlane`.' }
                  placementIntent: { type: string, description: 'The name of this placement in EMCO''s API, in the form GENERIC-PLACEMENT-INTENT/APP-INTENT. Defaults to placements/APP.' }
                  clusters: { $ref: '#/components/schemas/Clusters', description: 'The clusters that run the app. Each listed cluster must exist.' }
                  selector: { $ref: '#/components/schemas/Selector', description: 'Also places the app on every cluster that has all of these labels, including clusters that are added later.' }
            serviceAccounts: { $ref: '#/components/schemas/StringMap', description: 'Each app''s Kubernetes service account, keyed by app name. Policies and callers use the service account to identify the app''s pods.' }
            appLabels:
              type: object
              description: >-
                Each app's pod labels, keyed by app name. They apply to services and clients that don't set `appLabel`.
              additionalProperties: { $ref: '#/components/schemas/StringMap' }
            dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'The data plane mode of the group''s apps: `sidecar`, `ambient`, or `mixed` if pods may use either. Defaults to each cluster''s `dataPlane`.' }
            clients:
              type: array
              description: >-
                Apps in this group that may call all of the group's services, including services that are added later. A
                typical example is a metrics scraper. If a service declares a client with the same name, the service's
                entry takes precedence.
              items:
                type: object
                additionalProperties: false
                required: [name]
                properties:
                  name: { type: string, description: 'The name of the app.' }
                  allow: { type: array, items: { type: string }, description: 'The only calls that the app may make, such as `GET /metrics`. If omitted, all calls are allowed. If set, the app is a client of the group''s HTTP services only.' }
            appContexts: { type: array, items: { $ref: '#/components/schemas/AppContext' }, description: 'As in a Group document.' }
            sidecarScope: { type: boolean, description: 'As in a Group document.' }
            gatewayApi: { type: boolean, description: 'As in a Group document.' }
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
        spec:
          $ref: '#/components/schemas/InboundSpec'
          description: >-
            Accepted aliases: `application` and `appName` for `app`, `servicename` for `serviceName`, `externalname` for
            `externalName`, and `external-support` for `externalSupport`. `port` may be a string of digits. Aliases are
            replaced with the canonical names when the object is written.
    InboundIstio:
      type: object
      additionalProperties: false
      description: 'Another form of `trafficPolicy` and `management`. Meshwright reads it as if you had written those fields.'
      properties:
        loadbalancing: { $ref: '#/components/schemas/LoadBalancing', description: 'Stands for `trafficPolicy.loadBalancing`.' }
        circuitBreaking: { $ref: '#/components/schemas/CircuitBreaking', description: 'Stands for `trafficPolicy.circuitBreaking`.' }
        mutualTLS: { type: string, description: 'Stands for `management.tlsType`. It also accepts true for MUTUAL and false for NONE.' }
        sidecar-proxy: { type: string, description: 'Stands for `management.sidecarProxy`: yes or no. It also accepts true and false.' }
    Client:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          title: Fields # generated clients would otherwise name it like the spec of a document
          type: object
          required: [app]
          additionalProperties: false
          description: '`application` and `appName` are accepted as aliases for `app`, and `servicename` for `serviceName`.'
          properties:
            app: { type: string, description: 'The name of the calling app, or empty with `ingressGateway`. The app''s placement determines which clusters receive a route to the service.' }
            appLabel: { type: string, description: 'The label of the calling pods, as key=value, such as `app=frontend`. It overrides the labels that the group specifies for the app. Routes and NetworkPolicies identify the client by its labels.' }
            serviceName: { type: string, description: 'The client''s own Kubernetes Service. It is accepted for compatibility with EMCO, and is not used to identify the caller.' }
            namespaces:
              type: array
              items: { type: string }
              description: >-
                The namespaces that the client calls from. Defaults to the namespace of the client's group.
            cidrs:
              type: array
              items: { type: string }
              description: >-
                The IP ranges that the client calls from, directly or through an ingress gateway, such as 192.0.2.0/24.
                If any client of an exposed service has `cidrs`, all other callers outside the mesh are refused (see
                `external.clientsOnly`). A client that has only `cidrs`, and whose app is not placed on any cluster, is
                treated as running outside the mesh.
            plaintext:
              type: boolean
              description: >-
                Set this if the client has no sidecar and calls the pods directly from its `cidrs`. The service's ports
                then accept plaintext from these addresses, while all other callers still need mutual TLS. A plaintext
                client's `cidrs` don't apply to calls through an ingress gateway.
            ingressGateway: { type: boolean, description: 'Makes the client stand for the ingress gateways of each cluster that runs the service. No route is generated, and `app` must be empty.' }
            serviceAccount: { type: string, description: 'The Kubernetes service account that identifies the client. If neither this field nor the group specifies a service account for the app, the client is identified by namespace only, so every workload in that namespace has the same access.' }
            access:
              type: string
              enum: [all, listed]
              description: |
                Which calls the client may make. With `all`, it may make any call. With `listed`, it may make only the
                calls that its allow rules (ALLOW access points) match. Deny rules apply in both cases.

                Defaults to `listed` if the client has an allow rule, and to `all` otherwise. A write that deletes the
                client's last allow rule, or turns it into a deny rule, sets `listed` automatically, unless the same
                transaction also writes the client.
            group:
              type: object
              required: [project, group]
              additionalProperties: false
              description: 'The group that contains the client''s app. Defaults to the service''s group.'
              properties:
                project: { $ref: '#/components/schemas/Name', description: 'The group''s project. A tenant may refer to a group in another project only if that project lists the service''s project in its `clientProjects`.' }
                group: { type: string, description: 'The name of the group: NAME, or COMPOSITE-APP~VERSION~NAME.' }
    AccessPoint:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/AccessPointSpec' }
    RoutingRule:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/RouteSpec' }
    OutboundIntent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          $ref: '#/components/schemas/OutboundSpec'
          description: '`application` and `appName` are accepted as aliases for `app`. `port` may be a string of digits.'
    IstioResource:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec:
          title: Fields # generated clients would otherwise name it like the spec of a document
          type: object
          required: [clusters, resource]
          additionalProperties: false
          properties:
            clusters:
              type: object
              description: 'The clusters that receive the object: the clusters in `clusters`, plus those that `selector` matches.'
              additionalProperties: false
              properties:
                clusters: { $ref: '#/components/schemas/Clusters', description: 'The clusters that receive the object, by name. Each listed cluster must exist.' }
                selector: { $ref: '#/components/schemas/Selector', description: 'Selects every cluster that has all of these labels, including clusters that are added later.' }
            resource: { $ref: '#/components/schemas/KubernetesObject' }

    # ---- access
    Generator:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/GeneratorSpec' }
    Project:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/ProjectSpec' }
    RoleBinding:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/RoleBindingSpec' }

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
              path: { type: string, description: 'The object''s path. A POST may instead specify the collection''s path, with the name in the body.' }
              body: { type: object, description: 'The object. Omit it for a DELETE.' }
              ifMatch: { type: string, description: 'Equivalent to the If-Match header.' }
              ifNoneMatch: { type: string, description: 'Equivalent to the If-None-Match header.' }
              cascade: { type: boolean, description: 'Equivalent to the `cascade` query parameter of DELETE.' }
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
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        spec: { $ref: '#/components/schemas/GeneratorResultSpec' }
    TransactionResult:
      type: object
      required: [revision, results]
      additionalProperties: false
      properties:
        revision: { type: integer }
        results:
          type: array
          description: 'The result for each document or, for /v2/transactions, for each operation, in order.'
          items:
            type: object
            required: [path, effect]
            additionalProperties: false
            properties:
              path: { type: string }
              effect: { type: string, enum: [created, replaced, unchanged, deleted] }
              name: { type: string, description: 'The kind and the full name, such as service shop/prod/catalog. Set only for document writes.' }
              object: { type: object, description: 'The object after the operation, if it still exists. Set only for /v2/transactions.' }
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
      description: 'The CA that issues agent certificates, and signs the configuration that agents cache on disk.'
      properties:
        metadata: { $ref: '#/components/schemas/Metadata' }
        warnings: { $ref: '#/components/schemas/Warnings' }
        spec: { $ref: '#/components/schemas/AgentCASpec' }
    Agent:
      type: object
      required: [metadata, spec]
      additionalProperties: false
      description: 'The join tokens, revocations and accepted timeline of a cluster''s agents.'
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
                  usedAt: { type: string, format: date-time, description: 'When an agent joined with this token.' }
                  usedBy: { type: string, description: 'The fingerprint of the key that the agent joined with, or that an admin approved.' }
            certificatesValidFrom: { type: string, format: date-time, description: 'Certificates that were issued before this time are revoked.' }
            accepted:
              type: object
              description: 'The most recent acceptance of a timeline. It applies only while the store is on that timeline.'
              required: [timeline, at]
              additionalProperties: false
              properties:
                timeline: { type: string }
                at: { type: string, format: date-time, description: 'When an admin accepted the timeline. The acceptance doesn''t cover configuration that the cluster later receives from another store.' }
                readmittedDomains: { type: array, items: { type: string }, description: 'The trust domains that the cluster may admit although an earlier store had quarantined them.' }
    IssuingCA:
      type: object
      required: [chain, privateKey]
      additionalProperties: false
      properties:
        chain: { type: string, maxLength: 32768, description: 'The certificate chain from the issuing CA up to and including the root, in PEM format. The CA''s path length must allow one more CA below it.' }
        privateKey: { type: string, maxLength: 32768, description: 'The key of the issuing CA, in PEM format.' }
    RotationStep:
      type: object
      additionalProperties: false
      properties:
        leaveBehind: { type: array, maxItems: 10000, items: { type: string }, description: 'The clusters not to wait for, as provider/cluster. Calls to and from these clusters fail until they catch up.' }
        podsRestarted: { type: boolean, description: 'Skips the 24-hour wait for pods to renew their certificates. Set it only if all pods were restarted after istiod loaded the latest CA.' }
    MeshCA:
      type: object
      required: [expiresAt, roots]
      additionalProperties: false
      properties:
        expiresAt: { type: string, format: date-time, description: 'When the issuing CA expires.' }
        roots:
          type: array
          description: 'The root certificates that clusters trust, oldest first.'
          items:
            type: object
            required: [role, fingerprint, expiresAt, certificate]
            additionalProperties: false
            properties:
              role: { type: string, enum: [Previous, Current, Next], description: 'The root''s role in a rotation. New CAs are issued under the Current root.' }
              fingerprint: { type: string, description: 'The SHA-256 hash of the certificate.' }
              expiresAt: { type: string, format: date-time }
              certificate: { type: string, description: 'The certificate, in PEM format.' }
        blockers:
          type: array
          description: 'The clusters that are blocking the next step of a root rotation.'
          items:
            type: object
            required: [clusters, reason]
            additionalProperties: false
            properties:
              clusters: { $ref: '#/components/schemas/Strings', description: 'Cluster names, or the names of entries in `clusterGroups`.' }
              reason: { type: string }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    Quarantine:
      type: object
      required: [cluster, since, keys, hasAllKeys, warnings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        since: { type: string, format: date-time, description: 'When the quarantine began.' }
        unacknowledged: { $ref: '#/components/schemas/Strings', description: 'The clusters that must enforce the quarantine but have not acknowledged it yet. May include the names of entries in `clusterGroups`.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        keys:
          type: array
          description: 'The private keys in all intents whose apps have run on the cluster, as far back as the history goes.'
          items:
            type: object
            required: [fingerprint, intent, usedBy]
            additionalProperties: false
            properties:
              fingerprint: { type: string, description: 'The fingerprint that intents show in place of the key.' }
              intent: { type: string, description: 'The path of the intent that delivered the key to the cluster. The intent may no longer exist.' }
              usedBy: { type: array, items: { type: string }, description: 'The paths of the objects that currently contain the key.' }
        hasAllKeys: { type: boolean, description: 'Whether `keys` is complete, because the history goes back to the cluster''s registration.' }
        warnings: { type: array, items: { type: string }, description: 'The ways in which the cluster may still affect the fleet.' }
    LifecycleChange:
      type: object
      required: [cluster, warnings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        newTrustDomain: { type: string, description: 'The new trust domain that was assigned when the cluster was released.' }
        warnings: { type: array, items: { type: string }, description: 'The write''s warnings, and the role bindings that take effect again.' }
    Acceptance:
      type: object
      required: [timeline, revision, clusters]
      additionalProperties: false
      properties:
        timeline: { type: string, description: 'The timeline that was accepted. Creating a store, restoring into a different store, and recovering a store each start a new timeline.' }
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
            validFor: { type: string, description: 'How long the token is valid, from 1s to 168h. Defaults to 1h.' }
            replace: { type: boolean, description: 'Issues the token even if an agent is already connected for the cluster. That agent is revoked when the token is used.' }
    AddClusterRequest:
      type: object
      additionalProperties: false
      properties:
        cluster: { $ref: '#/components/schemas/Cluster', description: 'The cluster record. Its `network` defaults to the cluster''s name. `reportFailedCalls` defaults to true, because the script installs Istio: set it to false if the cluster already runs Istio.' }
        spec:
          type: object
          additionalProperties: false
          properties:
            validFor: { type: string, description: 'How long the token is valid, from 1s to 168h. Defaults to 1h.' }
            replace: { type: boolean, description: 'Issues the token even if an agent is already connected for the cluster. That agent is revoked when the token is used.' }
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
            region: { type: string, description: 'The region of each cluster. The script also sets it on Kubernetes nodes that have none.' }
            zone: { type: string, description: 'The zone of each cluster. The script also sets it on Kubernetes nodes that have none.' }
            trustDomainSuffix: { type: string, description: 'Each cluster''s trust domain is the cluster''s name followed by this suffix. Defaults to the suffix of global names, such as mesh.internal.' }
            validFor: { type: string, description: 'How long the token is valid, from 1s to 2160h. Defaults to 168h.' }
    JoinToken:
      type: object
      required: [cluster, token, expiresAt]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster, or provider/* for a shared token.' }
        id: { type: string, description: 'The ID of a shared token.' }
        token: { type: string, description: 'The token. It ends with the fingerprint that the agent uses to authenticate the hub.' }
        expiresAt: { type: string, format: date-time }
        script: { type: string, description: 'The shell script to run against the cluster. It contains the token.' }
        registered: { type: boolean, description: 'Whether this request registered the cluster.' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    SharedToken:
      type: object
      required: [id, provider, expiresAt]
      additionalProperties: false
      properties:
        id: { type: string }
        provider: { type: string }
        labels: { $ref: '#/components/schemas/Labels' }
        region: { type: string }
        zone: { type: string }
        trustDomainSuffix: { type: string }
        expiresAt: { type: string, format: date-time }
    JoinRequest:
      type: object
      required: [cluster, key, reason, address, since]
      additionalProperties: false
      description: 'A request from an agent that can''t join until an admin approves it.'
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        key: { type: string, description: 'The fingerprint of the agent''s key. The agent also prints it in its log.' }
        reason: { type: string, description: 'Why the hub refuses the agent.' }
        address: { type: string, description: 'The address from which the request came.' }
        since: { type: string, format: date-time }
        sharedToken: { type: string, description: 'The ID of the shared token that the agent used.' }
        nameTaken: { type: boolean, description: 'Whether the agent used a shared token with the name of a cluster that is already registered.' }
        denied: { type: boolean }
    ExpectedAgent:
      type: object
      required: [cluster, key]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster. A request may omit the default provider.' }
        key: { type: string, pattern: '^[0-9a-fA-F]{32}$', description: 'The fingerprint of the agent''s key, from the agent''s log.' }
    ApprovalRequest:
      type: object
      required: [agents]
      additionalProperties: false
      properties:
        agents: { type: array, items: { $ref: '#/components/schemas/ExpectedAgent' }, description: 'The expected agents, with one key for each cluster.' }
    Approvals:
      type: object
      additionalProperties: false
      properties:
        approved: { type: array, items: { $ref: '#/components/schemas/ExpectedAgent' } }
        alreadyApproved: { type: array, items: { $ref: '#/components/schemas/ExpectedAgent' } }
        missing: { type: array, items: { $ref: '#/components/schemas/ExpectedAgent' }, description: 'The expected agents that have no join request.' }
        refused:
          type: array
          description: The expected agents whose requests the hub did not approve.
          items:
            type: object
            required: [cluster, key, message]
            additionalProperties: false
            properties:
              cluster: { type: string }
              key: { type: string }
              message: { type: string }
        mismatches:
          type: array
          items: { $ref: '#/components/schemas/JoinRequest' }
          description: The waiting requests that have an expected name or an expected key, but not the pair. They may come from an attacker.
        unlisted: { type: integer, description: 'The number of waiting requests that have neither an expected name nor an expected key.' }
        warnings: { $ref: '#/components/schemas/Warnings' }
    GatewayAddresses:
      type: object
      required: [cluster, gateway, state]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        gateway: { type: string, description: 'The gateway''s name in the cluster record.' }
        state:
          type: string
          enum: [Matches, New, Differs, HostName, Conflict, Invalid, Unassigned, NotReported]
          description: 'The result of the comparison. Only with `New` and `Differs` are the reported addresses valid, and claimed by no other cluster.'
        recorded: { type: array, items: { type: string }, description: 'The addresses in the cluster record.' }
        reported: { type: array, items: { type: string }, description: 'The load balancer addresses and external IPs in the agent''s last report.' }
        claimedBy: { type: string, description: 'With `Conflict`, another cluster that reports one of the addresses or has it in its record.' }
        message: { type: string, description: 'With `Invalid`, what is wrong with the reported addresses.' }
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
      description: A node in the store's Raft configuration.
      properties:
        id: { type: string }
        address: { type: string, description: 'The address at which the other members reach this member.' }
        role:
          type: string
          enum: [voter, read-replica, refused]
          description: 'The member''s role. A new member is a read replica until it has caught up. A refused node is not a member: it asks to join an encrypted store without a key.'
        leader: { type: boolean }
        reachable: { type: boolean, description: 'Whether the member responded. If it did not, the remaining fields are omitted.' }
        missing: { type: string, description: 'Why the member can''t serve requests.' }
        revision: { type: integer, description: 'The last revision that the member has applied.' }
        lag: { type: integer, description: 'The number of log entries that the member has not applied yet.' }
        format: { type: integer, description: 'The newest log format that the member''s release can read.' }
        encryptionKey: { type: string, description: 'The ID of the key that encrypts the member''s data. It is omitted if the member has no key.' }
    Lease:
      type: object
      required: [holder, duration]
      additionalProperties: false
      description: 'A time-limited lock that one client holds at a time.'
      properties:
        name: { type: string, readOnly: true }
        holder: { type: string, description: 'The holder''s name. Each process must use a unique name.' }
        duration: { type: string, description: 'How long the lease lasts, from 1s to 24h.' }
        token: { type: integer, readOnly: true, description: 'A fencing token: the revision at which the lease was granted. It increases with every grant.' }
        grantedAt: { type: string, format: date-time, readOnly: true }
        expiresAt: { type: string, format: date-time, readOnly: true, description: 'When the lease expires, if it is not renewed.' }
    Rollback:
      type: object
      required: [to]
      additionalProperties: false
      properties:
        to: { type: [integer, string], description: 'The point to roll back to: a revision or a time, in the format of the `at` parameter.' }
    RolloutStrategy:
      type: object
      required: [waves]
      additionalProperties: false
      description: 'Defines the waves in which clusters receive a change, and the conditions for starting the next wave.'
      properties:
        waves:
          type: array
          description: 'The waves, in order. Affected clusters that no wave selects form an additional, final wave.'
          items:
            type: object
            additionalProperties: false
            properties:
              percent: { type: integer, minimum: 1, maximum: 100, description: 'The cumulative percentage of the affected clusters that have the change after this wave.' }
              clusters: { $ref: '#/components/schemas/Strings', description: 'Selects clusters by name, as provider/cluster.' }
              matchLabels: { type: object, additionalProperties: { type: string }, description: 'Selects the clusters that have all of these labels.' }
        soak: { type: string, description: 'How long to observe each wave after its clusters have acknowledged the change, such as 10m.' }
        description: { type: string, description: 'The purpose of the change.' }
        timeout: { type: string, default: 10m, description: 'How long a connected cluster may take to acknowledge the change before it counts as failed.' }
        maxFailures: { type: integer, default: 0, description: 'The number of clusters that may fail before the rollout is rolled back.' }
        absentAfter: { type: string, default: 2m, description: 'How long a wave waits for a disconnected cluster that no other cluster depends on.' }
        metric:
          type: object
          required: [query]
          additionalProperties: false
          description: 'A Prometheus query whose values must stay in a range while a wave soaks.'
          properties:
            query: { type: string, description: 'The PromQL query. $clusters expands to a regular expression that matches the names (without providers) of the clusters that have the change.' }
            min: { type: number, description: 'The minimum acceptable value.' }
            max: { type: number, description: 'The maximum acceptable value.' }
    RunningRollouts:
      type: array
      items: { type: string }
      description: >-
        The other rollouts that are still delivering some of this write's objects.
    RolloutStep:
      type: object
      required: [wave]
      additionalProperties: false
      description: >-
        A set of clusters that receive the change together. A wave is split into several steps if some of its clusters
        depend on others.
      properties:
        wave: { type: integer, description: 'The wave''s number, starting at 1.' }
        clusters:
          $ref: '#/components/schemas/Strings'
          description: >-
            The clusters, each as provider/cluster or as the name of an entry in `clusterGroups`. The list of all
            rollouts omits this field and `required`.
        required:
          type: object
          additionalProperties: { $ref: '#/components/schemas/Strings' }
          description: 'The clusters that the rollout never skips, because clients in other steps depend on them. Keyed by phase.'
        startRevision: { type: integer, description: 'The revision at which the clusters start to receive the change.' }
        rollbackRevision: { type: integer, description: 'The revision at which the change is rolled back on these clusters.' }
    Rollout:
      type: object
      required: [name, createdAt, changes, strategy, phase, since, steps, reached, events]
      additionalProperties: false
      properties:
        name: { type: string }
        by: { type: string, description: 'Who started the rollout.' }
        changeMessage: { type: string, description: 'The `message` parameter of the write that started the rollout.' }
        createdAt: { type: string, format: date-time }
        changes:
          type: array
          items:
            type: object
            required: [method, path]
            additionalProperties: false
            properties:
              method: { type: string, enum: [PUT, DELETE] }
              path: { type: string }
              released: { type: boolean, description: 'Whether a later write has changed the object on all clusters. Omitted once the rollout has ended.' }
        strategy: { $ref: '#/components/schemas/RolloutStrategy' }
        phase: { type: string, enum: [Progressing, Soaking, Paused, RollingBack, Succeeded, RolledBack, Superseded] }
        since: { type: string, format: date-time, description: 'The time of the last event.' }
        reason: { type: string, description: 'Why the rollout was paused, rolled back or superseded.' }
        continuedBy: { type: string, description: 'The newer rollout that delivers the changes of a superseded rollout.' }
        blocksRepetition: { type: boolean, description: 'Whether a write that repeats the aborted change is rejected.' }
        steps: { type: array, items: { $ref: '#/components/schemas/RolloutStep' } }
        reached: { type: integer, description: 'The number of steps that the change has been released to.' }
        events:
          type: array
          description: 'The latest 100 events, oldest first.'
          items:
            type: object
            required: [action, revision, at]
            additionalProperties: false
            properties:
              action: { type: string, enum: [start, promote, pause, resume, abort, cancel, forget, supersede, amend] }
              revision: { type: integer }
              at: { type: string, format: date-time }
              by: { type: string }
              reason: { type: string }
        message: { type: string, description: 'What an active rollout is waiting for. Omitted in lists.' }
        clusters:
          type: object
          description: 'The clusters that an active rollout has reached, keyed by the names used in `steps`. Omitted in lists.'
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
                description: >-
                  How thoroughly delivery was verified. `proxies`: the agent checked the proxies. `istiod`: the agent
                  read the objects back from istiod. `acknowledgment`: istiod or an installer only acknowledged the
                  objects.
        warnings: { $ref: '#/components/schemas/Strings', description: 'The warnings from the write that started the rollout, or from an action.' }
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
        absence: { type: string, enum: [InRollout, Deleted], description: 'Why the object is not in the store. Omitted for stored objects.' }
    Table:
      type: object
      required: [columns, rows]
      additionalProperties: false
      properties:
        columns:
          type: array
          description: 'The columns. Empty if the page has no rows.'
          items:
            type: object
            required: [name]
            additionalProperties: false
            properties:
              name: { type: string, description: 'The heading, such as Host.' }
              wide: { type: boolean, description: 'Whether the column is shown only in wide output.' }
        rows:
          type: array
          description: 'The objects, ordered by path.'
          items:
            type: object
            required: [path, cells]
            additionalProperties: false
            properties:
              path: { type: string, description: 'The path of the object.' }
              cells: { type: array, description: 'A list of values for each column, such as a service''s ports.', items: { type: array, items: { type: string } } }
              sync: { type: object, additionalProperties: { type: integer }, description: 'The number of an intent''s clusters in each sync state. Omitted for other objects, and for an intent that affects no cluster.' }
              health: { type: object, additionalProperties: { type: integer }, description: 'Like `sync`, for the health states.' }
              annotations: { type: object, additionalProperties: { type: string }, description: 'The object''s annotations. Included only if the parameter `path` names this object.' }
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
    HistoryEntry:
      type: object
      required: [revision, at, path, effect]
      additionalProperties: false
      properties:
        revision: { type: integer }
        at: { type: string, format: date-time }
        by: { type: string, description: 'Who made the change. Omitted if authentication was disabled.' }
        message: { type: string, description: 'The `message` parameter of the write. Unlike `by`, it is not verified.' }
        path: { type: string }
        effect: { type: string, enum: [created, replaced, deleted] }
        before: { type: object, description: 'The metadata and the document''s spec before the change, if the object existed. To roll back to this version, specify its resourceVersion.' }
        after: { type: object, description: 'The metadata and the document''s spec after the change, if the object still exists.' }
        fields:
          type: array
          description: 'The differences between `before` and `after`, if the object was replaced. `omitObjects` keeps them.'
          items:
            type: object
            required: [field, effect]
            additionalProperties: false
            properties:
              field: { $ref: '#/components/schemas/Strings', description: 'The path to the field, such as `[spec, clients, frontend, allow]`. Clients, routes and access points are identified by their names, and rules by their text.' }
              effect: { type: string, enum: [set, changed, unset, added, removed, reordered], description: 'A field is `set`, `changed` or `unset`. A client, a route, an access point or a rule is `added` or `removed`, and their list may be `reordered`.' }
              before: { description: 'The old value, if any.' }
              after: { description: 'The new value, if any.' }
        agent:
          type: array
          description: 'What a change to the agent record at `path` did: it revoked the certificates, issued a join token, admitted an agent, or accepted a paused update.'
          items: { type: string, enum: [revoked, tokenIssued, admitted, accepted] }
        rollout:
          type: object
          required: [phase]
          additionalProperties: false
          description: 'What the rollout at `path` did. An object''s history includes the steps of the rollouts that delivered it.'
          properties:
            phase: { type: string, enum: [Progressing, Soaking, Paused, RollingBack, Succeeded, RolledBack, Superseded] }
            previousPhase: { type: string, enum: [Progressing, Soaking, Paused, RollingBack, Succeeded, RolledBack, Superseded], description: 'Set if this revision has changed the phase of an existing rollout.' }
            reason: { type: string, description: 'Why the rollout was paused, rolled back or superseded at this revision.' }
            wave: { type: integer, description: 'The wave that the rollout reached or reverted, if any.' }
            clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters that the rollout reached or reverted. Omitted if the caller may read only some of the rollout''s objects.' }
            rollback: { type: boolean, description: 'Whether the change was reverted on these clusters.' }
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
          description: 'The objects that the write would change, limited to those that the caller may read.'
          items:
            type: object
            required: [path, effect]
            additionalProperties: false
            properties:
              path: { type: string }
              effect: { type: string, enum: [created, replaced, deleted] }
        documents:
          type: array
          description: >-
            The documents that contain these objects, as YAML. `before` or `after` is empty if the document does not
            exist at that point.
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
          description: 'The write''s effects on calls. Empty if no call changes.'
          items: { $ref: '#/components/schemas/TrafficChange' }
        needsConfirmation: { $ref: '#/components/schemas/Strings', description: 'The effects that cause the write to be rejected unless it is sent with confirm=true.' }
        notes: { $ref: '#/components/schemas/Strings', description: 'Effects that are not tied to a declared call: other pod ports that open or close, and services whose identity other clusters can''t verify.' }
        drains:
          type: array
          description: 'The open connections that would be closed, because proxies replace their listeners.'
          items:
            type: object
            required: [clusters, text]
            additionalProperties: false
            properties:
              intent: { type: string, description: 'The path of the service. Omitted, like `host`, if all proxies in the clusters are affected.' }
              host: { type: string }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The affected clusters.' }
              text: { type: string, description: 'A one-sentence summary, including the reason.' }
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
              cluster: { type: string, description: 'The cluster, as provider/cluster. If more than three clusters have identical changes, the name of an entry in `clusterGroups`.' }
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
                    patch: { type: object, description: 'A JSON merge patch (RFC 7396). Once a preview exceeds 512 KiB, patches are omitted, added objects contain only their names, and the response includes a warning.' }
              removed: { type: array, items: { $ref: '#/components/schemas/ObjectRef' } }
              delivery:
                type: object
                description: 'Present if the cluster''s delivery channel would change.'
                required: [from, to]
                additionalProperties: false
                properties:
                  from: { type: string }
                  to: { type: string }
        warnings: { $ref: '#/components/schemas/Strings', description: 'The warnings that the write would return.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
    ClusterGroups:
      type: array
      description: >-
        Named groups of clusters. If the same information applies to many clusters, the response uses a group's name
        instead of listing the clusters.
      items:
        type: object
        required: [name, description, clusters]
        additionalProperties: false
        properties:
          name:
            type: string
            description: >-
              The name that other fields use for the group. It is unique within the response, and is never a cluster's
              name. It is a label selector, such as `tier=shop`, if the selector matches exactly these clusters.
              Otherwise it ends with a number, as in `tier=shop#1` or `group#1`.
          description: { type: string, description: 'The text to show for the group, such as "300 clusters with tier=shop".' }
          clusters: { $ref: '#/components/schemas/Strings', description: 'The group''s clusters, each as provider/cluster.' }
    Traffic:
      type: object
      required: [nodes, calls]
      additionalProperties: false
      properties:
        nodes: { type: array, items: { $ref: '#/components/schemas/TrafficNode' } }
        note: { type: string, description: 'Explains which configuration the graph shows. Omitted if the clusters have acknowledged the current configuration.' }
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
              from: { type: string, description: 'The ID of the calling node.' }
              identity: { type: string, description: 'The identity of the callers: namespace/account, or namespace/* for any service account.' }
              to: { type: string, description: 'The ID of the called node.' }
              host: { type: string, description: 'The host name that callers use. For per-cluster names, it starts with {cluster}.{provider}.' }
              port: { type: integer }
              protocol: { type: string }
              intent: { type: string, description: 'The path of the intent that describes the service.' }
              ways:
                type: array
                description: >-
                  How the calls are routed, secured and authorized. There are several entries if this differs between
                  the callers' clusters.
                items: { $ref: '#/components/schemas/TrafficWay' }
    TrafficNode:
      type: object
      required: [id, kind, name]
      additionalProperties: false
      properties:
        id: { type: string }
        kind:
          type: string
          enum: [app, anyApp, plaintext, outside, gateway, host]
          description: >-
            The node's type. `app`: an app in a group. `anyApp`: all apps that are not declared as clients. `plaintext`:
            workloads without a sidecar. `outside`: callers outside the mesh. `gateway`: the ingress gateways, as a
            client with `ingressGateway`. `host`: an external service.
        name: { type: string }
        group: { type: string, description: 'The path of the app''s group.' }
        clusters: { $ref: '#/components/schemas/Strings', description: 'The clusters on which the app makes or serves calls, or the name of an entry in `clusterGroups`. The graph of one cluster omits the clusters that serve calls only after a failover.' }
    TrafficWay:
      type: object
      required: [clusters, possible, summary]
      additionalProperties: false
      properties:
        clusters: { $ref: '#/components/schemas/Strings', description: 'The callers'' clusters, or the name of an entry in `clusterGroups`.' }
        possible: { type: boolean, description: 'Whether the configuration lets any call succeed. See `outcomes` for whether calls really do.' }
        outcomes:
          type: array
          description: >-
            The outcomes that /v2/why returns without a method and a path, the worst first. Each of the callers' clusters
            appears in one outcome. A message may name one of several equivalent clusters. The verdict is unknown for
            clusters that were not evaluated, and for possible calls that /v2/why can't explain, such as calls from
            outside the mesh.
          items:
            type: object
            required: [clusters, verdict, message]
            additionalProperties: false
            properties:
              clusters: { $ref: '#/components/schemas/Strings', description: 'The callers'' clusters, or the name of an entry in `clusterGroups`.' }
              verdict: { $ref: '#/components/schemas/Verdict' }
              cause: { $ref: '#/components/schemas/Cause' }
              message: { type: string, description: 'A human-readable explanation.' }
              decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
              fix: { type: string, description: 'A suggested command or edit.' }
        summary: { $ref: '#/components/schemas/Strings', description: 'A human-readable summary of the other fields, such as "GET /items is allowed".' }
        problems: { $ref: '#/components/schemas/Strings', description: 'Why calls are not possible.' }
        access:
          type: array
          description: >-
            The callers' permissions. There are several entries if the permissions differ between the serving clusters.
          items:
            type: object
            required: [allow]
            additionalProperties: false
            properties:
              clusters: { $ref: '#/components/schemas/Strings', description: 'The serving clusters, named as in `routes[].shares[].clusters`.' }
              allow: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
              deny: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
              audit:
                type: object
                required: [allow]
                additionalProperties: false
                description: >-
                  The permissions that dry-run policies, such as those from `authorization: audit`, would grant if they
                  were enforced. Omitted if they would refuse no call.
                properties:
                  allow: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
                  deny: { type: array, items: { $ref: '#/components/schemas/TrafficPermission' } }
        routes:
          type: array
          description: 'Where the calls go. The first matching route applies.'
          items:
            type: object
            additionalProperties: false
            properties:
              rule: { type: string, description: 'The path of the route object that applies, if any.' }
              when: { $ref: '#/components/schemas/Strings', description: 'The route''s match conditions. A call must meet at least one.' }
              redirect: { type: boolean }
              byName: { type: boolean, description: 'Whether the caller selects one of the clusters by using a per-cluster name.' }
              shares:
                type: array
                items:
                  type: object
                  required: [weight, clusters, tls]
                  additionalProperties: false
                  properties:
                    weight: { type: integer, description: 'The percentage of the calls.' }
                    version: { $ref: '#/components/schemas/StringMap' }
                    clusters:
                      type: array
                      description: >-
                        The destination clusters in failover order. An element is used only when all instances in the
                        earlier elements have failed. `own` means the caller's own cluster. The name of an entry in
                        `clusterGroups` stands for that group's clusters, except the caller's cluster and the clusters
                        in earlier elements.
                      items: { $ref: '#/components/schemas/Strings' }
                    tls: { type: string, enum: [MUTUAL, SIMPLE, NONE], description: 'The kind of TLS that the mesh originates.' }
                    refused: { type: boolean, description: 'Whether the service refuses this share of the calls although it accepts others, because calls without mutual TLS have no identity.' }
        gateways: { type: array, description: 'The gateways that calls may pass through.', items: { type: string, enum: [eastwest, ingress, egress] } }
        decidedBy: { $ref: '#/components/schemas/Strings', description: 'The policies from IstioResources and generators that change the callers'' access.' }
        notEvaluated: { $ref: '#/components/schemas/TrafficUnevaluated' }
    TrafficUnevaluated:
      type: array
      description: >-
        The objects whose effect on the calls can't be evaluated. The other fields don't take these objects into
        account.
      items:
        type: object
        required: [text]
        additionalProperties: false
        properties:
          intent: { type: string, description: 'The path of the intent that the object comes from, if the caller may read it.' }
          text: { type: string, description: 'The name of the object and its possible effect.' }
    TrafficPermission:
      type: object
      additionalProperties: false
      description: 'Describes the calls that match all of these fields. An empty object matches every call.'
      properties:
        methods: { $ref: '#/components/schemas/Strings' }
        paths: { $ref: '#/components/schemas/Strings' }
        users: { $ref: '#/components/schemas/Strings', description: 'The accepted tokens, by issuer and subject. A call must present one of them.' }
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
        clusters: { $ref: '#/components/schemas/Strings', description: 'The callers'' clusters, or the name of an entry in `clusterGroups`.' }
        identity: { type: string, description: 'The identity of the callers: namespace/account, or namespace/* for any service account.' }
        effect:
          type: string
          enum: [possible, impossible, different, stillPossible, notEvaluated]
          description: >-
            The effect on the calls. `stillPossible` means that the calls succeed even though the intents no longer
            allow them.
        notEvaluated: { $ref: '#/components/schemas/TrafficUnevaluated' }
        aspects: { type: array, description: 'The aspects of the calls that change, if the calls remain possible.', items: { type: string, enum: [access, routes, security] } }
        now: { $ref: '#/components/schemas/Strings', description: 'Statements that are true only after the change.' }
        before: { $ref: '#/components/schemas/Strings', description: 'Statements that were true only before the change, or the reasons why the calls become impossible.' }
        text: { type: string, description: 'A human-readable description of the change.' }
    Verdict:
      type: string
      enum: [allowed, refused, unknown]
      description: 'Whether the call succeeds. The verdict is also `unknown` if some calls are refused and others are not.'
    Cause:
      type: string
      description: 'The reason for a verdict. Omitted for a hop that only forwards the call.'
      enum:
        [Client, Peer, SharedIdentity, Open, Audit, NotAClient, NoMatchingRule, Denied, ClientNotPlaced, ServiceNotPlaced, UnknownName,
         OutOfScope, SidecarScope, NoGateway, NoGatewayRoute, NoEndpoints, Aborted, Redirected, TLSMode, Identity, BypassesWaypoint, Quarantined, RawPolicy,
         Outdated, DependsOnRequest, NeedsToken, Condition, NotEvaluated, UndeclaredHost, NotAcknowledged, UnknownRevision, Unverified, Disconnected, TooManyClusters,
         NoDNSCapture, NoReadyPod, NoKubernetesService, WrongPort, GatewayDown, NoSidecar, DifferentRoots, TrustDomain, ServiceAccount,
         ProxyOutOfSync, ForeignPolicy, ForeignRouting, WrongLabels, CAExpired, ProbeFailed, CallsFailing, Misconfigured]
    Outcome:
      type: object
      required: [verdict, message]
      additionalProperties: false
      properties:
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'A human-readable explanation.' }
        decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
        fix: { type: string, description: 'A suggested command or edit.' }
    Hop:
      type: object
      required: [kind, cluster, verdict, message]
      additionalProperties: false
      properties:
        kind: { type: string, enum: [name, route, gateway, tls, policy], description: 'The stage of the call that this hop describes.' }
        cluster: { type: string, description: 'The cluster whose configuration or facts determine this hop''s verdict.' }
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'A human-readable explanation.' }
        decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
        fix: { type: string, description: 'A suggested command or edit.' }
        probe:
          type: object
          description: 'An agent''s attempt to use the hop. A success proves neither that a policy allows the call nor that the app responds.'
          required: [cluster, result, current, message]
          additionalProperties: false
          properties:
            cluster: { type: string, description: 'The agent''s cluster.' }
            result: { type: string, description: 'Verified or Connected for a success. NoConnection, NoAnswer, Reset, Untrusted or WrongIdentity for a failure.' }
            current: { type: boolean, description: 'Whether the result is at most four minutes old.' }
            message: { type: string, description: 'What was tried, when, and with what result.' }
    Explanation:
      type: object
      required: [client, cluster, host, port, protocol, verdict, message, destinations, clusters]
      additionalProperties: false
      properties:
        client: { type: string, description: 'The app, as PROJECT/GROUP/APP.' }
        identity: { type: string, description: 'The app''s namespace and service account. The service account is * if no intent specifies it.' }
        cluster: { type: string, description: 'The client''s cluster.' }
        service: { type: string, description: 'The path of the service or external service. Omitted for an undeclared host.' }
        host: { type: string, description: 'The host name in the query, or else the global name of the service.' }
        port: { type: integer, description: 'The called port.' }
        protocol: { type: string, description: 'The protocol of the port.' }
        method: { type: string, description: 'The HTTP method, if proxies can see it.' }
        path: { type: string, description: 'The request path, if proxies can see it.' }
        verdict: { $ref: '#/components/schemas/Verdict' }
        cause: { $ref: '#/components/schemas/Cause' }
        message: { type: string, description: 'A human-readable explanation.' }
        decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
        fix: { type: string, description: 'A suggested command or edit.' }
        document: { type: string, description: 'YAML that would allow the call: a `clients` list with one entry to add to the service''s document or to replace in it, or the document of a new external service. It never removes access.' }
        destinations:
          type: array
          description: 'The destinations that the call may reach.'
          items:
            type: object
            required: [hops]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'The serving cluster. Omitted if the call reaches no cluster.' }
              alike: { type: integer, description: 'The number of additional clusters with an equivalent configuration.' }
              version: { type: object, additionalProperties: { type: string }, description: 'The labels of the pods that a route selects.' }
              failover: { type: boolean, description: 'Whether the cluster receives the call only if nearer clusters fail.' }
              hops: { type: array, items: { $ref: '#/components/schemas/Hop' }, description: 'The hops, in order. The list may stop at a hop that refuses the call.' }
        omitted: { type: integer, description: 'The number of additional clusters that the call may reach but that are not listed.' }
        clusters:
          type: array
          description: 'The configuration against which each cluster was evaluated, starting with the client''s cluster.'
          items: { $ref: '#/components/schemas/ClusterEvidence' }
        pending:
          type: object
          description: >-
            The outcome once all clusters have received the stored intents. Omitted if nothing would change.
          required: [verdict, message, hops]
          additionalProperties: false
          properties:
            verdict: { $ref: '#/components/schemas/Verdict' }
            cause: { $ref: '#/components/schemas/Cause' }
            message: { type: string, description: 'A human-readable explanation.' }
            decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
            fix: { type: string, description: 'A suggested command or edit.' }
            hops: { type: array, items: { $ref: '#/components/schemas/Hop' }, description: 'The hops that change.' }
        notes: { $ref: '#/components/schemas/Strings', description: 'Assumptions and limitations that apply to this explanation.' }
    ClusterEvidence:
      type: object
      required: [cluster, revision, current, health]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        revision: { type: integer, description: 'The revision that the cluster has acknowledged, or 0.' }
        receivedRevision: { type: integer, description: 'The latest revision that the cluster has received, if that revision is not verified. The cluster may use any revision from `revision` to this one.' }
        current: { type: boolean, description: 'Whether the cluster has its current configuration.' }
        message: { type: string, description: 'Why the cluster''s configuration is unknown. In that case, the cluster is evaluated against the latest intents.' }
        health: { $ref: '#/components/schemas/HealthCondition' }
    AppCalls:
      type: object
      required: [app, cluster, verdict, calls, failedCalls, clusters]
      additionalProperties: false
      properties:
        notes: { $ref: '#/components/schemas/Strings', description: 'With `at`, what the answer is based on.' }
        app: { type: string, description: 'The app, as PROJECT/GROUP/APP.' }
        cluster: { type: string, description: 'The app''s cluster.' }
        verdict: { $ref: '#/components/schemas/Verdict', description: 'The worst verdict of the app''s declared calls and recently failed calls. A call that is limited to some requests counts as allowed. Unknown if there are no such calls.' }
        calls:
          type: array
          description: 'The calls that the intents declare, the worst first.'
          items:
            type: object
            required: [service, host, port, verdict, message]
            additionalProperties: false
            properties:
              service: { type: string, description: 'The path of the service or external service.' }
              host: { type: string, description: 'The global name of the service, or the host outside the mesh.' }
              port: { type: integer, description: 'The called port.' }
              verdict: { $ref: '#/components/schemas/Verdict' }
              cause: { $ref: '#/components/schemas/Cause' }
              message: { type: string, description: 'A human-readable explanation.' }
              decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
              fix: { type: string, description: 'A suggested command or edit.' }
              pending: { $ref: '#/components/schemas/Outcome', description: 'The outcome after the pending changes, if it differs.' }
        failedCalls: { type: array, items: { $ref: '#/components/schemas/FailedCall' }, description: 'The calls from and to the app that proxies have reported, most severe first. An empty list does not prove that no call fails.' }
        reporting: { type: string, enum: [Current, Stale, 'Off'], description: 'Whether the app''s cluster reports failed calls. Stale means that its agent is offline.' }
        clusters: { type: array, items: { $ref: '#/components/schemas/ClusterEvidence' }, description: 'The evaluated clusters, starting with the app''s cluster.' }
    AuditedCalls:
      type: object
      required: [calls, current, stale, 'off']
      additionalProperties: false
      properties:
        calls:
          type: array
          description: 'An entry for each caller and port, at most 1,000. The calls that most clusters report come first.'
          items:
            type: object
            required: [app, podPort, clusters]
            additionalProperties: false
            properties:
              app: { type: string, description: 'The called app.' }
              podPort: { type: integer, description: 'The called port of the app''s pods.' }
              namespace: { type: string, description: 'The caller''s namespace. Omitted for callers without an identity.' }
              serviceAccount: { type: string, description: 'The caller''s service account. Omitted for callers without an identity.' }
              clusters: { type: integer, description: 'The number of clusters that have reported such calls.' }
        omitted: { type: integer, description: 'The number of entries beyond the limit.' }
        current: { type: integer, description: 'The number of clusters that run an audited service of the group, and report calls.' }
        stale: { type: integer, description: 'The number of such clusters whose agent is offline, so that recent calls are missing.' }
        'off': { type: integer, description: 'The number of clusters that run an audited service of the group, but report no calls or may have ambient pods.' }
    Callers:
      type: object
      required: [service, host, callers]
      additionalProperties: false
      properties:
        notes: { $ref: '#/components/schemas/Strings', description: 'With `at`, what the answer is based on.' }
        service: { type: string, description: 'The path of the service or external service.' }
        host: { type: string, description: 'The host name in the query, or else the global name of the service.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        callers:
          type: array
          description: 'A row for each app, port and outcome.'
          items:
            type: object
            required: [client, clusters, port, verdict, message]
            additionalProperties: false
            properties:
              client: { type: string, description: 'The app, as PROJECT/GROUP/APP, or * for apps in other namespaces.' }
              identity: { type: string, description: 'The app''s namespace and service account.' }
              clusters: { $ref: '#/components/schemas/Strings', description: 'The app''s clusters, or the name of an entry in `clusterGroups`.' }
              port: { type: integer, description: 'The called port.' }
              verdict: { $ref: '#/components/schemas/Verdict' }
              cause: { $ref: '#/components/schemas/Cause' }
              message: { type: string, description: 'A human-readable explanation.' }
              decidedBy: { type: string, description: 'The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.' }
              fix: { type: string, description: 'A suggested command or edit.' }
              pending: { $ref: '#/components/schemas/Outcome', description: 'The outcome after the pending changes, if it differs.' }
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
      description: >-
        The objects that are generated exclusively from one project's intents, excluding Secrets. They include the objects
        that are delivered only over xDS. This is not a bundle, and can't be installed.
      required: [cluster, project, objects]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        project: { type: string }
        objects: { type: array, items: { $ref: '#/components/schemas/Manifest' } }
    BundleRevision:
      type: object
      required: [revision, at, hash, objects]
      additionalProperties: false
      properties:
        revision: { type: integer, description: 'The revision at which the bundle or another of the cluster''s objects changed.' }
        at: { type: string, format: date-time }
        hash: { type: string, description: 'The ETag of the bundle''s JSON representation from this revision on.' }
        objects: { type: integer, description: 'The number of objects in the bundle.' }
    BundleReport:
      type: object
      required: [revision, hash]
      additionalProperties: false
      properties:
        revision: { type: integer, minimum: 0, description: 'The Meshwright-Revision of the bundle.' }
        hash: { type: string, maxLength: 200, description: 'The ETag of the bundle.' }
        objects:
          type: array
          description: 'Per-object results. Objects that are not listed are considered applied.'
          items:
            type: object
            required: [kind, name, state]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              state: { type: string, enum: [Applied, Failed, Deleted] }
              message: { type: string, description: 'Why the object failed.' }
              pending: { type: boolean, description: 'Set together with the state Failed if the object was not refused, but is waiting, for example for a webhook or a waypoint.' }
        repairs: { $ref: '#/components/schemas/Repairs' }
    Repairs:
      type: array
      description: >-
        The objects that were changed or deleted in the cluster during the last day, and then restored. List the newest
        first, because the store keeps only the first ten.
      items:
        type: object
        required: [kind, name, at]
        additionalProperties: false
        properties:
          kind: { type: string }
          namespace: { type: string }
          name: { type: string }
          message: { type: string, description: 'How the object was changed, and by which tool.' }
          at: { type: string, format: date-time, description: 'When the object was repaired, according to the cluster''s clock.' }
    InstallerReport:
      type: object
      required: [state, revision, at, failed, objects]
      additionalProperties: false
      description: 'The latest report from the agent or installer that applies the bundle. Omitted if there has been no report.'
      properties:
        state: { type: string, enum: [Rejected, Pending, InSync], description: 'Pending means that the bundle has changed since the report, that objects are pending, or that `error` is set.' }
        error: { type: string, description: 'Why the agent currently can''t apply any objects.' }
        repairs: { $ref: '#/components/schemas/Repairs' }
        revision: { type: integer, description: 'The store revision of the bundle.' }
        at: { type: string, format: date-time, description: 'When the report was received. If nothing changes, this time is refreshed once an hour.' }
        failed: { type: integer, description: 'The number of objects that could not be applied or deleted.' }
        objects:
          type: array
          description: 'The first of the failed objects, limited to those that the caller may see.'
          items:
            type: object
            required: [kind, name]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              message: { type: string }
              pending: { type: boolean, description: 'Whether the object was not refused, but is waiting, for example for a webhook or a waypoint.' }
    AgentReport:
      type: object
      required: [version, revision, at, istiods, objects, used, unused]
      additionalProperties: false
      description: |
        The latest report from the cluster's agent, which shows the objects that the cluster's istiods actually use. An
        acknowledgment from istiod is not sufficient, because istiod also acknowledges objects that it drops. Omitted if
        the cluster has no agent.
      properties:
        version: { type: string, description: 'The version of the agent.' }
        refusal: { type: string, description: 'Why the hub refuses the agent''s stream even though the agent''s certificate is valid.' }
        clockSkewSeconds: { type: integer, description: 'The agent''s clock minus the hub''s clock, in seconds, with a resolution of one minute.' }
        onlyRelays: { type: boolean, description: 'Whether the agent only relays xDS, because it has no permissions to apply objects in the cluster''s API server.' }
        revision: { type: integer, description: 'The store revision of the configuration that the report is about.' }
        at: { type: string, format: date-time, description: 'When the report was received. If nothing changes, this time is refreshed once an hour. Changed proxy counts refresh it at most once a minute.' }
        istiods:
          type: array
          description: 'The istiods that the agent was able to query.'
          items:
            type: object
            required: [name, version, proxies, syncedProxies]
            additionalProperties: false
            properties:
              name: { type: string }
              version: { type: string, description: 'The istiod''s release.' }
              proxies: { type: integer, description: 'The number of proxies that are connected to this istiod.' }
              syncedProxies: { type: integer, description: 'The number of connected proxies that have this istiod''s latest configuration.' }
        objects: { type: integer, description: 'The number of objects that were sent to the istiods.' }
        used: { type: integer, description: 'The number of objects that all istiods use unchanged. It is 0 if the agent could not query any istiod.' }
        unused:
          type: array
          description: 'The first twenty objects that are not used as sent, limited to those that the caller may see.'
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
                  Dropped: istiod ignores all or part of the object. Shadowed: istiod uses an object with the same name
                  from another source, such as the cluster's API server.
              message: { type: string, description: 'The reason, and the fix.' }
        extraneous: { type: integer, description: 'The number of extraneous objects: Meshwright objects that an istiod has, but that are not in the cluster''s configuration.' }
        extraneousObjects:
          type: array
          description: 'The first twenty extraneous objects, if the caller may read the bundle.'
          items:
            type: object
            required: [kind, name]
            additionalProperties: false
            properties:
              kind: { type: string }
              namespace: { type: string }
              name: { type: string }
              message: { type: string, description: 'Where the object comes from, and how to fix it.' }
        dataPlane: { type: string, enum: [sidecar, ambient, mixed], description: 'Whether sidecars, ztunnels or both are connected to the istiods.' }
        pauseReason: { type: string, description: 'Why the agent has paused updates and keeps an older configuration. Omitted if the agent has the current configuration.' }
        pausedUpdate:
          type: object
          description: 'The effect of the update that the agent has paused until an admin accepts it.'
          required: [timeline, created, replaced, deleted, objects]
          additionalProperties: false
          properties:
            timeline: { type: string, description: 'The timeline of the store that sent the update.' }
            created: { type: integer, description: 'The number of objects that the update would create.' }
            replaced: { type: integer }
            deleted: { type: integer }
            quarantinedDomains:
              type: array
              items: { type: string }
              description: >-
                The first twenty trust domains whose quarantine the agent knows of, but this store has lost. Omitted unless
                the caller may read the whole bundle.
            admitted: { type: integer, description: 'The number of identities that the update would admit, and that the cluster now refuses.' }
            identities:
              type: array
              items: { type: string }
              description: >-
                The first twenty of those identities: principals, CIDRs, or * for any caller. Omitted unless the caller may
                read the whole bundle.
            objects:
              type: array
              description: >-
                The first twenty affected objects, if the caller may read the whole bundle. Authorization policies are
                listed first.
              items:
                type: object
                required: [effect, kind, name]
                additionalProperties: false
                properties:
                  effect: { type: string, enum: [created, replaced, deleted] }
                  kind: { type: string }
                  namespace: { type: string }
                  name: { type: string }
        ackError: { type: string, description: 'Why the istiods have not acknowledged the configuration to the agent. Omitted if they have acknowledged it.' }
        readError: { type: string, description: 'Why the agent could not query an istiod for the objects that it uses. Omitted if all queries succeeded, or if the agent is not configured to query istiod.' }
    Event:
      type: object
      required: [revision, path, type]
      additionalProperties: false
      properties:
        revision: { type: integer }
        path: { type: string }
        type: { type: string, enum: [PUT, DELETE] }
        object: { type: object, description: 'The metadata and the document''s spec after the change, if the object still exists.' }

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
        type: { type: string, description: 'The resource type, as group/Kind.' }
        state:
          type: string
          enum: [Rejected, Unverified, Pending, Sent, InSync]
          description: >-
            The state of the current version, with the same meaning as in an intent's status. Omitted in the
            per-connection list of types.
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
      description: >-
        Whether a cluster has its configuration, or the part of the configuration that belongs to an intent or a
        rollout.
      properties:
        state:
          type: string
          enum: [Quarantined, Rejected, Unverified, Incomplete, Pending, Sent, Disconnected, NeverSeen, Unknown, InSync, Planned, Retired]
          description: |
            - Quarantined: an admin has quarantined the cluster.
            - Rejected: the cluster rejects or ignores part of the configuration.
            - Unverified: there is no evidence that istiod has received the configuration from the agent, or that the
              bundle was applied.
            - Incomplete: part of the configuration could not be generated.
            - Pending: the cluster has not acknowledged the configuration yet.
            - Sent: the hub has sent the configuration, but the cluster has not acknowledged it yet.
            - Disconnected: the cluster is not connected.
            - NeverSeen: the cluster has never connected.
            - Unknown: this node has not built the configuration yet, or the history no longer has the information.
            - InSync: the cluster has acknowledged the configuration.
            - Planned: the cluster is marked as planned, and is not connected.
            - Retired: an admin has retired the cluster.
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
            - Degraded: calls fail, or bypass a policy.
            - Progressing: pods are starting, or proxies are receiving a change.
            - Unknown: facts are missing or stale, or the hub can't evaluate an object that applies.
            - Healthy: all checks pass.
        reason: { type: string, description: 'The checks that cause the state, separated by commas.' }
        message: { type: string, description: "A summary of these checks. The cluster's diagnosis has the details." }
    Connectivity: { type: string, enum: [Connected, Disconnected, NeverSeen] }
    Lag:
      type: object
      required: [types]
      additionalProperties: false
      properties:
        types: { type: integer, description: 'The number of resource types whose current version has not been acknowledged. A bundle that the installer has not fully applied counts as one type.' }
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
      description: >-
        The members that did not respond. The status of the clusters that are connected to these members may be
        incomplete.
    ClusterFinding:
      type: object
      required: [level, check, message, intent]
      additionalProperties: false
      properties:
        level:
          type: string
          enum: [Error, Progressing, Unknown, Warning, Info]
          description: >-
            Error: calls fail, or bypass a policy. Unknown: a fact is missing or stale. Warning: calls may fail later,
            or take a longer path. Progressing: the condition should resolve by itself. Info: the condition is normal,
            such as an app without pods.
        check: { type: string, description: 'The name of the check, such as DNSCapture.' }
        message: { type: string }
        fix: { type: string }
        intent: { type: string, description: 'The path of the intent or cluster record that the finding affects.' }
    FailedCall:
      type: object
      description: 'A kind of call that the proxies of one app or gateway have reported as failed, refused or audited. Both ends may report the same calls.'
      required: [cluster, reason, level, message, count, firstSeen, lastSeen]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster of the proxies that reported the calls.' }
        reporter: { type: string, description: 'Their app, as PROJECT/GROUP/APP. Omitted for a gateway.' }
        incoming: { type: boolean, description: 'Whether the reporter is the callee.' }
        client: { type: string, description: 'The calling app, as PROJECT/GROUP/APP, if it is known.' }
        identity: { type: string, description: 'The SPIFFE ID of the latest incoming call, without the scheme.' }
        source: { type: string, description: 'The origin of an incoming call that has no identity.' }
        service: { type: string, description: 'The path of the called service, if it is known.' }
        host: { type: string, description: 'The destination of an outgoing call, if the proxy knows the name.' }
        port: { type: integer }
        podPort: { type: integer, description: 'The port of the pod at which an incoming call arrived.' }
        method: { type: string }
        path: { type: string, description: 'The first two segments of the request path. An asterisk replaces an ID, and any further segments.' }
        reason: { type: string, description: 'Denied, Audited, Plaintext, Handshake, NoEndpoint, NoConnection, NoRoute, Reset, Timeout, Overflow or Other.' }
        level: { type: string, enum: [Error, Progressing, Unknown, Warning, Info], description: 'Info unless the intents allow the call and it has failed recently.' }
        message: { type: string }
        fix: { type: string }
        count: { type: integer, description: 'The number of records. A proxy may send several for one call. Refreshed every 15 minutes.' }
        firstSeen: { type: string, format: date-time }
        lastSeen: { type: string, format: date-time, description: 'Refreshed every 15 minutes.' }
    Diagnosis:
      type: object
      required: [cluster, sync, health, findings]
      additionalProperties: false
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        reportedAt: { type: string, format: date-time, description: 'When the agent last reported the facts. If nothing changes, this time is refreshed once an hour.' }
        findings: { type: array, items: { $ref: '#/components/schemas/ClusterFinding' }, description: 'The findings, most severe first.' }
        hidden: { type: integer, description: 'The number of findings about intents that the caller may not read.' }
        failedCalls: { type: array, items: { $ref: '#/components/schemas/FailedCall' }, description: 'The calls that proxies have reported, most severe first. Includes only the records of apps that the caller may read.' }
        facts:
          type: object
          description: >-
            The agent's observations. Present only for callers who may read the cluster's bundle. Fields that are false
            or empty are omitted.
          properties:
            meshes: { type: array, items: { type: object }, description: 'Each istiod''s release and mesh configuration, without duplicates.' }
            kubernetes: { type: object, description: 'The istiod pods, the root certificates'' SHA-256 fingerprints, the Kubernetes nodes'' localities, and the namespaces, pods and Services that the intents refer to.' }
            errors: { type: array, items: { type: string }, description: 'Why some facts are missing.' }
            probes: { type: array, items: { type: object }, description: 'The results of the agent''s probes of east-west gateways.' }
            failedCalls: { type: array, items: { type: object }, description: 'The agent''s summary of the calls that proxies have reported.' }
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
              clusters: { type: array, items: { type: string }, description: 'The affected clusters, each as provider/cluster or as the name of an entry in `clusterGroups`.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        leftOut: { type: integer, description: 'The number of clusters that were skipped because there are too many objects. Analyze these clusters individually.' }
    ClusterStatus:
      type: object
      required: [cluster, sync, health, revision, delivery, connectivity, connections, types, lag, problems, warnings]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        revision: { type: integer, description: 'The store revision at which the cluster''s configuration last changed, or the revision at which the node started, whichever is later.' }
        delivery: { type: string, enum: [xds, bundle, both] }
        connectivity: { $ref: '#/components/schemas/Connectivity' }
        since: { type: string, format: date-time }
        viaAgent: { type: boolean, description: 'Whether an agent is connected. If so, the acknowledgments in `types` come from the agent, and `agent` shows the state of istiod.' }
        awaitsFacts: { type: boolean, description: 'Whether an agent has connected, but has not reported its facts since. The health is `Unknown` until it does.' }
        establishedAgents: { type: integer, description: 'The number of agent connections that have lasted for at least three minutes. A cluster runs one agent, so a higher number makes the cluster `Degraded`.' }
        connections:
          type: array
          items:
            type: object
            required: [since, types]
            description: 'An open connection. The identity is self-reported by the client.'
            properties:
              member: { type: string, description: 'The address of the node that the client is connected to, as shown in the list of members.' }
              acknowledgedRevision: { type: integer, description: 'The revision of the last configuration that this istiod fully acknowledged.' }
              since: { type: string, format: date-time }
              types: { type: array, items: { $ref: '#/components/schemas/TypeStatus' } }
        types: { type: array, items: { $ref: '#/components/schemas/TypeStatus' } }
        installer: { $ref: '#/components/schemas/InstallerReport' }
        agent: { $ref: '#/components/schemas/AgentReport' }
        refusals:
          type: array
          description: >-
            The xDS connections that the hub has refused since the cluster was last connected. The list has the latest
            attempt for each reason, with verified clients first. Refused connections never change the cluster's state,
            and the list is cleared when the node restarts.
          items:
            type: object
            required: [at, reason, address, verified]
            additionalProperties: false
            properties:
              at: { type: string, format: date-time }
              reason: { type: string, description: 'Why the connection was refused, and what to do.' }
              address: { type: string, description: 'The address of the client.' }
              member: { type: string, description: 'The node that refused the connection.' }
              verified: { type: boolean, description: 'Whether the client presented one of the cluster''s credentials. If not, the client could be anyone.' }
        joinRequests: { type: array, items: { $ref: '#/components/schemas/JoinRequest' }, description: 'The cluster''s agents that the hub has not allowed to join.' }
        ignoredFields: { type: array, items: { type: string }, description: 'The fields that were ignored in the installer''s last write of the cluster record, and whose stored value still differs from the installer''s.' }
        pending:
          type: object
          required: [acknowledgedRevision]
          additionalProperties: false
          description: >-
            The changes between the last configuration that the cluster acknowledged and its current configuration.
            Omitted if there are none.
          properties:
            acknowledgedRevision: { type: integer, description: 'The revision of the last configuration that the cluster acknowledged, or 0 if it has acknowledged none.' }
            message: { type: string, description: 'Why the changes are unknown.' }
            intents: { $ref: '#/components/schemas/Strings', description: 'The paths of the intents whose objects have changed, limited to those that the caller may see. Changes to clients and routes are listed under their service.' }
            calls: { type: array, items: { $ref: '#/components/schemas/TrafficChange' }, description: 'How the pending changes affect calls from and to the cluster.' }
            tooManyCalls: { type: boolean, description: 'Whether `calls` is omitted because there are too many calls to compare.' }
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
          description: 'The findings from the facts that the cluster''s agent reports, as in the cluster''s diagnosis.'
        dnsNames:
          type: array
          items: { $ref: '#/components/schemas/DNSNameStatus' }
          description: 'The external names that resolve to the cluster, if the hub publishes them itself. Limited to one page.'
    IntentStatus:
      type: object
      required: [path, revision, clusters, warnings]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        path: { type: string }
        revision: { type: integer }
        message: { type: string, description: 'Why the intent produces no configuration for any cluster, or for any of the callers'' clusters.' }
        deleted:
          type: object
          required: [revision, at]
          additionalProperties: false
          description: >-
            Present if the intent was deleted. The status then lists only the clusters on which the intent is still in
            effect.
          properties:
            revision: { type: integer }
            at: { type: string, format: date-time }
            by: { type: string }
        sameService:
          type: array
          items: { type: string }
          description: >-
            The paths of the other services that describe the same Kubernetes Service. Objects that these services share
            are generated from all of them.
        clusters:
          type: array
          items:
            type: object
            required: [cluster, sync, health, objects, problems]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'The cluster, as provider/cluster, or the name of an entry in `clusterGroups`.' }
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              findings: { type: array, items: { $ref: '#/components/schemas/ClusterFinding' }, description: 'The findings that affect the intent. Omitted for a group of clusters.' }
              offline: { type: boolean, description: 'Whether the cluster is Disconnected or NeverSeen. Set only with skipOffline=true.' }
              stillInEffect:
                type: array
                description: >-
                  The intent's former objects that are still in effect, because the cluster has not acknowledged their
                  removal.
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
          description: >-
            The external names of the services at or below the path, if the hub publishes them itself. Limited to one
            page.
    DNSNameStatus:
      type: object
      required: [name, records, state]
      additionalProperties: false
      description: 'The state of an external name on a name server that the hub updates directly (RFC 2136).'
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
            Published: the name server has the records. Pending: the update is in progress, or the name server is
            unreachable. Failed: the name server rejects the records, or someone else has created records with this
            name.
        message: { type: string, description: 'The problem, and how to fix it.' }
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
            store: { type: string, description: 'The ID of the store that the backup was taken from.' }
            revision: { type: integer, description: 'The revision of the backup.' }
        created: { type: integer, description: 'The number of objects that were created, because they existed only in the backup.' }
        replaced: { type: integer, description: 'The number of objects that were replaced, because they differed from the backup.' }
        deleted: { type: integer, description: 'The number of objects that were deleted, because they were not in the backup.' }
        warnings: { $ref: '#/components/schemas/Strings' }
        needsConfirmation: { $ref: '#/components/schemas/Strings', description: 'In a dry run, the effects that cause the restore to be rejected unless it is sent with confirm=true.' }
    ApplySetList:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: { type: array, items: { $ref: '#/components/schemas/ApplySet' } }
    ApplySet:
      type: object
      required: [name, revision, state, documents, drifted, pendingDeletions, clusters, health, attention]
      additionalProperties: false
      properties:
        name: { type: string }
        revision: { type: integer, description: 'The store''s revision at the time of the response.' }
        state:
          type: string
          enum: [RolledBack, Paused, RollingOut, Drifted, Failed, Degraded, Progressing, Ready]
          description: |
            The first of these that applies:
            - RolledBack: the rollout of the last apply was aborted.
            - Paused: a rollout of the documents waits for someone to resume or abort it.
            - RollingOut: a rollout is delivering the documents.
            - Drifted: documents were changed by other means since the last apply.
            - Failed: a cluster has rejected objects, or they could not be generated.
            - Degraded: a connected cluster is degraded.
            - Progressing: a connected cluster is not ready, or no cluster has the documents yet.
            - Ready: all connected clusters are ready. Offline clusters don't hold the set back.
        message: { type: string, description: 'The reason for the state.' }
        documents: { type: integer, description: 'The number of documents in the set.' }
        lastApply:
          type: object
          description: >-
            The last apply that changed something or had an Idempotency-Key. Omitted if the documents were restored or
            labeled by other means.
          required: [revision, at]
          additionalProperties: false
          properties:
            revision: { type: integer }
            at: { type: string, format: date-time }
            by: { type: string }
            message: { type: string }
            idempotencyKey: { type: string }
        rollout:
          type: object
          description: 'An active rollout of the documents, or the aborted rollout of the last apply.'
          required: [name, phase]
          additionalProperties: false
          properties:
            name: { type: string }
            phase: { type: string }
        drifted:
          type: array
          description: 'The documents that were changed by other means since the last apply, at most 100 for each project.'
          items:
            type: object
            required: [path, effect]
            additionalProperties: false
            properties:
              path: { type: string }
              effect: { type: string, enum: [created, replaced, deleted] }
        pendingDeletions: { $ref: '#/components/schemas/Strings', description: 'The paths of the pruned documents that are still in effect on some cluster.' }
        clusters:
          type: object
          description: 'The clusters that the set affects, or on which its pruned documents are in effect.'
          required: [total, inSync, offline, needsAttention]
          additionalProperties: false
          properties:
            total: { type: integer }
            inSync: { type: integer }
            offline: { type: integer, description: 'The number of clusters that are neither connected nor in sync.' }
            needsAttention: { type: integer, description: 'The number of clusters that are not ready, including the offline clusters.' }
        health: { type: string, enum: [Degraded, Progressing, Unknown, Healthy], description: 'The worst health among the connected clusters.' }
        attention:
          type: array
          description: 'At most 20 of the clusters that are not ready, connected clusters first.'
          items:
            type: object
            required: [cluster, document, sync, health]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'The cluster, as PROVIDER/CLUSTER.' }
              document: { type: string, description: 'The path of a document that is not ready on the cluster.' }
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              offline: { type: boolean }
    FleetStatus:
      type: object
      required: [member, revision, builtRevision, objects, clusters, needsAttention]
      additionalProperties: false
      properties:
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
        member: { type: string, description: 'The address of the responding node, as shown in the list of members.' }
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
            behind: { type: integer, description: 'The number of clusters that lag behind, regardless of their state.' }
            withProblems: { type: integer }
            needsAttention: { type: integer, description: 'The number of clusters that are not InSync, or are Degraded.' }
            sync: { type: object, additionalProperties: { type: integer }, description: 'The number of clusters in each sync state.' }
            health: { type: object, additionalProperties: { type: integer }, description: 'The number of clusters in each health state.' }
            unknown:
              type: integer
              description: >-
                The number of clusters whose configuration this node has not built yet, because the node has just
                started or the clusters are new. They are not counted in `behind` or `withProblems`.
        needsAttention:
          type: array
          description: 'The first clusters that need attention, sorted by severity and then by name.'
          items:
            type: object
            required: [cluster, sync, health, lag]
            additionalProperties: false
            properties:
              cluster: { type: string, description: 'The cluster, as provider/cluster, or the name of an entry in `clusterGroups`.' }
              sync: { $ref: '#/components/schemas/SyncCondition' }
              health: { $ref: '#/components/schemas/HealthCondition' }
              lag: { $ref: '#/components/schemas/Lag', description: 'For a group of clusters, the largest lag of any cluster in the group.' }
        clusterGroups: { $ref: '#/components/schemas/ClusterGroups' }
        oldestUnacknowledgedRevision: { type: integer }
        orchestrators:
          type: array
          description: 'The state of the responding node''s readiness notifications to each configured orchestrator.'
          items: { $ref: '#/components/schemas/OrchestratorReport' }
    FleetEvent:
      type: object
      required: [revision, clusters]
      additionalProperties: false
      properties:
        revision: { type: integer, description: 'The revision of the store.' }
        all: { type: boolean, description: 'Whether this event lists all clusters. If so, any cluster that is not listed no longer exists.' }
        clusters: { type: array, items: { $ref: '#/components/schemas/ClusterState' }, description: 'The clusters whose state has changed.' }
        removed: { type: array, items: { type: string }, description: 'The clusters that no longer exist, as provider/cluster.' }
        silentMembers: { $ref: '#/components/schemas/SilentMembers' }
    ClusterState:
      type: object
      required: [cluster, sync, health]
      additionalProperties: false
      description: 'A summary of a cluster''s state. See the cluster''s status for details.'
      properties:
        cluster: { type: string, description: 'The cluster, as provider/cluster.' }
        sync: { $ref: '#/components/schemas/SyncCondition' }
        health: { $ref: '#/components/schemas/HealthCondition' }
        since: { type: string, format: date-time, description: 'When the cluster last connected or disconnected.' }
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
        issuer: { type: string, description: 'The provider''s URL. The endpoints are listed in its discovery document.' }
        clientId: { type: string, description: 'The ID of a public client, which has no secret.' }
        scopes: { type: array, items: { type: string }, description: 'The scopes to request, if the provider supports them.' }
    Caller:
      type: object
      required: [roles]
      additionalProperties: false
      properties:
        name: { type: string, description: 'The caller''s name. Omitted if authentication is disabled.' }
        groups: { type: array, items: { type: string }, description: 'The caller''s groups, in the form that role bindings use.' }
        roles:
          type: array
          items:
            type: object
            required: [role]
            additionalProperties: false
            properties:
              role: { type: string, enum: [viewer, editor, installer, cluster, admin] }
              project: { type: string, description: 'The project that the role is for, or * for all.' }
              cluster: { type: string, description: 'The cluster that the role is for, as provider/cluster.' }
        expiresAt: { type: string, format: date-time, description: 'When the credential expires.' }
    OrchestratorReport:
      type: object
      required: [name, taken]
      additionalProperties: false
      properties:
        name: { type: string, description: 'The URL of the orchestrator, or of the registration at EMCO.' }
        event: { type: string, enum: [ready, stopping], description: 'The last event that the node reported. Omitted until the node is ready.' }
        taken: { type: boolean, description: 'Whether the orchestrator accepted the event.' }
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
          description: 'All errors that were found in the request.'
          items:
            type: object
            required: [field, message]
            additionalProperties: false
            properties:
              field: { type: string, description: 'The JSON pointer of the field in the body, a field path such as spec.clients[0].allow in a document, or ?name for a query parameter.' }
              file: { type: string, description: 'The name of the file in the multipart form.' }
              line: { type: integer, description: 'The line number in the document stream, starting at 1.' }
              document: { type: integer, description: 'The document''s position in its stream, starting at 1.' }
              message: { type: string }
        outcome: { const: unknown, description: 'Present if the write may or may not have been applied.' }
        requestId: { type: string }
