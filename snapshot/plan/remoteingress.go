package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// hasRemoteIngress reports whether the ingress gateways of other clusters may call the service on this cluster.
func (p *service) hasRemoteIngress() bool {
	isRemote := func(cluster intent.Path) bool { return cluster != p.cluster.Path }
	return HasEastWestGateway(p.cluster) && p.hasSpanningIngress() &&
		slices.ContainsFunc(p.visibility.IngressCallersOf(p.cluster.Path), isRemote)
}

// ingressCallers returns the Callers that match this cluster's ingress gateways, and those that can fail over to this cluster.
func ingressCallers(p *service) Callers {
	callers := Callers{Identities: gatewayIdentities(p.ownTrustDomain(), p.clusterSpec.GatewaysOf(v1.Ingress))}
	if !p.hasRemoteIngress() {
		return callers
	}

	remote := p.visibility.GroupIngressCallers(p.cluster.Path)
	for _, cluster := range p.state.RecordsOf(remote.Listed) {
		spec := cluster.ClusterSpec()
		domain := spec.TrustDomain
		if domain == p.clusterSpec.TrustDomain {
			domain = p.ownTrustDomain()
		}
		for _, id := range gatewayIdentities(domain, spec.GatewaysOf(v1.Ingress)) {
			if !slices.Contains(callers.Identities, id) {
				callers.Identities = append(callers.Identities, id)
			}
		}
	}
	callers.Identities = append(callers.Identities, gatewayIdentities(PatternTrustDomain, remote.Gateways)...)
	callers.Patterns = remote.Patterns
	return callers
}

// IngressCallers returns the ingress gateways that the policies of a service on cluster name, if it is exposed there.
func IngressCallers(st *state.State, svc, cluster *intent.Object) Callers {
	return ingressCallers(describeService(st, svc, cluster).ofIntent())
}
