package lint

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// targetPortWarnings warns of policies that may refuse more calls than their intents say, because a
// port has no targetPort. A service without a mesh needs none: its Service is generated.
func targetPortWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	spec := service.ServiceSpec()
	unknown := plan.PortsWithoutTarget(spec.AllPorts())
	if len(unknown) == 0 || !spec.IsInMesh() {
		return nil
	}
	warnOfAssumption := func(p intent.Path, ports []string) {
		out = append(out, plan.NewProblem(warning.TargetPortUnknown, p,
			"calls to %s are refused if the Kubernetes Service has a different targetPort: specify targetPort for each port",
			plan.NamePorts(ports)))
	}
	if admitsByPort(st, service) {
		warnOfAssumption(service.Path, unknown)
	}
	if !spec.HasSidecar() || !intent.RestrictsCallers(service) {
		return out
	}
	for o := range st.List(intent.KindClientRule, service.Path) {
		rule := o.ClientRuleSpec()
		if rule.Action == v1.Deny {
			if ports := plan.OverdeniedPorts(spec, rule); len(ports) > 0 {
				out = append(out, plan.NewProblem(warning.DenyRuleWidened, o.Path,
					"this deny rule also applies to %s, because the Kubernetes Service's target ports are unknown: specify targetPort for each port",
					plan.NamePorts(ports)))
			}
			continue
		}
		named := slices.DeleteFunc(slices.Clone(unknown), func(port string) bool {
			return !slices.ContainsFunc(rule.Ports, func(number int) bool { return strconv.Itoa(number) == port })
		})
		if len(named) > 0 {
			warnOfAssumption(o.Path, named)
		}
	}
	return out
}

// admitsByPort reports whether callers are admitted only to the service's own ports. That is the case with a
// NetworkPolicy, with a policy that covers only some of several ports, with plaintext clients, and when another
// service selects the same pods.
func admitsByPort(st *state.State, service *intent.Object) bool {
	spec := service.ServiceSpec()
	isRestricted := intent.RestrictsCallers(service)
	if plan.AdmitsPlaintextClient(st, service) {
		return true
	}

	exposures, _ := spec.Exposures()
	isPartlyExposed := len(exposures) > 0 && len(exposures) < len(spec.AllPorts())
	if isRestricted && (!spec.HasSidecar() || isPartlyExposed) {
		return true
	}

	for other := range topology.ServicesWithSamePods(st, service) {
		if !runTogether(st, service, other) {
			continue
		}
		acceptsPlainText := spec.EffectiveTLSMode() != v1.TLSIstioMutual && other.ServiceSpec().EffectiveTLSMode() == v1.TLSIstioMutual
		if isRestricted || intent.RestrictsCallers(other) || acceptsPlainText {
			return true
		}
	}
	return false
}
