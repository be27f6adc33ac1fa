package traffic

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// minClassSize is the minimum size that a class of equivalent clusters must have for one cluster to be evaluated on
// behalf of the whole class. In a class of this size, the other members are always too many for a response to list
// by name, so the calls within the class have the same description for every member.
const minClassSize = response.MaxNamedClusters + 2

// A fleet holds the clusters whose calls are evaluated. To save work, it has a [division] of these clusters for each
// callee (see [calleeOf]).
type fleet struct {
	*callClassifier
	minClassSize       int // tests raise it to evaluate each cluster separately
	minIndexedPolicies int // tests vary it to compare the results with and without an index

	chosen []intent.Path        // sorted by path
	apart  map[intent.Path]bool // clusters that are never grouped, because a route or query names them

	// nearby limits the evaluation of some callees to the calls from these clusters, sorted by path.
	nearby map[string][]intent.Path

	divisions map[relevance]*division
	byCallee  map[string]*division // other callees use [fleet.finestDivision]
}

// newFleet returns a fleet without clusters. canSee has the same meaning as [Query.CanSee].
func newFleet(canSee func(intent.Path, ...intent.Path) bool, states ...*state.State) *fleet {
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	return &fleet{
		callClassifier: newCallClassifier(canSee, states), minClassSize: minClassSize, minIndexedPolicies: minIndexedPolicies,
		apart: map[intent.Path]bool{}, nearby: map[string][]intent.Path{},
		divisions: map[relevance]*division{}, byCallee: map[string]*division{},
	}
}

// choose selects the clusters from which the calls of the given units are later evaluated, and divides the clusters for
// each callee. The clusters argument must be sorted by path.
func (f *fleet) choose(units, clusters []intent.Path) {
	f.chosen = clusters
	clear(f.divisions)
	clear(f.byCallee)
	for _, st := range f.states {
		for _, service := range servicesOf(st, units) {
			for _, cluster := range routedClusters(st, service) {
				f.apart[cluster] = true
			}
		}
	}
	if len(f.coarsestDivision().representatives) == len(clusters) { // no division can save work
		return
	}

	unitsByCallee := map[string][]intent.Path{}
	for _, st := range f.states {
		for _, unit := range units {
			if callee := calleeOf(st.Get(unit)); callee != "" {
				unitsByCallee[callee] = append(unitsByCallee[callee], unit)
			}
		}
	}
	for callee, units := range unitsByCallee {
		f.byCallee[callee] = f.divisionBy(relevanceOf(f.states, sorted.Unique(units)))
	}
}

// useOneDivision makes all callees use [fleet.finestDivision], for results that combine the calls to several callees. It
// must follow [fleet.choose].
func (f *fleet) useOneDivision() { clear(f.byCallee) }

// divisionOf returns the division for the calls to a service or an external service.
func (f *fleet) divisionOf(unit *intent.Object) *division {
	if d := f.byCallee[calleeOf(unit)]; d != nil {
		return d
	}
	return f.finestDivision()
}

// finestDivision returns the division whose classes are equivalent for all calls.
func (f *fleet) finestDivision() *division { return f.divisionBy(everything) }

// coarsestDivision returns the division whose classes have the same units and apps, but may reach different servers.
func (f *fleet) coarsestDivision() *division { return f.divisionBy(relevance{}) }

func (f *fleet) divisionBy(r relevance) *division {
	if f.divisions[r] == nil {
		f.divisions[r] = newDivision(f, r)
	}
	return f.divisions[r]
}

// routedClusters returns the clusters that the routes of a service treat individually: the clusters that a traffic
// split names and, if the service has locality weights, all clusters that run the service.
func routedClusters(st *state.State, service *intent.Object) (out []intent.Path) {
	services := topology.IntentsOfService(st, service)
	if spec := intent.MergeServiceSpecs(services); spec.HasLocality() && len(spec.TrafficPolicy.Locality.Weights) > 0 {
		out = topology.ServerClusters(st, service)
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

// clusterLists collects the clusters that are involved in a set of calls.
type clusterLists struct{ sorted.Lists[intent.Path] }

// addUnits adds the clusters that make or serve calls to the services and external services among the given units.
func (c *clusterLists) addUnits(st *state.State, units []intent.Path) {
	apps := sets.New[state.App]() // an app calls many services
	for _, path := range units {
		switch unit := st.Get(path); {
		case unit == nil:
		case unit.Kind() == intent.KindExternalService:
			c.Add(topology.ExternalServiceClusters(st, unit))
		case unit.Kind() == intent.KindService:
			apps.Insert(state.App{Group: path.Group(), Name: unit.ServiceSpec().App})
			for client := range st.List(intent.KindClient, path) {
				apps.Insert(topology.ClientApp(client))
			}
		}
	}
	for app := range apps {
		c.Add(topology.ClustersOfApp(st, app.Group, app.Name))
	}
}

// addCallers adds the server cluster, and every cluster whose calls to the given services may be routed to the
// server cluster.
func (c *clusterLists) addCallers(st *state.State, services []*intent.Object, server intent.Path) {
	c.Add([]intent.Path{server})
	for _, service := range services {
		if !contains(topology.ServerClusters(st, service), server) {
			continue
		}
		visibility := topology.VisibilityOf(st, service)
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
