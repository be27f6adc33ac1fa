package generate

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// CallerRoutes says where the calls to a service go that callers on one cluster make. It
// describes what the objects of [Configs] make proxies do, for those who explain it.
type CallerRoutes struct {
	Service  *intent.InboundSpec // what all inbounds of the service say together
	Host     string              // by which clients call it
	OwnHost  string              // its Kubernetes name, by which all other apps on its clusters call it
	Problems []string            // that keep calls from reaching the service, or a part of it

	plan *servicePlan
}

// A CallRoute says where some calls of a caller go: those that match it, and no route before it.
type CallRoute struct {
	Rule       intent.Path     // the routing rule that decides, or "" if there is none
	Match      []routing.Match // a call has to match one of them; none: every call matches
	IsRedirect bool            // the caller gets a redirect instead of an answer of the service
	Shares     []CallShare
}

// A CallShare is the part of the calls that goes to some instances of the service.
type CallShare struct {
	Weight  int               // of 100
	Version map[string]string // labels of the instances, or nil for all of them
	Subset  string            // that the caller asks for; gateways must know it
	// Clusters has the clusters in the order in which proxies use them. Each element is used only
	// when all instances on the clusters before it fail.
	Clusters [][]intent.Path
	TLSMode  string // of the connection, as in [intent.Management]
}

// An Ingress is a port of an ingress gateway at which callers outside the mesh reach a service.
type Ingress struct {
	Host    string
	Port    int
	Gateway *intent.Gateway
	Service intent.ServicePort // to which the calls go
	TLSMode string             // of the callers' connection to the gateway
}

// RoutesFrom describes where calls to the service of an inbound go that come from a cluster.
func RoutesFrom(set *intent.Set, inbound, cluster *intent.Object) *CallerRoutes {
	out := &output{}
	p := newServicePlan(set, inbound, cluster, out)
	r := &CallerRoutes{plan: p, Service: p.spec, Host: p.host, OwnHost: p.kubernetesHost()}
	if !p.spec.IsInMesh() {
		r.Host = r.OwnHost
	}
	resource.SortProblems(out.problems)
	for _, problem := range slices.Compact(out.problems) {
		r.Problems = append(r.Problems, problem.Message)
	}
	return r
}

// OfClient returns the routes of a client's calls to a port. There are none if its app does not
// run on the cluster, or can't reach the service from there.
func (r *CallerRoutes) OfClient(path intent.Path, port intent.ServicePort) []CallRoute {
	p := r.plan
	i := slices.IndexFunc(p.clients, func(c client) bool { return c.path == path })
	if i < 0 || !p.clients[i].runsHere || len(p.clients[i].namespaces) == 0 {
		return nil
	}
	c := &p.clients[i]
	switch {
	case p.ambient.isServed() || !p.serves && p.spec.HasSidecar() && p.planeOf(c).HasZtunnel() && (len(p.servers) == 0 || !p.planeOf(c).HasSidecars()):
		return p.ambientCallRoutes(c, port)
	case p.serves && (!p.spec.IsInMesh() || p.hasKubernetesHost()):
		caller := callerLocation{host: p.host, namespace: c.namespaces[0], isShared: true}
		return p.callRoutes(caller, []servingCluster{p.localServer()}, c, port)
	case !p.spec.IsInMesh():
		return p.callRoutes(callerLocation{host: p.host}, p.servers, c, port)
	}
	entries := p.hostEntries()
	at := slices.IndexFunc(entries, func(e hostEntry) bool { return slices.Contains(e.clients, c.path) })
	if at < 0 {
		return nil
	}
	return p.callRoutes(entries[at].callerLocation(p), entries[at].servers, c, port)
}

// ambientCallRoutes returns the routes of a client if it or the service is in ambient mode. ztunnel
// chooses the cluster, and the waypoint there the version.
func (p *servicePlan) ambientCallRoutes(c *client, port intent.ServicePort) []CallRoute {
	servers := p.ambient.servers
	if p.serves {
		servers = []servingCluster{p.localServer()}
	}
	isSidecar := !p.planeOf(c).HasZtunnel()
	if len(servers) == 0 || isSidecar && p.ambient.plane == intent.Ambient && p.needsWaypointFor(c) {
		return nil
	}
	if !isSidecar {
		c = nil
	}
	there := newServicePlan(p.set, p.inbound, p.set.Get(servers[0].path), &output{})
	routes := there.callRoutes(callerLocation{host: there.kubernetesHost(), isShared: true}, servers, c, port)
	for i, route := range routes {
		routes[i].Shares = nil
		for _, version := range route.Shares {
			for _, share := range p.callShares(destination{weight: version.Weight}, servers) {
				if share.Version = version.Version; !isSidecar || p.ambient.plane == intent.Ambient {
					share.TLSMode = intent.TLSMutual // HBONE
				}
				routes[i].Shares = append(routes[i].Shares, share)
			}
		}
	}
	return routes
}

