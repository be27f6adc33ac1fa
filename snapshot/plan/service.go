package plan

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// A Service is a service as one cluster sees it. Several service intents may describe one service,
// see [state.State.IntentsOfService]: it has the ports, clients and routing rules of them all.
type Service struct {
	Source
	Name, Namespace string
	Host            string   // the global name, by which clients on every cluster call the service
	KubernetesHost  string   // its Kubernetes name on this cluster
	GatewayHost     string   // see [state.State.GatewayHost]
	Addresses       []string // the virtual addresses of the global name
	Ports           []intent.ServicePort
	Pods            Pods
	Identities      []Identity  // of its pods on the clusters in scope, if known
	IPFamilies      IPFamilies  // of this cluster
	NameConflict    intent.Path // another service intent on this cluster whose service has the same Kubernetes name

	IsLocal    bool // it runs on this cluster
	IsInMesh   bool
	IsHeadless bool
	IsHTTP     bool // it has an HTTP port
	IsAudited  bool // all of its service intents are audited

	AdmitsAddresses bool // a service of its pods on this cluster has a client with cidrs

	TLSMode           string // of calls inside a cluster, as in [intent.Management]
	LoadBalancing     *routing.LoadBalancing
	CircuitBreaking   *routing.CircuitBreaking
	Keepalive         *Keepalive       // of connections to the Kubernetes name; it may be nil
	IdleTimeout       string           // a duration, or ""
	HasHTTP2Keepalive bool             // the Istio release of this cluster supports it
	Locality          routing.Locality // how callers choose between clusters; its mode is always set

	Callers         []CallerNamespace // on this cluster, in namespace order
	Endpoints       []Endpoint        // where their calls can go: this cluster first, then in path order
	Entries         []Entry           // for the global name
	IngressEntries  []Entry           // by which ingress gateways reach other clusters, too
	MemberEntries   []Entry           // for aggregates that can't contain the Kubernetes name
	GatewayEntries  []Entry           // for the hosts of the east-west gateway that no Kubernetes Service has
	Instances       []Instance        // that callers reach by per-cluster names
	EastWestGateway *intent.Gateway   // through which sidecars on other clusters call it here, or nil

	RoutingRules []intent.Path
	Subsets      []Subset    // of the Kubernetes name
	Routes       *RouteTable // of the Kubernetes name, for sidecars where the service runs; it may be nil

	Ambient Ambient
}

// HasServiceInAggregate reports whether the Kubernetes name is a member of an [Aggregate].
func (s *Service) HasServiceInAggregate() bool {
	return len(s.MemberEntries) == 0 && slices.ContainsFunc(slices.Concat(s.Entries, s.IngressEntries), func(e Entry) bool { return len(e.Aggregates) > 0 })
}

// NeedsGatewayRule reports whether the east-west gateway needs a separate DestinationRule for the Kubernetes name.
// A subset can't override PASSTHROUGH load balancing, with which the gateway would have no endpoints.
func (s *Service) NeedsGatewayRule() bool {
	usesService := s.EastWestGateway != nil && s.GatewayHost == s.KubernetesHost
	return usesService && s.isPassthrough() && s.EastWestGateway.Namespace != s.Namespace
}

func (s *Service) isPassthrough() bool {
	return s.LoadBalancing != nil && s.LoadBalancing.Type == "PASSTHROUGH"
}

// HasKubernetesHost reports whether the global name is the Kubernetes host name. Then
// callers reach the service by it without an [Entry] wherever it runs.
func (s *Service) HasKubernetesHost() bool { return s.Host == s.KubernetesHost }

// Alias returns the service's Kubernetes name on a cluster where the service does not run.
// Clients may still call it by that name, as they did when the service ran there. It is ""
// where the name needs no object of ours.
func (s *Service) Alias() string {
	if s.IsLocal || s.HasKubernetesHost() || s.NameConflict != "" {
		return ""
	}
	return s.KubernetesHost
}

// HasOnlyTLSPorts reports whether the apps themselves use TLS on every port.
func (s *Service) HasOnlyTLSPorts() bool {
	return !slices.ContainsFunc(s.Ports, func(port intent.ServicePort) bool { return !port.Protocol.IsTLS() })
}

