package check

import (
	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"
	telemetry "istio.io/api/telemetry/v1alpha1"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ChargeValidation charges the work of Istio's validation that is not in proportion to the size of
// an object: it compiles expressions, converts patches, and compares each match with all others.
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
	case *telemetry.Telemetry:
		for _, logging := range spec.AccessLogging {
			meter.Charge(2000 + 1000*len(logging.GetFilter().GetExpression())) // CEL
		}
	case *networking.EnvoyFilter:
		for _, patch := range spec.ConfigPatches {
			compile(patch.GetMatch().GetProxy().GetProxyVersion())
			meter.Charge(5000 + patchSteps(structpb.NewStructValue(patch.GetPatch().GetValue()), 0))
		}
	}
}

// patchSteps returns the work to convert a value of an EnvoyFilter's patch to Envoy's types. The conversion
// parses a value again for each level above it.
func patchSteps(value *structpb.Value, depth int) int {
	steps := 1100 + 8*depth*(2+len(value.GetStringValue()))
	for _, item := range value.GetListValue().GetValues() {
		steps += patchSteps(item, depth+1)
	}
	for name, member := range value.GetStructValue().GetFields() {
		steps += 400 + 8*depth*len(name) + patchSteps(member, depth+1)
	}
	return steps
}
