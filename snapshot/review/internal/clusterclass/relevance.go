package clusterclass

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A relevance says which of the optional parts of a [clusterKey] some calls depend on. If all calls were divided by
// the whole key, one service with a label scope would multiply the work for all other services.
type relevance struct {
	hasLocality  bool   // the region and the zone
	hasAllLabels bool   // every label that is the scope of some service
	labels       string // the comma-separated keys of the relevant labels, unless hasAllLabels is set
}

// Everything is the relevance for calls to any service.
var Everything = relevance{hasLocality: true, hasAllLabels: true}

// RelevanceOf returns the relevance for the calls to units, in all of states. units must be sorted.
func RelevanceOf(states []*state.State, units []intent.Path) relevance {
	var r relevance
	var labels []string
	for _, st := range states {
		st := st.Untracked() // see [classifier]
		for _, service := range servicesOnPodsOf(st, states, units) {
			related, isComplete := plan.RelatedServices(st, service)
			if !isComplete {
				return Everything
			}
			for _, other := range related {
				scope := topology.VisibilityOf(st, other).Scope()
				if scope.Label() != "" {
					labels = append(labels, scope.Label())
				}
				labels = slices.AppendSeq(labels, maps.Keys(intent.MergeServiceSpecs(topology.IntentsOfService(st, other)).Centers))
				r.hasLocality = r.hasLocality || mayCrossClusters(st, other, scope)
			}
		}
	}
	r.labels = strings.Join(sorted.Unique(labels), ",")
	return r
}

// servicesOnPodsOf returns the services among units in st. It adds the services in st that select the pods that the
// units have in the other States, because a comparison evaluates the policies of these pods in each State.
func servicesOnPodsOf(st *state.State, states []*state.State, units []intent.Path) []*intent.Object {
	services := ServicesOf(st, units)
	if len(states) == 1 {
		return services
	}
	for _, other := range states {
		other := other.Untracked()
		for _, service := range ServicesOf(other, units) {
			for found := range topology.ServicesSelecting(st, other.Namespace(service.Path), other.PodLabels(service)) {
				if !sorted.Contains(units, found.Path) {
					services = append(services, found)
				}
			}
		}
	}
	return services
}

// mayCrossClusters reports whether a client may reach service on another cluster. Only such calls depend on locality.
func mayCrossClusters(st *state.State, service *intent.Object, scope v1.Scope) bool {
	if scope == v1.ScopeDefault { // a cluster that runs the service calls its own instance
		return len(topology.ServiceClusters(st, service)) > len(topology.ServerClusters(st, service))
	}
	return scope != v1.ScopeCluster
}

// narrow returns key without the parts that are not relevant.
func (r relevance) narrow(key clusterKey) clusterKey {
	if !r.hasLocality {
		key.region = ""
		key.zone = ""
	}
	if !r.hasAllLabels {
		keys := strings.Split(r.labels, ",")
		var scopes []string
		for scope := range strings.SplitSeq(key.scopes, ",") {
			if label, _, _ := strings.Cut(scope, "="); slices.Contains(keys, label) {
				scopes = append(scopes, scope)
			}
		}
		key.scopes = strings.Join(scopes, ",")
	}
	return key
}

// ServicesOf returns the units that are services in st.
func ServicesOf(st *state.State, units []intent.Path) (out []*intent.Object) {
	for _, path := range units {
		if o := st.Get(path); o != nil && o.Kind() == intent.KindService {
			out = append(out, o)
		}
	}
	return out
}
