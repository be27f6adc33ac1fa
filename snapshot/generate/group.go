package generate

import (
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// groupClusters lists the clusters on which a group's apps run, in path order.
func groupClusters(set *intent.Set, group *intent.Object) []intent.Path {
	var clusters []intent.Path
	for _, p := range group.Spec.(*intent.GroupSpec).Placements {
		clusters = append(clusters, set.ClustersOfApp(group.Path, p.App)...)
	}
	return sortedUnique(clusters)
}

// concerns reports whether a cluster is among the [UnitClusters], mostly without listing them.
func concerns(set *intent.Set, unit, cluster *intent.Object) bool {
	if cluster == nil {
		return false
	}
	switch spec := unit.Spec.(type) {
	case *intent.IstioResourceSpec:
		return spec.Clusters.Includes(cluster)
	case *intent.OutboundSpec:
		return set.IsAppOnCluster(unit.Path.Group(), spec.App, cluster)
	case *intent.InboundSpec:
		for _, in := range set.InboundsOfService(unit) {
			for c := range set.List(intent.KindClient, in.Path) {
				if set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, cluster) {
					return true
				}
			}
		}
		return set.IsAppOnCluster(unit.Path.Group(), spec.App, cluster)
	}
	return slices.Contains(UnitClusters(set, unit), cluster.Path)
}

// addGroupObjects adds the objects that a group's namespace needs once. Several groups
// may have the same namespace, and each object belongs to one of them: the Namespace
// to the first group with an app on the cluster, the Sidecar to the first group that
// asks for it. When that group is deleted, the object passes to the next one (see
// [affectedUnits.addGroupsInSameNamespace]).
func addGroupObjects(set *intent.Set, group, cluster *intent.Object, out *output) {
	namespace := group.Spec.(*intent.GroupSpec).Namespace
	if first := set.GroupsInNamespace(namespace, cluster.Path)[0]; first.Path == group.Path {
		out.configs = append(out.configs, namespaceObject(group))
	}
	if first := set.SidecarScopeGroup(namespace, cluster.Path); first != nil && first.Path == group.Path {
		addSidecar(set, group, cluster, out)
	}
	addWaypoint(set, group, cluster, out)
	if err := validateAmbient(set, group, cluster); err != nil { // two writes were validated at the same time
		out.problem(group.Path, "%s", err)
	}
}

// keepAnnotations tell Helm, Argo CD and Flux not to delete a namespace that is no
// longer in the bundle. Everything in it would be deleted, too.
var keepAnnotations = map[string]string{
	"helm.sh/resource-policy":           "keep",
	"argocd.argoproj.io/sync-options":   "Delete=false,Prune=false",
	"kustomize.toolkit.fluxcd.io/prune": "disabled",
}

// namespaceObject returns a group's Namespace, so that a bundle can be applied to a
// cluster that does not have it yet. It does not ask for sidecar injection: the
// owners of the workloads decide how these join the mesh.
//
// The namespaces that a client lists are not generated. Its apps already run there,
// and no intent says who owns them.
func namespaceObject(group *intent.Object) resource.Config {
	origins := []intent.Path{group.Path}
	return resource.Config{
		Type: resource.Types[resource.Namespace], Name: group.Spec.(*intent.GroupSpec).Namespace,
		Labels:      map[string]string{managedByLabel: managedBy}, // without a revision, which would ask for injection
		Annotations: annotationsFor(origins, keepAnnotations),
		CreatedAt:   group.Metadata.CreatedAt,
		Spec:        kubernetes.NewSpec(&corev1.Namespace{}),
		Origins:     origins,
	}
}

// addSidecar adds a Sidecar that limits the configuration of the proxies in a group's
// namespace to the services that declared clients there may call on this cluster. It
// has no workloadSelector, and does not set outboundTrafficPolicy: it limits what
// proxies know, not what they may call. Its origins are the groups that ask for it.
//
// One Sidecar applies to all workloads of the namespace, so it has the services of
// the clients of all groups there.
func addSidecar(set *intent.Set, group, cluster *intent.Object, out *output) {
	namespace, root := group.Spec.(*intent.GroupSpec).Namespace, rootNamespace(cluster.Spec.(*intent.ClusterSpec))
	if namespace == root {
		out.problem(group.Path, "sidecarScope has no effect here: %s is the root namespace of this cluster, where a Sidecar would hold for the whole mesh: give the group a namespace of its own", root)
		return
	}
	var origins []intent.Path
	for _, g := range set.GroupsInNamespace(namespace, cluster.Path) {
		if g.Spec.(*intent.GroupSpec).SidecarScope {
			origins = append(origins, g.Path)
		}
	}
	s := sidecarHosts{set: set, namespace: namespace, cluster: cluster, hosts: []string{root + "/*"}} // the control plane
	s.addServices()
	s.addOutbounds()
	s.addServiceEntries(out)
	out.configs = append(out.configs, resource.Config{
		Type: resource.Types[resource.Sidecar], Namespace: namespace, Name: objectName(group.Path, roleMain),
		Labels: labelsFor(nil), Annotations: annotationsFor(origins, nil),
		Revision: revisionOf(cluster), CreatedAt: group.Metadata.CreatedAt,
		Spec: &networking.Sidecar{
			Egress: []*networking.IstioEgressListener{{Hosts: sortedUnique(s.hosts)}},
		},
		Origins: origins,
	})
}

// rootNamespace returns the root namespace of Istio on a cluster.
func rootNamespace(record *intent.ClusterSpec) string {
	if record.Istio != nil && record.Istio.RootNamespace != "" {
		return record.Istio.RootNamespace
	}
	return "istio-system"
}

