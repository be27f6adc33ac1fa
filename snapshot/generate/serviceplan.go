package generate

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
)

// A servicePlan describes the service of an inbound from the point of view of one cluster. It
// holds everything that the generators need, and they only read it.
type servicePlan struct {
	set         *intent.Set
	inbound     *intent.Object
	inbounds    []*intent.Object    // that describe the service, in path order
	spec        *intent.InboundSpec // what they say together
	cluster     *intent.Object
	clusterSpec *intent.ClusterSpec

	namespace        string // of the service
	host             string // the global name, by which clients on every cluster call the service
	vip              intent.VIP
	ipFamilies       ipFamilies // of this cluster
	ports            []intent.ServicePort
	clients          []client      // in the order of their inbounds, then in path order
	rules            []routingRule // in the order in which proxies try them
	serves           bool          // the service runs on this cluster
	hasRemoteClients bool          // sidecars on other clusters reach the service on this one
	eastWestGateway  *intent.Gateway
	callers          []callerNamespace // on this cluster, in namespace order
	servers          []servingCluster  // where calls from this cluster can go: this cluster first, then in path order
	spiffeIDs        []string          // SPIFFE identities of the service, if known
	nameConflict     intent.Path       // another inbound on this cluster whose service has the same Kubernetes name
	overlapping      []*intent.Object  // other inbounds on this cluster that select the same pods, in path order
	ambient          ambientPlan
}

// client is a declared client of the inbound.
type client struct {
	path           intent.Path
	spec           *intent.ClientSpec
	clusters       func() []intent.Path // where its app runs; a function, because there may be thousands and few plans need them
	runsHere       bool                 // its app runs on the plan's cluster
	namespaces     []string             // from which it calls
	serviceAccount string               // its service account, if known
	accessPoints   []accessPoint        // in path order
}

type accessPoint struct {
	path intent.Path
	spec *intent.AccessPointSpec
}

// callerNamespace is a namespace of this cluster from which clients call.
type callerNamespace struct {
	namespace string
	clients   []intent.Path
}

// servingCluster is a cluster on which the service runs. Callers reach it through the
// service itself on their own cluster, and through the east-west gateway on
// another.
type servingCluster struct {
	path      intent.Path
	local     bool
	addresses []string
	port      int // of the gateway; unused for the local serving cluster
	network   string
	locality  string
	weight    int // of the calls, relative to the other serving clusters' shares
}

// newServicePlan makes the plan of an inbound for a cluster. It leaves out what is
// missing, such as the address of another cluster's gateway, and reports it.
func newServicePlan(set *intent.Set, inbound, cluster *intent.Object, out *output) *servicePlan {
	inbounds := set.InboundsOfService(inbound)
	spec := intent.ServiceSpec(inbounds)
	p := &servicePlan{
		set: set, inbound: inbound, inbounds: inbounds, spec: spec, cluster: cluster, clusterSpec: cluster.Spec.(*intent.ClusterSpec),
		namespace: set.Namespace(inbound.Path), host: set.Host(inbound), ports: spec.AllPorts(),
	}
	p.vip = set.VIP(p.host)
	p.ipFamilies = clusterIPFamilies(cluster)
	servers := set.ServerClusters(inbound)
	p.serves = slices.Contains(servers, cluster.Path)
	for _, in := range inbounds {
		for o := range set.List(intent.KindClient, in.Path) {
			c := newClient(set, o)
			c.runsHere = set.IsAppOnCluster(intent.ClientGroup(o), c.spec.App, cluster)
			p.clients = append(p.clients, c)
		}
	}
	p.rules = sortedRoutingRules(set, inbounds)
	p.callers = callerNamespaces(p.clients)
	p.spiffeIDs = spiffeIDs(set, servers, p.namespace, serviceAccountOf(set, inbound.Path.Group(), spec.App))
	if len(servers) == 0 {
		out.problem(inbound.Path, "the service runs on no cluster: place app %s in its deployment intent group", spec.App)
		return p
	}
	if !spec.IsInMesh() {
		p.findIngressGateways(servers, out)
		return p
	}
	if p.serves {
		p.overlapping = overlappingInbounds(set, inbound, cluster.Path)
	}
	if p.planAmbient(servers, out); p.serves {
		p.findEastWestGateway(out)
	}
	if len(p.callers) > 0 {
		p.findServers(servers, out)
		p.findNameConflict(out)
	}
	if spec.Headless {
		p.checkHeadless(out)
	}
	return p
}

