package traffic

import (
	"errors"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// ErrTooLarge indicates that a query covers more calls than fit in one response.
var ErrTooLarge = errors.New("too many cross-cluster calls to evaluate: specify a single group or cluster")

// MaxWork limits the work for one response, measured in pairs of a class of calling clusters and a serving cluster.
const MaxWork = 1_000_000

// Builder collects calls.
type Builder struct {
	*clusterclass.Fleet
	*applied.Finder
	Work int // see [MaxWork]

	nodes map[string]response.TrafficNode
	calls map[CallKey]*CallWays

	collectClient clientCollector

	verdicts   map[verdictKey]admit.Verdict
	exposed    map[intent.Path][]intent.Path // by service, see [ServiceCalls.exposedServers]
	groupPlans map[groupOnCluster]*plan.Unit
	conflicts  map[intent.Path][]topology.Conflict // by unit
}

// A groupOnCluster identifies the plan of a group for one cluster.
type groupOnCluster struct{ group, cluster intent.Path }

// A clientCollector adds the calls that a declared client makes to the ports of a service.
type clientCollector func(c *ServiceCalls, client *intent.Object, ports []v1.ServicePort)

// NewBuilder returns a builder for st, which must be one of the States of f.
func NewBuilder(st *state.State, f *clusterclass.Fleet) *Builder {
	return &Builder{
		collectClient: (*ServiceCalls).addClient,

		Fleet:      f,
		Finder:     applied.NewFinder(st, f.CanSee),
		nodes:      map[string]response.TrafficNode{},
		calls:      map[CallKey]*CallWays{},
		verdicts:   map[verdictKey]admit.Verdict{},
		exposed:    map[intent.Path][]intent.Path{},
		groupPlans: map[groupOnCluster]*plan.Unit{},
		conflicts:  map[intent.Path][]topology.Conflict{},
	}
}

// Node returns the node with an ID from a [CallKey], or the zero node.
func (s *Builder) Node(id string) response.TrafficNode { return s.nodes[id] }

// Call returns a collected call, or nil.
func (s *Builder) Call(key CallKey) *CallWays { return s.calls[key] }

// Keys returns the keys of the collected calls, in the order of [CallKey.Compare].
func (s *Builder) Keys() []CallKey { return slices.SortedFunc(maps.Keys(s.calls), CallKey.Compare) }

// GroupPlan returns the plan of a group for a cluster.
func (s *Builder) GroupPlan(group, cluster *intent.Object) *plan.Unit {
	key := groupOnCluster{group.Path, cluster.Path}
	if s.groupPlans[key] == nil {
		s.groupPlans[key] = plan.Build(s.State, group, cluster)
	}
	return s.groupPlans[key]
}

// ConflictsOf returns the conflicts of a unit, which need not exist.
func (s *Builder) ConflictsOf(unit intent.Path) []topology.Conflict {
	if _, isKnown := s.conflicts[unit]; !isKnown {
		s.conflicts[unit] = topology.Conflicts(s.State, s.State.Get(unit))
	}
	return s.conflicts[unit]
}

// IsUndeclared reports whether n represents undeclared callers. Their calls are reported only if they may
// succeed.
func IsUndeclared(n *response.TrafficNode) bool {
	return n.Kind == response.NodeAnyApp || n.Kind == response.NodePlaintext
}

// AppNode returns the id of an app's node.
func (s *Builder) AppNode(group intent.Path, app string) string {
	id := string(group) + "/apps/" + app
	s.nodes[id] = response.TrafficNode{ID: id, Kind: response.NodeApp, Name: app, Group: group}
	return id
}

// otherNode returns the id of a node that is not an app.
func (s *Builder) otherNode(kind response.NodeKind, name string) string {
	id := string(kind)
	if kind == response.NodeHost {
		id = "hosts/" + name
	}
	s.nodes[id] = response.TrafficNode{ID: id, Kind: kind, Name: name}
	return id
}

// add records the way of a call from cluster, which is "" if the caller doesn't run on a cluster. If several
// intents declare the call, the first one that makes it possible wins.
func (s *Builder) add(key CallKey, of intent.Path, protocol v1.Protocol, cluster intent.Path, way response.Way) {
	call := s.calls[key]
	if call == nil {
		unit := s.State.Get(of)
		call = &CallWays{Intent: of, Unit: unit, Division: s.DivisionOf(unit), protocol: protocol, Ways: map[string]response.Way{}}
		s.calls[key] = call
	}
	if known, exists := call.Ways[cluster.ClusterName()]; !exists || (!known.Possible && way.Possible) {
		call.Ways[cluster.ClusterName()] = way
	}
}

type verdictKey struct {
	service, cluster intent.Path
	port             int
	id               admit.Identity
	usesZtunnel      bool
}

// ServiceCalls collects the calls to one service.
type ServiceCalls struct {
	*Builder
	*clusterclass.Division
	Service    *intent.Object
	To         string // the node of the serving app
	Visibility topology.Visibility
	Servers    []intent.Path
	routes     map[intent.Path]*plan.CallerRoutes // by the caller's cluster

	gatewayRoutes map[*intent.Object][]string // by the server's cluster
}

// A Caller is a set of workloads that proxies can't distinguish.
type Caller struct {
	plan.Caller
	Account string // "" if it may be any
}

// NewServiceCalls returns a collector for the calls to service.
func (s *Builder) NewServiceCalls(service *intent.Object) *ServiceCalls {
	return &ServiceCalls{
		Builder:       s,
		Division:      s.DivisionOf(service),
		Service:       service,
		Visibility:    topology.VisibilityOf(s.State, service),
		Servers:       topology.ServerClusters(s.State, service),
		routes:        map[intent.Path]*plan.CallerRoutes{},
		gatewayRoutes: map[*intent.Object][]string{},
	}
}

// From returns the routes from a cluster.
func (c *ServiceCalls) From(cluster intent.Path) *plan.CallerRoutes {
	if c.routes[cluster] == nil {
		c.Work += 1 + len(c.Visibility.ServersFor(cluster))
		c.routes[cluster] = plan.RoutesFrom(c.State, c.Service, c.State.Get(cluster))
	}
	return c.routes[cluster]
}

// GatewayRoutesOn returns the service's [plan.GatewayRoutes] on a cluster.
func (c *ServiceCalls) GatewayRoutesOn(server *intent.Object) []string {
	if _, isKnown := c.gatewayRoutes[server]; !isKnown {
		c.gatewayRoutes[server] = plan.GatewayRoutes(c.State, c.Service, server)
	}
	return c.gatewayRoutes[server]
}

// IdentityOn returns the identity of the caller's workloads on a cluster.
func (from Caller) IdentityOn(st *state.State, cluster intent.Path) admit.Identity {
	return admit.Identity{TrustDomain: st.Get(cluster).ClusterSpec().TrustDomain, Namespace: from.Namespace, Account: from.Account}
}

// CallersOf returns a caller for each identity of the client o. If another client has the same app and service
// account but different pod labels, the caller's labels are unknown.
func (c *ServiceCalls) CallersOf(o *intent.Object) (out []Caller) {
	client := plan.NewClient(c.State, o)
	var labels map[string]string
	if client.PodLabels != "" {
		labels = plan.Labels(client.PodLabels)
	}
	for _, other := range topology.ClientsOfApp(c.State, c.Service.Path, topology.ClientApp(o)) {
		if other.ClientSpec().ServiceAccount == client.Spec.ServiceAccount && c.State.PodLabels(other) != client.PodLabels {
			labels = nil
		}
	}

	for _, namespace := range client.Namespaces {
		out = append(out, Caller{plan.Caller{Client: o.Path, Namespace: namespace, Labels: labels}, client.ServiceAccount})
	}
	return out
}
