package plan

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// CallerRoutes describes how calls from one cluster to a service are routed. It interprets the plan's route
// tables in the same way that a proxy interprets the objects rendered from them.
type CallerRoutes struct {
	Service  *v1.ServiceSpec // the merged spec of all intents for the service
	Host     string          // the host name that clients call
	OwnHost  string          // the service's Kubernetes name, which undeclared callers in the service's clusters use
	Problems []string        // problems that prevent calls from reaching all or part of the service

	problems []Problem
	plan     *service
	waypoint *service // the service with its waypoint's routes; computed on first use
	ingress  *Ingress // computed on first use
}

// A Caller is a calling workload, as seen by its proxy.
type Caller struct {
	Client    intent.Path       // "" if it is not declared as a client
	Namespace string            // "" means any namespace without declared clients
	Labels    map[string]string // the workload's labels, as far as they are known
	Plane     v1.DataPlane      // for a workload that is not a declared client; "" means sidecars
}

// A CallRoute describes the destinations of the calls that match this route and no earlier route.
type CallRoute struct {
	Rule       intent.Path   // the routing rule that applies, or "" if there is none
	Spec       *v1.RouteSpec // the actions that proxies apply to requests; nil for non-HTTP connections
	SplitFrom  intent.Path   // the routing rule whose split Rule inherits, or ""
	Match      []RouteMatch  // a call must match one of these; if empty, every call matches
	IsRedirect bool          // the caller receives a redirect instead of a response from the service
	Shares     []CallShare
}

// A CallShare is the portion of calls that goes to one set of the service's instances.
type CallShare struct {
	Weight  int               // in percent
	Version map[string]string // the instances' labels, or nil for all instances
	Host    string            // the host whose DestinationRule applies
	Subset  string            // the subset that the caller requests, which gateways must also define
	// Clusters lists tiers of clusters in failover order. Proxies use a tier only when all instances in the
	// earlier tiers fail.
	Clusters [][]intent.Path
	TLSMode  v1.TLSMode
}

// An IngressPort is an ingress gateway port on which callers outside the mesh reach a service.
type IngressPort struct {
	Host    string
	Port    int
	Gateway *v1.Gateway
	Service v1.ServicePort // the service port that calls are forwarded to
	TLSMode v1.TLSMode     // the TLS mode of the caller's connection to the gateway

	Conditions []v1.Condition // conditions that calls must meet to pass the gateway
	IsRefused  bool           // the gateway refuses all calls
}

// RoutesFrom describes how calls from cluster to the service svc are routed.
func RoutesFrom(st *state.State, svc, cluster *intent.Object) *CallerRoutes {
	out := &report{}
	p := newService(st, svc, cluster, out)
	planRoutes(p, nil)
	r := &CallerRoutes{plan: p, Service: p.spec, Host: p.Host, OwnHost: p.KubernetesHost}
	if !p.spec.IsInMesh() {
		r.Host = r.OwnHost
	}
	SortProblems(out.problems)
	r.problems = out.problems
	isListed := map[string]bool{} // several clients may have the same problem
	for _, problem := range out.problems {
		if !isListed[problem.Message] {
			r.Problems = append(r.Problems, problem.Message)
			isListed[problem.Message] = true
		}
	}
	return r
}

// ProblemsOf returns the Problems that concern the intent about, redacted for a reader who may read only the
// intents that canRead allows.
func (r *CallerRoutes) ProblemsOf(about intent.Path, canRead func(intent.Path) bool) (out []string) {
	for _, p := range r.problems {
		if p.Intent == about {
			out = append(out, p.For(canRead).Message)
		}
	}
	return out
}

// OfCaller returns the routes for caller's calls to port under the name r.Host. The result is empty if the
// caller can't reach the service from this cluster.
func (r *CallerRoutes) OfCaller(caller Caller, port v1.ServicePort) []CallRoute {
	p := r.plan
	c := r.plan.client(caller.Client)
	if c != nil {
		caller.Plane = p.planeOf(c)
	}
	isAmbient := p.spec.HasSidecar() && caller.Plane.HasZtunnel()
	switch {
	case p.Ambient.IsServed():
		return r.ambientRoutes(caller, isAmbient, port)
	case isAmbient && !p.IsLocal: // see [RemoteCallRejection]
		return nil
	case p.IsLocal && (!p.IsInMesh || p.HasKubernetesHost()):
		return readRoutes(p, p.Routes, caller, p.KubernetesHost, []Endpoint{p.localEndpoint()}, port)
	case !p.IsInMesh:
		return readRoutes(p, nil, caller, p.Host, p.Endpoints, port)
	}
	e := p.entryOf(caller)
	if e == nil {
		return nil
	}
	return readRoutes(p, e.Routes, caller, p.Host, e.Endpoints, port)
}

