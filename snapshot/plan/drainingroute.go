package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A draining route (see [intent.DrainingRouteSpec]) has two effects. On clusters that run the service, the
// service's unit keeps the former subsets and hosts on the east-west gateway. On a cluster where the app is no
// longer placed, the draining route is a unit of its own. It generates the gateway's routes and the pods'
// policies, which are based on the current intents. A route therefore never outlives its policies, and a
// revocation takes effect there immediately.

// retainedNames holds the former hosts and subsets that a service's gateway still accepts in server names.
type retainedNames struct {
	hosts   []string
	subsets []subsetSelector
}

// findRetainedNames returns the distinct names that drainingRoutes can keep for the service svc.
func findRetainedNames(st *state.State, svc *intent.Object, drainingRoutes []*intent.Object) (out retainedNames) {
	for _, o := range drainingRoutes {
		spec := intent.MergeServiceSpecs(topology.IntentsOfService(st, svc))
		for _, s := range o.DrainingRouteSpec().Services {
			if s.Name != spec.ServiceName {
				continue
			}
			if s.Host != "" && !slices.Contains(out.hosts, s.Host) && topology.CanDrainHost(st, svc, s.Host) {
				out.hosts = append(out.hosts, s.Host)
			}
			for _, subset := range s.Subsets {
				out.subsets = append(out.subsets, subsetSelector{subset.Version, subset.Cluster})
			}
		}
	}
	return out
}

// retainedHosts returns all former gateway hosts through which calls may still reach the service's pods.
func retainedHosts(st *state.State, svc *intent.Object) (hosts []string) {
	for _, o := range topology.DrainingRoutes(st, svc) {
		for _, s := range o.DrainingRouteSpec().Services {
			if s.Host != "" {
				hosts = append(hosts, s.Host)
			}
		}
	}
	return hosts
}

// A DrainingServer is a service on a cluster where its app is no longer placed.
type DrainingServer struct {
	Source
	Service      *Service      // contains only the east-west gateway's routes; nil if the cluster has no such gateway for the service
	ServerConfig *ServerConfig // never has an ingress
}

// planDrainingRoute returns the services that a draining route keeps on a cluster that used to run them. If
// several draining routes list the cluster, only the first one generates the services.
func planDrainingRoute(st *state.State, route, cluster *intent.Object) (out []DrainingServer) {
	services := topology.ServicesOfPods(st, route.DrainingRouteSpec().Pods)
	if drainingRouteOn(st, services[0], cluster) != route {
		return nil
	}
	for _, svc := range services {
		p := newFormerService(st, svc, cluster)
		retained := DrainingServer{Source: sourceOf(svc), ServerConfig: planServerConfig(p.ofIntent(), AllParts, nil)}
		if p.EastWestGateway != nil {
			retained.Service = planService(p, nil)
		}
		out = append(out, retained)
	}
	return out
}

// IsRetainedOn reports whether a draining route keeps the service's routes and policies on a cluster where its
// app is no longer placed.
func IsRetainedOn(st *state.State, svc, cluster *intent.Object) bool {
	return drainingRouteOn(st, svc, cluster) != nil
}