// service is a Service that is being planned, with the intents that it is made from.
type service struct {
	Service

	state       *state.State
	intent      *intent.Object
	intents     []*intent.Object    // that describe the service, in path order
	overlapping []*intent.Object    // other services on this cluster that select the same pods, in path order
	spec        *intent.ServiceSpec // the merged spec of the intents
	cluster     *intent.Object
	clusterSpec *intent.ClusterSpec
	merged      *service // set by ofIntent: the service with all its intents

	visibility state.Visibility
	servers    []intent.Path // that are in scope for callers on this cluster
	reachable  []Endpoint    // for per-cluster names: it also has those without a weight

	clients          []Client      // in the order of their services, then in path order
	rules            []RoutingRule // in the order in which proxies try them
	statedKeepalive  *routing.TCPKeepalive
	hasRemoteClients bool // sidecars on other clusters reach the service on this one

	retained retainedNames
	isFormer bool // the app has left this cluster, and the plan is only for the calls that still arrive
}

// newService finds the clients and the endpoints of a service intent's service. It leaves out
// missing parts, such as the address of another cluster's gateway, and reports them.
func newService(st *state.State, svc, cluster *intent.Object, out *report) *service {
	p := newServiceWithoutEndpoints(st, svc, cluster, out)
	switch {
	case len(st.ServerClusters(svc)) == 0:
		out.problem(svc.Path, "the service runs on no cluster: add app %s to the placements of its group", p.spec.App)
	case len(p.servers) == 0:
		reportEmptyScope(p, out)
	case !p.IsInMesh:
		findIngressGateways(p, out)
	case len(p.Callers) > 0:
		findEndpoints(p, out)
		findNameConflict(p, out)
		checkHeadless(p, out)
	case p.IsLocal && p.hasSpanningIngress():
		findEndpoints(p, nil) // an ingress works without the other clusters
	}
	if account := serviceAccountOf(st, svc.Path.Group(), p.spec.App); account != "" && p.needsServerIdentities() {
		p.Identities = identities(trustDomains(st, p.servers), []string{p.Namespace}, account)
	}
	return p
}

// newServiceWithoutEndpoints returns as much of a service as the policies of its pods depend on.
func newServiceWithoutEndpoints(st *state.State, svc, cluster *intent.Object, out *report) *service {
	p := describeService(st, svc, cluster)
	if p.IsLocal {
		p.overlapping = overlappingServices(st, svc, cluster.Path)
		p.Pods = newPods(p)
	}
	if p.IsInMesh && len(p.servers) > 0 {
		planAmbient(p, out)
		if p.IsLocal {
			findEastWestGateway(p, out)
		}
	}
	return p
}

// newFormerService is like newService for a cluster on which a draining route keeps the service. The callers on
// that cluster are not in the plan: they follow the app.
func newFormerService(st *state.State, svc, cluster *intent.Object) *service {
	p := describeService(st, svc, cluster)
	p.IsLocal, p.isFormer, p.Callers = true, true, nil
	p.overlapping = slices.Collect(st.ServicesWithSamePods(svc))
	p.Pods = newPods(p)
	findEastWestGateway(p, nil)
	return p
}

