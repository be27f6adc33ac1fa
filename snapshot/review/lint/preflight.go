package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// preflightWarnings warns of a route with cors that can't answer preflights, because the waypoint first requires a token.
func preflightWarnings(st *state.State, service *intent.Object) []plan.Problem {
	checksTokenFirst := service.ServiceSpec().NeedsOutsideToken() && isServedByZtunnel(st, service)
	if !checksTokenFirst || !hasCORSRoute(st, service) || allowsPreflights(st, service) {
		return nil
	}
	return []plan.Problem{
		plan.NewProblem(warning.PreflightRefused, service.Path,
			`browsers can't call this service from other origins, because CORS preflight requests (OPTIONS) carry no token and are refused with 403. To allow cross-origin calls, add a client with the browsers' cidrs and allow: [{methods: [OPTIONS], anonymous: true}], because in ambient mode the token is checked before a route with cors applies`),
	}
}

func hasCORSRoute(st *state.State, service *intent.Object) bool {
	for rule := range topology.RulesOfService(st, service) {
		if rule.RouteSpec().CORS != nil {
			return true
		}
	}
	return false
}

// allowsPreflights reports whether callers outside the mesh may send preflights without a token.
func allowsPreflights(st *state.State, service *intent.Object) bool {
	for _, client := range topology.ClientsWithCIDRs(st, service.Path) {
		for o := range st.List(intent.KindClientRule, client.Path) {
			rule := o.ClientRuleSpec()
			if rule.Action == v1.Allow && len(rule.Users) == 0 && slices.Contains(rule.Methods, "OPTIONS") {
				return true
			}
		}
	}
	return false
}
