package response

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Traffic is the call graph: callers, services, and the calls between them. Any list of clusters in the graph
// may include names from ClusterGroups.
type Traffic struct {
	Nodes []TrafficNode `json:"nodes"`
	Calls []Call        `json:"calls"`

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`

	// Note says which configuration the graph shows, if a cluster has not acknowledged its current
	// configuration.
	Note string `json:"note,omitempty"`

	// Drawing is set only on request, and only if the graph is small enough to draw.
	Drawing *SVGElement `json:"drawing,omitempty"`
}

// SVGElement is an element of an SVG drawing. The web console builds its DOM from these, because
// its content security policy forbids parsing markup.
type SVGElement struct {
	Name       string            `json:"name"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Text       string            `json:"text,omitempty"`
	Children   []SVGElement      `json:"children,omitempty"`
}

// NodeKind is the kind of a caller or service.
type NodeKind string

// The kinds of nodes.
const (
	NodeApp       NodeKind = "app"       // an app in a group, including its services
	NodeAnyApp    NodeKind = "anyApp"    // all apps that are not declared as clients of the service that they call
	NodePlaintext NodeKind = "plaintext" // workloads without a sidecar, which have no identity
	NodeOutside   NodeKind = "outside"   // callers outside the mesh
	NodeGateway   NodeKind = "gateway"   // the ingress gateways, if their routes to the service are not from Meshwright
	NodeHost      NodeKind = "host"      // a service outside the mesh
)

// TrafficNode is a caller, a service, or both.
type TrafficNode struct {
	ID       string      `json:"id"`
	Kind     NodeKind    `json:"kind"`
	Name     string      `json:"name"`
	Group    intent.Path `json:"group,omitempty"`    // set for an app
	Clusters []string    `json:"clusters,omitempty"` // where the app calls or is called; in the graph of one cluster, without failover
}

// Title returns the node's name for use in a sentence. An app's title is project/group/app, because the apps and
// groups of different projects often have the same names.
func (n *TrafficNode) Title() string {
	switch n.Kind {
	case NodeApp:
		return n.Group.Project().Name() + "/" + n.Group.Name() + "/" + n.Name
	case NodeOutside:
		return "callers outside the mesh"
	}
	return n.Name
}

// Call describes the calls from one node to a port of another.
type Call struct {
	From     string      `json:"from"`               // a node ID
	Identity string      `json:"identity,omitempty"` // the callers' identity: namespace/account, or namespace/* for any account
	To       string      `json:"to"`
	Host     string      `json:"host"` // the name that callers use; it begins with [AnyInstance] for per-cluster names
	Port     int         `json:"port"`
	Protocol v1.Protocol `json:"protocol"`
	Intent   intent.Path `json:"intent"` // the service or external service that is called
	Ways     []Way       `json:"ways"`   // access and routing, which may vary by the caller's cluster
}

// Way describes access and routing for the callers in a set of clusters.
type Way struct {
	Clusters []string `json:"clusters"`           // the callers' clusters; empty if the caller is not placed on any cluster
	Possible bool     `json:"possible"`           // whether the configuration lets any call succeed; see also Outcomes
	Summary  []string `json:"summary"`            // a readable summary of the other fields, such as "GET /items is allowed"
	Problems []string `json:"problems,omitempty"` // the reasons why calls fail
	Access   []Access `json:"access,omitempty"`   // has several elements if access varies by serving cluster
	Routes   []Route  `json:"routes,omitempty"`   // in the order in which proxies try them
	Gateways []string `json:"gateways,omitempty"` // roles of the gateways that calls may traverse: eastwest, ingress, egress

	// DecidedBy names the policies from Istio resources or generators that change the resulting access.
	DecidedBy []string `json:"decidedBy,omitempty"`
	// NotEvaluated lists the objects with unknown effects, which may make the other fields inaccurate.
	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"`

	// Outcomes says whether the calls really succeed, the worst outcome first. Each of Clusters appears in one
	// outcome.
	Outcomes []ClusterOutcome `json:"outcomes,omitempty"`
}

// A ClusterOutcome is the outcome of an [Explanation] without a method or path, for the callers in some clusters.
type ClusterOutcome struct {
	Clusters []string `json:"clusters"`
	Outcome
}

// Unevaluated is an object whose effect on some calls is not known.
type Unevaluated struct {
	Intent intent.Path `json:"intent,omitempty"` // the intent that supplies the object; omitted if the caller may not read it
	Text   string      `json:"text"`             // names the object and describes its possible effect
}