// sidecarHosts collects the hosts that one namespace of a cluster may call, in the form of
// Sidecar.egress.hosts: namespace/host, with the namespace of the host's
// configuration.
type sidecarHosts struct {
	set       *intent.Set
	namespace string
	cluster   *intent.Object
	hosts     []string
}

// add adds a host whose configuration is in a namespace.
func (s *sidecarHosts) add(namespace, host string) {
	if namespace == s.namespace {
		namespace = "."
	}
	s.hosts = append(s.hosts, namespace+"/"+host)
}

// addServices adds the services of which clients in the namespace are declared. Every
// host name that an inbound generates must be added here.
func (s *sidecarHosts) addServices() {
	seen := map[intent.Path]bool{}
	for _, client := range s.set.ClientsInNamespace(s.namespace, s.cluster.Path) {
		if in := client.Path.Inbound(); !seen[in] {
			seen[in] = true
			s.addService(s.set.Get(in))
		}
	}
}

// addService adds the names by which callers on this cluster reach one service: its
// global name and its Kubernetes name. Where the service does not run, the objects
// for the Kubernetes name are those of [servicePlan.kubernetesAliasEntry] and [addVirtualServices].
func (s *sidecarHosts) addService(inbound *intent.Object) {
	servers := s.set.ServerClusters(inbound)
	if len(servers) == 0 {
		return
	}
	spec, namespace := intent.ServiceSpec(s.set.InboundsOfService(inbound)), s.set.Namespace(inbound.Path)
	host := s.set.Host(inbound)
	kubernetesHost := spec.ServiceName + "." + namespace + ".svc." + s.cluster.Spec.(*intent.ClusterSpec).ClusterDomain
	if !spec.IsInMesh() { // a Kubernetes Service leads to it on every cluster
		s.add(namespace, kubernetesHost)
		return
	}
	if slices.Contains(servers, s.cluster.Path) {
		s.add(namespace, kubernetesHost)
		if servedPlane(s.set, inbound, s.cluster) == intent.Ambient {
			s.add(namespace, "*") // for the Services of its versions
		}
		if host != kubernetesHost {
			s.add("*", host) // its entry may be in another namespace, see [hostEntry]
		}
		return
	}
	s.add(s.namespace, host)
	if host == kubernetesHost || s.hasNameConflict(inbound) {
		return
	}
	s.add(s.namespace, kubernetesHost)
	if !spec.IsHTTP() { // the cluster may have a Service of that name
		s.add(namespace, kubernetesHost)
	}
}

// hasNameConflict reports whether the Kubernetes name of a service that does not run here
// may belong to another service (see [servicePlan.findNameConflict]).
func (s *sidecarHosts) hasNameConflict(inbound *intent.Object) bool {
	for other := range s.set.InboundsWithSameService(inbound) {
		if !s.set.IsSameService(inbound, other) && concerns(s.set, other, s.cluster) {
			return true
		}
	}
	return false
}

// addOutbounds adds the services outside the mesh that apps in the namespace may call.
// An egress gateway needs no host of its own: the service's entry leads there.
func (s *sidecarHosts) addOutbounds() {
	for _, group := range s.set.GroupsInNamespace(s.namespace, s.cluster.Path) {
		for o := range s.set.List(intent.KindOutbound, group.Path) {
			if !concerns(s.set, o, s.cluster) {
				continue
			}
			s.add(s.namespace, o.Spec.(*intent.OutboundSpec).ExternalServiceName)
		}
	}
}

// addServiceEntries adds the hosts of the ServiceEntries that users have written as Istio
// resources for the namespace. Such a host may have no dot, which a Sidecar does not
// accept.
func (s *sidecarHosts) addServiceEntries(out *output) {
	t := resource.Types[resource.ServiceEntry]
	for o := range s.set.ResourcesIn(t.Group, t.Kind, s.namespace) {
		r, violation := readIstioResource(s.set, o)
		if violation != nil || !concerns(s.set, o, s.cluster) {
			continue
		}
		for _, host := range r.Spec.(*networking.ServiceEntry).Hosts {
			if !strings.Contains(host, ".") {
				out.problem(o.Path, "with sidecarScope, proxies in namespace %s don't know host %q: give it a full name such as %s.example", s.namespace, host, host)
				continue
			}
			s.add(s.namespace, strings.ToLower(host))
		}
	}
}

// sidecarScopeWarnings warns of a group whose ambient pods know more than it asks for.
func sidecarScopeWarnings(set *intent.Set, group *intent.Object) []resource.Problem {
	if !set.MayUseAmbient() || !group.Spec.(*intent.GroupSpec).SidecarScope {
		return nil
	}
	return warnByCluster(set, group, func(cluster *intent.Object) []string {
		if !UsesAmbient(set, group, cluster) {
			return nil
		}
		return []string{"sidecarScope has no effect on ambient pods: turn it off when the last sidecar is gone"}
	})
}

// warnByCluster returns each message about a unit once, with the clusters that have it.
func warnByCluster(set *intent.Set, unit *intent.Object, messagesOf func(cluster *intent.Object) []string) (out []resource.Problem) {
	clusters := map[string][]string{}
	for _, path := range UnitClusters(set, unit) {
		for _, message := range sortedUnique(messagesOf(set.Get(path))) {
			clusters[message] = append(clusters[message], path.ClusterName())
		}
	}
	for message, names := range clusters { // UnitWarnings sorts them
		out = append(out, resource.NewProblem(unit.Path, "on %s, %s", clusterList(names), message))
	}
	return out
}
