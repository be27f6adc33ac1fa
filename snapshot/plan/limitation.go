package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
)

// limitation adds a limit that follows from the nature of a service. Unlike a problem, it drops no rule and loses no call, so
// nobody has to fix it, and it fails no cluster. [MayHaveLimitations] must be true for the service.
func (r *report) limitation(name warning.Name, p intent.Path, format string, args ...any) {
	if r != nil {
		r.limitations = append(r.limitations, NewProblem(name, p, format, args...))
	}
}

// MayHaveLimitations is false if no plan of a service has [Unit.Limitations].
func MayHaveLimitations(st *state.State, svc *intent.Object) bool {
	for range st.VirtualServicesOf(svc) {
		return true
	}
	return slices.ContainsFunc(st.IntentsOfService(svc), func(o *intent.Object) bool {
		spec := o.ServiceSpec()
		choosesBalancing := spec.TrafficPolicy != nil && spec.TrafficPolicy.LoadBalancing != nil
		usesOwnTLS := spec.EffectiveTLSMode() == v1.TLSSimple || hasTLSPort(spec.AllPorts())
		return spec.Headless || !spec.HasSidecar() || choosesBalancing || usesOwnTLS
	})
}
