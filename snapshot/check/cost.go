package check

import (
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ChargeValidation charges the work of Istio's validation that is not in proportion to the size of
// an object: it compiles regular expressions, and compares each match with all others.
func ChargeValidation(meter *budget.Meter, r *resource.Config) {
	compile := func(expression string) { meter.Charge(field.RegexpSteps(expression)) }
	switch spec := r.Spec.(type) {
	case *networking.VirtualService:
		matches := 0
		for _, route := range spec.Http {
			compile(route.GetRewrite().GetUriRegexRewrite().GetMatch())
			for _, origin := range route.GetCorsPolicy().GetAllowOrigins() {
				compile(origin.GetRegex())
			}
			for _, m := range route.GetMatch() {
				matches++
				meter.Charge(min(matches, maxMatches) * (40 + 10*(len(m.GetHeaders())+len(m.GetQueryParams()))))
				for _, s := range []*networking.StringMatch{m.GetUri(), m.GetScheme(), m.GetMethod(), m.GetAuthority()} {
					compile(s.GetRegex())
				}
				for _, byName := range []map[string]*networking.StringMatch{m.GetHeaders(), m.GetWithoutHeaders(), m.GetQueryParams()} {
					for _, s := range byName {
						compile(s.GetRegex())
					}
				}
			}
		}
		meter.Charge(min(len(spec.Hosts), 1<<12) * len(spec.Hosts) * 4)
	case *networking.EnvoyFilter:
		for _, patch := range spec.ConfigPatches {
			compile(patch.GetMatch().GetProxy().GetProxyVersion())
		}
	}
}
