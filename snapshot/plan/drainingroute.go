package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A draining route (see [intent.DrainingRouteSpec]) has two effects. Where the service runs, the service intent's unit gives
// the east-west gateway the former subsets and hosts. On a cluster that the app has left, the
// draining route is a unit itself: it has the gateway's routes, and the policies that the current intents give the
// pods. So a route never outlives the policies, and a revocation holds there at once.

// retainedNames are the former parts of server names that the gateway of a service still knows.
type retainedNames struct {
	hosts   []string
	subsets []subsetSelector
}

// findRetainedNames returns the names that the draining routes of a service intent's service can keep, each once.
func findRetainedNames(st *state.State, svc *intent.Object, drainingRoutes []*intent.Object) (out retainedNames) {
	for _, o := range drainingRoutes {
		spec := intent.MergeServiceSpecs(st.IntentsOfService(svc))
		for _, s := range o.DrainingRouteSpec().Services {
			if s.Name != spec.ServiceName {
				continue
			}
			if s.Host != "" && !slices.Contains(out.hosts, s.Host) && st.CanRetainHost(svc, s.Host) {
				out.hosts = append(out.hosts, s.Host)
			}
			for _, subset := range s.Subsets {
				out.subsets = append(out.subsets, subsetSelector{subset.Version, subset.Cluster})
			}
		}
	}
	return out
}

// retainedHosts returns all former gateway hosts by which calls may reach the pods of a service.
func retainedHosts(st *state.State, svc *intent.Object) (hosts []string) {
	for _, o := range st.DrainingRoutes(svc) {
		for _, s := range o.DrainingRouteSpec().Services {
			if s.Host != "" {
				hosts = append(hosts, s.Host)
			}
		}
	}
	return hosts
}

// A RetainedInbound is a service on a cluster that its app has left.
type RetainedInbound struct {
	Source
	Service *Service // has only the routes of the east-west gateway; nil if the cluster has none for the service
	Inbound *Inbound // has no ingress
}

// planDrainingRoute returns the services of a draining route on one of its former servers. If several draining routes have
// the cluster, they belong to the first.
func planDrainingRoute(st *state.State, route, cluster *intent.Object) (out []RetainedInbound) {
	services := st.ServicesOfPods(route.DrainingRouteSpec().Pods)
	if drainingRouteOn(st, services[0], cluster) != route {
		return nil
	}
	for _, svc := range services {
		p := newFormerService(st, svc, cluster)
		retained := RetainedInbound{Source: sourceOf(svc), Inbound: planInbound(p.ofIntent(), AllParts, nil)}
		if p.EastWestGateway != nil {
			retained.Service = planService(p, nil)
		}
		out = append(out, retained)
	}
	return out
}

// IsRetainedOn reports whether a draining route keeps the routes and policies of a service on a cluster that its app has left.
func IsRetainedOn(st *state.State, svc, cluster *intent.Object) bool {
	return drainingRouteOn(st, svc, cluster) != nil
}

// drainingRouteOn returns the draining route that keeps a service on a cluster where its app does not run, or nil.
func drainingRouteOn(st *state.State, svc, cluster *intent.Object) *intent.Object {
	for _, o := range st.DrainingRoutes(svc) {
		r := o.DrainingRouteSpec()
		if _, isServer := slices.BinarySearch(r.Servers, cluster.Path); isServer {
			if !canRetainServer(st, r.Pods, cluster) {
				return nil
			}
			return o
		}
	}
	return nil
}

// canRetainServer reports whether a cluster that an app has left can go on serving its pods to other
// clusters. The pods must get all policies that they have where the app runs, and the callers on the cluster
// itself must be able to follow the app.
func canRetainServer(st *state.State, pods intent.AppPods, cluster *intent.Object) bool {
	record, services := cluster.ClusterSpec(), st.ServicesOfPods(pods)
	gateway := record.Gateway(intent.EastWest)
	if gateway == nil || pods.Namespace == RootNamespace(record) {
		return false
	}
	hasScope := false
	for _, svc := range services {
		for other := range st.ServicesWithCommonPods(svc) {
			if st.PodsOf(other) != pods {
				return false
			}
		}
		spec := svc.ServiceSpec()
		if !spec.HasSidecar() || ServedPlane(st, svc, cluster).HasZtunnel() || namesake(st, svc, cluster) != "" ||
			st.Host(svc) == spec.ServiceName+"."+pods.Namespace+".svc."+record.ClusterDomain {
			return false
		}
		for client := range st.List(intent.KindClient, svc.Path) {
			if _, runsHere := slices.BinarySearch(st.ClientClusters(client), cluster.Path); runsHere && slices.Contains(st.ClientNamespaces(client), gateway.Namespace) {
				return false // the Kubernetes name can't mean two things in one namespace
			}
		}
		hasScope = hasScope || len(st.Visibility(svc).ServersFor(cluster.Path)) > 0
	}
	return hasScope && !lacksRawPolicy(st, st.ServerClusters(services[0]), cluster, pods.Namespace, gateway.Namespace)
}

// rawPolicyKinds has the API group of each kind of raw object that can refuse calls.
var rawPolicyKinds = map[string]string{
	"AuthorizationPolicy": "security.istio.io", "PeerAuthentication": "security.istio.io", "RequestAuthentication": "security.istio.io",
	"EnvoyFilter": "networking.istio.io", "WasmPlugin": "extensions.istio.io", "TrafficExtension": "extensions.istio.io",
	"NetworkPolicy": "networking.k8s.io",
}

// lacksRawPolicy reports whether one of some servers has a raw policy, in some namespaces or in a root
// namespace, that another cluster lacks. Those of external generators always count: no generator is told of
// draining routes.
func lacksRawPolicy(st *state.State, servers []intent.Path, other *intent.Object, namespaces ...string) bool {
	for _, server := range st.RecordsOf(servers) {
		if root := RootNamespace(server.ClusterSpec()); !slices.Contains(namespaces, root) {
			namespaces = append(namespaces, root)
		}
		for result := range st.GeneratorResults(server.Path) {
			if slices.ContainsFunc(GeneratedObjects(result), func(o RawObject) bool {
				return rawPolicyKinds[o.Object.Kind] != "" && slices.Contains(namespaces, o.Namespace)
			}) {
				return true
			}
		}
	}
	for kind, group := range rawPolicyKinds {
		for _, namespace := range namespaces {
			for o := range st.ResourcesIn(group, kind, namespace) {
				if !Concerns(st, o, other) && state.HaveCommonCluster(UnitClusters(st, o), servers) {
					return true
				}
			}
		}
	}
	return false
}

// DescribeDrainingRoute names the routes that a draining route keeps for the service of a service intent.
func DescribeDrainingRoute(st *state.State, route, svc *intent.Object) (routes []string) {
	r, names := route.DrainingRouteSpec(), findRetainedNames(st, svc, []*intent.Object{route})
	for _, host := range names.hosts {
		routes = append(routes, "name "+host)
	}
	for _, subset := range names.subsets {
		routes = append(routes, "subset "+subset.name())
	}
	former := st.FormerServers(r)
	servers := slices.DeleteFunc(slices.Clone(r.Servers), func(cluster intent.Path) bool {
		if _, isFormer := slices.BinarySearch(former, cluster); isFormer {
			return !canRetainServer(st, r.Pods, st.Get(cluster))
		}
		return st.Get(cluster) == nil || len(r.Callers) == 0
	})
	if len(servers) > 0 {
		routes = append(routes, "the instances on "+st.DescribeClusters(servers))
	}
	return routes
}