// Access holds a caller's permissions for a service. Deny takes precedence over Allow.
type Access struct {
	Clusters []string     `json:"clusters,omitempty"` // the serving clusters (see [OwnCluster]); empty means all of them
	Allow    []Permission `json:"allow"`
	Deny     []Permission `json:"deny,omitempty"`
	Audit    *Audit       `json:"audit,omitempty"` // nil unless dry-run policies would refuse some calls
}

// Audit holds the permissions that a caller would have if the dry-run policies were enforced.
type Audit struct {
	Allow []Permission `json:"allow"`
	Deny  []Permission `json:"deny,omitempty"`
}

// Permission matches calls. An empty field matches all calls.
type Permission struct {
	Methods []string       `json:"methods,omitempty"`
	Paths   []string       `json:"paths,omitempty"` // as in an access point
	Users   []string       `json:"users,omitempty"` // issuer/subject; the call's token must match one of them
	When    []v1.Condition `json:"when,omitempty"`  // all conditions must hold
}

// Route is the destination of the calls that match it and no earlier route.
type Route struct {
	Rule     intent.Path `json:"rule,omitempty"` // the route intent that this entry comes from
	When     []string    `json:"when,omitempty"` // a call must match at least one entry
	Redirect bool        `json:"redirect,omitempty"`
	ByName   bool        `json:"byName,omitempty"` // the caller chooses a cluster by using a per-cluster name
	Shares   []Share     `json:"shares,omitempty"`
}

// Share is the portion of a route's calls that goes to one set of instances.
type Share struct {
	Weight   int               `json:"weight"`            // percentage
	Version  map[string]string `json:"version,omitempty"` // labels of the instances
	Clusters [][]string        `json:"clusters"`          // grouped by failover priority; see [OwnCluster]
	TLS      string            `json:"tls"`               // MUTUAL, SIMPLE or NONE
	Refused  bool              `json:"refused,omitempty"` // the service refuses these calls, because they have no identity
}

// AnyInstance is a placeholder for the part of a per-cluster name that selects the cluster.
const AnyInstance = "{cluster}.{provider}."

// OwnCluster is a placeholder for the caller's cluster in a list of serving clusters, so that callers in
// different clusters can share one list. A [ClusterGroup] in such a list stands for its clusters other than the
// caller's. In a [Share], a cluster counts only at the first priority that includes it.
const OwnCluster = "own"

// CallChange is the effect of a write on one caller's calls to one port. Callers in several clusters share one
// CallChange if the effect is the same for all of them.
type CallChange struct {
	From     TrafficNode `json:"from"`
	Identity string      `json:"identity,omitempty"` // as in a [Call]
	To       TrafficNode `json:"to"`
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Clusters []string    `json:"clusters"` // the callers' clusters
	Effect   CallEffect  `json:"effect"`
	Aspects  []Aspect    `json:"aspects"` // what changes about the calls, if they remain possible
	Now      []string    `json:"now"`     // statements that are true only after the change, such as "GET /items is allowed"
	Before   []string    `json:"before"`  // statements that were true only before the change, or why the calls are now impossible
	Text     string      `json:"text"`    // a readable description of the change

	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"` // objects whose effects are not reflected in Now and Before
}

// These reasons appear in [CallChange.Before].
const (
	AppHasLeft     = "the app no longer runs there"
	ServiceHasLeft = "the service no longer runs there"
)

// IsDeparture reports whether the calls end because nothing is left to make or serve them on the callers' clusters.
func (c *CallChange) IsDeparture() bool {
	return slices.Contains(c.Before, AppHasLeft) || slices.Contains(c.Before, ServiceHasLeft)
}

// Drain reports that a write causes proxies to close their open connections to a service, or to all services if
// Intent is empty.
type Drain struct {
	Intent   intent.Path `json:"intent,omitempty"` // the service
	Host     string      `json:"host,omitempty"`
	Clusters []string    `json:"clusters"` // the clusters that run the service, or whose records change
	Text     string      `json:"text"`
}

// CallEffect is the kind of a [CallChange].
type CallEffect string

// The effects of a write on calls.
const (
	BecomesPossible   CallEffect = "possible"
	BecomesImpossible CallEffect = "impossible"
	CallsDiffer       CallEffect = "different"
	StaysPossible     CallEffect = "stillPossible" // the calls remain possible although the intents no longer allow them
	NotEvaluated      CallEffect = "notEvaluated"
)

// Aspect is a property of calls that a write can change.
type Aspect string

// Valid values of [Aspect].
const (
	AspectAccess   Aspect = "access"
	AspectRoutes   Aspect = "routes"
	AspectSecurity Aspect = "security"
)
