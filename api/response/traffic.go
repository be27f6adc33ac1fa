package response

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Traffic is the call graph: callers, services, and the calls between them. Any list of clusters in the graph
// may include names from ClusterGroups.
type Traffic struct {
	Nodes []TrafficNode `json:"nodes"`
	Calls []Call        `json:"calls"`

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`

	// Explains which calls and which configuration the graph shows. Omitted if the caller may see all calls, and the
	// clusters have acknowledged the current configuration.
	Note string `json:"note,omitempty"`

	// The root element of the SVG drawing. Each element has a name, and may have attributes, text and children. It is
	// present only with drawing=true, and only if the graph is small enough to draw.
	Drawing *SVGElement `json:"drawing,omitempty"`

	// The size of a graph that is too large to draw. It is present only with drawing=true. The calls are then not
	// evaluated, so `nodes` and `calls` are empty.
	TooLarge *GraphSize `json:"tooLarge,omitempty"`
}

// GraphSize is the size of a call graph's drawing.
type GraphSize struct {
	Boxes  int `json:"boxes"`  // the number of nodes
	Arrows int `json:"arrows"` // one arrow represents all calls from one node to another
	// The groups within the requested path, to which the graph can be narrowed.
	Groups []GroupGraphSize `json:"groups,omitempty"`
}

// GroupGraphSize is the size of the drawing of the calls from and to one group.
type GroupGraphSize struct {
	Group  intent.Path `json:"group"` // the path of the group
	Boxes  int         `json:"boxes"`
	Arrows int         `json:"arrows"`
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
	ID    string      `json:"id"`
	Kind  NodeKind    `json:"kind"`
	Name  string      `json:"name"`
	Group intent.Path `json:"group,omitempty"` // the path of the app's group
	// The clusters on which the app makes or serves calls, or the name of an entry in `clusterGroups`. The graph of
	// one cluster omits the clusters that serve calls only after a failover.
	Clusters []string `json:"clusters,omitempty"`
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
	From string `json:"from"` // the ID of the calling node
	// The identity of the callers: namespace/account, or namespace/* for any service account.
	Identity string `json:"identity,omitempty"`
	To       string `json:"to"` // the ID of the called node
	// The host name that callers use. For per-cluster names, it starts with {cluster}.{provider}.
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Protocol v1.Protocol `json:"protocol"`
	Intent   intent.Path `json:"intent"` // the path of the intent that describes the service
	// The service's `globalName`. Omitted if the service has the default host name.
	GlobalName string `json:"globalName,omitempty"`
	// How the calls are routed, secured and authorized. There are several entries if this differs between the callers'
	// clusters.
	Ways []Way `json:"ways"`
}

// Way describes access and routing for the callers in a set of clusters.
type Way struct {
	// The callers' clusters, or the name of an entry in `clusterGroups`. Empty if the caller is not placed on any
	// cluster.
	Clusters []string `json:"clusters"`
	// Whether the configuration lets any call succeed. See `outcomes` for whether calls really do.
	Possible bool     `json:"possible"`
	Summary  []string `json:"summary"`            // a readable summary of the other fields, such as "GET /items is allowed"
	Problems []string `json:"problems,omitempty"` // the reasons why calls fail
	// The path of the route that answers all allowed calls with an injected error. The service still admits the callers.
	AbortedBy intent.Path `json:"abortedBy,omitempty"`
	// The callers' permissions. There are several entries if the permissions differ between the serving clusters.
	Access []Access `json:"access,omitempty"`
	// Where the calls go. The first matching route applies.
	Routes []Route `json:"routes,omitempty"`
	// The gateways that calls may pass through.
	Gateways []string `json:"gateways,omitempty" jsonschema:"enum=eastwest,enum=ingress,enum=egress"`

	DecidedBy []string `json:"decidedBy,omitempty"` // the policies from IstioResources and generators that change the callers' access
	// The objects whose effect on the calls can't be evaluated. The other fields don't take these objects into
	// account.
	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"`

	// The outcomes that /v2/why returns without a method and a path, the worst first. Each of the callers' clusters
	// appears in one outcome. A message may name one of several equivalent clusters. The verdict is unknown for
	// clusters that were not evaluated, and for possible calls that /v2/why can't explain, such as calls from outside
	// the mesh.
	Outcomes []ClusterOutcome `json:"outcomes,omitempty"`
}

// A ClusterOutcome is the outcome of an [Explanation] without a method or path, for the callers in some clusters.
type ClusterOutcome struct {
	Clusters []string `json:"clusters"` // the callers' clusters, or the name of an entry in `clusterGroups`
	Outcome
}

// Unevaluated is an object whose effect on some calls is not known.
type Unevaluated struct {
	Intent intent.Path `json:"intent,omitempty"` // the intent that supplies the object; omitted if the caller may not read it
	Text   string      `json:"text"`             // names the object and describes its possible effect
}

// Access holds a caller's permissions for a service. Deny takes precedence over Allow.
type Access struct {
	// The serving clusters, named as in `routes[].shares[].clusters`. Omitted if the entry applies to all of them.
	Clusters []string     `json:"clusters,omitempty"`
	Allow    []Permission `json:"allow"`
	Deny     []Permission `json:"deny,omitempty"`
	// The permissions that dry-run policies, such as those from `authorization: audit`, would grant if they were
	// enforced. Omitted if they would refuse no call.
	Audit *Audit `json:"audit,omitempty"`
}

