package traffic

import (
	"cmp"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// outboundsIn returns the outbounds that give the app's namespace on its cluster the called host and port. Those
// of the app come first. Port 0 stands for any.
func (s *subject) outboundsIn(set *state.Set) []*intent.Object {
	var own, others []*intent.Object
	for _, group := range set.GroupsInNamespace(s.app.namespace, s.cluster) {
		for o := range set.List(intent.KindOutbound, group.Path) {
			switch spec := o.Spec.(*intent.OutboundSpec); {
			case cmp.Or(s.port.Port, spec.Port) != spec.Port || !matchesHost(s.host, spec.ExternalServiceName) || !plan.Concerns(set, o, set.Get(s.cluster)):
			case group.Path == s.app.group && spec.App == s.app.name:
				own = append(own, o)
			default:
				others = append(others, o)
			}
		}
	}
	return append(own, others...)
}

// findOutbound completes a subject whose host is outside the mesh. An undeclared host speaks HTTP if the
// question has a request or port 80, and else HTTPS at port 443.
func (in *inquiry) findOutbound(s *subject) {
	outbounds := slices.DeleteFunc(s.outboundsIn(s.known), func(o *intent.Object) bool { return !in.canRead(o.Path) })
	switch {
	case len(outbounds) > 0:
		spec := outbounds[0].Spec.(*intent.OutboundSpec)
		s.service, s.port = outbounds[0], intent.ServicePort{Port: spec.Port, Protocol: spec.Protocol}
	case s.service != nil && s.service.Spec.(*intent.OutboundSpec).Port == s.port.Port:
	case s.port.Port == 80 || s.port.Port != 443 && s.request.path != "":
		s.port = intent.ServicePort{Port: cmp.Or(s.port.Port, 80), Protocol: "HTTP"}
	case s.port.Port == 0 || s.port.Port == 443:
		s.port = intent.ServicePort{Port: 443, Protocol: "HTTPS"}
	default:
		s.port.Protocol = "TCP"
	}
}

// leaveMesh returns the hops of a call to a host outside the mesh.
func (t *trial) leaveMesh(s *survey) (hops []response.Hop) {
	add := func(kind response.HopKind, o response.Outcome) []response.Hop {
		hops = append(hops, t.newHop(kind, t.cluster, o))
		return hops
	}
	from, record := pods{cluster: t.cluster, namespace: t.app.namespace, labels: t.app.labels()}, s.set.Get(t.cluster)
	unevaluated := slices.Concat(s.unevaluatedForHost(from, hostUse{host: t.host, ruleNamespace: from.namespace}), s.unevaluatedAtProxy(from, false),
		s.unevaluatedNetworkPolicies(from, networkingv1.PolicyTypeEgress))
	outbounds := t.outboundsIn(s.set)
	if len(outbounds) == 0 {
		return add(response.HopName, unlessUnevaluated(unknown(response.CauseUndeclaredHost, "", "",
			"no intent gives %s the host %s:%d, so the call passes only if the mesh's outboundTrafficPolicy is ALLOW_ANY", &t.app, t.host, t.port.Port), unevaluated))
	}
	outbound := outbounds[max(0, slices.IndexFunc(outbounds, func(o *intent.Object) bool { return t.mayUse(s.set, o) }))]
	spec, name := outbound.Spec.(*intent.OutboundSpec), t.name(outbound.Path)
	add(response.HopName, unlessUnevaluated(passes("%s knows the host %s", &t.app, t.host), unevaluated))
	if reason := plan.ExternalCallRefusal(s.set, outbound, record); reason != "" {
		return add(response.HopRoute, refused(response.CauseNoEndpoints, outbound.Path, "", "%s", reason))
	}
	gateway, canLeave := plan.EgressGateway(outbound, record)
	switch {
	case !canLeave:
		return add(response.HopGateway, refused(response.CauseNoGateway, t.cluster, t.editFix("Add one to its gateways", t.cluster), "%s has no egress gateway that can be used", t.cluster.ClusterName()))
	case gateway != nil:
		add(response.HopGateway, unlessUnevaluated(passes("calls leave through the egress gateway %s", gateway.Name), s.unevaluatedAtGateway(t.cluster, gateway)))
	default:
		add(response.HopRoute, passes("calls leave without an egress gateway"))
	}
	if spec.OriginatesTLS() {
		add(response.HopTLS, passes("the mesh opens %s TLS", strings.ToLower(spec.TLS.Mode)))
	}
	t.addNote("The host is outside the mesh, and may refuse the call itself.")
	switch refusal := plan.CredentialRefusal(s.set, outbound); {
	case !t.mayUse(s.set, outbound) && gateway != nil:
		return add(response.HopPolicy, refused(response.CauseNotAClient, outbound.Path, "", "%s is for another app than %s", name, &t.app))
	case !t.mayUse(s.set, outbound):
		return add(response.HopPolicy, unknown(response.CauseUndeclaredHost, outbound.Path, "", "%s is for another app, whose settings %s may not get", name, &t.app))
	case refusal != "":
		return add(response.HopPolicy, refused(response.CauseIdentity, outbound.Path, "", "%s", refusal))
	case !t.isOwn(outbound):
		return add(response.HopPolicy, allowed(response.CauseSharedIdentity, outbound.Path, "%s is for another app, and proxies can't tell %s from it", name, &t.app))
	}
	return add(response.HopPolicy, allowed(response.CauseClient, outbound.Path, "%s allows the call", name))
}

func (s *subject) isOwn(outbound *intent.Object) bool {
	return outbound.Path.Group() == s.app.group && outbound.Spec.(*intent.OutboundSpec).App == s.app.name
}

// mayUse reports whether the app gets the settings of an outbound in its namespace. Only an egress gateway
// and credentials tell apps apart.
func (s *subject) mayUse(set *state.Set, outbound *intent.Object) bool {
	spec := outbound.Spec.(*intent.OutboundSpec)
	if s.isOwn(outbound) || !spec.EgressGateway && !spec.HasCredentials() {
		return true
	}
	account := set.Get(outbound.Path.Group()).Spec.(*intent.GroupSpec).ServiceAccounts[spec.App]
	return cmp.Or(spec.AppLabel, s.app.appLabel) == s.app.appLabel && cmp.Or(account, s.app.account) == s.app.account
}