func newClient(set *intent.Set, o *intent.Object) client {
	c := client{path: o.Path, spec: o.Spec.(*intent.ClientSpec), clusters: func() []intent.Path { return set.ClientClusters(o) }}
	c.namespaces = set.ClientNamespaces(o)
	c.serviceAccount = c.spec.ServiceAccount
	if c.serviceAccount == "" {
		c.serviceAccount = serviceAccountOf(set, intent.ClientGroup(o), c.spec.App)
	}
	for ap := range set.List(intent.KindAccessPoint, o.Path) {
		c.accessPoints = append(c.accessPoints, accessPoint{ap.Path, ap.Spec.(*intent.AccessPointSpec)})
	}
	return c
}

// serviceAccountOf returns the service account of a group's app, or "".
func serviceAccountOf(set *intent.Set, group intent.Path, app string) string {
	if g := set.Get(group); g != nil {
		return g.Spec.(*intent.GroupSpec).ServiceAccounts[app]
	}
	return ""
}

// callerNamespaces lists the namespaces of the plan's cluster from which clients call.
// Clients in the same namespace share its objects.
func callerNamespaces(clients []client) []callerNamespace {
	byNamespace := map[string][]intent.Path{}
	for _, c := range clients {
		if !c.runsHere {
			continue
		}
		for _, ns := range c.namespaces {
			byNamespace[ns] = append(byNamespace[ns], c.path)
		}
	}
	var out []callerNamespace
	for _, ns := range slices.Sorted(maps.Keys(byNamespace)) {
		out = append(out, callerNamespace{ns, byNamespace[ns]})
	}
	return out
}

// spiffeIDs returns the SPIFFE IDs of a service account on clusters, one for
// each trust domain. An unknown account has none.
func spiffeIDs(set *intent.Set, clusters []intent.Path, namespace, account string) []string {
	if account == "" {
		return nil
	}
	var out []string
	for _, td := range trustDomains(set, clusters) {
		out = append(out, "spiffe://"+td+"/ns/"+namespace+"/sa/"+account)
	}
	return out
}

// trustDomains lists the trust domains of clusters, each once, in order.
func trustDomains(set *intent.Set, clusters []intent.Path) []string {
	var out []string
	for _, c := range clusters {
		out = append(out, set.Get(c).Spec.(*intent.ClusterSpec).TrustDomain)
	}
	return sortedUnique(out)
}

// findEastWestGateway finds the gateway through which clients on other clusters call, if there
// are such clients.
func (p *servicePlan) findEastWestGateway(out *output) {
	p.hasRemoteClients = p.ambient.plane.HasSidecars() && p.hasRemoteClient(intent.DataPlane.HasSidecars)
	if !p.hasRemoteClients {
		return
	}
	if !p.spec.HasSidecar() {
		p.hasRemoteClients = false
		out.problem(p.inbound.Path, "clients on other clusters can't reach it: they call with mutual TLS, and with management.sidecarProxy no nothing terminates it")
		return
	}
	if p.eastWestGateway = p.clusterSpec.Gateway(intent.EastWest); p.eastWestGateway != nil {
		return
	}
	if p.eastWestGateway = findGateway(p.cluster.LastGateways, intent.EastWest); p.eastWestGateway == nil {
		out.problem(p.inbound.Path, "this cluster has no east-west gateway, so clients on other clusters can't reach the service here: add one to the cluster's gateways")
	} else {
		out.problem(p.inbound.Path, "this cluster no longer has an east-west gateway: the last known one is kept")
	}
}

