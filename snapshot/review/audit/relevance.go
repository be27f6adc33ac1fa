package audit

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
)

// canAffect reports whether the changes from old to next may change who can call a service. Besides the service's objects, that
// depends on the other apps in its clients' namespaces, which may have a client's identity, and on what rollouts hold.
//
// For example, catalog admits the app web by its service account. If another group in web's namespace gives its app batch the
// same account, no object of catalog changes, but batch can now call catalog.
func canAffect(service intent.Path, old, next *state.State, changes []state.Change) bool {
	for _, st := range []*state.State{old, next} {
		namespaces := callerNamespaces(st, service)
		isNear := func(p intent.Path) bool {
			return p.Kind() == intent.KindIstioResource || slices.Contains(namespaces, st.Namespace(p))
		}
		for _, c := range changes {
			o := st.Get(c.Path)
			if o == nil {
				continue
			}
			switch c.Path.Kind() {
			case intent.KindCluster, intent.KindIstioResource:
				return true
			case intent.KindDeadline: // the units below omit the clients that are only held
				if len(st.ActiveRollouts()) > 0 {
					return true
				}
			case intent.KindRollout:
				if r := o.RolloutSpec(); slices.ContainsFunc(append(r.Paths(), r.Hold.Paths()...), isNear) {
					return true
				}
			default:
				if isNear(describedGroup(o)) {
					return true
				}
			}
		}
	}
	units, _ := affected.Units(old, next, changes)
	return slices.Contains(units, service)
}

// callerNamespaces returns the namespaces of a service and its clients, also in the versions that rollouts hold.
func callerNamespaces(st *state.State, p intent.Path) (namespaces []string) {
	for _, st := range []*state.State{st, st.BeforeRollouts()} {
		service := st.Get(p)
		if service == nil {
			continue
		}
		namespaces = append(namespaces, st.Namespace(p))
		if service.Kind() == intent.KindService {
			for _, in := range topology.PodServices(st, service) {
				for client := range st.List(intent.KindClient, in.Path) {
					namespaces = append(namespaces, st.ClientNamespaces(client)...)
				}
			}
		}
	}
	return namespaces
}

// describedGroup returns the group whose apps' placements, accounts or labels o states, or "".
func describedGroup(o *intent.Object) intent.Path {
	switch o.Kind() {
	case intent.KindGroup:
		return o.Path
	case intent.KindService:
		if len(o.ServiceSpec().Labels) > 0 {
			return o.Path.Group()
		}
	case intent.KindClient:
		if spec := o.ClientSpec(); spec.ServiceAccount != "" || len(spec.Labels) > 0 {
			return intent.ClientGroup(o)
		}
	}
	return ""
}
