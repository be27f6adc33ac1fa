package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
)

// gatewayCallers returns the Callers for a client with ingressGateway. Unlike externalSupport, such a client
// generates no routes, and admits only the gateways of the cluster that runs the pods.
func gatewayCallers(p *service, c *Client, out *report) Callers {
	return Callers{Identities: identities([]string{p.ownTrustDomain()}, GatewayNamespaces(admittedGateways(p, c, out)), AnyAccount)}
}

// admittedGateways returns the gateways that a client with ingressGateway stands for on this cluster.
func admittedGateways(p *service, c *Client, out *report) []*v1.Gateway {
	own := TargetPorts(p.state.Get(c.Path.Service()).ServiceSpec().AllPorts())
	isOwn := func(port outsidePort) bool { return slices.Contains(own, port.number) }
	for _, other := range p.servicesWithCommonPods() {
		// The pods can't tell which route a call took, so admitting the gateways would lift the restriction.
		isLimited := p.state.RestrictsAddresses(other) || other.ServiceSpec().NeedsOutsideToken()
		if isLimited && slices.ContainsFunc(outsidePorts(p.state, other), isOwn) {
			out.problem(warning.GatewayClientRefused, c.Path,
				"the client's calls are refused, because %s exposes the same pod port only to certain addresses or tokens: use another port",
				other.Path)
			return nil
		}
	}

	gateways := p.clusterSpec.GatewaysOf(v1.Ingress)
	if len(gateways) == 0 {
		out.problem(warning.IngressGatewayMissing, c.Path,
			"this cluster has no ingress gateway, so the client admits nobody here: add an ingress gateway to the cluster record")
	}
	return gateways
}

// hasGatewayClient reports whether a service with the same pods has a client with ingressGateway.
func (p *service) hasGatewayClient() bool {
	return slices.ContainsFunc(p.podServices(), func(o *intent.Object) bool { return p.state.GatewayClient(o.Path) != nil })
}