// findServers finds the clusters to which calls from this cluster can go.
func (p *servicePlan) findServers(servers []intent.Path, out *output) {
	for _, path := range servers {
		if path == p.cluster.Path {
			p.servers = append([]servingCluster{p.localServer()}, p.servers...)
		} else if !p.spec.HasSidecar() {
			out.problem(p.inbound.Path, "instances on cluster %s can't be reached from here: calls between clusters use mutual TLS, and with management.sidecarProxy no nothing terminates it there", path.ClusterName())
		} else if !p.set.DataPlane(p.inbound.Path.Group(), p.spec.App, p.set.Get(path)).HasSidecars() {
			out.problem(p.inbound.Path, "clients with sidecars can't reach its ambient instances on cluster %s, where nothing would terminate their mutual TLS: move the clients to ambient first, and keep app %s on sidecars until then", path.ClusterName(), p.spec.App)
		} else if s, ok := p.remoteServer(path, intent.EastWest, out); ok {
			p.servers = append(p.servers, s)
		}
	}
	locality := p.localityPolicy()
	switch locality.Mode {
	case "weighted":
		p.servers = p.applyWeights(p.servers, locality.Weights, out)
	case "local-first":
		p.checkLocalityOrder(out)
	}
	sharesGatewayNamespace := func(c callerNamespace) bool {
		return p.hasRemoteClients && p.eastWestGateway != nil && c.namespace == p.eastWestGateway.Namespace
	}
	if len(p.servers) > 1 && slices.ContainsFunc(p.callers, sharesGatewayNamespace) {
		out.problem(p.inbound.Path, "clients in namespace %s, which is that of the east-west gateway, reach only local instances: move them to another namespace", p.eastWestGateway.Namespace)
	}
}

// findNameConflict looks for another inbound that concerns this cluster and whose
// service has the same Kubernetes name. Calls to that name can't be routed then,
// because they may be meant for the other service.
func (p *servicePlan) findNameConflict(out *output) {
	if p.kubernetesAlias() == "" {
		return
	}
	for other := range p.set.InboundsWithSameService(p.inbound) {
		if !p.set.IsSameService(p.inbound, other) && concerns(p.set, other, p.cluster) {
			p.nameConflict = other.Path
			if !p.spec.IsInMesh() {
				out.problem(p.inbound.Path, "clients on this cluster can't reach it: %s has a service %s/%s on this cluster, too", other.Path, p.namespace, p.spec.ServiceName)
				return
			}
			out.problem(p.inbound.Path, "clients on this cluster reach it as %s only: %s has a service %s/%s on this cluster, too", p.host, other.Path, p.namespace, p.spec.ServiceName)
			return
		}
	}
}

// localityPolicy returns how callers choose between clusters, with the default filled
// in.
func (p *servicePlan) localityPolicy() routing.Locality {
	var l routing.Locality
	if t := p.spec.TrafficPolicy; t != nil && t.Locality != nil {
		l = *t.Locality
	}
	if l.Mode == "" {
		l.Mode = "local-first"
	}
	return l
}

func (p *servicePlan) localServer() servingCluster {
	return servingCluster{
		path: p.cluster.Path, local: true, weight: 1,
		addresses: []string{p.kubernetesHost()},
		locality:  localityName(p.clusterSpec, ""),
	}
}

