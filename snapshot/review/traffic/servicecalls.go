package traffic

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// serviceCalls collects the calls to one service.
type serviceCalls struct {
	*graphBuilder
	*division
	service    *intent.Object
	to         string // the node of the serving app
	visibility topology.Visibility
	servers    []intent.Path
	routes     map[intent.Path]*plan.CallerRoutes // by the caller's cluster

	gatewayRoutes map[*intent.Object][]string // by the server's cluster
}

func (s *graphBuilder) newServiceCalls(service *intent.Object) *serviceCalls {
	return &serviceCalls{
		graphBuilder:  s,
		division:      s.divisionOf(service),
		service:       service,
		visibility:    topology.VisibilityOf(s.state, service),
		servers:       topology.ServerClusters(s.state, service),
		routes:        map[intent.Path]*plan.CallerRoutes{},
		gatewayRoutes: map[*intent.Object][]string{},
	}
}

// from returns the routes from a cluster.
func (c *serviceCalls) from(cluster intent.Path) *plan.CallerRoutes {
	if c.routes[cluster] == nil {
		c.work += 1 + len(c.visibility.ServersFor(cluster))
		c.routes[cluster] = plan.RoutesFrom(c.state, c.service, c.state.Get(cluster))
	}
	return c.routes[cluster]
}

// gatewayRoutesOn returns the service's [plan.GatewayRoutes] on a cluster.
func (c *serviceCalls) gatewayRoutesOn(server *intent.Object) []string {
	if _, isKnown := c.gatewayRoutes[server]; !isKnown {
		c.gatewayRoutes[server] = plan.GatewayRoutes(c.state, c.service, server)
	}
	return c.gatewayRoutes[server]
}

// A caller is a set of workloads that proxies can't distinguish.
type caller struct {
	plan.Caller
	account string // "" if it may be any
}

// identityOn returns the identity of the caller's workloads on a cluster.
func (from caller) identityOn(st *state.State, cluster intent.Path) identity {
	return identity{trustDomain: clusterSpec(st, cluster).TrustDomain, namespace: from.Namespace, account: from.account}
}

// callersOf returns a caller for each identity of the client o. If another client has the same app and service
// account but different pod labels, the caller's labels are unknown.
func (c *serviceCalls) callersOf(o *intent.Object) (out []caller) {
	client := plan.NewClient(c.state, o)
	var labels map[string]string
	if client.PodLabels != "" {
		labels = plan.Labels(client.PodLabels)
	}
	for _, other := range topology.ClientsOfApp(c.state, c.service.Path, topology.ClientApp(o)) {
		if other.ClientSpec().ServiceAccount == client.Spec.ServiceAccount && c.state.PodLabels(other) != client.PodLabels {
			labels = nil
		}
	}

	for _, namespace := range client.Namespaces {
		out = append(out, caller{plan.Caller{Client: o.Path, Namespace: namespace, Labels: labels}, client.ServiceAccount})
	}
	return out
}

func (c *serviceCalls) addClient(client *intent.Object, ports []v1.ServicePort) {
	if client.ClientSpec().IngressGateway {
		c.addGatewayClient(client, ports)
		return
	}
	c.addAppClient(client, ports, func(cluster intent.Path) bool { return c.canSee(cluster, c.service.Path, client.Path) })
}

// addAppClient adds the calls that the app of client makes on the clusters that includes accepts. The cluster "" stands for
// the calls of an app that runs on no cluster.
func (c *serviceCalls) addAppClient(client *intent.Object, ports []v1.ServicePort, includes func(cluster intent.Path) bool) {
	node := c.appNode(intent.ClientGroup(client), client.ClientSpec().App)
	clusters := topology.ClientClusters(c.state, client)
	callsFromAddresses := len(clusters) == 0 && !plan.IsIngressClient(c.state, client)
	if callsFromAddresses && includes("") {
		for _, port := range ports {
			key := callKey{from: node, to: c.to, host: c.state.Host(c.service), port: port.Port}
			c.add(key, c.service.Path, port.Protocol, "", c.wayFromAddresses(client, port))
		}
	}

	for _, from := range c.callersOf(client) {
		for _, cluster := range c.amongCallers(c.service, clusters) {
			if c.work <= maxWork && includes(cluster) {
				c.addCaller(node, from, cluster, ports)
			}
		}
	}
}