// GatewayPorts returns the ports at which calls from this cluster reach the gateways of other clusters.
func (r *CallerRoutes) GatewayPorts() map[intent.Path][]int {
	out := map[intent.Path][]int{}
	for _, s := range slices.Concat(r.plan.servers, r.plan.ambient.servers) {
		if !s.local {
			out[s.path] = append(out[s.path], s.port)
		}
	}
	return out
}

// OfOthers returns the routes of calls that apps make without being declared as clients. They
// reach only the instances on their own cluster.
func (r *CallerRoutes) OfOthers(port intent.ServicePort) []CallRoute {
	if !r.plan.serves {
		return nil
	}
	caller := callerLocation{host: r.plan.kubernetesHost(), isShared: true}
	return r.plan.callRoutes(caller, []servingCluster{r.plan.localServer()}, nil, port)
}

// OfIngress returns the routes of calls that arrive at the cluster's ingress gateways.
func (r *CallerRoutes) OfIngress(port intent.ServicePort) []CallRoute {
	return r.plan.callRoutes(r.plan.ingressLocation(), []servingCluster{r.plan.localServer()}, nil, port)
}

// Ingresses lists where callers outside the mesh reach the inbound on this cluster.
func (r *CallerRoutes) Ingresses() []Ingress {
	if !r.plan.spec.IsInMesh() {
		return nil
	}
	x := r.plan.ofInbound().newIngressExposure(&output{})
	if x == nil {
		return nil
	}
	var out []Ingress
	for _, g := range x.gateways {
		for _, e := range x.exposures {
			in := Ingress{Host: x.host, Port: e.GatewayPorts(g)[0], Gateway: g, Service: e.Port, TLSMode: intent.TLSNone}
			switch {
			case x.mutual && e.IsTerminated():
				in.TLSMode = intent.TLSMutual
			case e.IngressPort == intent.IngressHTTPS:
				in.TLSMode = intent.TLSSimple
			}
			out = append(out, in)
		}
	}
	return out
}

// Identity returns the namespace and the service account by which a client's calls are recognized. The
// account is "" if no intent says it.
func (r *CallerRoutes) Identity(path intent.Path) (namespace, account string) {
	for _, c := range r.plan.clients {
		if c.path == path && len(c.namespaces) > 0 {
			return c.namespaces[0], c.serviceAccount
		}
	}
	return "", ""
}

// NetworkPorts returns the ports that a client may call if the service has no sidecar, so that only the
// network limits its callers. The path is "" for apps that are not declared as clients.
func (r *CallerRoutes) NetworkPorts(path intent.Path) []intent.ServicePort {
	p := r.plan
	i := slices.IndexFunc(p.clients, func(c client) bool { return c.path == path })
	switch {
	case !hasNetworkPolicy(p.set, p.inbound):
		return p.ports
	case i < 0 && p.spec.Authorization == intent.AuthorizeOpen:
		return p.ports
	case i < 0 || !p.serves && len(p.clients[i].spec.CIDRs) == 0: // only addresses identify calls from other clusters
		return nil
	}
	n := p.newNetworkClient(&p.clients[i], &output{})
	return slices.DeleteFunc(slices.Clone(n.allowed), func(port intent.ServicePort) bool { return slices.Contains(n.denied, port) })
}

// callRoutes returns the routes of calls to a port from a location, where the service's host leads
// to some servers. c is nil if the caller is no declared client.
func (p *servicePlan) callRoutes(caller callerLocation, servers []servingCluster, c *client, port intent.ServicePort) []CallRoute {
	if len(servers) == 0 {
		return nil
	}
	everyCall := routingRule{spec: &intent.RoutingRuleSpec{}}
	if !port.Protocol.IsHTTP() {
		if rule := p.connectionRule(); rule != nil {
			everyCall = *rule
		}
		return []CallRoute{p.callRoute(caller, servers, everyCall)}
	}
	var out []CallRoute
	for _, rule := range append(slices.Clone(p.rules), everyCall) {
		match, canMatch := rule.matchesOf(c)
		if !canMatch {
			continue
		}
		route := p.callRoute(caller, servers, rule)
		route.Match = match
		if out = append(out, route); len(match) == 0 {
			break
		}
	}
	return out
}

// matchesOf returns the conditions under which a rule applies to calls of a client. There are none
// if it applies to all of them. canMatch is false if it applies to none.
func (r routingRule) matchesOf(c *client) (match []routing.Match, canMatch bool) {
	for _, m := range r.spec.Match {
		if len(m.Clients) > 0 && (c == nil || c.path.Inbound() != r.path.Inbound() || !slices.Contains(m.Clients, c.path.Name())) {
			continue
		}
		m.Clients = nil
		if m.Path == nil && len(m.Headers)+len(m.QueryParams)+len(m.Methods) == 0 {
			return nil, true
		}
		match = append(match, m)
	}
	return match, len(r.spec.Match) == 0 || len(match) > 0
}

