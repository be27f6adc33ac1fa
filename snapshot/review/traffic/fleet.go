package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// minClassSize is the minimum size that a class of equivalent clusters must have for one cluster to be evaluated on
// behalf of the whole class. In a class of this size, the other members are always too many for a response to list
// by name, so the calls within the class have the same description for every member.
const minClassSize = response.MaxNamedClusters + 2

// A fleet holds the clusters whose calls are evaluated. To save work, it divides them into classes of equivalent
// clusters (see [callClassifier]). Only the first cluster of each class is evaluated, and the result
// applies to the whole class. That cluster is called the class's representative. A cluster that is not grouped
// with others is its own representative.
type fleet struct {
	*callClassifier
	minClassSize       int // tests raise it to evaluate each cluster separately
	minIndexedPolicies int // tests vary it to compare the results with and without an index

	apart           map[intent.Path]bool // clusters that are never grouped, because a route or query names them
	representatives []intent.Path        // the first cluster of each class, sorted by path
	members         map[string][]intent.Path
	representative  map[string]string // maps a cluster's name to its representative's name, the key in members
	standIns        map[int][]intent.Path

	// nearby limits the evaluation of some callees (see [calleeOf]) to the calls from these clusters, sorted by path.
	nearby map[string][]intent.Path
}

// newFleet returns a fleet without clusters. canSee has the same meaning as [Query.CanSee].
func newFleet(canSee func(intent.Path, ...intent.Path) bool, states ...*state.State) *fleet {
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	return &fleet{
		callClassifier: newCallClassifier(canSee, states), minClassSize: minClassSize, apart: map[intent.Path]bool{},
		members: map[string][]intent.Path{}, representative: map[string]string{}, standIns: map[int][]intent.Path{},
		nearby: map[string][]intent.Path{}, minIndexedPolicies: minIndexedPolicies,
	}
}

// choose divides the given clusters into classes, and selects the representative of each class. The calls of the
// given units are later evaluated from these representatives. The clusters argument must be sorted by path.
func (f *fleet) choose(units, clusters []intent.Path) {
	for _, st := range f.states {
		for _, service := range servicesOf(st, units) {
			for _, cluster := range routedClusters(st, service) {
				f.apart[cluster] = true
			}
		}
	}
	for _, class := range f.divide(clusters) {
		first := class[0].ClusterName()
		f.representatives = append(f.representatives, class[0])
		f.members[first] = class
		for _, cluster := range class {
			f.representative[cluster.ClusterName()] = first
		}
	}
	slices.Sort(f.representatives)
}

// routedClusters returns the clusters that the routes of a service treat individually: the clusters that a traffic
// split names and, if the service has locality weights, all clusters that run the service.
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

// divide groups equivalent clusters, preserving their order within each class. A cluster forms a class of its own
// if it is in f.apart, or if its class would have fewer than f.minClassSize members.
func (f *fleet) divide(clusters []intent.Path) (classes [][]intent.Path) {
	byClass := map[int][]intent.Path{}
	for _, cluster := range clusters {
		if len(clusters) < f.minClassSize || f.apart[cluster] {
			classes = append(classes, []intent.Path{cluster})
		} else {
			id := f.classOf(cluster)
			byClass[id] = append(byClass[id], cluster)
		}
	}
	for _, class := range byClass {
		if len(class) < f.minClassSize {
			classes = slices.AppendSeq(classes, slices.Chunk(class, 1))
		} else {
			classes = append(classes, slices.Clip(class))
		}
	}
	return classes
}

// among filters the given list of clusters, and returns only the representatives: the clusters that are evaluated
// on behalf of their classes. The list must be sorted by path.
func (f *fleet) among(clusters []intent.Path) []intent.Path {
	return slices.Clone(state.CommonClusters(f.representatives, clusters))
}

// amongCallers is like among, but also omits the clusters whose calls to service need no evaluation.
func (f *fleet) amongCallers(service *intent.Object, clusters []intent.Path) []intent.Path {
	nearby, isLimited := f.nearby[calleeOf(service)]
	return slices.DeleteFunc(f.among(clusters), func(cluster intent.Path) bool {
		return isLimited && !state.HaveCommonCluster(nearby, f.members[cluster.ClusterName()])
	})
}

// calleeOf returns the name of the app or the external host that receives a unit's calls, or "" if the unit has no calls
// or is nil. Calls to different callees are independent: none of them can duplicate or replace another.
func calleeOf(unit *intent.Object) string {
	if unit == nil {
		return ""
	}
	switch spec := unit.Spec.(type) {
	case *v1.ServiceSpec:
		return spec.App
	case *v1.ExternalServiceSpec:
		return spec.Host
	}
	return ""
}

// standIn returns the cluster whose policies are evaluated for calls from the caller cluster to the server
// cluster. The result is either server itself, or an equivalent cluster other than caller that an earlier call to
// standIn returned, so that equivalent servers don't each have to be evaluated.
func (f *fleet) standIn(caller, server intent.Path) intent.Path {
	if server == caller || f.apart[server] {
		return server
	}
	id := f.classOf(server)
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

// addUnits adds the clusters that make or serve calls to the services and external services among the given units.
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

// addCallers adds the server cluster, and every cluster whose calls to the given services may be routed to the
// server cluster.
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
		if service.ServiceSpec().IsExposed() { // other clusters' ingress gateways may fail over to server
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
