package guard

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// denialLosses returns the DENY and CUSTOM policies, and the deny rules in a NetworkPolicy, whose refused calls may pass in next.
func (p *protection) denialLosses(next *protection, isWideOpen bool) (out []loss) {
	admitting := next.policies
	if next.keepsAllowPolicy() {
		admitting = append(slices.Clip(admitting), allowAll)
	}
	refusing := next.withAction(security.AuthorizationPolicy_DENY, security.AuthorizationPolicy_CUSTOM)
	movesPorts := !slices.Equal(p.ports(), next.ports())

	for _, o := range p.withAction(security.AuthorizationPolicy_DENY, security.AuthorizationPolicy_CUSTOM) {
		client := clientOf(o)
		isKept := func(other admit.Object) bool { return other.Name == o.Name && proto.Equal(other.Spec, o.Spec) }
		isImplied := !o.IsRaw() && (isWideOpen || client == "" || p.keepsDenials(next, client))
		if isImplied || slices.ContainsFunc(refusing, isKept) {
			continue
		}
		_, mayCall := next.grants[client]
		mayArriveElsewhere := movesPorts && mayCall && !p.keepsDenyRules(next, client)
		if mayArriveElsewhere || p.mayGain([]admit.Object{o}, admitting) {
			out = append(out, loss{opening: describePolicy(o) + " would no longer refuse some calls to", about: cmp.Or(o.Unit, client)})
		}
	}
	return append(out, p.networkLosses(next)...)
}

// networkLosses covers the limits of clients at pods without a proxy. A NetworkPolicy has no rule for a denial, and only omits its ports.
func (p *protection) networkLosses(next *protection) (out []loss) {
	before, after := admit.OfType(p.policies, resource.NetworkPolicy), admit.OfType(next.policies, resource.NetworkPolicy)
	if len(before) == 0 || len(after) == 0 {
		return nil
	}
	for _, service := range slices.DeleteFunc(slices.Clone(p.services), func(o *intent.Object) bool { return !lacksSidecar(o) }) {
		for client := range p.state.ListStored(intent.KindClient, service.Path) {
			switch path := client.Path; {
			case next.state.IsInherited(path):
				out = append(out, inheritanceLoss(path))
			case len(topology.RulesOfClient(p.state, path, v1.Deny)) > 0 && !p.keepsDenials(next, path):
				out = append(out, denyRulesLoss(path))
			}
		}
	}
	if len(out) == 0 || !p.mayGain(before, after) {
		return nil
	}
	return out
}

func denyRulesLoss(client intent.Path) loss {
	return loss{opening: describeDenyRules(client) + " would no longer refuse some calls to", about: client}
}

// keepsDenials reports whether the documents still deny the same calls of a client. Its policy can then differ only because of
// a placement, a cluster or a quarantine, or because the pods' other services differ.
func (p *protection) keepsDenials(next *protection, client intent.Path) bool {
	before, after := p.state.Get(client), next.state.Get(client)
	if after == nil || !p.keepsDenyRules(next, client) {
		return false
	}
	callers := *after.ClientSpec()
	callers.Access = before.ClientSpec().Access
	callers.Until = before.ClientSpec().Until
	callers.AdmittedBy = before.ClientSpec().AdmittedBy
	keepsCallers := intent.IsSameEncoded(&callers, before.Spec) && p.state.PodLabels(before) == next.state.PodLabels(after) &&
		plan.ClientAccount(p.state, before) == plan.ClientAccount(next.state, after) &&
		slices.Equal(p.state.ClientNamespaces(before), next.state.ClientNamespaces(after))

	was, now := p.state.Get(client.Service()), next.state.Get(client.Service())
	keepsEnforcement := was.ServiceSpec().HasSidecar() == now.ServiceSpec().HasSidecar() && intent.RestrictsCallers(now)
	return keepsCallers && keepsEnforcement && intent.IsSameEncoded(was.ServiceSpec().AllPorts(), now.ServiceSpec().AllPorts())
}

func (p *protection) keepsDenyRules(next *protection, client intent.Path) bool {
	return intent.IsSameEncoded(topology.RulesOfClient(p.state, client, v1.Deny), topology.RulesOfClient(next.state, client, v1.Deny))
}
