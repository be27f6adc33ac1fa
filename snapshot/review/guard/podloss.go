package guard

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// lossesIn returns the protection that the pods have in p, and lack in next. The losses don't name the pods.
func (p *protection) lossesIn(next *protection) []loss {
	hadSidecars := slices.ContainsFunc(p.services, func(o *intent.Object) bool { return o.ServiceSpec().HasSidecar() })
	if hadSidecars && len(next.services) == 0 && next.isShutOff() {
		return []loss{{opening: "the closed namespace would refuse all calls to"}}
	}
	next.cluster = cmp.Or(next.cluster, p.cluster)
	out, isWideOpen := p.portLosses(next, p.ports())
	if !isWideOpen { // otherwise these losses are implied
		out = slices.Concat(out,
			p.clientLosses(next), p.serviceLosses(next), p.tokenLosses(next), p.outsideLosses(next), p.gatewayLosses(next),
			p.ownPolicyLosses(next))
	}
	for _, o := range p.policies {
		if effect := lostEffect(o, next); effect != "" && (o.IsRaw() || !isWideOpen) {
			out = append(out, loss{opening: describePolicy(o) + " would no longer " + effect, about: o.Unit})
		}
	}
	return append(out, p.denialLosses(next, isWideOpen)...)
}

// portLosses returns the ways in which ports become open to callers that no policy mentions. isWideOpen reports
// whether every port loses its authorization.
func (p *protection) portLosses(next *protection, ports []int) (out []loss, isWideOpen bool) {
	portsOf := map[loss][]int{}
	isWideOpen = true
	for _, port := range ports {
		before, after := p.stateAt(port), next.stateAt(port)
		var lost []string
		opensToMesh := before.refusesMesh && !after.refusesMesh
		opensToPlaintext := before.refusesPlaintext && !after.refusesPlaintext
		losesAuthorization := opensToMesh || opensToPlaintext
		isWideOpen = isWideOpen && losesAuthorization
		if losesAuthorization {
			lost = append(lost, "authorization")
		}
		if before.requiresMutualTLS && !after.requiresMutualTLS {
			lost = append(lost, "mutual TLS")
		}
		// A closed namespace is no replacement, because its undeclared pods may have no sidecar.
		isReplaced := !before.refusesMesh && after.refusesMesh && !next.isShutOff()
		if before.hasNetworkPolicy && !after.hasNetworkPolicy && !isReplaced {
			lost = append(lost, "their NetworkPolicy")
		}
		if len(lost) > 0 {
			l := loss{opening: after.describeCallers(), closing: ", which would lose " + wording.JoinWith(lost, " and ")}
			portsOf[l] = append(portsOf[l], port)
		}
	}

	for l, numbers := range portsOf {
		if len(numbers) < len(ports) {
			l.closing += " on " + describePorts(numbers)
		}
		out = append(out, l)
	}
	return out, isWideOpen
}

// lostEffect describes the effect of policy o that no policy in next provides, or returns "". It handles the kinds of policies
// that decide nothing about a call by themselves.
func lostEffect(o admit.Object, next *protection) string {
	others := admit.OfType(next.policies, o.Type.ID)
	switch {
	case o.Type.ID == resource.RequestAuthentication && len(others) == 0:
		return "validate the tokens of calls to"
	case o.Type.ID == resource.NetworkPolicy && admit.LimitsEgress(o) && !slices.ContainsFunc(others, admit.LimitsEgress):
		return "restrict connections from"
	}
	return ""
}
