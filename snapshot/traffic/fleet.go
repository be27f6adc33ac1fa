package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// minKind is the minimum number of equivalent clusters that are replaced by one representative. In a group of
// this size, each cluster has more peers than a response lists by name, so the calls among them are described
// identically for every cluster.
const minKind = response.MaxNamedClusters + 2

// A fleet holds the clusters whose calls are evaluated. In each group of equivalent clusters (a kind), only the
// first cluster, the representative, is evaluated.
type fleet struct {
	*callClassifier
	minKind int // tests raise it to evaluate each cluster separately

	apart           map[intent.Path]bool // clusters that a route or the question refers to by name
	representatives []intent.Path        // in path order
	members         map[string][]intent.Path
	representative  map[string]string // each cluster's representative; like members, keyed by cluster name
	standIns        map[int][]intent.Path
}

// newFleet returns a fleet without clusters. canSee is as in a [Query].
func newFleet(canSee func(intent.Path, ...intent.Path) bool, states ...*state.State) *fleet {
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	return &fleet{
		callClassifier: newCallClassifier(canSee, states), minKind: minKind, apart: map[intent.Path]bool{},
		members: map[string][]intent.Path{}, representative: map[string]string{}, standIns: map[int][]intent.Path{},
	}
}

// choose sets the clusters from which the calls of units are evaluated. clusters must be sorted by path.
func (f *fleet) choose(units, clusters []intent.Path) {
	for _, st := range f.states {
		for _, service := range servicesOf(st, units) {
			for _, cluster := range routedClusters(st, service) {
				f.apart[cluster] = true
			}
		}
	}
	for _, kind := range f.divide(clusters) {
		first := kind[0].ClusterName()
		f.representatives, f.members[first] = append(f.representatives, kind[0]), kind
		for _, cluster := range kind {
			f.representative[cluster.ClusterName()] = first
		}
	}
	slices.Sort(f.representatives)
}

// routedClusters lists the clusters that the routes of a service treat individually.
func routedClusters(st *state.State, service *intent.Object) (out []intent.Path) {
	services := st.IntentsOfService(service)
	if spec := intent.MergeServiceSpecs(services); spec.HasLocality() && len(spec.TrafficPolicy.Locality.Weights) > 0 {
		out = st.ServerClusters(service)
	}
	for _, rule := range plan.RoutingRules(st, services) {
		for _, split := range rule.Spec.Split {
			if split.Cluster != "" {
				out = append(out, intent.ParseClusterName(split.Cluster))
			}
		}
	}
	return out
}

// divide groups equivalent clusters, preserving their order within each group.
func (f *fleet) divide(clusters []intent.Path) (kinds [][]intent.Path) {
	byKind := map[int][]intent.Path{}
	for _, cluster := range clusters {
		if len(clusters) < f.minKind || f.apart[cluster] {
			kinds = append(kinds, []intent.Path{cluster})
		} else {
			id := f.kindOf(cluster)
			byKind[id] = append(byKind[id], cluster)
		}
	}
	for _, kind := range byKind {
		if len(kind) < f.minKind {
			kinds = slices.AppendSeq(kinds, slices.Chunk(kind, 1))
		} else {
			kinds = append(kinds, slices.Clip(kind))
		}
	}
	return kinds
}

// among returns the representatives in clusters, which must be sorted by path.
func (f *fleet) among(clusters []intent.Path) []intent.Path {
	return slices.Clone(state.CommonClusters(f.representatives, clusters))
}

// standIn returns the cluster whose policies are evaluated for calls from one cluster to another.
func (f *fleet) standIn(caller, server intent.Path) intent.Path {
	if server == caller || f.apart[server] {
		return server
	}
	id := f.kindOf(server)
	for _, cluster := range f.standIns[id] {
		if cluster != caller {
			return cluster
		}
	}
	f.standIns[id] = append(f.standIns[id], server)
	return server
}

// clusterLists collects the clusters that are involved in a set of calls.
type clusterLists struct{ sorted.Lists[intent.Path] }

// addUnits adds the clusters that make or serve the calls of units.
func (c *clusterLists) addUnits(st *state.State, units []intent.Path) {
	for _, path := range units {
		switch unit := st.Get(path); {
		case unit == nil:
		case unit.Kind() == intent.KindExternalService:
			c.Add(st.ExternalServiceClusters(unit))
		case unit.Kind() == intent.KindService:
			c.Add(st.ServerClusters(unit))
			for client := range st.List(intent.KindClient, path) {
				c.Add(st.ClientClusters(client))
			}
		}
	}
}

// addCallers adds server and the clusters whose calls may reach the instances of services on server.
func (c *clusterLists) addCallers(st *state.State, services []*intent.Object, server intent.Path) {
	c.Add([]intent.Path{server})
	for _, service := range services {
		if !contains(st.ServerClusters(service), server) {
			continue
		}
		visibility := st.Visibility(service)
		for client := range st.List(intent.KindClient, service.Path) {
			c.Add(visibility.CallersOf(client, server))
		}
		if service.ServiceSpec().ExternalSupport { // their ingress gateways may fail over to it
			c.Add(visibility.ServersFor(server))
		}
	}
}

// servicesOf returns the units that are services in st.
func servicesOf(st *state.State, units []intent.Path) (out []*intent.Object) {
	for _, path := range units {
		if o := st.Get(path); o != nil && o.Kind() == intent.KindService {
			out = append(out, o)
		}
	}
	return out
}

// contains reports whether the sorted list contains element.
func contains[T ~string](list []T, element T) bool {
	_, ok := slices.BinarySearch(list, element)
	return ok
}
