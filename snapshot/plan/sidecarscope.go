package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A SidecarScope lists the hosts that the proxies of a namespace know. It applies to all workloads
// there, so it has the services of the clients of all groups in the namespace.
type SidecarScope struct {
	Hosts          []string      // as namespace/host
	ServiceEntries []RawObject   // that users have written for the namespace; their hosts are known, too
	Origins        []intent.Path // the groups that ask for it
}

func planSidecarScope(st *state.State, group, cluster *intent.Object, out *report) *SidecarScope {
	namespace, root := group.GroupSpec().Namespace, RootNamespace(cluster.ClusterSpec())
	if namespace == root {
		out.problem(group.Path, "sidecarScope has no effect here: %s is the root namespace of this cluster, where a Sidecar would hold for the whole mesh: give the group a namespace of its own", root)
		return nil
	}
	var origins []intent.Path
	for _, g := range st.GroupsInNamespace(namespace, cluster.Path) {
		if g.GroupSpec().SidecarScope {
			origins = append(origins, g.Path)
		}
	}
	s := sidecarHosts{state: st, namespace: namespace, cluster: cluster, hosts: []string{root + "/*"}} // the control plane
	s.addServices()
	s.addPeerServices()
	s.addExternalServices()
	scope := &SidecarScope{Hosts: s.hosts, Origins: origins}
	for o := range st.ResourcesIn("networking.istio.io", "ServiceEntry", namespace) {
		if Concerns(st, o, cluster) {
			scope.ServiceEntries = append(scope.ServiceEntries, IstioResource(st, o))
		}
	}
	return scope
}

// sidecarHosts collects the hosts that one namespace of a cluster may call, in the form of
// Sidecar.egress.hosts: namespace/host, with the namespace of the host's
// configuration.
type sidecarHosts struct {
	state     *state.State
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
// host name that a service intent generates must be added here.
func (s *sidecarHosts) addServices() {
	seen := map[intent.Path]bool{}
	for _, client := range s.state.ClientsInNamespace(s.namespace, s.cluster.Path) {
		if in := client.Path.Service(); !seen[in] {
			seen[in] = true
			s.addService(s.state.Get(in))
		}
	}
}

// addPeerServices adds the Kubernetes names of the namespace's services whose pods may call each other.
// A proxy sends plain text to a host that it does not know, and the peer would refuse that.
func (s *sidecarHosts) addPeerServices() {
	for _, group := range s.state.GroupsInNamespace(s.namespace, s.cluster.Path) {
		for svc := range s.state.List(intent.KindService, group.Path) {
			spec := svc.ServiceSpec()
			isProtectedHere := spec.HasSidecar() && intent.RestrictsCallers(svc) && s.state.IsAppOnCluster(group.Path, spec.App, s.cluster)
			if isProtectedHere && PeerAccessOf(s.state, svc).IsAllowed {
				s.add(s.namespace, spec.ServiceName+"."+s.namespace+".svc."+s.cluster.ClusterSpec().ClusterDomain)
			}
		}
	}
}

// addService adds the names by which callers on this cluster reach one service: its
// global name and its Kubernetes name. Where the service does not run, the latter is
// the [Service.Alias].
func (s *sidecarHosts) addService(svc *intent.Object) {
	servers := s.state.Visibility(svc).ServersFor(s.cluster.Path)
	if len(servers) == 0 {
		return
	}
	spec, namespace := intent.MergeServiceSpecs(s.state.IntentsOfService(svc)), s.state.Namespace(svc.Path)
	host := s.state.Host(svc)
	kubernetesHost := spec.ServiceName + "." + namespace + ".svc." + s.cluster.ClusterSpec().ClusterDomain
	if !spec.IsInMesh() { // a Kubernetes Service leads to it on every cluster
		s.add(namespace, kubernetesHost)
		return
	}
	_, isLocal := slices.BinarySearch(servers, s.cluster.Path)
	if spec.PerClusterNames && (!isLocal || len(servers) > 1) {
		s.add("*", "*."+host)
	}
	if isLocal {
		s.add(namespace, kubernetesHost)
		if ServedPlane(s.state, svc, s.cluster) == intent.Ambient {
			s.add(namespace, "*") // for the Services of its versions
		}
		if len(servers) > 1 {
			s.add("*", memberHost(spec.ServiceName, namespace))
		}
		if host != kubernetesHost {
			s.add("*", host) // its entry may be in another namespace, see [Entry]
		}
		return
	}
	s.add(s.namespace, host)
	if host == kubernetesHost || namesake(s.state, svc, s.cluster) != "" {
		return
	}
	s.add(s.namespace, kubernetesHost)
	if !spec.IsHTTP() { // the cluster may have a Service of that name
		s.add(namespace, kubernetesHost)
	}
}

// addExternalServices adds the services outside the mesh that apps in the namespace may call.
// An egress gateway needs no host of its own: the service's entry leads there.
func (s *sidecarHosts) addExternalServices() {
	for _, group := range s.state.GroupsInNamespace(s.namespace, s.cluster.Path) {
		for o := range s.state.List(intent.KindExternalService, group.Path) {
			if !Concerns(s.state, o, s.cluster) {
				continue
			}
			s.add(s.namespace, o.ExternalServiceSpec().ExternalServiceName)
		}
	}
}
