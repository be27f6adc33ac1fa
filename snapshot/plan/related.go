package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// RelatedServices returns svc and the other services that its objects may depend on. isComplete is false if
// there are too many to list.
func RelatedServices(st *state.State, svc *intent.Object) (related []*intent.Object, isComplete bool) {
	return relatedServices(st, svc, calledWith, servedWith())
}

// A relation calls add for each service related to svc, until add returns false.
type relation func(st *state.State, svc *intent.Object, add func(*intent.Object) bool)

func relatedServices(st *state.State, svc *intent.Object, relations ...relation) (related []*intent.Object, isComplete bool) {
	related = []*intent.Object{svc}
	add := func(other *intent.Object) bool {
		if other != nil && !slices.Contains(related, other) {
			related = append(related, other)
		}
		return len(related) <= maxRelated
	}
	for i := 0; i < len(related) && len(related) <= maxRelated; i++ {
		for _, relate := range relations {
			relate(st, related[i], add)
		}
	}
	return related, len(related) <= maxRelated
}

// calledWith is the relation to the services that affect svc's callers: services with the same Kubernetes name,
// and mirror targets.
func calledWith(st *state.State, svc *intent.Object, add func(*intent.Object) bool) {
	topology.ServicesWithSameName(st, svc)(add)
	for rule := range topology.RoutingRules(st, svc.Path) {
		if target := intent.MirrorTarget(rule.RouteSpec(), rule.Path); target != "" {
			add(st.Get(target))
		}
	}
}

// servedWith returns the relation to the services that share pods or an ingress gateway server with a service. The relation lists
// the services of each host and each certificate only once, because all of them would yield the same list.
func servedWith() relation {
	listedHosts := map[string]bool{}
	hasListedCertificate := map[*intent.Object]bool{}
	return func(st *state.State, svc *intent.Object, add func(*intent.Object) bool) {
		topology.ServicesWithCommonPods(st, svc)(add)
		for _, host := range st.ExternalHosts(svc) {
			if !listedHosts[host] {
				listedHosts[host] = true
				topology.ServicesWithExternalHost(st, host)(add)
			}
		}
		if !svc.ServiceSpec().IsExposed() || hasListedCertificate[svc] {
			return
		}
		for other := range topology.ServicesWithCertificateOf(st, svc) {
			hasListedCertificate[other] = true
			if !add(other) {
				return
			}
		}
	}
}
