package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// minKind is the smallest number of like clusters for which one stands. Each of them has more others of
// its kind than an answer names, so their calls to each other read the same from all of them.
const minKind = response.MaxNamedClusters + 2

// A fleet has the clusters whose calls are surveyed. Of like clusters only the first is, which is their
// representative.
type fleet struct {
	*callClassifier
	minKind int // tests raise it, to graph builder each cluster alone

	apart           map[intent.Path]bool // clusters that a route or the question names
	representatives []intent.Path        // in path order
	members         map[string][]intent.Path
	representative  map[string]string // of each surveyed cluster; like members, it is keyed by name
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

// choose sets the clusters, which are in path order, from which the calls of some units are surveyed.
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

// divide groups like clusters. Each group is in the order of the list.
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

// among returns the representatives in a list that is in path order.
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

// clusterLists collects the clusters that take part in some calls.
type clusterLists struct{ sorted.Lists[intent.Path] }

// addUnits adds the clusters that make or answer the calls of some units.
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

// addCallers adds a cluster, and those whose calls may reach the instances of some services on it.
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

// servicesOf returns those of some units that are services of a State.
func servicesOf(st *state.State, units []intent.Path) (out []*intent.Object) {
	for _, path := range units {
		if o := st.Get(path); o != nil && o.Kind() == intent.KindService {
			out = append(out, o)
		}
	}
	return out
}

// contains reports whether a sorted list has an element.
func contains[T ~string](list []T, element T) bool {
	_, ok := slices.BinarySearch(list, element)
	return ok
}
