package response

import "github.com/meshwright/meshwright/api/intent"

// Traffic is the call graph: callers, services, and the calls between them. Each list of clusters in it
// may have the name of one of ClusterGroups.
type Traffic struct {
	Nodes []TrafficNode `json:"nodes"`
	Calls []Call        `json:"calls"`

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`

	// Note says which configuration the graph shows, if a cluster has not confirmed the current one.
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
	NodeApp       NodeKind = "app"       // an app of a deployment intent group, with its services
	NodeAnyApp    NodeKind = "anyApp"    // all apps that are not declared as clients of the service that they call
	NodePlaintext NodeKind = "plaintext" // workloads without a sidecar, which have no identity
	NodeOutside   NodeKind = "outside"   // callers outside the mesh
	NodeHost      NodeKind = "host"      // a service outside the mesh
)

// TrafficNode is a caller, a service, or both.
type TrafficNode struct {
	ID       string      `json:"id"`
	Kind     NodeKind    `json:"kind"`
	Name     string      `json:"name"`
	Group    intent.Path `json:"group,omitempty"`    // of an app
	Clusters []string    `json:"clusters,omitempty"` // from which the app calls, or on which it is called
}

// Call describes the calls from one node to a port of another.
type Call struct {
	From     string          `json:"from"`               // the id of a node
	Identity string          `json:"identity,omitempty"` // of the callers: namespace/account, or namespace/* for any account
	To       string          `json:"to"`
	Host     string          `json:"host"` // the name that callers use; it begins with [AnyInstance] for per-cluster names
	Port     int             `json:"port"`
	Protocol intent.Protocol `json:"protocol"`
	Intent   intent.Path     `json:"intent"` // the service intent or outbound intent of the service
	Ways     []Way           `json:"ways"`   // callers on different clusters may have different ones
}

// Way is the access and routing of the callers on some clusters.
type Way struct {
	Clusters []string `json:"clusters"` // of the callers; none if the caller runs on no cluster
	Possible bool     `json:"possible"`
	Summary  []string `json:"summary"`            // the other fields in words, such as "GET /items is allowed"
	Problems []string `json:"problems,omitempty"` // the reasons why calls fail
	Access   []Access `json:"access,omitempty"`   // has more than one element if it depends on the cluster
	Routes   []Route  `json:"routes,omitempty"`   // in the order in which proxies try them
	Gateways []string `json:"gateways,omitempty"` // the roles of the gateways that calls may pass: eastwest, ingress, egress

	// DecidedBy names the raw policies without which the access would be another one.
	DecidedBy []string `json:"decidedBy,omitempty"`
	// NotEvaluated has the objects that may make the other fields wrong.
	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"`
}

// Unevaluated is an object whose effect on some calls is not known.
type Unevaluated struct {
	Intent intent.Path `json:"intent,omitempty"` // that gives it, if the reader may read that
	Text   string      `json:"text"`             // names the object, and says what it may do
}

// Access is the permissions of a caller at a service. Deny takes precedence over Allow.
type Access struct {
	Clusters []string     `json:"clusters,omitempty"` // of the service, see [OwnCluster]; none: all of them
	Allow    []Permission `json:"allow"`
	Deny     []Permission `json:"deny,omitempty"`
	Audit    *Audit       `json:"audit,omitempty"` // nil unless dry-run policies would refuse some calls
}

// Audit is the permissions that dry-run policies would give a caller if they were enforced.
type Audit struct {
	Allow []Permission `json:"allow"`
	Deny  []Permission `json:"deny,omitempty"`
}

// Permission matches calls. An empty field matches all of them.
type Permission struct {
	Methods []string           `json:"methods,omitempty"`
	Paths   []string           `json:"paths,omitempty"` // as in an access point
	Users   []string           `json:"users,omitempty"` // the call has a token of one of them: issuer/subject
	When    []intent.Condition `json:"when,omitempty"`  // all of them hold
}

// Route is the destination of the calls that match it and no earlier route.
type Route struct {
	Rule     intent.Path `json:"rule,omitempty"` // the routing rule that decides
	When     []string    `json:"when,omitempty"` // a call has to match one of them
	Redirect bool        `json:"redirect,omitempty"`
	ByName   bool        `json:"byName,omitempty"` // the caller chooses one of the clusters, by a per-cluster name
	Shares   []Share     `json:"shares,omitempty"`
}

// Share is the part of a route's calls that goes to some instances.
type Share struct {
	Weight   int               `json:"weight"`            // of 100
	Version  map[string]string `json:"version,omitempty"` // labels of the instances
	Clusters [][]string        `json:"clusters"`          // by failover priority; see [OwnCluster]
	TLS      string            `json:"tls"`               // MUTUAL, SIMPLE or NONE
	Refused  bool              `json:"refused,omitempty"` // the service refuses these calls, because they have no identity
}

// AnyInstance stands for the part of a per-cluster name that chooses the cluster.
const AnyInstance = "{cluster}.{provider}."

// OwnCluster stands for the cluster of the caller in a list of serving clusters, so that callers on several
// clusters have the same list. A [ClusterGroup] in such a list stands for its members apart from the caller's
// cluster. In a [Share], a cluster counts only at the first priority that has it.
const OwnCluster = "own"

// CallChange is the effect of a write on the calls of one caller to one port. Callers on several
// clusters share it if it is the same for all of them.
type CallChange struct {
	From     TrafficNode `json:"from"`
	Identity string      `json:"identity,omitempty"` // as in a [Call]
	To       TrafficNode `json:"to"`
	Host     string      `json:"host"`
	Port     int         `json:"port"`
	Clusters []string    `json:"clusters"` // of the callers
	Effect   CallEffect  `json:"effect"`
	Aspects  []Aspect    `json:"aspects"` // in which the calls differ, if they stay possible
	Now      []string    `json:"now"`     // the facts that hold only after the change, such as "GET /items is allowed"
	Before   []string    `json:"before"`  // the facts that held only before it, or why the calls are impossible now
	Text     string      `json:"text"`    // the change in words

	NotEvaluated []Unevaluated `json:"notEvaluated,omitempty"` // Now and Before hold only apart from these
}

// Drain says that a write makes proxies end the open connections to a service.
type Drain struct {
	Intent   intent.Path `json:"intent"` // the inbound intent of the service
	Host     string      `json:"host"`
	Clusters []string    `json:"clusters"` // of the service
	Text     string      `json:"text"`
}

// CallEffect is the kind of a [CallChange].
type CallEffect string

// The effects of a write on calls.
const (
	BecomesPossible   CallEffect = "possible"
	BecomesImpossible CallEffect = "impossible"
	CallsDiffer       CallEffect = "different"
	StaysPossible     CallEffect = "stillPossible" // although the intents no longer allow the calls
	NotEvaluated      CallEffect = "notEvaluated"
)

// Aspect is a respect in which calls can differ.
type Aspect string

// The aspects of calls.
const (
	AspectAccess   Aspect = "access"
	AspectRoutes   Aspect = "routes"
	AspectSecurity Aspect = "security"
)