// drainingRouteOn returns the draining route that keeps a service on a cluster where its app does not run, or nil.
func drainingRouteOn(st *state.State, svc, cluster *intent.Object) *intent.Object {
	for _, o := range topology.DrainingRoutes(st, svc) {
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

// canRetainServer reports whether a cluster where an app is no longer placed can keep serving the app's pods to
// other clusters. This requires that the pods receive all the policies that they have on the app's current
// clusters, and that callers on the cluster itself can reach the app in its new location.
func canRetainServer(st *state.State, pods intent.AppPods, cluster *intent.Object) bool {
	record := cluster.ClusterSpec()
	services := topology.ServicesOfPods(st, pods)
	gateway := record.Gateway(v1.EastWest)
	if gateway == nil || pods.Namespace == record.RootNamespace() {
		return false
	}

	hasScope := false
	for _, svc := range services {
		for other := range topology.ServicesWithCommonPods(st, svc) {
			if topology.PodsOf(st, other) != pods {
				return false
			}
		}
		spec := svc.ServiceSpec()
		if !spec.HasSidecar() || ServedPlane(st, svc, cluster).HasZtunnel() {
			return false
		}

		kubernetesHost := spec.ServiceName + "." + pods.Namespace + ".svc." + record.ClusterDomain
		if namesake(st, svc, cluster) != "" || st.Host(svc) == kubernetesHost {
			return false
		}
		for client := range st.List(intent.KindClient, svc.Path) {
			_, runsHere := slices.BinarySearch(topology.ClientClusters(st, client), cluster.Path)
			if runsHere && slices.Contains(st.ClientNamespaces(client), gateway.Namespace) {
				return false // the Kubernetes name can't have two meanings in one namespace
			}
		}
		hasScope = hasScope || len(topology.VisibilityOf(st, svc).ServersFor(cluster.Path)) > 0
	}
	return hasScope && !lacksRawPolicy(st, topology.ServerClusters(st, services[0]), cluster, pods.Namespace, gateway.Namespace)
}

// rawPolicyKinds maps each kind of user-supplied object that can refuse calls to its API group.
var rawPolicyKinds = map[string]string{
	"AuthorizationPolicy": "security.istio.io", "PeerAuthentication": "security.istio.io", "RequestAuthentication": "security.istio.io",
	"EnvoyFilter": "networking.istio.io", "WasmPlugin": "extensions.istio.io", "TrafficExtension": "extensions.istio.io",
	"NetworkPolicy": "networking.k8s.io",
}

// lacksRawPolicy reports whether any of the clusters in servers has a user-supplied policy that the cluster
// other lacks. It considers policies in the given namespaces and in root namespaces. Policies from external
// generators always count as lacking, because generators are not informed of draining routes.
func lacksRawPolicy(st *state.State, servers []intent.Path, other *intent.Object, namespaces ...string) bool {
	for _, server := range st.RecordsOf(servers) {
		if root := server.ClusterSpec().RootNamespace(); !slices.Contains(namespaces, root) {
			namespaces = append(namespaces, root)
		}
		for result := range topology.GeneratorResults(st, server.Path) {
			if slices.ContainsFunc(GeneratedObjects(result), func(o RawObject) bool {
				return rawPolicyKinds[o.Object.Kind] != "" && slices.Contains(namespaces, o.Namespace)
			}) {
				return true
			}
		}
	}
	for kind, group := range rawPolicyKinds {
		for _, namespace := range namespaces {
			for o := range topology.ResourcesIn(st, group, kind, namespace) {
				if !Concerns(st, o, other) && state.HaveCommonCluster(UnitClusters(st, o), servers) {
					return true
				}
			}
		}
	}
	return false
}

// DescribeDrainingRoute returns descriptions of the routes that a draining route keeps for the service svc.
func DescribeDrainingRoute(st *state.State, route, svc *intent.Object) (routes []string) {
	r := route.DrainingRouteSpec()
	names := findRetainedNames(st, svc, []*intent.Object{route})
	for _, host := range names.hosts {
		routes = append(routes, "name "+host)
	}
	for _, subset := range names.subsets {
		routes = append(routes, "subset "+subset.name())
	}
	former := topology.FormerServers(st, r)
	servers := slices.DeleteFunc(slices.Clone(r.Servers), func(cluster intent.Path) bool {
		if _, isFormer := slices.BinarySearch(former, cluster); isFormer {
			return !canRetainServer(st, r.Pods, st.Get(cluster))
		}
		return st.Get(cluster) == nil || len(r.Callers) == 0
	})
	if len(servers) > 0 {
		routes = append(routes, "the instances on "+topology.DescribeClusters(st, servers))
	}
	return routes
}
