package response

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// An Explanation says whether one call succeeds, and why. Each cluster is evaluated using the configuration
// that it has acknowledged.
type Explanation struct {
	Client string `json:"client"` // the app, as project/group/app
	// The app's namespace and service account. The service account is * if no intent specifies it.
	Identity string `json:"identity,omitempty"`
	Cluster  string `json:"cluster"` // the client's cluster; with `callers`, the one whose hops are shown
	// The path of the service or external service. Omitted for an undeclared host.
	Service  intent.Path `json:"service,omitempty"`
	Host     string      `json:"host"`             // the host name in the query, or else the global name of the service
	Port     int         `json:"port"`             // the called port
	Protocol v1.Protocol `json:"protocol"`         // the protocol of the port
	Method   string      `json:"method,omitempty"` // the HTTP method, if proxies can see it
	Path     string      `json:"path,omitempty"`   // the request path, if proxies can see it

	Outcome
	// The client's clusters by their outcome, if the query names no cluster and the client runs on several. The verdict
	// is then allowed or refused only if all of them agree.
	Callers       []CallerAccess `json:"callers,omitempty"`
	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
	// YAML that would allow the call: a `clients` list with one entry to add to the service's document or to replace
	// in it, or the document of a new external service. It never removes access.
	Document string `json:"document,omitempty"`

	Destinations []Destination `json:"destinations"`      // the destinations that the call may reach
	Omitted      int           `json:"omitted,omitempty"` // the number of additional clusters that the call may reach but that are not listed
	// The configuration against which each cluster was evaluated, starting with the client's cluster.
	Clusters []ClusterEvidence `json:"clusters"`
	// The outcome once all clusters have received the stored intents. Omitted if nothing would change.
	Pending *PendingCall `json:"pending,omitempty"`
	Notes   []string     `json:"notes,omitempty"` // assumptions and limitations that apply to this explanation
	// Remarks on the facts that the clusters report, such as which facts are missing.
	FactNotes []string `json:"factNotes,omitempty"`
}

// An Outcome is the verdict on a call or on one of its hops.
type Outcome struct {
	Verdict Verdict `json:"verdict"`
	Cause   Cause   `json:"cause,omitempty"` // omitted for a hop that only forwards the call
	Message string  `json:"message"`         // a human-readable explanation
	// The path of the intent, IstioResource or cluster that determines the verdict, if the caller may read it.
	DecidedBy intent.Path `json:"decidedBy,omitempty"`
	Fix       string      `json:"fix,omitempty"` // a suggested command or edit, in complete sentences
	// The time at which the deciding client's access will end, if the caller may read that client.
	Until intent.Until `json:"until,omitempty"`
	// A description of the only clusters that admit the deciding client, if the caller may read that client.
	AdmittedBy string `json:"admittedBy,omitempty"`
}

// IsPassable reports whether the call is allowed, or whether nothing but its method and path can refuse it.
func (o *Outcome) IsPassable() bool {
	return o.Verdict == VerdictAllowed || (o.Verdict == VerdictUnknown && o.Cause == CauseDependsOnRequest)
}

// Label returns the verdict for display. It is "some requests" if only the method and the path are unknown.
func (o *Outcome) Label() string {
	if o.Verdict == VerdictUnknown && o.IsPassable() {
		return "some requests"
	}
	return string(o.Verdict)
}

// Severity orders outcomes: it is 0 for a passable call, 1 for any other unknown verdict, and 2 for a refused call.
func (o *Outcome) Severity() int {
	switch {
	case o.IsPassable():
		return 0
	case o.Verdict == VerdictRefused:
		return 2
	}
	return 1
}

// A Destination is one path that a call may take.
type Destination struct {
	// The serving cluster. Omitted if the call reaches no cluster.
	Cluster    string            `json:"cluster,omitempty"`
	Alike      int               `json:"alike,omitempty"`    // number of other clusters with an identical configuration
	Version    map[string]string `json:"version,omitempty"`  // pod labels, if a route selects a version
	IsFailover bool              `json:"failover,omitempty"` // whether the cluster receives the call only if nearer clusters fail
	// The hops, in order. The list may stop at a hop that refuses the call.
	Hops []Hop `json:"hops"`
}

// A Hop is one step of a call.
type Hop struct {
	Kind    HopKind `json:"kind"`    // the stage of the call that this hop describes
	Cluster string  `json:"cluster"` // the cluster whose configuration or facts determine the outcome
	Outcome
	// An agent's attempt to use the hop. A success proves neither that a policy allows the call nor that the app
	// responds.
	Probe *Probe `json:"probe,omitempty"`
}

