package plan

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A retention (see [intent.RetentionSpec]) has two effects. Where the service runs, the inbound's unit gives
// the east-west gateway the former subsets, ports and global names. On a cluster that the app has left, the
// retention is a unit itself: it has the gateway's routes, and the policies that the current intents give the
// pods. So a route never outlives the policies, and a revocation holds there at once.

// retainedNames are the former parts of server names that the gateway of a service still knows.
type retainedNames struct {
	hosts   []string
	ports   []intent.ServicePort
	subsets []subsetSelector
}

// findRetainedNames returns the names that the retentions of an inbound's service can keep, each once.
func findRetainedNames(set *state.Set, inbound *intent.Object, retentions []*intent.Object) (out retainedNames) {
	for _, o := range retentions {
		spec := intent.ServiceSpec(set.InboundsOfService(inbound))
		for _, s := range o.Spec.(*intent.RetentionSpec).Services {
			if s.Name != spec.ServiceName {
				continue
			}
			if s.Host != "" && !slices.Contains(out.hosts, s.Host) && set.CanRetainHost(inbound, s.Host) {
				out.hosts = append(out.hosts, s.Host)
			}
			for _, port := range s.Ports {
				if spec.CanRetainPort(port) && !slices.ContainsFunc(out.ports, func(p intent.ServicePort) bool { return p.Port == port.Port }) {
					out.ports = append(out.ports, port)
				}
			}
			for _, subset := range s.Subsets {
				out.subsets = append(out.subsets, subsetSelector{subset.Version, subset.Cluster})
			}
		}
	}
	return out
}

// retainNames finds the former names that the east-west gateway of this cluster keeps. Ports and global names
// need an entry that only the gateway sees.
func retainNames(p *service) {
	p.retained = findRetainedNames(p.set, p.inbound, p.set.Retentions(p.inbound))
	if p.Ambient.IsServed() || p.HasKubernetesHost() {
		p.retained.hosts, p.retained.ports = nil, nil
	}
}

// findRetainedEntries returns the gateway's entries for former global names.
func findRetainedEntries(p *service) (out []Entry) {
	for _, host := range p.retained.hosts {
		e := newGatewayEntry(p)
		e.Host, e.IsRetained = host, true
		planEntry(p, &e, nil)
		out = append(out, e)
	}
	return out
}

// retainedHosts returns all former global names by which calls may reach the pods of an inbound.
func retainedHosts(set *state.Set, inbound *intent.Object) (hosts []string) {
	for _, o := range set.Retentions(inbound) {
		for _, s := range o.Spec.(*intent.RetentionSpec).Services {
			if s.Host != "" {
				hosts = append(hosts, s.Host)
			}
		}
	}
	return hosts
}

// A RetainedInbound is an inbound on a cluster that its app has left.
type RetainedInbound struct {
	Source
	Service *Service // has only the entries of the east-west gateway; nil if the cluster has none for the inbound
	Inbound *Inbound // has no ingress
}

// planRetention returns the inbounds of a retention on one of its former servers. If several retentions have
// the cluster, they belong to the first.
func planRetention(set *state.Set, retention, cluster *intent.Object) (out []RetainedInbound) {
	inbounds := set.InboundsOfPods(retention.Spec.(*intent.RetentionSpec).Pods)
	if retentionOn(set, inbounds[0], cluster) != retention {
		return nil
	}
	for _, inbound := range inbounds {
		p := newFormerService(set, inbound, cluster)
		retained := RetainedInbound{Source: sourceOf(inbound), Inbound: planInbound(p.ofInbound(), AllParts, nil)}
		if p.EastWestGateway != nil {
			retained.Service = planService(p, nil)
		}
		out = append(out, retained)
	}
	return out
}

// IsRetainedOn reports whether a retention keeps the routes and policies of an inbound on a cluster that its app has left.
func IsRetainedOn(set *state.Set, inbound, cluster *intent.Object) bool {
	return retentionOn(set, inbound, cluster) != nil
}

