package traffic

import (
	"errors"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Query says which calls are requested.
type Query struct {
	// Path is a group or anything above it or below it: only calls from and to its apps, or "" for all.
	Path intent.Path
	// Cluster limits the graph to calls from a cluster, and those that it answers while no instance fails.
	Cluster intent.Path
	// CanSee reports whether the reader may know what some intents mean for a cluster. nil: everything.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
}

// ErrTooLarge says that a query concerns more calls than one answer can have.
var ErrTooLarge = errors.New("too many clusters call too many others: ask for one group or one cluster")

// maxWork bounds the work for one answer: the number of pairs of a calling and a serving cluster.
const maxWork = 1_000_000

// survey collects calls.
type survey struct {
	set    *state.Set
	canSee func(cluster intent.Path, intents ...intent.Path) bool
	nodes  map[string]response.TrafficNode
	calls  map[callKey]*callWays
	work   int

	policies map[workload][]policy
	accesses map[accessKey]response.Access
}

func newSurvey(set *state.Set, canSee func(intent.Path, ...intent.Path) bool) *survey {
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	return &survey{
		set: set, canSee: canSee, nodes: map[string]response.TrafficNode{}, calls: map[callKey]*callWays{},
		policies: map[workload][]policy{}, accesses: map[accessKey]response.Access{},
	}
}

// NewGraph returns who may call whom.
func NewGraph(set *state.Set, q Query) (*response.Traffic, error) {
	s := newSurvey(set, q.CanSee)
	var units []intent.Path
	if q.Cluster != "" {
		units = plan.ClusterUnits(set, q.Cluster)
	} else {
		units = unitsWithin(set, q.Path)
	}
	if err := s.addUnits(units); err != nil {
		return nil, err
	}
	isWithin := func(id string) bool { return q.Path == "" || isNodeWithin(s.nodes[id], q.Path) }
	return s.graph(func(key callKey, cluster string, way *response.Way) bool {
		isRequested := q.Path == "" || s.calls[key].intent.IsWithin(q.Path) || isWithin(key.from) || isWithin(key.to)
		isHere := q.Cluster == "" || cluster == q.Cluster.ClusterName() || slices.Contains(firstChoice(way), q.Cluster.ClusterName())
		return !isRequested || !isHere
	}), nil
}

func isNodeWithin(n response.TrafficNode, p intent.Path) bool {
	return n.Group != "" && n.Group.IsWithin(p)
}

// unitsWithin lists the services at or below a path, and those of other groups that its apps call.
func unitsWithin(set *state.Set, p intent.Path) []intent.Path {
	var out []intent.Path
	for _, kind := range []intent.Kind{intent.KindInbound, intent.KindOutbound} {
		for o := range set.List(kind, p) {
			out = append(out, o.Path)
		}
	}
	if unit := plan.UnitOf(p); unit != p || set.Get(p) != nil && (p.Kind() == intent.KindInbound || p.Kind() == intent.KindOutbound) {
		return append(out, unit)
	}
	groups := slices.Collect(set.List(intent.KindGroup, p))
	if g := set.Get(p); g != nil && g.Kind() == intent.KindGroup {
		groups = append(groups, g)
	}
	for _, g := range groups {
		for client := range set.CrossGroupClients(g.Path) {
			out = append(out, client.Inbound())
		}
	}
	return out
}

// addUnits surveys the calls of some units, each once. Units that are no services have none.
func (s *survey) addUnits(units []intent.Path) error {
	for _, path := range slices.Compact(slices.Sorted(slices.Values(units))) {
		unit := s.set.Get(path)
		if unit == nil {
			continue
		}
		switch unit.Kind() {
		case intent.KindInbound:
			s.addInbound(unit)
		case intent.KindOutbound:
			s.addOutbound(unit)
		}
		if s.work > maxWork {
			return ErrTooLarge
		}
	}
	return nil
}

// appNode returns the id of an app's node.
func (s *survey) appNode(group intent.Path, app string) string {
	id := string(group) + "/apps/" + app
	s.nodes[id] = response.TrafficNode{ID: id, Kind: response.NodeApp, Name: app, Group: group}
	return id
}

// otherNode returns the id of a node that is no app.
func (s *survey) otherNode(kind response.NodeKind, name string) string {
	id := string(kind)
	if kind == response.NodeHost {
		id = "hosts/" + name
	}
	s.nodes[id] = response.TrafficNode{ID: id, Kind: kind, Name: name}
	return id
}

// add adds the way of a call from one cluster, or "" if the caller runs on none. If several intents
// declare the call, the first one that makes it possible counts.
func (s *survey) add(key callKey, of intent.Path, protocol intent.Protocol, cluster intent.Path, way response.Way) {
	call := s.calls[key]
	if call == nil {
		call = &callWays{intent: of, protocol: protocol, ways: map[string]response.Way{}}
		s.calls[key] = call
	}
	if known, exists := call.ways[cluster.ClusterName()]; !exists || !known.Possible && way.Possible {
		call.ways[cluster.ClusterName()] = way
	}
}

// serviceCalls surveys the calls of one inbound.
type serviceCalls struct {
	*survey
	inbound *intent.Object
	to      string // the node of the serving app
	servers []intent.Path
	routes  map[intent.Path]*plan.CallerRoutes // by the caller's cluster
}

func (s *survey) newServiceCalls(inbound *intent.Object) *serviceCalls {
	return &serviceCalls{survey: s, inbound: inbound, servers: s.set.ServerClusters(inbound), routes: map[intent.Path]*plan.CallerRoutes{}}
}

func (s *survey) addInbound(inbound *intent.Object) {
	spec := inbound.Spec.(*intent.InboundSpec)
	c := s.newServiceCalls(inbound)
	c.to = s.appNode(inbound.Path.Group(), spec.App)
	for client := range s.set.List(intent.KindClient, inbound.Path) {
		c.addClient(client, spec.AllPorts())
	}
	if !s.set.RestrictsCallers(inbound) {
		c.addOthers(spec.AllPorts())
	}
	if spec.ExternalSupport {
		c.addIngress()
	}
}

// from returns the routes from a cluster.
func (c *serviceCalls) from(cluster intent.Path) *plan.CallerRoutes {
	if c.routes[cluster] == nil {
		c.work += 1 + len(c.servers)
		c.routes[cluster] = plan.RoutesFrom(c.set, c.inbound, c.set.Get(cluster))
	}
	return c.routes[cluster]
}

func (c *serviceCalls) addClient(client *intent.Object, ports []intent.ServicePort) {
	from := c.appNode(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App)
	clusters := c.set.ClientClusters(client)
	if len(clusters) == 0 && c.canSee("", c.inbound.Path, client.Path) {
		for _, port := range ports {
			c.add(callKey{from, c.to, c.set.Host(c.inbound), port.Port}, c.inbound.Path, port.Protocol, "", c.wayFromAddresses(client, port))
		}
	}
	for _, cluster := range clusters {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path, client.Path) {
			continue
		}
		r := c.from(cluster)
		namespace, account := r.Identity(client.Path)
		id := identity{trustDomain: trustDomain(c.set, cluster), namespace: namespace, account: account}
		for _, port := range ports {
			way := c.newWay(r, r.OfClient(client.Path, port), port, cluster, id, client.Path)
			c.add(callKey{from, c.to, r.Host, port.Port}, c.inbound.Path, port.Protocol, cluster, way)
		}
	}
}

