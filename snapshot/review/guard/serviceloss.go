package guard

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/effect"
)

// serviceLosses returns the access that services begin to grant implicitly: to their pods' unlisted ports, and to their peers.
func (p *protection) serviceLosses(next *protection) (out []loss) {
	for _, before := range p.services {
		if p.dropsCenters(next, before) {
			out = append(out, loss{
				opening: "clusters that are not centers could call",
				closing: ", because the service would have no centers",
			})
		}
		after := effect.EnforcedService(next.state, before.Path)
		if after == nil || !intent.RestrictsCallers(before) {
			continue
		}
		if !effect.AdmitsToAllPorts(p.state, before) {
			for _, callers := range effect.AdmittedToAllPorts(next.state, after) {
				out = append(out, loss{
					opening: callers + " service " + after.Path.Name() + " could call every port of",
					closing: " (specify each targetPort as a number)",
				})
			}
		}

		spec := after.ServiceSpec()
		if spec.CallsBetweenReplicas == v1.ReplicasAllow || !topology.PeerAccessOf(next.state, after).IsAllowed {
			continue
		}
		account := topology.ServerAccount(next.state, after).Name
		previous := topology.ServerAccount(p.state, before).Name
		wasRefused := previous == account && !topology.PeerAccessOf(p.state, before).IsAllowed
		if wasRefused || fallsBack(previous, account, spec.App) {
			opening := "workloads with service account " + account + " could call every port of"
			out = append(out, loss{opening: opening, closing: ", as their peers"})
		}
	}
	return out
}

// dropsCenters reports whether a service loses its centers, and the clients or ingress gateways of more clusters can then call the pods.
func (p *protection) dropsCenters(next *protection, before *intent.Object) bool {
	was := topology.VisibilityOf(p.state, before)
	after := next.state.Get(before.Path)
	if !was.HasCenters() || after == nil || topology.VisibilityOf(next.state, after).HasCenters() {
		return false
	}

	now := topology.VisibilityOf(next.state, after)
	server := p.record.Path
	isWider := func(old, current []intent.Path) bool {
		return len(sorted.Without(current, state.UniteClusters(old, []intent.Path{server}))) > 0
	}
	for client := range next.state.List(intent.KindClient, after.Path) {
		previous := p.state.Get(client.Path)
		if previous != nil && isWider(was.CallersInScope(previous, server), now.CallersOf(client, server)) {
			return true
		}
	}
	return after.ServiceSpec().IsExposed() && isWider(was.IngressCallersOf(server), now.IngressCallersOf(server))
}

// tokenLosses returns the issuers whose tokens the pods begin to accept for any audience.
func (p *protection) tokenLosses(next *protection) (out []loss) {
	after := next.issuers()
	for issuer, rule := range p.issuers() {
		if later, isKept := after[issuer]; isKept && rule.RequiredAudiences() != nil && later.RequiredAudiences() == nil {
			out = append(out, loss{opening: "a token that " + issuer + " has signed for any other app would be valid at"})
		}
	}
	return out
}

// issuers returns the most lenient rule for each issuer that the pods accept.
func (p *protection) issuers() map[string]*v1.JWTRule {
	rules := map[string]*v1.JWTRule{}
	for _, service := range p.services {
		for _, rule := range service.ServiceSpec().JWT {
			if rules[rule.Issuer] == nil || rule.RequiredAudiences() == nil {
				rules[rule.Issuer] = &rule
			}
		}
	}
	return rules
}
