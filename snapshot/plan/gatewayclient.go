package plan

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// gatewayCallers returns the Callers for a client with ingressGateway. Unlike expose, such a client
// generates no routes, and admits only the gateways of the cluster that runs the pods.
func gatewayCallers(p *service, c *Client, out *report) Callers {
	return Callers{Identities: gatewayIdentities(p.ownTrustDomain(), admittedGateways(p, c, out))}
}

// gatewayIdentities returns the sorted identities of gateways. A gateway without a service account stands for its whole namespace.
func gatewayIdentities(trustDomain string, gateways []*v1.Gateway) (out []Identity) {
	for _, g := range gateways {
		out = append(out, Identity{trustDomain, g.Namespace, cmp.Or(g.ServiceAccount, AnyAccount)})
	}
	slices.SortFunc(out, func(a, b Identity) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.ServiceAccount, b.ServiceAccount))
	})
	return slices.Compact(out)
}

// admittedGateways returns the gateways that a client with ingressGateway stands for on this cluster.
func admittedGateways(p *service, c *Client, out *report) []*v1.Gateway {
	own := TargetPorts(p.state.Get(c.Path.Service()).ServiceSpec().AllPorts())
	isOwn := func(port outsidePort) bool { return slices.Contains(own, port.number) }
	for _, other := range p.servicesWithCommonPods() {
		// The pods can't tell which route a call took, so admitting the gateways would lift the restriction.
		isLimited := topology.RestrictsAddresses(p.state, other) || other.ServiceSpec().NeedsOutsideToken()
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

// hasGatewayClient reports whether a service with the same pods has a client for which [IsGatewayClient] is true.
func (p *service) hasGatewayClient() bool {
	for _, in := range p.podServices() {
		for client := range p.state.List(intent.KindClient, in.Path) {
			if IsGatewayClient(p.state, client) {
				return true
			}
		}
	}
	return false
}

// IsGatewayClient reports whether a client is the ingress gateways, or a gateway that istiod deploys. A gateway has neither
// a sidecar nor a ztunnel, and uses a waypoint only if the Service asks for that.
func IsGatewayClient(st *state.State, client *intent.Object) bool {
	return client.ClientSpec().IngressGateway || intent.SelectsGateway(st.PodLabels(client))
}

// IsGatewayIn reports whether the client's pods in namespace are a gateway, although it is declared like an app. That is a gateway that
// istiod deploys, or one of the cluster's ingress gateways.
//
// A gateway follows only the user's own route, and Istio doesn't chain VirtualServices, so the service's routes don't apply to its calls.
func (c *Client) IsGatewayIn(namespace string, cluster *v1.ClusterSpec) bool {
	return intent.SelectsGateway(c.PodLabels) || slices.ContainsFunc(cluster.GatewaysOf(v1.Ingress), func(g *v1.Gateway) bool {
		return g.Namespace == namespace && slices.Contains(gatewayAccounts(g), c.ServiceAccount)
	})
}

// gatewayAccounts returns the service accounts that a gateway may have. If the record states none, the account is assumed to be
// named after the gateway, as in Istio's charts.
func gatewayAccounts(g *v1.Gateway) []string {
	if g.ServiceAccount == "" {
		return []string{g.Name, "istio-" + g.Name}
	}
	return []string{g.ServiceAccount}
}

// skipsRoutes reports whether caller is a gateway to which the service's routes don't apply. A waypoint applies them on its behalf.
func (p *service) skipsRoutes(caller Caller) bool {
	c := p.client(caller.Client)
	return c != nil && !p.Ambient.IsServed() && c.IsGatewayIn(caller.Namespace, p.clusterSpec)
}