// OfKubernetesName is like [CallerRoutes.OfCaller], for calls to r.OwnHost. On a cluster that doesn't run the
// service, that name is an alias for the global name, unless [CallerRoutes.HasNameConflict].
func (r *CallerRoutes) OfKubernetesName(caller Caller, port v1.ServicePort) []CallRoute {
	p := r.plan
	if !p.IsLocal || !p.IsInMesh || p.Ambient.IsServed() {
		return r.OfCaller(caller, port)
	}
	servers := []Endpoint{p.localEndpoint()}
	if e := p.entryOf(caller); e != nil { // routes may send the calls to the global name
		servers = e.Endpoints
	}
	return readRoutes(p, p.Routes, caller, p.KubernetesHost, servers, port)
}

// SkipsRoutes reports whether caller is a gateway, which follows only the user's own routes. See [Client.IsGatewayIn].
func (r *CallerRoutes) SkipsRoutes(caller Caller) bool { return r.plan.skipsRoutes(caller) }

// HasNameConflict reports whether another service's Kubernetes name keeps this service from having an alias.
func (r *CallerRoutes) HasNameConflict() bool { return r.plan.NameConflict != "" }

// ServerNames returns the server names to which a routing rule applies, if caller connects to port under the
// name r.OwnHost. The result is empty unless a rule routes TLS connections on that port.
func (r *CallerRoutes) ServerNames(caller Caller, port v1.ServicePort) []string {
	table := r.plan.Routes
	if e := r.plan.entryOf(caller); e != nil && !r.plan.IsLocal {
		table = e.Routes
	}
	if table == nil || !port.Protocol.IsTLS() || connectionRule(r.plan.rules) == defaultRule {
		return nil
	}
	return table.Hosts
}

// entryOf returns the entry for the global name that caller sees, or nil.
func (p *service) entryOf(caller Caller) *Entry {
	// With some settings, the entry for the global name is one of the gateway entries.
	for _, e := range slices.Concat(p.Entries, p.GatewayEntries) {
		if e.VisibleTo == caller.Namespace && e.Host == p.Host {
			return &e
		}
	}
	return nil
}

// NamedServers returns the pattern of the service's per-cluster names, and the clusters that caller can reach
// by those names.
func (r *CallerRoutes) NamedServers(caller Caller) (pattern string, servers []intent.Path) {
	if c := r.plan.client(caller.Client); c != nil {
		caller.Plane = r.plan.planeOf(c)
	}

	isVisible := func(e Entry) bool { return e.VisibleTo == caller.Namespace }
	for _, instance := range r.plan.Instances {
		if !caller.Plane.HasZtunnel() && slices.ContainsFunc(instance.Entries, isVisible) {
			servers = append(servers, instance.Cluster)
		}
	}
	slices.Sort(servers)
	return "{cluster}.{provider}." + r.Host, servers
}

// HasOnlyPerClusterNames reports whether caller is in a center, and no center serves the shared name for its namespace.
func (r *CallerRoutes) HasOnlyPerClusterNames(caller Caller) bool {
	p := r.plan
	return p.visibility.HasCenters() && !p.IsLocal && len(p.Instances) > 0 && len(p.balancedFor(caller.Namespace)) == 0
}

// HasServiceInAggregate returns [Service.HasServiceInAggregate] for the callers' cluster.
func (r *CallerRoutes) HasServiceInAggregate() bool { return r.plan.HasServiceInAggregate() }

// UsesAutoMTLS returns [Service.UsesAutoMTLS] for the callers' cluster.
func (r *CallerRoutes) UsesAutoMTLS() bool { return r.plan.UsesAutoMTLS }