// Audit holds the permissions that a caller would have if the dry-run policies were enforced.
type Audit struct {
	Allow []Permission `json:"allow"`
	Deny  []Permission `json:"deny,omitempty"`
}

// Permission matches calls. An empty field matches all calls.
type Permission struct {
	Methods []string `json:"methods,omitempty"`
	Paths   []string `json:"paths,omitempty"` // as in a rule
	// The accepted tokens, by issuer and subject. A call must present one of them.
	Users []string       `json:"users,omitempty"`
	When  []v1.Condition `json:"when,omitempty"` // all conditions must hold
}

// Route is the destination of the calls that match it and no earlier route.
type Route struct {
	Rule intent.Path `json:"rule,omitempty"` // the route intent that this entry comes from
	// The route's match conditions. A call must meet at least one.
	When     []string `json:"when,omitempty"`
	Redirect bool     `json:"redirect,omitempty"`
	ByName   bool     `json:"byName,omitempty"` // whether the caller selects one of the clusters by using a per-cluster name
	// Whether the route rewrites the path. The service's rules then see the new path.
	RewritesPath bool `json:"rewritesPath,omitempty"`
	// Whether the route has no split of its own, and inherits a split by cluster from the route without a match.
	InheritsClusterSplit bool    `json:"inheritsClusterSplit,omitempty"`
	Shares               []Share `json:"shares,omitempty"`
}

// Share is the portion of a route's calls that goes to one set of instances.
type Share struct {
	Weight  int               `json:"weight"`            // the percentage of the calls
	Version map[string]string `json:"version,omitempty"` // labels of the instances
	// The destination clusters in failover order. An element is used only when all instances in the earlier elements
	// have failed. `own` means the caller's own cluster. The name of an entry in `clusterGroups` stands for that
	// group's clusters, except the caller's cluster and the clusters in earlier elements.
	Clusters [][]string `json:"clusters"`
	// The kind of TLS that the mesh originates. MUTUAL occurs only for an external service.
	TLS v1.TLSMode `json:"tls"`
	// Whether the service refuses this share of the calls although it accepts others, because calls without mutual TLS
	// have no identity.
	Refused bool `json:"refused,omitempty"`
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
	From TrafficNode `json:"from"`
	// The identity of the callers: namespace/account, or namespace/* for any service account.
	Identity string      `json:"identity,omitempty"`
	To       TrafficNode `json:"to"` // named after the service instead of its app, if the caller may not read the service
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Clusters []string    `json:"clusters"` // the callers' clusters, or the name of an entry in `clusterGroups`
	Effect   CallEffect  `json:"effect"`
	// The changed fields on the path of calls that remain possible, such as routes.all.timeout. A field of a group or of a
	// cluster record is followed by that document, as in "gateways.eastwest.addresses of dc".
	Fields []string `json:"fields,omitempty"`
	Now    []string `json:"now"`    // statements that are true only after the change, such as "GET /items is allowed"
	Before []string `json:"before"` // statements that were true only before the change, or why the calls are now impossible
	Text   string   `json:"text"`   // a readable description of the change
	// The callers and their clusters, as `text` begins with them if the effect is `different`. Changes in which the rest
	// of `text` is equal can share a line.
	Caller string `json:"caller"`

	// The objects whose effect on the calls can't be evaluated. The other fields don't take these objects into
	// account.
	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"`

	// Whether the calls end because nothing is left to make or serve them on the callers' clusters.
	IsDeparture bool `json:"departure,omitempty"`
	// Whether the calls end only because they lose their route. No policy refuses the caller.
	IsStillAdmitted bool `json:"stillAdmitted,omitempty"`
}

// Difference describes how calls that remain possible change. It continues a text that names the calls, as in
// ": routes.all.timeout. Now: GET is allowed". It is "" if nothing is known to change.
func (c *CallChange) Difference() (text string) {
	if len(c.Fields) > 0 {
		text += ": " + strings.Join(c.Fields, ", ")
	}
	if len(c.Now) > 0 {
		text += ". Now: " + strings.Join(c.Now, "; ")
	}
	if len(c.Before) > 0 {
		text += ". Before: " + strings.Join(c.Before, "; ")
	}
	return text
}

// Drain reports that a write causes proxies to close their open connections to a service, or to all services if
// Intent is empty.
type Drain struct {
	// The path of the service. Omitted, like `host`, if all proxies in the clusters are affected.
	Intent   intent.Path `json:"intent,omitempty"`
	Host     string      `json:"host,omitempty"`
	Clusters []string    `json:"clusters"` // the clusters that run the service, or whose records change
	Text     string      `json:"text"`     // a one-sentence summary, including the reason
	Cause    DrainCause  `json:"cause"`
}

// DrainCause is the kind of change that causes a [Drain].
type DrainCause string

// Valid values of [DrainCause].
const (
	DrainByCluster       DrainCause = "cluster"       // a cluster record changes
	DrainByPolicies      DrainCause = "policies"      // the policies of the service's pods change
	DrainByRoutes        DrainCause = "routes"        // the service's TCP routes change
	DrainByTrafficPolicy DrainCause = "trafficPolicy" // the idle timeout or the affinity of TCP connections changes
	DrainByIngress       DrainCause = "ingress"       // the hosts or the Secret of an ingress gateway's HTTPS server change
)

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
