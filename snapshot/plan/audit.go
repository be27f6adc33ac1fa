package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// auditPolicies returns the policies of an audited service: those that authorization clients
// would give, as dry runs. The ingress may be nil.
//
// Ambient pods get none. istiod drops the dry runs for ztunnel unless a feature is switched on, and
// older releases enforce them.
func auditPolicies(p *service, x *Ingress, out *report) []Policy {
	if !p.spec.HasSidecar() {
		return nil // see planNetworkPolicy
	}
	if slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool { return ServedPlane(p.state, o, p.cluster).HasZtunnel() }) {
		out.problem(p.intent.Path, "calls are neither refused nor audited, because ztunnel has no reliable dry run: keep app %s and its clients on sidecars for the audit, or set authorization to clients or open", p.spec.App)
		return openPolicies(p)
	}
	if p.state.ListsAddresses(p.intent) && slices.ContainsFunc(outsidePorts(p.state, p.intent), func(port outsidePort) bool { return !port.isHTTP }) {
		out.problem(p.intent.Path, "the addresses of callers outside the mesh are not audited on ports without HTTP, where the pods don't see them: compare the clients' cidrs with the access log of the ingress gateway")
	}
	policies := append(clientPolicies(p, out), ingressPolicies(p, x, out)...)
	if ports := unauditedPorts(p); len(ports) > 0 {
		policies = append(policies, Policy{Kind: OpenPortPolicy, Owner: p.intent.Path, Action: intent.Allow, Rules: []AccessRule{{Callers{IsEverybody: true}, portScopes(ports)}}})
	}
	for i := range policies {
		policies[i].IsDryRun = true
	}
	return append(policies, openPolicies(p)...)
}

// unauditedPorts returns the open ports of the pods, and those of their services that are not
// audited. Envoy evaluates dry runs apart from the other policies, and would report each call there.
func unauditedPorts(p *service) []string {
	ports, audited := allOpenPorts(p), []string{}
	for _, in := range p.podServices() {
		if spec := in.ServiceSpec(); spec.IsAudited() {
			audited = append(audited, TargetPorts(spec.AllPorts())...)
		} else {
			ports = append(ports, TargetPorts(spec.AllPorts())...)
		}
	}
	return without(sorted.Unique(ports), audited)
}

// logsAudit reports whether the planned service is the first audited one of its pods. One access log
// has the verdicts of all.
func logsAudit(p *service) bool {
	return p.spec.IsAudited() && !slices.ContainsFunc(p.overlapping, func(o *intent.Object) bool {
		return o.ServiceSpec().IsAudited() && o.Path < p.intent.Path
	})
}
