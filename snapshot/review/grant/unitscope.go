package grant

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A unitScope holds the namespaces, hosts and addresses that Meshwright itself chooses when it generates objects
// for a unit, such as a service. These values need no grant, because they come from the store and from cluster
// records, not from the tenant.
type unitScope struct {
	project *project
	unit    *intent.Object
	plan    *plan.Unit // the unit's plan on the cluster being checked

	// The namespaces and clusters of clients in other projects. Each of these projects has agreed to be a client, by
	// listing this project in its clientProjects.
	callerNamespaces map[string]bool
	callerClusters   [][]intent.Path

	serverAddresses map[string]bool // gateway addresses of the clusters that run the service; computed on first use
}

func newUnitScope(p *project, unit *intent.Object) *unitScope {
	s := &unitScope{project: p, unit: unit, callerNamespaces: map[string]bool{}}
	if unit.Kind() != intent.KindService {
		return s
	}
	for _, in := range topology.IntentsOfService(p.state, unit) {
		for client := range p.state.List(intent.KindClient, in.Path) {
			if group := intent.ClientGroup(client); group.Project() != p.path && p.checkConsent(group) == "" {
				s.callerNamespaces[p.state.Namespace(group)] = true
				s.callerClusters = append(s.callerClusters, topology.ClientClusters(p.state, client))
			}
		}
	}
	return s
}

func (s *unitScope) hasConsentingCaller(cluster intent.Path) bool {
	return slices.ContainsFunc(s.callerClusters, func(clusters []intent.Path) bool {
		_, isMember := slices.BinarySearch(clusters, cluster)
		return isMember
	})
}

// sharesNamespace reports whether namespace is Istio's root namespace, a gateway's namespace, or the
// namespace of a client in another project.
func (s *unitScope) sharesNamespace(namespace string) bool {
	cluster := s.plan.Cluster.ClusterSpec
	return s.callerNamespaces[namespace] ||
		namespace == cluster.RootNamespace() ||
		slices.ContainsFunc(cluster.Gateways, func(g v1.Gateway) bool { return g.Namespace == namespace })
}

// gateway returns the cluster's gateway that runs in the given namespace and has exactly the given label
// selector, or nil if there is none.
func (s *unitScope) gateway(namespace string, selector map[string]string) *v1.Gateway {
	gateways := s.plan.Cluster.Gateways
	isMatch := func(g v1.Gateway) bool { return g.Namespace == namespace && maps.Equal(g.Selector, selector) }
	if i := slices.IndexFunc(gateways, isMatch); i >= 0 {
		return &gateways[i]
	}
	return nil
}

// hasHost reports whether host is a Kubernetes name of one of the project's services on this cluster, or
// another host under which the east-west gateway exposes the unit's service.
func (s *unitScope) hasHost(host string) bool {
	if s.project.isInNamespace(host, "svc."+s.plan.Cluster.ClusterDomain) {
		return true
	}
	service := s.plan.Service
	if service == nil {
		return false
	}
	isShortName := strings.HasPrefix(service.KubernetesHost, host+".")
	return isShortName || slices.ContainsFunc(service.GatewayEntries, func(e plan.Entry) bool { return e.Host == host })
}

// placeholders lists the ranges of the placeholder addresses in generated objects. No proxy connects to these
// addresses.
var placeholders = []netip.Prefix{
	netip.MustParsePrefix("192.0.0.8/32"),
	netip.MustParsePrefix("240.0.0.0/8"),
	state.InstanceAddressesV4,
	netip.MustParsePrefix("100::/64"),
}

// hasAddress reports whether address is a virtual IP, a placeholder, the host name of a gateway in this cluster, or
// the address of a gateway in a cluster that runs the unit's service.
func (s *unitScope) hasAddress(address string) bool {
	st := s.project.state
	cluster := &s.plan.Cluster
	if addr, err := netip.ParseAddr(address); err == nil {
		settings := st.Settings()
		isVirtual := settings.VIPv4.Contains(addr) || settings.VIPv6.Contains(addr)
		if isVirtual || slices.ContainsFunc(placeholders, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			return true
		}
	}
	if slices.ContainsFunc(cluster.Gateways, func(g v1.Gateway) bool { return address == g.Name+cluster.ServiceDomain(g.Namespace) }) {
		return true
	}

	if s.serverAddresses == nil && s.unit.Kind() == intent.KindService {
		s.serverAddresses = map[string]bool{}
		for _, server := range st.RecordsOf(topology.ServerClusters(st, s.unit)) {
			for _, g := range server.ClusterSpec().Gateways {
				for _, a := range g.Addresses {
					s.serverAddresses[strings.TrimSuffix(a, ".")] = true
				}
			}
		}
	}
	return s.serverAddresses[address]
}