// describeService returns a service with its ports, clients and routing rules.
func describeService(st *state.State, svc, cluster *intent.Object) *service {
	services := st.IntentsOfService(svc)
	spec, visibility := intent.MergeServiceSpecs(services), st.Visibility(svc)
	p := &service{
		state: st, intent: svc, intents: services, spec: spec, cluster: cluster, clusterSpec: cluster.ClusterSpec(),
		visibility: visibility, servers: visibility.ServersFor(cluster.Path),
	}
	p.Service = Service{
		Source: sourceOf(svc), Name: spec.ServiceName, Namespace: st.Namespace(svc.Path), Host: st.Host(svc), GatewayHost: st.GatewayHost(svc),
		Ports: spec.AllPorts(), IPFamilies: clusterIPFamilies(cluster), TLSMode: spec.TLSMode(),
		IsLocal: p.runsOn(cluster.Path), IsInMesh: spec.IsInMesh(), IsHeadless: spec.Headless, IsHTTP: spec.IsHTTP(),
		HasHTTP2Keepalive: ReleaseOf(cluster) >= 31,
	}
	p.IsAudited = !slices.ContainsFunc(services, func(in *intent.Object) bool { return !in.ServiceSpec().IsAudited() })
	p.KubernetesHost = p.Name + "." + p.Namespace + ".svc." + p.clusterSpec.ClusterDomain
	if t := spec.TrafficPolicy; t != nil {
		p.LoadBalancing, p.CircuitBreaking = t.LoadBalancing, t.CircuitBreaking
		p.statedKeepalive, p.Keepalive, p.IdleTimeout = t.TCPKeepalive, newKeepalive(t.TCPKeepalive, nil), t.IdleTimeout
		if t.Locality != nil {
			p.Locality = *t.Locality
		}
	}
	p.Locality.Mode = cmp.Or(p.Locality.Mode, "local-first")
	for _, in := range services {
		for o := range st.List(intent.KindClient, in.Path) {
			c := NewClient(st, o)
			c.runsHere = st.IsAppOnCluster(intent.ClientGroup(o), c.Spec.App, cluster)
			p.clients = append(p.clients, c)
		}
	}
	p.Callers = callerNamespaces(p.clients)
	p.rules = RoutingRules(st, services)
	return p
}

// planService completes a service with its entries and routes. It returns nil unless the
// service's service intent is the first that describes it; the problems concern all of them.
func planService(p *service, out *report) *Service {
	planRoutes(p, out)
	if p.intents[0].Path != p.intent.Path || p.isLeftOut(state.ServicePart) {
		return nil
	}
	if p.Ambient.Waypoint.Name != "" {
		planWaypoint(p)
	}
	s := p.Service
	for _, in := range p.intents[1:] {
		s.Others = append(s.Others, in.Path)
	}
	return &s
}

// isLeftOut reports whether a conflict leaves out a part of the service on this cluster.
func (p *service) isLeftOut(part state.Part) bool {
	return p.state.IsLeftOut(p.intent, part, p.cluster.Path)
}

// planRoutes adds the entries and the routes that sidecars get.
func planRoutes(p *service, out *report) {
	if p.IsInMesh {
		p.Addresses, p.RoutingRules = virtualAddresses(p.state.VIP(p.Host), p.IPFamilies), rulePaths(p.rules)
		p.Entries = findEntries(p)
		for i := range p.Entries {
			planEntry(p, &p.Entries[i], out)
		}
		p.IngressEntries, p.GatewayEntries = findIngressEntries(p), planGatewayEntries(p)
		for i := range p.IngressEntries {
			planEntry(p, &p.IngressEntries[i], out)
		}
		p.MemberEntries, p.Instances = planMemberEntries(p), planInstances(p, out)
		if p.IsLocal {
			p.Subsets, p.Routes = serviceSubsets(p), kubernetesHostRoutes(p, out)
			p.AdmitsAddresses = p.hasAddressClient()
		}
	}
}

// ofIntent returns the service with the ports, clients and exposure of its service intent alone. The
// others that describe the service count as service intents with the same pods.
func (p *service) ofIntent() *service {
	if len(p.intents) == 1 {
		return p
	}
	own, spec := *p, *p.intent.ServiceSpec()
	own.merged = p
	spec.Management = p.spec.Management // callers use the same TLS mode for all ports
	own.intents, own.spec, own.Ports = []*intent.Object{p.intent}, &spec, spec.AllPorts()
	if own.IsLocal {
		own.Pods = newPods(&own)
	}
	own.clients = slices.DeleteFunc(slices.Clone(p.clients), func(c Client) bool { return c.Path.Service() != p.intent.Path })
	return &own
}