// addGatewayClient adds the calls that the ingress gateways may make as client. Their routes are not known.
func (c *serviceCalls) addGatewayClient(client *intent.Object, ports []v1.ServicePort) {
	for _, cluster := range c.amongCallers(c.service, c.servers) {
		if c.work > maxWork || !c.canSee(cluster, c.service.Path, client.Path) {
			continue
		}
		r := c.from(cluster)
		node := c.otherNode(response.NodeGateway, "the ingress gateways")
		for _, port := range ports {
			key := callKey{from: node, to: c.to, host: r.OwnHost, port: port.Port}
			gateways := clusterSpec(c.state, cluster).GatewaysOf(v1.Ingress)
			if len(gateways) == 0 {
				c.add(key, c.service.Path, port.Protocol, cluster, response.Way{Problems: []string{"the cluster has no ingress gateway"}})
			}
			for _, g := range gateways {
				from := caller{
					Caller:  plan.Caller{Client: client.Path, Namespace: g.Namespace, Labels: g.Selector},
					account: g.ServiceAccount,
				}
				routes := directRoutes(cluster, r.Service.EffectiveTLSMode())
				way := c.newWay(r, routes, port, cluster, from.identityOn(c.state, cluster), from.Caller)
				c.add(key, c.service.Path, port.Protocol, cluster, way)
			}
			c.calls[key].caller.Client = client.Path
		}
	}
}

// directRoutes returns the routes of calls that go straight to the pods on cluster.
func directRoutes(cluster intent.Path, tlsMode v1.TLSMode) []plan.CallRoute {
	return []plan.CallRoute{{Shares: []plan.CallShare{{Weight: 100, Clusters: [][]intent.Path{{cluster}}, TLSMode: tlsMode}}}}
}

// addCaller adds the calls that from makes on cluster, both by the global name and by per-cluster names. node
// is the caller's graph node.
func (c *serviceCalls) addCaller(node string, from caller, cluster intent.Path, ports []v1.ServicePort) {
	for _, port := range ports {
		key := callKey{
			from:     node,
			identity: from.identityOn(c.state, cluster).String(),
			to:       c.to,
			host:     c.from(cluster).Host,
			port:     port.Port,
		}
		c.add(key, c.service.Path, port.Protocol, cluster, c.wayOf(from, cluster, port))
		c.calls[key].caller = from
		if host, way, hasNames := c.wayByName(from, cluster, port); hasNames && (from.Client != "" || mayBePossible(&way)) {
			key.host = host
			c.add(key, c.service.Path, port.Protocol, cluster, way)
			c.calls[key].caller = from
		}
	}
}

// wayOf returns the way of the calls that from makes on cluster using the global name.
func (c *serviceCalls) wayOf(from caller, cluster intent.Path, port v1.ServicePort) response.Way {
	r := c.from(cluster)
	routes := r.OfCaller(from.Caller, port)
	way := c.newWay(r, routes, port, cluster, from.identityOn(c.state, cluster), from.Caller)
	isOutOfScope := from.Client != "" && len(c.visibility.ServersFor(cluster)) == 0
	if isOutOfScope && c.admitsIdentity(from.identityOn(c.state, cluster), cluster, port) {
		way.Problems = append(slices.Clip(way.Problems), notEnforced)
	}
	if from.Client != "" || mayBePossible(&way) {
		c.addRawRoutes(&way, r, pods{cluster: cluster, namespace: from.Namespace, labels: from.Labels}, r.Host, routes)
	}
	return way
}

// wayByName returns the pattern of the service's per-cluster names, and the way of the calls that from makes
// using those names.
func (c *serviceCalls) wayByName(from caller, cluster intent.Path, port v1.ServicePort) (host string, way response.Way, hasNames bool) {
	r := c.from(cluster)
	host, routes := routesByName(r, from, cluster)
	if len(routes) == 0 {
		return host, way, false
	}
	way = c.newWay(r, routes, port, cluster, from.identityOn(c.state, cluster), from.Caller)
	app := pods{cluster: cluster, namespace: from.Namespace, labels: from.Labels}
	for i, route := range way.Routes {
		way.Routes[i].ByName = true
		for _, server := range route.Shares[0].Clusters[0] {
			if c.hasRawObjects() {
				addUnevaluated(&way, c.unevaluatedForHost(app, hostUse{
					host:          naming.InstanceHost(server, r.Host),
					ruleNamespace: from.Namespace,
				})...)
			}
			if server == cluster.ClusterName() { // its name is routed to the Kubernetes name
				addUnevaluated(&way, c.unevaluatedForHost(app, hostUse{
					host:          r.OwnHost,
					ruleNamespace: c.state.Namespace(c.service.Path),
					isDestination: true,
				})...)
			}
		}
	}
	addUnevaluated(&way, c.unevaluatedAtProxy(app, false)...)
	return host, way, true
}