func (p *servicePlan) callRoute(caller callerLocation, servers []servingCluster, r routingRule) CallRoute {
	route := CallRoute{Rule: r.path, IsRedirect: r.spec.Redirect != nil}
	if !route.IsRedirect {
		for _, to := range p.destinations(caller, r, &output{}) {
			route.Shares = append(route.Shares, p.callShares(to, servers)...)
		}
	}
	return route
}

// callShares describes a destination. It returns several shares if the service's locality gives
// clusters weights.
func (p *servicePlan) callShares(to destination, servers []servingCluster) []CallShare {
	selected := p.selectorOf(to.subset)
	share := CallShare{Weight: to.weight, Subset: to.subset, TLSMode: p.spec.TLSMode()}
	if selected.version != nil {
		share.Version = maps.Clone(selected.version.Labels)
	}
	if p.serves && to.host == p.kubernetesHost() {
		share.Clusters = [][]intent.Path{{p.cluster.Path}}
		return []CallShare{share}
	}
	if e := (hostEntry{servers: servers}); p.spec.IsInMesh() && e.crossesClusters() {
		share.TLSMode = intent.TLSMutual
	}
	if to.subset != "" { // it selects gateways, not the pods on this cluster
		servers = slices.DeleteFunc(slices.Clone(servers), func(s servingCluster) bool {
			return s.local || selected.cluster != "" && s.path.ClusterName() != selected.cluster
		})
	}
	if p.localityPolicy().Mode != "weighted" || len(servers) < 2 {
		share.Clusters = p.failoverOrder(servers)
		return []CallShare{share}
	}
	var weights []int
	for _, s := range servers {
		weights = append(weights, s.weight)
	}
	var out []CallShare
	for i, weight := range apportion(to.weight, weights) {
		one := share
		one.Weight, one.Clusters = weight, [][]intent.Path{{servers[i].path}, nil}
		for j, other := range servers { // they take the share when all instances on the cluster fail
			if j != i {
				one.Clusters[1] = append(one.Clusters[1], other.path)
			}
		}
		out = append(out, one)
	}
	return out
}

// selectorOf returns what a subset selects. The subsets of the Kubernetes name select only a version.
func (p *servicePlan) selectorOf(subset string) subsetSelector {
	selectors := p.subsetSelectors()
	i := slices.IndexFunc(selectors, func(s subsetSelector) bool { return s.name() == subset })
	if i < 0 {
		i = slices.IndexFunc(selectors, func(s subsetSelector) bool { return subsetName(s.version, "") == subset })
	}
	if i < 0 || subset == "" {
		return subsetSelector{}
	}
	return selectors[i]
}

// failoverOrder groups clusters by the priority that Istio gives them for calls from this cluster: the
// same zone first, then the same region, then the region that trafficPolicy.locality.failover names,
// then the others.
func (p *servicePlan) failoverOrder(servers []servingCluster) [][]intent.Path {
	policy := p.localityPolicy()
	byPriority := map[int][]intent.Path{}
	for _, s := range servers {
		priority := 0
		if policy.Mode == "local-first" {
			priority = localityPriority(localityName(p.clusterSpec, ""), s.locality, policy.Failover)
		}
		byPriority[priority] = append(byPriority[priority], s.path)
	}
	var out [][]intent.Path
	for _, priority := range slices.Sorted(maps.Keys(byPriority)) {
		out = append(out, slices.Sorted(slices.Values(byPriority[priority])))
	}
	return out
}

// localityPriority returns Istio's priority of an endpoint for a caller; 0 is used first.
func localityPriority(caller, endpoint string, failover []routing.Failover) int {
	from, to := strings.Split(caller, "/"), strings.Split(endpoint, "/")
	part := func(of []string, i int) string {
		if i < len(of) {
			return of[i]
		}
		return ""
	}
	for i, priority := range []int{3, 2, 1} { // region, zone, sub-zone
		if part(from, i) == part(to, i) {
			continue
		}
		setting := slices.IndexFunc(failover, func(f routing.Failover) bool { return f.From == from[0] })
		if i == 0 && setting >= 0 && failover[setting].To != to[0] {
			priority++
		}
		return priority
	}
	return 0
}

// EgressGateway returns the egress gateway through which calls of an outbound leave a cluster, or nil if
// they leave it directly. canLeave is false if the gateway is missing, so that the calls fail.
func EgressGateway(set *intent.Set, unit, cluster *intent.Object) (gateway *intent.Gateway, canLeave bool) {
	o := outbound{unit, unit.Spec.(*intent.OutboundSpec)}
	if !o.spec.EgressGateway {
		return nil, true
	}
	e := newExternalService(set, o, cluster)
	if e.waypoint != "" {
		return nil, true
	}
	canLeave = e.findGateway(&o, &output{})
	return e.gateway, canLeave
}
