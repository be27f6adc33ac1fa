package clusterclass

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// MinClassSize is the minimum size that a class of equivalent clusters must have for one cluster to be evaluated on
// behalf of the whole class. In a class of this size, the other members are always too many for a response to list
// by name, so the calls within the class have the same description for every member.
const MinClassSize = response.MaxNamedClusters + 2

// A Fleet holds the clusters whose calls are evaluated. To save work, it has a [Division] of these clusters for each
// callee (see [CalleeOf]).
type Fleet struct {
	*classifier
	MinClassSize int // tests raise it to evaluate each cluster separately

	chosen []intent.Path        // sorted by path
	Apart  map[intent.Path]bool // clusters that are never grouped, because a route or query names them

	// Nearby limits the evaluation of some callees to the calls from these clusters, sorted by path.
	Nearby map[string][]intent.Path

	divisions map[relevance]*Division
	byCallee  map[string]*Division // other callees use [Fleet.FinestDivision]
}

// NewFleet returns a fleet without clusters. canSee has the same meaning as [traffic.Query.CanSee].
func NewFleet(canSee func(intent.Path, ...intent.Path) bool, states ...*state.State) *Fleet {
	if canSee == nil {
		canSee = func(intent.Path, ...intent.Path) bool { return true }
	}
	return &Fleet{
		classifier: newClassifier(canSee, states), MinClassSize: MinClassSize,
		Apart: map[intent.Path]bool{}, Nearby: map[string][]intent.Path{},
		divisions: map[relevance]*Division{}, byCallee: map[string]*Division{},
	}
}

// Choose selects the clusters from which the calls of the given units are later evaluated, and divides the clusters for
// each callee. The clusters argument must be sorted by path.
func (f *Fleet) Choose(units, clusters []intent.Path) {
	f.chosen = clusters
	clear(f.divisions)
	clear(f.byCallee)
	for _, st := range f.States {
		for _, service := range ServicesOf(st, units) {
			for _, cluster := range routedClusters(st, service) {
				f.Apart[cluster] = true
			}
		}
	}
	if len(f.CoarsestDivision().representatives) == len(clusters) { // no division can save work
		return
	}

	unitsByCallee := map[string][]intent.Path{}
	for _, st := range f.States {
		for _, unit := range units {
			if callee := CalleeOf(st.Get(unit)); callee != "" {
				unitsByCallee[callee] = append(unitsByCallee[callee], unit)
			}
		}
	}
	for callee, units := range unitsByCallee {
		f.byCallee[callee] = f.DivisionBy(RelevanceOf(f.States, sorted.Unique(units)))
	}
}

// UseOneDivision makes all callees use [Fleet.FinestDivision], for results that combine the calls to several callees. It
// must follow [Fleet.Choose].
func (f *Fleet) UseOneDivision() { clear(f.byCallee) }

// DivisionOf returns the division for the calls to a service or an external service.
func (f *Fleet) DivisionOf(unit *intent.Object) *Division {
	if d := f.byCallee[CalleeOf(unit)]; d != nil {
		return d
	}
	return f.FinestDivision()
}

// FinestDivision returns the division whose classes are equivalent for all calls.
func (f *Fleet) FinestDivision() *Division { return f.DivisionBy(Everything) }

// CoarsestDivision returns the division whose classes have the same units and apps, but may reach different servers.
func (f *Fleet) CoarsestDivision() *Division { return f.DivisionBy(relevance{}) }

// DivisionBy returns the division for the calls that have the relevance r.
func (f *Fleet) DivisionBy(r relevance) *Division {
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

// CalleeOf returns the name of the app or the external host that receives a unit's calls, or "" if the unit has no calls
// or is nil. Calls to different callees are independent: none of them can duplicate or replace another.
func CalleeOf(unit *intent.Object) string {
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

// Lists collects the clusters that are involved in a set of calls.
type Lists struct{ sorted.Lists[intent.Path] }

// AddUnits adds the clusters that make or serve calls to the services and external services among the given units.
func (c *Lists) AddUnits(st *state.State, units []intent.Path) {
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

// AddCallers adds the server cluster, and every cluster whose calls to the given services may be routed to the
// server cluster.
func (c *Lists) AddCallers(st *state.State, services []*intent.Object, server intent.Path) {
	c.Add([]intent.Path{server})
	for _, service := range services {
		if !sorted.Contains(topology.ServerClusters(st, service), server) {
			continue
		}
		visibility := topology.VisibilityOf(st, service)
		for client := range st.List(intent.KindClient, service.Path) {
			c.Add(visibility.CallersInScope(client, server))
		}
		if service.ServiceSpec().IsExposed() { // other clusters' ingress gateways may fail over to server
			c.Add(visibility.IngressCallersOf(server))
		}
	}
}