// wayFromAddresses returns the way of a client that runs on no cluster. It may run outside the mesh, and be
// recognized by its addresses, if the service accepts calls without an identity.
func (c *serviceCalls) wayFromAddresses(client *intent.Object, port intent.ServicePort) response.Way {
	spec := client.Spec.(*intent.ClientSpec)
	if len(spec.CIDRs) == 0 || len(spec.Namespaces) > 0 || len(c.servers) == 0 || c.inbound.Spec.(*intent.InboundSpec).TLSMode() == intent.TLSMutual {
		return response.Way{Problems: []string{"the calling app runs on no cluster"}}
	}
	r := c.from(c.servers[0])
	return c.newWay(r, r.OfOthers(port), port, c.servers[0], identity{}, client.Path)
}

// addOthers adds the calls of apps that are not declared as clients, if they may call the service.
func (c *serviceCalls) addOthers(ports []intent.ServicePort) {
	for _, cluster := range c.servers {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path) {
			continue
		}
		r := c.from(cluster)
		id := identity{trustDomain: trustDomain(c.set, cluster)}
		for _, port := range ports {
			if way := c.newWay(r, r.OfOthers(port), port, cluster, id, ""); way.Possible {
				from := c.otherNode(response.NodeAnyApp, "any app")
				c.add(callKey{from, c.to, r.OwnHost, port.Port}, c.inbound.Path, port.Protocol, cluster, way)
			}
		}
	}
}

