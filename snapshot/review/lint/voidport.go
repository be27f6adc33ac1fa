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

// voidDeniedPorts finds the ports in deny rules that the client can't call anyway. The port that the author meant stays open.
func voidDeniedPorts(st *state.State, service *intent.Object) (out []fault) {
	spec := service.ServiceSpec()
	for o := range st.List(intent.KindClientRule, service.Path) {
		rule := o.ClientRuleSpec()
		for _, port := range rule.Ports {
			if rule.Action != v1.Deny || mayCallPort(st, o.Path.Parent(), port) {
				continue
			}
			out = append(out, fault{
				Problem: plan.NewProblem(warning.ValueNeverMatches, o.Path,
					"port %d is not a port of the service, so this rule denies nothing there: write the number of one of its ports (pod %s), or remove %d",
					port, plan.NamePorts(plan.TargetPorts(spec.AllPorts())), port),
				subject:   o.Path.Parent().Name() + " port " + strconv.Itoa(port),
				isExcused: spec.Authorization == v1.AuthorizeOpen,
			})
		}
	}
	return out
}

// mayCallPort is false only if nothing in the intents lets a client call a port of its service's pods. It is true for a service without a
// sidecar, whose plan reports the unknown ports itself.
func mayCallPort(st *state.State, client intent.Path, number int) bool {
	service := st.Get(client.Service())
	if spec := service.ServiceSpec(); !spec.HasSidecar() || topology.IsOwnApp(service, st.Get(client)) {
		return true
	}

	for _, o := range append(slices.Collect(topology.ServicesWithCommonPods(st, service)), service) {
		spec := o.ServiceSpec()
		mayOpenAnyPort := !plan.HasKnownPodPorts(spec) || len(spec.KeptPolicies) > 0 || spec.CallsBetweenReplicas == v1.ReplicasAllow
		if mayOpenAnyPort || slices.Contains(spec.OpenPorts, number) {
			return true
		}
		for _, port := range spec.AllPorts() {
			if port.Port == number || port.PodPort() == number {
				return true
			}
		}
		for rule := range st.List(intent.KindClientRule, o.Path) {
			if r := rule.ClientRuleSpec(); r.Action == v1.Allow && slices.Contains(r.Ports, number) {
				return true
			}
		}
	}
	return false
}
