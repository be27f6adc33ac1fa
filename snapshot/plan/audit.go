package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
)

// auditPolicies returns the policies for an audited service. They are dry-run versions of the policies that the
// authorization mode "clients" would produce. x may be nil.
//
// Ambient pods get no dry-run policies. istiod drops dry-run policies for ztunnel unless a feature flag is
// enabled, and older releases enforce them.
func auditPolicies(p *service, x *Ingress, out *report) []Policy {
	if !p.spec.HasSidecar() {
		return nil // see planNetworkPolicy
	}
	if slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool { return ServedPlane(p.state, o, p.cluster).HasZtunnel() }) {
		out.problem(warning.AuditUnsupported, p.intent.Path,
			"calls are neither refused nor audited, because ztunnel has no reliable dry-run mode: list the clients and set authorization to clients, or keep app %s and its clients on sidecars during the audit",
			p.spec.App)
		return openPolicies(p)
	}

	if topology.ListsAddresses(p.state, p.intent) && ChecksAddressesAtGateway(p.state, p.intent) {
		out.problem(warning.AuditIncomplete, p.intent.Path,
			"the addresses of callers outside the mesh are not audited on non-HTTP ports, because the pods can't see them: compare the clients' cidrs with the ingress gateway's access log")
	}

	policies := append(clientPolicies(p, out), ingressPolicies(p, x, out)...)
	if ports := unauditedPorts(p); len(ports) > 0 {
		policies = append(policies, Policy{
			Kind:   OpenPortPolicy,
			Owner:  p.intent.Path,
			Action: v1.Allow,
			Rules:  []AccessRule{{Callers{IsEverybody: true}, portScopes(ports)}},
		})
	}
	for i := range policies {
		policies[i].IsDryRun = true
	}
	return append(policies, openPolicies(p)...)
}

// unauditedPorts returns the pods' open ports and the ports of their unaudited services. Envoy evaluates
// dry-run policies separately from the other policies, and would otherwise report every call to these ports.
func unauditedPorts(p *service) []string {
	ports := allOpenPorts(p)
	audited := []string{}
	for _, in := range p.podServices() {
		if spec := in.ServiceSpec(); spec.IsAudited() {
			audited = append(audited, TargetPorts(spec.AllPorts())...)
		} else {
			ports = append(ports, TargetPorts(spec.AllPorts())...)
		}
	}
	return without(sorted.Unique(ports), audited)
}

// logsAudit reports whether the planned service is the first audited service that selects its pods. A single
// access log records the results for all of them.
func logsAudit(p *service) bool {
	return p.spec.IsAudited() && !slices.ContainsFunc(p.overlapping, func(o *intent.Object) bool {
		return o.ServiceSpec().IsAudited() && o.Path < p.intent.Path
	})
}
