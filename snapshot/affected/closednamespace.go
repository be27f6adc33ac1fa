package affected

import (
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// addShutOffServices adds the open and audited services in the namespaces that affected groups close, because closing gives those
// services a problem.
func (f *finder) addShutOffServices(states ...*state.State) {
	for st, unit := range f.foundIn(states) {
		if !unit.ClosesNamespace() {
			continue
		}
		for service := range topology.ServicesInNamespace(st, unit.GroupSpec().Namespace) {
			if plan.MayBeShutOff(st, service) {
				f.add(service.Path)
			}
		}
	}
}
