package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// CallerRoutes says where the calls to a service go that callers on one cluster make. It
// explains the routes of a plan, by the same rules and destinations.
type CallerRoutes struct {
	Service  *intent.InboundSpec // the merged spec of the service's inbounds
	Host     string              // by which clients call it
	OwnHost  string              // its Kubernetes name, by which all other apps on its clusters call it
	Problems []string            // that keep calls from reaching the service, or a part of it

	plan *service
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

// An IngressPort is a port of an ingress gateway at which callers outside the mesh reach a service.
type IngressPort struct {
	Host    string
	Port    int
	Gateway *intent.Gateway
	Service intent.ServicePort // to which the calls go
	TLSMode string             // of the callers' connection to the gateway
}

// RoutesFrom describes where calls to the service of an inbound go that come from a cluster.
func RoutesFrom(set *state.Set, inbound, cluster *intent.Object) *CallerRoutes {
	out := &report{}
	p := newService(set, inbound, cluster, out)
	r := &CallerRoutes{plan: p, Service: p.spec, Host: p.Host, OwnHost: p.KubernetesHost}
	if !p.spec.IsInMesh() {
		r.Host = r.OwnHost
	}
	SortProblems(out.problems)
	for _, problem := range slices.Compact(out.problems) {
		r.Problems = append(r.Problems, problem.Message)
	}
	return r
}

// OfClient returns the routes of a client's calls to a port. There are none if its app does not
// run on the cluster, or can't reach the service from there.
func (r *CallerRoutes) OfClient(path intent.Path, port intent.ServicePort) []CallRoute {
	p, c := r.plan, r.plan.client(path)
	if c == nil || !c.runsHere || len(c.Namespaces) == 0 {
		return nil
	}
	switch {
	case p.Ambient.IsServed() || !p.IsLocal && p.spec.HasSidecar() && p.planeOf(c).HasZtunnel() && (len(p.Endpoints) == 0 || !p.planeOf(c).HasSidecars()):
		return ambientCallRoutes(p, c, port)
	case p.IsLocal && (!p.spec.IsInMesh() || p.HasKubernetesHost()):
		caller := callerLocation{host: p.Host, namespace: c.Namespaces[0], isShared: true}
		return callRoutes(p, caller, []Endpoint{p.localEndpoint()}, c, port)
	case !p.spec.IsInMesh():
		return callRoutes(p, callerLocation{host: p.Host}, p.Endpoints, c, port)
	}
	entries := findEntries(p)
	at := slices.IndexFunc(entries, func(e Entry) bool { return slices.Contains(e.Clients, c.Path) })
	if at < 0 {
		return nil
	}
	return callRoutes(p, entryLocation(p, &entries[at]), entries[at].Endpoints, c, port)
}

// ambientCallRoutes returns the routes of a client if it or the service is in ambient mode. ztunnel
// chooses the cluster, and the waypoint there the version.
func ambientCallRoutes(p *service, c *Client, port intent.ServicePort) []CallRoute {
	servers := p.Ambient.Endpoints
	if p.IsLocal {
		servers = []Endpoint{p.localEndpoint()}
	}
	isSidecar := !p.planeOf(c).HasZtunnel()
	if len(servers) == 0 || isSidecar && p.Ambient.Plane == intent.Ambient && needsWaypointFor(p, c) {
		return nil
	}
	if !isSidecar {
		c = nil
	}
	there := newService(p.set, p.inbound, p.set.Get(servers[0].Cluster), nil)
	routes := callRoutes(there, callerLocation{host: there.KubernetesHost, isShared: true}, servers, c, port)
	for i, route := range routes {
		routes[i].Shares = nil
		for _, version := range route.Shares {
			for _, share := range callShares(p, Destination{Weight: version.Weight}, servers) {
				if share.Version = version.Version; !isSidecar || p.Ambient.Plane == intent.Ambient {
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
	for _, s := range slices.Concat(r.plan.Endpoints, r.plan.Ambient.Endpoints) {
		if !s.IsLocal() {
			out[s.Cluster] = append(out[s.Cluster], s.Port)
		}
	}
	return out
}

// OfOthers returns the routes of calls that apps make without being declared as clients. They
// reach only the instances on their own cluster.
func (r *CallerRoutes) OfOthers(port intent.ServicePort) []CallRoute {
	if !r.plan.IsLocal {
		return nil
	}
	caller := callerLocation{host: r.plan.KubernetesHost, isShared: true}
	return callRoutes(r.plan, caller, []Endpoint{r.plan.localEndpoint()}, nil, port)
}

// OfIngress returns the routes of calls that arrive at the cluster's ingress gateways.
func (r *CallerRoutes) OfIngress(port intent.ServicePort) []CallRoute {
	return callRoutes(r.plan, ingressLocation(r.plan), []Endpoint{r.plan.localEndpoint()}, nil, port)
}

// Ingresses lists where callers outside the mesh reach the inbound on this cluster.
func (r *CallerRoutes) Ingresses() []IngressPort {
	if !r.plan.IsInMesh {
		return nil
	}
	x := newIngress(r.plan.ofInbound(), nil)
	if x == nil {
		return nil
	}
	var out []IngressPort
	for _, g := range x.Gateways {
		for _, e := range x.Listeners {
			in := IngressPort{Host: x.Host, Port: e.GatewayPorts(g)[0], Gateway: g, Service: e.Port, TLSMode: intent.TLSNone}
			switch {
			case x.IsMutual && e.IsTerminated():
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
	if c := r.plan.client(path); c != nil && len(c.Namespaces) > 0 {
		return c.Namespaces[0], c.ServiceAccount
	}
	return "", ""
}

// NetworkPorts returns the ports that a client may call if the service has no sidecar, so that only the
// network limits its callers. The path is "" for apps that are not declared as clients.
func (r *CallerRoutes) NetworkPorts(path intent.Path) []intent.ServicePort {
	p, c := r.plan, r.plan.client(path)
	switch {
	case !hasNetworkPolicy(p.set, p.inbound), c == nil && p.spec.Authorization == intent.AuthorizeOpen:
		return p.Ports
	case c == nil || !p.IsLocal && len(c.Spec.CIDRs) == 0: // only addresses identify calls from other clusters
		return nil
	}
	n := newNetworkClient(p, c, nil)
	return slices.DeleteFunc(slices.Clone(n.allowed), func(port intent.ServicePort) bool { return slices.Contains(n.denied, port) })
}

// callRoutes returns the routes of calls to a port from a location, where the service's host leads
// to some servers. c is nil if the caller is no declared client.
func callRoutes(p *service, caller callerLocation, servers []Endpoint, c *Client, port intent.ServicePort) []CallRoute {
	if len(servers) == 0 {
		return nil
	}
	if !port.Protocol.IsHTTP() {
		return []CallRoute{callRoute(p, caller, servers, connectionRule(p.rules))}
	}
	var out []CallRoute
	for _, rule := range httpRules(p.rules) {
		match, canMatch := rule.matchesOf(c)
		if !canMatch {
			continue
		}
		route := callRoute(p, caller, servers, rule)
		route.Match = match
		if out = append(out, route); len(match) == 0 {
			break
		}
	}
	return out
}

// matchesOf returns the conditions under which a rule applies to calls of a client. There are none
// if it applies to all of them. canMatch is false if it applies to none.
func (r RoutingRule) matchesOf(c *Client) (match []routing.Match, canMatch bool) {
	for _, m := range r.Spec.Match {
		if len(m.Clients) > 0 && (c == nil || !r.namesClient(m, c)) {
			continue
		}
		m.Clients = nil
		if m.Path == nil && len(m.Headers)+len(m.QueryParams)+len(m.Methods) == 0 {
			return nil, true
		}
		match = append(match, m)
	}
	return match, len(r.Spec.Match) == 0 || len(match) > 0
}

func callRoute(p *service, caller callerLocation, servers []Endpoint, r RoutingRule) CallRoute {
	route := CallRoute{Rule: r.Path, IsRedirect: r.Spec.Redirect != nil}
	if !route.IsRedirect {
		for _, to := range destinations(p, caller, r, nil) {
			route.Shares = append(route.Shares, callShares(p, to, servers)...)
		}
	}
	return route
}

// callShares describes a destination. It returns several shares if the service's locality gives
// clusters weights.
func callShares(p *service, to Destination, servers []Endpoint) []CallShare {
	selected := selectorOf(p, to.Subset)
	share := CallShare{Weight: to.Weight, Subset: to.Subset, TLSMode: p.spec.TLSMode()}
	if selected.version != nil {
		share.Version = maps.Clone(selected.version.Labels)
	}
	if p.IsLocal && to.Host == p.KubernetesHost {
		share.Clusters = [][]intent.Path{{p.cluster.Path}}
		return []CallShare{share}
	}
	if p.IsInMesh && hasRemoteEndpoint(servers) {
		share.TLSMode = intent.TLSMutual
	}
	if to.Subset != "" { // it selects gateways, not the pods on this cluster
		servers = slices.DeleteFunc(slices.Clone(servers), func(s Endpoint) bool {
			return s.IsLocal() || selected.cluster != "" && s.Cluster.ClusterName() != selected.cluster
		})
	}
	if p.Locality.Mode != "weighted" || len(servers) < 2 {
		share.Clusters = failoverOrder(p, servers)
		return []CallShare{share}
	}
	var weights []int
	for _, s := range servers {
		weights = append(weights, s.Weight)
	}
	var out []CallShare
	for i, weight := range apportion(to.Weight, weights) {
		one := share
		one.Weight, one.Clusters = weight, [][]intent.Path{{servers[i].Cluster}, nil}
		for j, other := range servers { // they take the share when all instances on the cluster fail
			if j != i {
				one.Clusters[1] = append(one.Clusters[1], other.Cluster)
			}
		}
		out = append(out, one)
	}
	return out
}

// failoverOrder groups clusters by the priority that Istio gives them for calls from this cluster: the
// same zone first, then the same region, then the region that trafficPolicy.locality.failover names,
// then the others.
func failoverOrder(p *service, servers []Endpoint) [][]intent.Path {
	policy := p.Locality
	byPriority := map[int][]intent.Path{}
	for _, s := range servers {
		priority := 0
		if policy.Mode == "local-first" {
			priority = localityPriority(localityName(p.clusterSpec, ""), s.Locality, policy.Failover)
		}
		byPriority[priority] = append(byPriority[priority], s.Cluster)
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