// retentionOn returns the retention that keeps an inbound on a cluster where its app does not run, or nil.
func retentionOn(set *state.Set, inbound, cluster *intent.Object) *intent.Object {
	for _, o := range set.Retentions(inbound) {
		r := o.Spec.(*intent.RetentionSpec)
		if _, isServer := slices.BinarySearch(r.Servers, cluster.Path); isServer {
			if !canRetainServer(set, r.Pods, cluster) {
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
func canRetainServer(set *state.Set, pods intent.AppPods, cluster *intent.Object) bool {
	record, inbounds := cluster.Spec.(*intent.ClusterSpec), set.InboundsOfPods(pods)
	gateway := record.Gateway(intent.EastWest)
	if gateway == nil || pods.Namespace == RootNamespace(record) || len(inbounds) < len(slices.Collect(set.InboundsSelecting(pods.Namespace, pods.AppLabel))) {
		return false
	}
	hasScope := false
	for _, inbound := range inbounds {
		spec := inbound.Spec.(*intent.InboundSpec)
		if !spec.HasSidecar() || ServedPlane(set, inbound, cluster).HasZtunnel() || namesake(set, inbound, cluster) != "" ||
			set.Host(inbound) == spec.ServiceName+"."+pods.Namespace+".svc."+record.ClusterDomain {
			return false
		}
		for client := range set.List(intent.KindClient, inbound.Path) {
			if _, runsHere := slices.BinarySearch(set.ClientClusters(client), cluster.Path); runsHere && slices.Contains(set.ClientNamespaces(client), gateway.Namespace) {
				return false // the global name can't mean two things in one namespace
			}
		}
		hasScope = hasScope || len(set.Reach(inbound).ServersFor(cluster.Path)) > 0
	}
	return hasScope && !lacksRawPolicy(set, set.ServerClusters(inbounds[0]), cluster, pods.Namespace, gateway.Namespace)
}

// rawPolicyKinds has the API group of each kind of raw object that can refuse calls.
var rawPolicyKinds = map[string]string{
	"AuthorizationPolicy": "security.istio.io", "PeerAuthentication": "security.istio.io", "RequestAuthentication": "security.istio.io",
	"EnvoyFilter": "networking.istio.io", "WasmPlugin": "extensions.istio.io", "TrafficExtension": "extensions.istio.io",
	"NetworkPolicy": "networking.k8s.io",
}

// lacksRawPolicy reports whether one of some servers has a raw policy, in some namespaces or in a root
// namespace, that another cluster lacks. Those of external generators always count: no generator is told of
// retentions.
func lacksRawPolicy(set *state.Set, servers []intent.Path, other *intent.Object, namespaces ...string) bool {
	for _, server := range set.RecordsOf(servers) {
		if root := RootNamespace(server.Spec.(*intent.ClusterSpec)); !slices.Contains(namespaces, root) {
			namespaces = append(namespaces, root)
		}
		for result := range set.GeneratorResults(server.Path) {
			if slices.ContainsFunc(GeneratedObjects(result), func(o RawObject) bool {
				return rawPolicyKinds[o.Object.Kind] != "" && slices.Contains(namespaces, o.Namespace)
			}) {
				return true
			}
		}
	}
	for kind, group := range rawPolicyKinds {
		for _, namespace := range namespaces {
			for o := range set.ResourcesIn(group, kind, namespace) {
				if !Concerns(set, o, other) && state.HaveCommonCluster(UnitClusters(set, o), servers) {
					return true
				}
			}
		}
	}
	return false
}

// DescribeRetention names the routes that a retention keeps for the service of an inbound.
func DescribeRetention(set *state.Set, retention, inbound *intent.Object) (routes []string) {
	r, names := retention.Spec.(*intent.RetentionSpec), findRetainedNames(set, inbound, []*intent.Object{retention})
	for _, host := range names.hosts {
		routes = append(routes, "name "+host)
	}
	for _, port := range names.ports {
		routes = append(routes, fmt.Sprint("port ", port.Port))
	}
	for _, subset := range names.subsets {
		routes = append(routes, "subset "+subset.name())
	}
	former := set.FormerServers(r)
	servers := slices.DeleteFunc(slices.Clone(r.Servers), func(cluster intent.Path) bool {
		if _, isFormer := slices.BinarySearch(former, cluster); isFormer {
			return !canRetainServer(set, r.Pods, set.Get(cluster))
		}
		return set.Get(cluster) == nil || len(r.Callers) == 0
	})
	if len(servers) > 0 {
		routes = append(routes, "the instances on "+set.DescribeClusters(servers))
	}
	return routes
}
