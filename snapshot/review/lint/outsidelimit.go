package lint

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// limitsOutsideCallers reports whether a service is exposed, and asks outside callers for a token or an address.
func limitsOutsideCallers(st *state.State, service *intent.Object) bool {
	spec := service.ServiceSpec()
	return spec.IsExposed() && (len(spec.JWT) > 0 || topology.ListsAddresses(st, service))
}

// cancelledLimits finds the restrictions on outside callers that an open or audited service doesn't enforce.
func cancelledLimits(st *state.State, service *intent.Object) []fault {
	if intent.RestrictsCallers(service) || !limitsOutsideCallers(st, service) {
		return nil
	}
	return []fault{{Problem: plan.NewProblem(warning.OutsideLimitIgnored, service.Path,
		"with authorization: %s, callers outside the mesh need no token, and may call from any address: set authorization to clients, or remove jwt, cidrs and outsideCallers",
		service.ServiceSpec().Authorization)}}
}

// gatewayClientWarnings warns about the clients that have an ingress gateway's identity, if outside callers are restricted.
func gatewayClientWarnings(st *state.State, service *intent.Object) clusterWarner {
	if !limitsOutsideCallers(st, service) {
		return nil
	}
	return func(cluster *intent.Object) (out []clusterWarning) {
		for _, p := range plan.GatewayFaults(st, service, cluster) {
			if p.Name == warning.ClientMatchesGateway && p.Intent.IsWithin(service.Path) {
				out = append(out, clusterWarning{p.Name, "client " + p.Intent.Name() + ": " + p.Message})
			}
		}
		return out
	}
}