// ambientRoutes returns the routes of a caller on a cluster where the service is in ambient mode.
func (r *CallerRoutes) ambientRoutes(caller Caller, isAmbient bool, port v1.ServicePort) []CallRoute {
	p := r.plan
	if isAmbient {
		caller = Caller{} // A waypoint routes all clients' calls in the same way, so the caller's identity is irrelevant.
	}
	routes := r.waypointRoutes(caller, port)
	if isAmbient || p.Ambient.Plane == v1.Ambient {
		for _, route := range routes {
			for i := range route.Shares {
				route.Shares[i].TLSMode = v1.TLSIstioMutual // ztunnel and waypoints use HBONE, which is always mutual TLS.
			}
		}
	}
	return routes
}

// waypointRoutes returns the routes on a cluster where the service is in ambient mode.
func (r *CallerRoutes) waypointRoutes(caller Caller, port v1.ServicePort) []CallRoute {
	if r.waypoint == nil {
		r.waypoint = newService(r.plan.state, r.plan.intents[0], r.plan.cluster, nil)
		planService(r.waypoint, nil)
	}
	p := r.waypoint
	return readRoutes(p, p.Ambient.Waypoint.Routes, caller, p.KubernetesHost, []Endpoint{p.localEndpoint()}, port)
}

// GatewayPorts returns, for each other cluster, the gateway port that calls from this cluster connect to.
func (r *CallerRoutes) GatewayPorts() map[intent.Path]int {
	out := map[intent.Path]int{}
	for _, s := range slices.Concat(r.plan.Endpoints, r.plan.reachable) {
		if !s.IsLocal() {
			out[s.Cluster] = s.Port
		}
	}
	return out
}

// OfOthers returns the routes for calls to r.OwnHost from a namespace without declared clients. namespace may
// be empty. These calls reach only the instances on the caller's own cluster.
func (r *CallerRoutes) OfOthers(namespace string, port v1.ServicePort) []CallRoute {
	switch p := r.plan; {
	case !p.IsLocal:
		return nil
	case p.Ambient.IsServed():
		return r.waypointRoutes(Caller{}, port)
	default:
		return readRoutes(p, p.Routes, Caller{Namespace: namespace}, p.KubernetesHost, []Endpoint{p.localEndpoint()}, port)
	}
}

// OfIngress returns the routes of calls that arrive at the cluster's ingress gateways.
func (r *CallerRoutes) OfIngress(port v1.ServicePort) []CallRoute {
	p := r.plan
	if ingressUsesWaypoint(p) {
		return r.waypointRoutes(Caller{}, port)
	}
	if r.ingress == nil {
		r.ingress = planIngressRoutes(p.ofIntent(), nil)
	}
	table := &RouteTable{}
	for _, l := range r.ingress.Listeners {
		if l.Port.Port == port.Port {
			table.HTTP = l.HTTP
			table.Connections = []ConnectionRoute{{Port: port.Port, Destinations: l.Destinations}}
		}
	}
	caller := ingressLocation(p)
	servers := []Endpoint{p.localEndpoint()}
	if caller.reachesOtherClusters {
		servers = p.Endpoints
	}
	return readRoutes(p, table, Caller{}, caller.host, servers, port)
}

// Ingresses lists where callers outside the mesh reach the service on this cluster.
func (r *CallerRoutes) Ingresses() []IngressPort {
	if !r.plan.IsInMesh {
		return nil
	}
	x := newIngress(r.plan.ofIntent(), nil)
	if x == nil {
		return nil
	}
	var out []IngressPort
	for _, g := range x.Gateways {
		for _, e := range x.Listeners {
			in := IngressPort{Port: e.GatewayPorts(g)[0], Gateway: g, Service: e.Port, TLSMode: v1.TLSDisable}
			switch {
			case x.IsMutual && e.IsTerminated():
				in.TLSMode = v1.TLSMutual
			case e.IngressPort == v1.IngressHTTPS:
				in.TLSMode = v1.TLSSimple
			}
			for _, host := range x.Hosts {
				in.Host = host
				in.Conditions, in.IsRefused = gatewayConditions(r.plan.ofIntent(), &e, host)
				out = append(out, in)
			}
		}
	}
	return out
}

// Cluster returns the cluster of the callers.
func (r *CallerRoutes) Cluster() intent.Path { return r.plan.cluster.Path }