// routesByName returns the pattern of a service's per-cluster names, and one route per TLS mode of the
// instances.
func routesByName(r *plan.CallerRoutes, from caller, cluster intent.Path) (host string, routes []plan.CallRoute) {
	add := func(tlsMode v1.TLSMode, servers ...intent.Path) {
		routes = append(routes, plan.CallRoute{
			Shares: []plan.CallShare{{Weight: 100, Clusters: [][]intent.Path{servers}, TLSMode: tlsMode}},
		})
	}
	host, servers := r.NamedServers(from.Caller)
	if own := slices.Index(servers, cluster); own >= 0 && r.Service.EffectiveTLSMode() != v1.TLSIstioMutual {
		add(r.Service.EffectiveTLSMode(), cluster)
		servers = slices.Delete(servers, own, own+1)
	}
	if len(servers) > 0 {
		add(v1.TLSIstioMutual, servers...)
	}
	return host, routes
}

func mayBePossible(w *response.Way) bool { return w.Possible || len(w.NotEvaluated) > 0 }

// addRawRoutes adds to way the raw objects that affect calls to host from the pods in from.
func (c *serviceCalls) addRawRoutes(way *response.Way, r *plan.CallerRoutes, from pods, host string, routes []plan.CallRoute) {
	if !r.Service.IsInMesh() || !c.hasRawObjects() {
		return
	}
	namespace := c.state.Namespace(c.service.Path)
	ruleNamespace := func(host string) string {
		if host == r.OwnHost || from.namespace == "" {
			return namespace
		}
		if plan.ServedPlane(c.state, c.service, c.state.Get(from.cluster)).HasZtunnel() {
			return namespace
		}
		return from.namespace
	}

	hasRules := len(plan.RoutingRules(c.state, topology.IntentsOfService(c.state, c.service))) > 0
	uses := []hostUse{{host: host, ruleNamespace: ruleNamespace(host), hasOwnRoutes: hasRules && host != r.OwnHost && !from.isGateway}}
	addDestination := func(host string) {
		if !slices.ContainsFunc(uses, func(u hostUse) bool { return u.host == host }) {
			uses = append(uses, hostUse{host: host, ruleNamespace: ruleNamespace(host), isDestination: true})
		}
	}
	for _, route := range routes {
		for _, share := range route.Shares {
			addDestination(share.Host)
		}
	}
	if r.HasServiceInAggregate() {
		addDestination(r.OwnHost)
	}

	for _, use := range uses {
		use.usesAutoMTLS = use.host == r.OwnHost && r.UsesAutoMTLS()
		addUnevaluated(way, c.unevaluatedForHost(from, use)...)
	}
	if host == r.OwnHost {
		addUnevaluated(way, c.unevaluatedGatewayRoutes(from, namespace, r.Service.ServiceName)...)
	}
	addUnevaluated(way, c.unevaluatedAtProxy(from, false)...)
}

// wayFromAddresses returns the way of a client that doesn't run on any cluster. Such a client may run outside
// the mesh and be recognized by its addresses, if the service accepts calls without an identity.
func (c *serviceCalls) wayFromAddresses(client *intent.Object, port v1.ServicePort) response.Way {
	spec := client.ClientSpec()
	isOutside := len(spec.CIDRs) > 0 && len(spec.Namespaces) == 0
	usesPlaintext := spec.Plaintext || (isOutside && c.service.ServiceSpec().EffectiveTLSMode() != v1.TLSIstioMutual)
	if !usesPlaintext || len(c.servers) == 0 {
		return response.Way{Problems: []string{"the calling app doesn't run on any cluster"}}
	}
	return c.plaintextWay(c.servers[0], port, client.Path)
}

// plaintextWay returns the way of calls without a proxy to the pods on a cluster.
func (c *serviceCalls) plaintextWay(cluster intent.Path, port v1.ServicePort, client intent.Path) response.Way {
	return c.newWay(c.from(cluster), directRoutes(cluster, v1.TLSDisable), port, cluster, identity{}, plan.Caller{Client: client})
}

// addIngress adds the calls that arrive at ingress gateways.
func (c *serviceCalls) addIngress() {
	for _, cluster := range c.amongCallers(c.service, c.servers) {
		if c.work > maxWork || !c.canSee(cluster, c.service.Path) {
			continue
		}
		r := c.from(cluster)
		for _, in := range r.Ingresses() {
			id := identity{clusterSpec(c.state, cluster).TrustDomain, in.Gateway.Namespace, in.Gateway.ServiceAccount}
			routes := r.OfIngress(in.Service)
			way := c.newWay(r, routes, in.Service, cluster, id, plan.Caller{})
			way.Gateways = []string{string(v1.Ingress)}
			limitToGateway(&way, &in)
			way.AbortedBy = findAbortingRoute(routes, way.Access, c.service.ServiceSpec().PathPrefix())
			c.addRawRoutes(&way, r, gatewayPods(cluster, in.Gateway), in.Host, routes)
			if way.Possible {
				addUnevaluated(&way, c.unevaluatedAtGateway(cluster, in.Gateway)...)
			}
			from := c.otherNode(response.NodeOutside, "outside the mesh")
			key := callKey{from: from, to: c.to, host: in.Host, port: in.Port, paths: c.service.ServiceSpec().PathPrefix()}
			c.add(key, c.service.Path, in.Service.Protocol, cluster, way)
		}
	}
}

