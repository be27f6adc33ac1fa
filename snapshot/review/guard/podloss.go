package guard

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/topology"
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
	ports := p.ports()
	out, isWideOpen := p.portLosses(next, ports)
	if !isWideOpen { // otherwise these losses are implied
		out = slices.Concat(out,
			p.clientLosses(next), p.serviceLosses(next), p.tokenLosses(next), p.outsideLosses(next), p.ownPolicyLosses(next))
	}
	for _, o := range p.policies {
		if effect := p.lostEffect(o, next, ports); effect != "" && (o.IsRaw() || !isWideOpen) {
			out = append(out, loss{opening: describePolicy(o) + " would no longer " + effect, about: cmp.Or(o.Unit, clientOf(o))})
		}
	}
	return out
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

// lostEffect describes the effect of policy o that no policy in next provides, or returns "". It handles the
// policies that [protection.portLosses] does not evaluate.
func (p *protection) lostEffect(o admit.Object, next *protection, ports []int) string {
	others := admit.OfType(next.policies, o.Type.ID)
	switch o.Type.ID {
	case resource.RequestAuthentication:
		if len(others) == 0 {
			return "validate the tokens of calls to"
		}
	case resource.NetworkPolicy:
		if admit.LimitsEgress(o) && !slices.ContainsFunc(others, admit.LimitsEgress) {
			return "restrict connections from"
		}
	case resource.AuthorizationPolicy:
		action := admit.ActionOf(o)
		_, mayCall := next.grants[clientOf(o)]
		canRefuse := action == security.AuthorizationPolicy_DENY || action == security.AuthorizationPolicy_CUSTOM
		if !canRefuse {
			return ""
		}
		if !o.IsRaw() && !mayCall {
			if p.freesCallersOf(o, next, ports) {
				return "refuse some calls to"
			}
			return ""
		}
		isSuccessor := func(other admit.Object) bool {
			if admit.ActionOf(other) != action {
				return false
			}
			hasSameName := other.Namespace == o.Namespace && other.Name == o.Name
			return proto.Equal(o.Spec, other.Spec) || (hasSameName && admit.MatchesAll(other, o, ports))
		}
		isComparable := !o.IsRaw() && slices.Equal(ports, next.ports()) // otherwise the refused calls may arrive at another port
		if !slices.ContainsFunc(others, isSuccessor) && (!isComparable || next.mayAllowAnyOf(o, ports)) {
			return "refuse some calls to"
		}
	}
	return ""
}

// freesCallersOf reports whether next, which lacks the client of a DENY policy, admits the denied calls as another client's.
func (p *protection) freesCallersOf(former admit.Object, next *protection, ports []int) bool {
	client := p.state.Get(clientOf(former))
	if client == nil || (len(client.ClientSpec().CIDRs) > 0 && len(topology.SharedCIDRs(next.state, client)) == 0) {
		return false
	}
	return next.mayAllowAnyOf(former, ports)
}

// mayAllowAnyOf reports whether p may allow a request that a client's former DENY policy has refused.
func (p *protection) mayAllowAnyOf(former admit.Object, ports []int) bool {
	for _, port := range ports {
		var allowed, stillDenied []intent.CallSet
		for _, o := range p.withAction(security.AuthorizationPolicy_ALLOW) {
			if admit.MayHaveCommonCaller(o, former) { // deny rules also restrict other clients with the same identity
				allowed = append(allowed, admit.RequestsOf(o, port)...)
			}
		}
		for _, o := range p.withAction(security.AuthorizationPolicy_DENY) {
			if o.Name == former.Name {
				stillDenied = admit.RequestsOf(o, port)
			}
		}
		for _, denied := range admit.RequestsOf(former, port) {
			if !intent.Covers(stillDenied, denied) && slices.ContainsFunc(allowed, denied.MayOverlap) {
				return true
			}
		}
	}
	return false
}
