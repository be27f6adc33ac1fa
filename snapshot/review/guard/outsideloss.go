package guard

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// outsideLosses returns the restrictions on callers outside the mesh that are removed from a port that stays
// exposed.
func (p *protection) outsideLosses(next *protection) (out []loss) {
	if p.admitsOnlyGateways() && next.admitsOnlyGateways() {
		known := plan.GatewayNamespaces(p.cluster.GatewaysOf(v1.Ingress))
		for _, namespace := range plan.WholeGatewayNamespaces(next.cluster) {
			if slices.Contains(known, namespace) && !slices.Contains(plan.WholeGatewayNamespaces(p.cluster), namespace) {
				callers := "every workload in namespace " + namespace
				out = append(out, loss{opening: callers + " could impersonate the ingress gateway and call"})
			}
		}
	}

	for _, port := range p.ports() {
		if before, after := p.exposureAt(port), next.exposureAt(port); before.isExposed && after.isExposed {
			out = append(out, before.lossesIn(after)...)
			out = append(out, p.routeLosses(next, port)...)
		}
	}
	return out
}

// admitsOnlyGateways reports whether the pods admit ingress gateways by their identity, and refuse other undeclared callers.
func (p *protection) admitsOnlyGateways() bool {
	return slices.ContainsFunc(p.services, func(o *intent.Object) bool {
		return o.ServiceSpec().IsExposed() && o.ServiceSpec().HasSidecar() && intent.RestrictsCallers(o)
	})
}

// An exposure describes how ingress gateways expose a pod port.
type exposure struct {
	isExposed, limitsAddresses, needsToken bool
	keepsAllowPolicy                       bool
}

func (p *protection) exposureAt(port int) (e exposure) {
	admitsGateway := false
	for _, service := range p.services {
		spec := service.ServiceSpec()
		e.keepsAllowPolicy = e.keepsAllowPolicy || intent.KeepsAllowPolicy(service)
		if slices.ContainsFunc(spec.AllPorts(), func(p v1.ServicePort) bool { return p.PodPort() == port }) {
			e.isExposed = e.isExposed || spec.IsExposed()
			e.limitsAddresses = e.limitsAddresses || topology.RestrictsAddresses(p.state, service)
			e.needsToken = e.needsToken || spec.NeedsOutsideToken()
			admitsGateway = admitsGateway || topology.GatewayClient(p.state, service.Path) != nil
		}
	}
	if admitsGateway && !e.isExposed { // cidrs and jwt restrict only the callers that use the generated routes
		return exposure{isExposed: true}
	}
	return e
}

func (e exposure) lossesIn(next exposure) (out []loss) {
	if e.limitsAddresses && !next.limitsAddresses {
		out = append(out, everyAddressLoss)
	}
	if e.needsToken && !next.needsToken {
		out = append(out, outsideLoss(" without a token"))
	}
	staysLimited := (e.limitsAddresses && next.limitsAddresses) || (e.needsToken && next.needsToken)
	if staysLimited && e.keepsAllowPolicy && !next.keepsAllowPolicy {
		out = append(out, outsideLoss(" regardless of cidrs and jwt, if the ALLOW policy that is no longer kept still exists"))
	}
	return out
}

var everyAddressLoss = loss{
	opening: "every address outside the mesh could call",
	closing: " (set outsideCallers: cidrs to restrict access to the clients' cidrs)",
}

func outsideLoss(how string) loss {
	return loss{opening: "callers outside the mesh could call", closing: how}
}

// routeLosses returns the restrictions that the gateways' routes to a pod port lose. A new route is no loss, because its
// expose states what it publishes, unless it replaces the route of another service.
func (p *protection) routeLosses(next *protection, port int) (out []loss) {
	old, current := p.routesTo(port), next.routesTo(port)
	for service, before := range old {
		if after, isKept := current[service]; isKept {
			out = append(out, before.lossesIn(after)...)
			continue
		}
		for other, after := range current {
			if _, isOld := old[other]; !isOld {
				out = append(out, before.lossesIn(after)...)
			}
		}
	}
	return out
}

// An outsideRoute describes the calls that ingress gateways pass on to a service.
type outsideRoute struct {
	needsTLS, needsCertificate bool
	prefix                     string // "" for all paths
}

// routesTo returns the route to a pod port of each service that exposes it.
func (p *protection) routesTo(port int) map[intent.Path]outsideRoute {
	routes := map[intent.Path]outsideRoute{}
	for _, service := range p.services {
		spec := service.ServiceSpec()
		exposures, _ := spec.Exposures()
		for _, e := range exposures {
			if e.Port.PodPort() != port {
				continue
			}
			route := outsideRoute{needsTLS: e.IngressPort == v1.IngressHTTPS}
			route.needsCertificate = e.IsTerminated() && spec.Certificates().IsMutual()
			if e.Port.Protocol.IsHTTP() {
				route.prefix = spec.PathPrefix()
			}
			routes[service.Path] = route
		}
	}
	return routes
}

func (r outsideRoute) lossesIn(next outsideRoute) (out []loss) {
	if r.needsTLS && !next.needsTLS {
		out = append(out, outsideLoss(" without TLS"))
	}
	if r.needsCertificate && !next.needsCertificate {
		out = append(out, outsideLoss(" without a client certificate"))
	}
	if strings.HasPrefix(r.prefix, next.prefix+"/") {
		out = append(out, outsideLoss(" at paths outside "+r.prefix))
	}
	return out
}