// newWay returns the way of calls from a cluster to a port.
func (c *serviceCalls) newWay(
	r *plan.CallerRoutes,
	routes []plan.CallRoute,
	port v1.ServicePort,
	cluster intent.Path,
	id identity,
	from plan.Caller,
) response.Way {
	if len(routes) == 0 {
		if len(r.Problems) == 0 {
			return response.Way{Problems: []string{"the service can't be reached from this cluster"}}
		}
		return response.Way{Problems: firstProblems(r.Problems)}
	}

	way := response.Way{}
	leaves := false
	answers := map[intent.Path]*answer{} // by the cluster whose policies are evaluated
	for _, route := range routes {
		out := response.Route{Rule: route.Rule, Redirect: route.IsRedirect}
		out.InheritsClusterSplit = route.SplitFrom != "" && route.Spec.SplitsByCluster()
		for _, m := range route.Match {
			out.When = append(out.When, describeMatch(m))
		}
		for _, share := range route.Shares {
			to := response.Share{Weight: share.Weight, Version: share.Version, TLS: share.TLSMode, Refused: true}
			isEvaluated := map[intent.Path]bool{}
			for _, together := range share.Clusters {
				names := make([]string, len(together))
				for i, server := range together {
					names[i] = server.ClusterName()
					leaves = leaves || server != cluster
					server = c.representativeOf(cluster, server)
					if answers[server] == nil {
						answers[server] = &answer{}
					}
					if !isEvaluated[server] {
						tlsMode := c.clientTLSMode(r, share.TLSMode, c.service, cluster, server, port)
						v := c.verdictAt(r, server, port, id.over(tlsMode), from)
						if share.TLSMode == v1.TLSSimple && port.Protocol.IsHTTP() && c.hasSidecarOn(r, server) {
							v = verdict{
								problem:      "the service's sidecar doesn't pass TLS through to the app on an HTTP port",
								notEvaluated: v.notEvaluated,
							}
						}
						answers[server].add(&way, v)
						isEvaluated[server] = true
						to.Refused = to.Refused && !allowsAny(&v.Access)
					}
					answers[server].clusters = append(answers[server].clusters, names[i])
				}
				to.Clusters = append(to.Clusters, names)
			}
			out.Shares = append(out.Shares, to)
		}
		way.Routes = append(way.Routes, out)
		way.Possible = way.Possible || route.IsRedirect
	}

	addAnswers(&way, answers)
	way.AbortedBy = findAbortingRoute(routes, way.Access, "")
	switch {
	case !leaves:
	case r.Service.IsInMesh():
		way.Gateways = []string{string(v1.EastWest)}
		for _, server := range sortedKeys(answers) {
			if server != cluster && way.Possible {
				addUnevaluated(&way, c.unevaluatedAtEastWestGateway(server)...)
			}
		}
	default:
		way.Gateways = []string{string(v1.Ingress)}
	}
	return way
}

// hasSidecarOn reports whether the pods of the service on a cluster may have sidecars.
func (c *serviceCalls) hasSidecarOn(r *plan.CallerRoutes, server intent.Path) bool {
	return r.Service.HasSidecar() && plan.ServedPlane(c.state, c.service, c.state.Get(server)).HasSidecars()
}

// representativeOf returns the cluster whose policies are evaluated for calls from one cluster to a server.
func (c *serviceCalls) representativeOf(caller, server intent.Path) intent.Path {
	if len(c.servers) < c.minClassSize {
		return server
	}
	return c.standIn(caller, server)
}

// firstProblems truncates a long list of problems, such as one with an entry per serving cluster.
func firstProblems(all []string) []string {
	const most = 5
	if len(all) <= most+1 {
		return all
	}
	return append(all[:most:most], "the cluster's status has "+strconv.Itoa(len(all)-most)+" more problems")
}

// unevaluatedAtEastWestGateway returns the raw objects that may change how cluster's gateway passes connections
// to the service. Istio applies no AuthorizationPolicy to these connections.
func (c *serviceCalls) unevaluatedAtEastWestGateway(cluster intent.Path) []response.Unevaluated {
	g := clusterSpec(c.state, cluster).Gateway(v1.EastWest)
	if g == nil || !c.hasRawObjects() {
		return nil
	}
	p := gatewayPods(cluster, g)
	use := hostUse{host: c.state.GatewayHost(c.service), ruleNamespace: c.state.Namespace(c.service.Path), isDestination: true}
	return append(c.unevaluatedAtProxy(p, true), c.unevaluatedForHost(p, use)...)
}

func clusterSpec(st *state.State, cluster intent.Path) *v1.ClusterSpec {
	return st.Get(cluster).ClusterSpec()
}