// A Probe is an agent's attempt to use a hop. A success proves neither that a policy allows the call nor that
// the app responds.
type Probe struct {
	Cluster   string             `json:"cluster"` // the agent's cluster
	Result    intent.ProbeResult `json:"result"`
	IsCurrent bool               `json:"current"` // whether the result is at most four minutes old
	Message   string             `json:"message"` // what was tried, when, and with what result
}

// A ClusterEvidence identifies the acknowledged configuration that was used to evaluate a cluster.
type ClusterEvidence struct {
	Cluster  string          `json:"cluster"`  // the cluster, as provider/cluster
	Revision intent.Revision `json:"revision"` // the revision that the cluster has acknowledged, or 0
	// The latest revision that the cluster has received, if that revision is not verified. The cluster may use any
	// revision from `revision` to this one.
	ReceivedRevision intent.Revision `json:"receivedRevision,omitempty"`
	IsCurrent        bool            `json:"current"` // whether the cluster has its current configuration
	// Why the cluster's configuration is unknown. In that case, the cluster is evaluated against the latest intents.
	Message string    `json:"message,omitempty"`
	Health  Condition `json:"health"` // health of the whole cluster; the hops show what affects this call
}

// A PendingCall is the outcome that a call will have once all clusters have received the stored intents and the
// running rollouts.
type PendingCall struct {
	Outcome
	Hops []Hop `json:"hops"` // only the hops that change
}

// Callers lists who may call a service. Each row holds the outcome of an [Explanation] without a method or
// path.
type Callers struct {
	Service       intent.Path    `json:"service"` // the path of the service or external service
	Host          string         `json:"host"`    // the host name in the query, or else the global name of the service
	Callers       []CallerAccess `json:"callers"` // a row for each app, port and outcome
	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
	// The callers that are not apps in the mesh, and so have no row. With `at`, also what the answer is based on.
	Notes []string `json:"notes,omitempty"`
}

// CallerAccess is the outcome of one app's calls from a set of clusters to one port.
type CallerAccess struct {
	Client   string   `json:"client"`             // the app, as project/group/app, or * for apps in other namespaces
	Identity string   `json:"identity,omitempty"` // the app's namespace and service account
	Clusters []string `json:"clusters"`           // the app's clusters, or the name of an entry in `clusterGroups`
	Port     int      `json:"port"`               // the called port
	Outcome
	Pending *Outcome `json:"pending,omitempty"` // the outcome after the pending changes, if it differs
}

// AnyClient stands for the apps in namespaces that contain no declared client.
const AnyClient = "*"

// A Verdict says whether a call succeeds.
type Verdict string

// Valid values of [Verdict].
const (
	VerdictAllowed Verdict = "allowed"
	VerdictRefused Verdict = "refused"
	VerdictUnknown Verdict = "unknown" // also used if only some of the calls are refused
)

// A HopKind names a step of a call.
type HopKind string

// The kinds of hops, in the order in which a call passes them.
const (
	HopName    HopKind = "name"
	HopRoute   HopKind = "route"
	HopGateway HopKind = "gateway"
	HopTLS     HopKind = "tls"
	HopPolicy  HopKind = "policy"
)

// A Cause is the reason for a verdict.
type Cause string

// The causes of allowed calls.
const (
	CauseClient         Cause = "Client"         // the app is a client or declares the external service, and its intents allow the call
	CausePeer           Cause = "Peer"           // the service's pods may call each other
	CauseSharedIdentity Cause = "SharedIdentity" // the app has the same identity as another app that may call
	CauseOpen           Cause = "Open"           // the service does not limit its callers
	CauseAudit          Cause = "Audit"          // the service only logs the calls that it would refuse
)