// NetworkPorts returns the ports that the client at path may call if the service has no sidecar, in which case
// only the NetworkPolicy restricts callers. path is "" for apps that are not declared clients.
func (r *CallerRoutes) NetworkPorts(path intent.Path) []v1.ServicePort {
	p := r.plan
	c := r.plan.client(path)
	switch {
	case !hasNetworkPolicy(p.intent), c == nil && p.spec.Authorization == v1.AuthorizeOpen:
		return p.Ports
	case c == nil || (!p.IsLocal && len(c.Spec.CIDRs) == 0): // calls from other clusters can be identified only by address
		return nil
	}
	n := newNetworkClient(p, c, nil)
	if len(n.unlabeledIn) > 0 && len(n.peers) == 0 {
		return nil
	}
	// p merges the ports of all intents for the service, but a client may call only the ports of its own intent.
	own := p.state.Get(path.Service()).ServiceSpec().AllPorts()
	return slices.DeleteFunc(slices.Clone(n.allowed), func(port v1.ServicePort) bool {
		isOwn := slices.ContainsFunc(own, func(o v1.ServicePort) bool { return o.PodPort() == port.PodPort() })
		return !isOwn || slices.Contains(n.denied, port)
	})
}

// NetworkClientsSelecting returns the clients whose rules in the NetworkPolicy select a caller's pods.
// A rule selects pods by namespace and label, so it also applies to other apps with that label.
func (r *CallerRoutes) NetworkClientsSelecting(caller Caller) (clients []intent.Path) {
	if !r.plan.IsLocal {
		return nil
	}
	labels := intent.FormatLabels(caller.Labels)
	if own := r.plan.client(caller.Client); own != nil {
		labels = own.PodLabels
	}
	for _, c := range r.plan.clients {
		selectsCaller := c.PodLabels != "" && intent.ContainsLabels(labels, c.PodLabels)
		if c.runsHere && slices.Contains(c.Namespaces, caller.Namespace) && selectsCaller {
			clients = append(clients, c.Path)
		}
	}
	return clients
}

// readRoutes returns the routes in t, which may be nil, that apply to caller's calls to port. Calls that match
// no route go to host, whose endpoints are servers.
func readRoutes(p *service, t *RouteTable, caller Caller, host string, servers []Endpoint, port v1.ServicePort) (out []CallRoute) {
	if len(servers) == 0 {
		return nil
	}
	add := func(route CallRoute, destinations ...Destination) []CallRoute {
		for _, to := range destinations {
			route.Shares = append(route.Shares, callShares(p, to, servers)...)
		}
		return append(out, route)
	}
	switch {
	case t == nil, len(t.ExportTo) > 0 && !slices.Contains(t.ExportTo, caller.Namespace), p.skipsRoutes(caller):
	case port.Protocol.IsHTTP():
		for _, r := range t.HTTP {
			match, canMatch := r.matchesOf(caller, port.Port)
			// A route for the caller's namespace takes precedence over the same rule's route for all namespaces.
			if !canMatch || (len(out) > 0 && out[len(out)-1].Rule == r.Path) {
				continue
			}
			route := CallRoute{Rule: r.Path, Spec: r.Spec, SplitFrom: r.SplitFrom, Match: match, IsRedirect: r.Spec.Redirect != nil}
			out = add(route, r.Destinations...)
			if len(match) == 0 {
				return out
			}
		}
	default:
		for _, r := range t.Connections {
			if r.Port == port.Port && cmp.Or(r.SourceNamespace, caller.Namespace) == caller.Namespace {
				return add(CallRoute{Rule: connectionRule(p.rules).Path}, r.Destinations...)
			}
		}
	}
	return add(CallRoute{}, Destination{Host: host, Weight: 100})
}

// matchesOf returns the match conditions under which r applies to caller's calls to port. match is empty if r
// applies to all such calls, and canMatch is false if it applies to none of them. A condition on source labels
// stays in the result if the caller's labels are unknown.
func (r *HTTPRoute) matchesOf(caller Caller, port int) (match []RouteMatch, canMatch bool) {
	for _, m := range r.Matches {
		isOther := cmp.Or(m.Port, port) != port || cmp.Or(m.SourceNamespace, caller.Namespace) != caller.Namespace
		m.SourceLabels = maps.Clone(m.SourceLabels)
		for key, value := range caller.Labels {
			isOther = isOther || cmp.Or(m.SourceLabels[key], value) != value
			delete(m.SourceLabels, key)
		}
		switch {
		case isOther:
		case m.Path == v1.StringMatch{} && len(m.Headers)+len(m.QueryParams)+len(m.Methods)+len(m.SourceLabels) == 0:
			return nil, true
		default:
			match = append(match, m)
		}
	}
	return match, len(r.Matches) == 0 || len(match) > 0
}