// addIngress adds the calls that arrive at ingress gateways.
func (c *serviceCalls) addIngress() {
	for _, cluster := range c.servers {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path) {
			continue
		}
		r := c.from(cluster)
		for _, in := range r.Ingresses() {
			id := identity{trustDomain: trustDomain(c.set, cluster), namespace: in.Gateway.Namespace}
			way := c.newWay(r, r.OfIngress(in.Service), in.Service, cluster, id, "")
			way.Gateways = []string{string(intent.Ingress)}
			from := c.otherNode(response.NodeOutside, "outside the mesh")
			c.add(callKey{from, c.to, in.Host, in.Port}, c.inbound.Path, in.Service.Protocol, cluster, way)
		}
	}
}

// newWay returns the way of calls from a cluster to a port.
func (c *serviceCalls) newWay(r *plan.CallerRoutes, routes []plan.CallRoute, port intent.ServicePort, cluster intent.Path, id identity, client intent.Path) response.Way {
	if len(routes) == 0 {
		if len(r.Problems) == 0 {
			return response.Way{Problems: []string{"the service can't be reached from this cluster"}}
		}
		return response.Way{Problems: r.Problems}
	}
	way := response.Way{}
	leaves, accesses := false, map[intent.Path]response.Access{} // by the cluster of the service
	for _, route := range routes {
		out := response.Route{Rule: route.Rule, Redirect: route.IsRedirect}
		for _, m := range route.Match {
			out.When = append(out.When, describeMatch(m))
		}
		for _, share := range route.Shares {
			to := response.Share{Weight: share.Weight, Version: share.Version, TLS: share.TLSMode, Refused: true}
			for _, together := range share.Clusters {
				names := []string{}
				for _, server := range together {
					names = append(names, server.ClusterName())
					leaves = leaves || server != cluster
					access := c.accessAt(r, server, port, id.over(share.TLSMode), client)
					if _, isKnown := accesses[server]; !isKnown || share.TLSMode == intent.TLSMutual {
						accesses[server] = access
					}
					to.Refused = to.Refused && len(access.Allow) == 0
				}
				to.Clusters = append(to.Clusters, names)
			}
			out.Shares = append(out.Shares, to)
		}
		way.Routes = append(way.Routes, out)
		way.Possible = way.Possible || route.IsRedirect
	}
	for _, server := range sortedKeys(accesses) {
		addAccess(&way, accesses[server], server)
	}
	switch {
	case !leaves:
	case r.Service.IsInMesh():
		way.Gateways = []string{string(intent.EastWest)}
	default:
		way.Gateways = []string{string(intent.Ingress)}
	}
	finishAccess(&way)
	return way
}

func trustDomain(set *state.Set, cluster intent.Path) string {
	return set.Get(cluster).Spec.(*intent.ClusterSpec).TrustDomain
}

func (s *survey) addOutbound(unit *intent.Object) {
	spec := unit.Spec.(*intent.OutboundSpec)
	from, to := s.appNode(unit.Path.Group(), spec.App), s.otherNode(response.NodeHost, spec.ExternalServiceName)
	key := callKey{from, to, spec.ExternalServiceName, spec.Port}
	for _, cluster := range s.set.OutboundClusters(unit) {
		if !s.canSee(cluster, unit.Path) {
			continue
		}
		s.work++
		gateway, canLeave := plan.EgressGateway(s.set, unit, s.set.Get(cluster))
		way := response.Way{Possible: canLeave}
		if gateway != nil {
			way.Gateways = []string{string(intent.Egress)}
		}
		if !canLeave {
			way.Problems = []string{"the cluster has no egress gateway that can be used"}
		}
		tls := intent.TLSNone
		if spec.OriginatesTLS() {
			tls = spec.TLS.Mode
		}
		way.Routes = []response.Route{{Shares: []response.Share{{Weight: 100, Clusters: [][]string{}, TLS: tls}}}}
		s.add(key, unit.Path, spec.Protocol, cluster, way)
	}
}

// sortedKeys returns the keys of a map, in order.
func sortedKeys[K ~string, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