// The causes of refused calls.
const (
	CauseNotAClient       Cause = "NotAClient"       // no intent declares the app as a client
	CauseNoMatchingRule   Cause = "NoMatchingRule"   // none of the client's rules allows the call
	CauseEnded            Cause = "Ended"            // the client's `until` has passed
	CauseDenied           Cause = "Denied"           // a deny rule matches
	CauseClosedNamespace  Cause = "ClosedNamespace"  // the namespace is closed, and no policy allows any call to the pods
	CauseClientNotPlaced  Cause = "ClientNotPlaced"  // the app has no placement on the calling cluster
	CauseServiceNotPlaced Cause = "ServiceNotPlaced" // the service is not placed on any cluster
	CauseUnknownName      Cause = "UnknownName"      // the client's cluster lacks the service or its port
	CauseUndeclaredPort   Cause = "UndeclaredPort"   // an external host has a virtual address, and no external service declares the port
	CauseOutOfScope       Cause = "OutOfScope"       // no instance is in the service's scope
	CauseNotAdmitted      Cause = "NotAdmitted"      // the client's admittedBy excludes the serving cluster
	CauseSidecarScope     Cause = "SidecarScope"     // the client proxy's Sidecar resource excludes the service
	CauseNoGateway        Cause = "NoGateway"        // a cluster record lacks a gateway or its address
	CauseNoGatewayRoute   Cause = "NoGatewayRoute"   // the gateway lacks the name, port or subset
	CauseNoEndpoints      Cause = "NoEndpoints"      // the route leads to no instance
	CauseAborted          Cause = "Aborted"          // a route injects an error
	CauseRedirected       Cause = "Redirected"       // a route responds with a redirect
	CauseTLSMode          Cause = "TLSMode"          // the two ends disagree on mutual TLS, or the call lacks an identity
	CauseIdentity         Cause = "Identity"         // the client is declared, but its identity is not allowed
	CauseBypassesWaypoint Cause = "BypassesWaypoint" // ambient pods refuse a call that only their waypoint could check
	CauseQuarantined      Cause = "Quarantined"      // one of the clusters is quarantined or retired
)

// Causes that can accompany more than one verdict.
const (
	CauseRawPolicy     Cause = "RawPolicy"     // a policy from an Istio resource or a generator determines the verdict
	CauseForeignPolicy Cause = "ForeignPolicy" // a security policy from another source determines the verdict, or may change it
	CauseOutdated      Cause = "Outdated"      // a cluster lacks a change that reverses the verdict
)

// The causes of unknown verdicts.
const (
	CauseDependsOnRequest Cause = "DependsOnRequest" // the query specifies no method and path
	CauseNeedsToken       Cause = "NeedsToken"       // the verdict depends on the end user's token
	CauseCondition        Cause = "Condition"        // the verdict depends on a header, an address or an unspecified service account
	CauseNotEvaluated     Cause = "NotEvaluated"     // an object with an unknown effect is involved
	CauseUndeclaredHost   Cause = "UndeclaredHost"   // the mesh's outboundTrafficPolicy determines the verdict
	CauseNotAcknowledged  Cause = "NotAcknowledged"  // a cluster has not acknowledged any configuration
	CauseUnknownRevision  Cause = "UnknownRevision"  // a cluster's revision is no longer in the history
	CauseUnverified       Cause = "Unverified"       // a cluster may use any of several revisions, and their verdicts differ
	CauseDisconnected     Cause = "Disconnected"     // the call is between two clusters, and one of them is disconnected from the hub
	CauseDiffersByCluster Cause = "DiffersByCluster" // the client's clusters have different verdicts
	CauseTooManyClusters  Cause = "TooManyClusters"  // the call may reach more cluster classes than one response evaluates
)

// Causes derived from the facts that agents report. The verdict is unknown unless the facts are current and all
// calls fail.
const (
	CauseNoDNSCapture        Cause = "NoDNSCapture"        // the client's pods don't resolve global names
	CauseNoReadyPod          Cause = "NoReadyPod"          // the service has no ready pod
	CauseNoKubernetesService Cause = "NoKubernetesService" // the Service is absent, lacks the port, or selects other pods
	CauseWrongPort           Cause = "WrongPort"           // the Service port's target or protocol differs from the intent
	CauseGatewayDown         Cause = "GatewayDown"         // the east-west gateway lacks a ready pod, its Service or its port, or the waypoint lacks a ready pod
	CauseNoSidecar           Cause = "NoSidecar"           // the pods at one end are not in the mesh, or their ztunnel is not ready
	CauseDifferentRoots      Cause = "DifferentRoots"      // the two meshes don't trust each other's root CA
	CauseTrustDomain         Cause = "TrustDomain"         // a mesh's trust domain differs from its cluster record, or the mesh refuses the client's trust domain
	CauseServiceAccount      Cause = "ServiceAccount"      // the service account of the pods at one end differs from their intent
	CauseProxyOutOfSync      Cause = "ProxyOutOfSync"      // a proxy on the path has not received its configuration, or rejects it
	CauseForeignRouting      Cause = "ForeignRouting"      // a VirtualService, DestinationRule, Sidecar or Gateway from another source changes the call
	CauseWrongLabels         Cause = "WrongLabels"         // the policies and the Service select different pods
	CauseCAExpired           Cause = "CAExpired"           // the mesh CA has expired
	CauseProbeFailed         Cause = "ProbeFailed"         // an agent can't get through the gateway
	CauseCallsFailing        Cause = "CallsFailing"        // proxies report that such calls keep failing
	CauseMisconfigured       Cause = "Misconfigured"       // istiod's cluster domain or root namespace differs from the cluster record
)