// remoteGateway returns a gateway of another cluster that has addresses, or nil. If
// the gateway has lost its addresses, it has the last known ones.
func (p *servicePlan) remoteGateway(path intent.Path, r intent.GatewayRole, out *output) *intent.Gateway {
	cluster, noun := p.set.Get(path), roleNouns[r]
	for _, g := range cluster.Spec.(*intent.ClusterSpec).GatewaysOf(r) {
		if len(g.Addresses) > 0 {
			return g
		}
	}
	g := cluster.Spec.(*intent.ClusterSpec).Gateway(r)
	last := findGateway(cluster.LastGateways, r)
	if last == nil || len(last.Addresses) == 0 {
		out.problem(p.inbound.Path, "cluster %s has no %s gateway address, so its instances can't be reached from here: add one to its gateways", path.ClusterName(), noun)
		return nil
	}
	out.problem(p.inbound.Path, "cluster %s no longer has an address of its %s gateway: the last known one is kept", path.ClusterName(), noun)
	if g == nil {
		return last
	}
	known := *g // the cluster's record still says on which ports it listens
	known.Addresses = last.Addresses
	return &known
}

// roleNouns names the gateway roles in messages.
var roleNouns = map[intent.GatewayRole]string{intent.EastWest: "east-west", intent.AmbientEastWest: "eastwest-ambient", intent.Ingress: "ingress", intent.Egress: "egress"}

// remoteServer returns another cluster, which is reached through its east-west
// gateway. It is false when there is no address to reach it at.
func (p *servicePlan) remoteServer(path intent.Path, role intent.GatewayRole, out *output) (servingCluster, bool) {
	g := p.remoteGateway(path, role, out)
	if g == nil {
		return servingCluster{}, false
	}
	record := p.set.Get(path).Spec.(*intent.ClusterSpec)
	s := servingCluster{path: path, port: tlsPort(g), network: record.Network, weight: 1}
	if p.clusterSpec.DataPlane.HasZtunnel() || p.clusterSpec.Gateway(intent.AmbientEastWest) != nil {
		s.network = "" // with AMBIENT_ENABLE_MULTI_NETWORK, istiod drops endpoints of networks whose gateways it does not know
	}
	if s.addresses = p.dialableAddresses(path, g, out); len(s.addresses) == 0 {
		return servingCluster{}, false
	}
	// A cluster in the same zone as this one gets a sub-zone of its own, so that
	// local instances still come first.
	subzone := ""
	if p.serves && record.Region == p.clusterSpec.Region && record.Zone == p.clusterSpec.Zone {
		subzone = path.Segment(2) + "." + path.Segment(4)
	}
	s.locality = localityName(record, subzone)
	return s, true
}

// checkLocalityOrder reports why local instances don't come first: Istio orders
// endpoints only by region and zone.
func (p *servicePlan) checkLocalityOrder(out *output) {
	if !p.serves {
		return
	}
	for _, s := range p.servers {
		other := p.set.Get(s.path).Spec.(*intent.ClusterSpec)
		switch {
		case s.local:
		case p.clusterSpec.Region == "":
			out.problem(p.inbound.Path, "this cluster has no region, so local instances can't come first: add region and zone to its record")
			return
		case p.clusterSpec.Zone == "" && other.Region == p.clusterSpec.Region:
			out.problem(p.inbound.Path, "this cluster and %s are both in region %s, so local instances can't come first: add zones to their records", s.path.ClusterName(), other.Region)
		}
	}
}

// kubernetesHost returns the service's Kubernetes host name on this cluster.
func (p *servicePlan) kubernetesHost() string {
	return p.spec.ServiceName + "." + p.namespace + ".svc." + p.clusterSpec.ClusterDomain
}

// hasKubernetesHost reports whether the global name is the Kubernetes host name. Then
// callers reach the service by it without a ServiceEntry wherever it runs.
func (p *servicePlan) hasKubernetesHost() bool { return p.host == p.kubernetesHost() }

func findGateway(gateways []intent.Gateway, r intent.GatewayRole) *intent.Gateway {
	for i := range gateways {
		if gateways[i].Role == r {
			return &gateways[i]
		}
	}
	return nil
}

// defaultTLSPort is the port on which east-west gateways listen by default.
const defaultTLSPort = 15443

func tlsPort(g *intent.Gateway) int {
	if g.Ports == nil || g.Ports.TLS == 0 {
		return defaultTLSPort
	}
	return g.Ports.TLS
}