// findEastWestGateway finds the gateway through which the clients and the ingress gateways of other
// clusters call, if there are any.
func findEastWestGateway(p *service, out *report) {
	if !p.Ambient.Plane.HasSidecars() {
		return
	}
	if p.hasRemoteClients = p.hasRemoteClient(); !p.hasRemoteClients {
		if p.hasRemoteClients = len(remoteIngressClusters(p)) > 0; !p.hasRemoteClients {
			return
		}
	}
	if !p.spec.HasSidecar() {
		p.hasRemoteClients = false
		out.problem(p.intent.Path, "clients on other clusters can't reach it: they call with mutual TLS, and with management.sidecarProxy no nothing terminates it")
		return
	}
	if p.EastWestGateway = p.clusterSpec.Gateway(intent.EastWest); p.EastWestGateway == nil {
		out.problem(p.intent.Path, "this cluster has no east-west gateway, so clients on other clusters can't reach the service here: add one to the cluster's gateways")
		return
	}
	if p.isPassthrough() && p.EastWestGateway.Namespace == p.Namespace {
		out.problem(p.intent.Path, "clients on other clusters can't reach it, because PASSTHROUGH load balancing also applies to the east-west gateway in namespace %s: move the service to another namespace", p.Namespace)
	}
	p.retained = findRetainedNames(p.state, p.intent, p.state.DrainingRoutes(p.intent))
}

// remoteIngressClusters lists the other clusters whose ingress gateways may call the service on this one.
// Among the clusters that run a service, each is in the scope of those in its own.
func remoteIngressClusters(p *service) []*intent.Object {
	if !HasEastWestGateway(p.cluster) || !p.hasSpanningIngress() {
		return nil
	}
	var out []*intent.Object
	for _, path := range p.servers {
		if path != p.cluster.Path {
			out = append(out, p.state.Get(path))
		}
	}
	return out
}

// addRemoteIngresses adds to some identities those of the ingress gateways that fail over to this cluster.
func addRemoteIngresses(p *service, known []Identity) []Identity {
	for _, cluster := range remoteIngressClusters(p) {
		spec := cluster.ClusterSpec()
		domain := spec.TrustDomain
		if domain == p.clusterSpec.TrustDomain {
			domain = p.ownTrustDomain()
		}
		for _, id := range identities([]string{domain}, GatewayNamespaces(spec.GatewaysOf(intent.Ingress)), AnyAccount) {
			if !slices.Contains(known, id) {
				known = append(known, id)
			}
		}
	}
	return known
}

// findNameConflict looks for another service intent that concerns this cluster and whose
// service has the same Kubernetes name. Calls to that name can't be routed then,
// because they may be meant for the other service.
func findNameConflict(p *service, out *report) {
	if p.Alias() == "" {
		return
	}
	switch p.NameConflict = namesake(p.state, p.intent, p.cluster); {
	case p.NameConflict == "":
	case !p.spec.IsInMesh():
		out.problem(p.intent.Path, "clients on this cluster can't reach it: %s has a service %s/%s on this cluster, too", p.NameConflict, p.Namespace, p.spec.ServiceName)
	default:
		out.problem(p.intent.Path, "clients on this cluster reach it as %s only: %s has a service %s/%s on this cluster, too", p.Host, p.NameConflict, p.Namespace, p.spec.ServiceName)
	}
}

// namesake returns a service intent of another service with the same Kubernetes name that concerns a cluster, or "".
func namesake(st *state.State, svc, cluster *intent.Object) intent.Path {
	for other := range st.ServicesWithSameName(svc) {
		if !intent.IsSameService(svc, other) && !st.AreVersions(svc, other) && Concerns(st, other, cluster) {
			return other.Path
		}
	}
	return ""
}

// A headless service has no address of its own: Kubernetes answers its name, and
// {instance}.{name}, with the addresses of pods. Inside a cluster where the service runs,
// clients call each instance that way. This needs no object of ours: istiod routes such a
// call to that pod, with the TLS mode of the DestinationRule for the Kubernetes name.
//
// The global name leads to any instance.
//
// Clients can't call a particular instance on another cluster. The SNI of *.{host}
// would be outbound_.{port}_.{subset}_.*.{host}. Envoy refuses a filter chain with a
// wildcard in the middle, and with it the whole listener and every other service on it.
// An entry for each instance would need to know how many there are.

// checkHeadless reports the limits of a headless service for callers on this cluster.
func checkHeadless(p *service, out *report) {
	if p.IsHeadless && hasRemoteEndpoint(p.Endpoints) {
		out.problem(p.intent.Path, "clients can't call a particular instance on another cluster: %s leads to any of them", p.Host)
	}
}
