package guard

import (
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// ownPolicyLosses returns the ways in which next overrules a cluster's own policies, or lets more callers reach them. The
// rules of those policies are not known.
func (p *protection) ownPolicyLosses(next *protection) (out []loss) {
	if len(p.withAction(security.AuthorizationPolicy_ALLOW)) == 0 {
		for _, service := range next.opened {
			out = append(out, loss{
				opening: "anyone could call the ports of service " + service.Name() + " at",
				closing: ", whatever the cluster's own policies say (restrict all services of these pods in one write)",
			})
		}
	}

	if !slices.ContainsFunc(next.services, intent.KeepsAllowPolicy) || !slices.ContainsFunc(next.services, intent.RestrictsCallers) {
		return out
	}
	before, after := p.gatewayPaths(), next.gatewayPaths()
	if after.isExposed && !before.isExposed {
		out = append(out, loss{opening: "a kept ALLOW policy could admit callers outside the mesh to"})
	}
	if after.hasRemoteCallers && !before.hasRemoteCallers {
		out = append(out, loss{opening: "a kept ALLOW policy could admit any workload of other clusters to"})
	}
	return out
}

// gatewayPaths says which gateways lead to some pods.
type gatewayPaths struct{ isExposed, hasRemoteCallers bool }

func (p *protection) gatewayPaths() (e gatewayPaths) {
	for _, service := range p.services {
		e.isExposed = e.isExposed || service.ServiceSpec().IsExposed()
		e.hasRemoteCallers = e.hasRemoteCallers || plan.HasRemoteCallers(p.state, service, p.record)
	}
	return e
}