// callShares divides the calls to a route destination among the clusters in servers. The result has a single
// share, unless the service's locality setting assigns weights to clusters.
func callShares(p *service, to Destination, servers []Endpoint) []CallShare {
	selected := selectorOf(p, to.Subset)
	share := CallShare{Weight: to.Weight, Host: to.Host, Subset: to.Subset, TLSMode: p.spec.EffectiveTLSMode()}
	if selected.version != nil {
		share.Version = maps.Clone(selected.version.Labels)
	}
	if p.IsLocal && to.Host == p.KubernetesHost {
		share.Clusters = [][]intent.Path{{p.cluster.Path}}
		return []CallShare{share}
	}
	if p.IsInMesh && hasRemoteEndpoint(servers) {
		share.TLSMode = v1.TLSIstioMutual
	}
	isWeighted := len(servers) > 1 && p.Locality.Mode == "weighted"
	switch {
	case to.Host == memberHost(p.Name, p.Namespace):
		share.Clusters = [][]intent.Path{{p.cluster.Path}}
		return []CallShare{share}
	case selected.cluster != "" && selected.cluster != intent.OtherClustersFirst:
		share.Clusters = [][]intent.Path{{intent.ParseClusterName(selected.cluster)}}
		return []CallShare{share}
	case !isWeighted:
		share.Clusters = failoverOrder(p, servers)
		if selected.cluster == intent.OtherClustersFirst {
			slices.Reverse(share.Clusters)
		}
		return []CallShare{share}
	}
	var weights []int
	for _, s := range servers {
		// If the caller's own cluster runs the service, a weighted route has two destinations: one for that cluster,
		// and one for all other clusters. Each cluster's weight counts in only one of them.
		if servers[0].IsLocal() && s.IsLocal() == (selected.cluster == intent.OtherClustersFirst) {
			s.Weight = 0
		}
		weights = append(weights, s.Weight)
	}
	var out []CallShare
	for i, weight := range apportion(to.Weight, weights) {
		if weights[i] == 0 {
			continue
		}
		one := share
		one.Weight = weight
		one.Clusters = [][]intent.Path{{servers[i].Cluster}, nil}
		for j, other := range servers { // If all instances in this cluster fail, the other clusters take over its share.
			if j != i {
				one.Clusters[1] = append(one.Clusters[1], other.Cluster)
			}
		}
		out = append(out, one)
	}
	return out
}

// failoverOrder groups clusters by the priority that Istio gives them for calls from this cluster: the same
// zone first, then the same region, then the region named in trafficPolicy.locality.failover, then all others.
func failoverOrder(p *service, servers []Endpoint) [][]intent.Path {
	policy := p.Locality
	byPriority := map[int][]intent.Path{}
	for _, s := range servers {
		priority := 0
		switch {
		case s.IsLocal():
			priority = -1
		case policy.Mode == "local-first":
			priority = localityPriority(localityName(p.clusterSpec), s.Locality, policy.Failover)
		}
		byPriority[priority] = append(byPriority[priority], s.Cluster)
	}
	var out [][]intent.Path
	for _, priority := range slices.Sorted(maps.Keys(byPriority)) {
		out = append(out, slices.Sorted(slices.Values(byPriority[priority])))
	}
	return out
}

// localityPriority returns the priority that Istio gives an endpoint's locality for a caller. Priority 0 is
// used first.
func localityPriority(caller, endpoint string, failover []v1.Failover) int {
	from, to := strings.Split(caller, "/"), strings.Split(endpoint, "/")
	part := func(of []string, i int) string {
		if i < len(of) {
			return of[i]
		}
		return ""
	}
	for i, priority := range []int{2, 1} { // Another region has priority 2, and another zone in the same region has priority 1.
		if part(from, i) == part(to, i) {
			continue
		}
		setting := slices.IndexFunc(failover, func(f v1.Failover) bool { return f.From == from[0] })
		if i == 0 && setting >= 0 && failover[setting].To != to[0] {
			priority++
		}
		return priority
	}
	return 0
}
