package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// An ingressGateway is an ingress gateway of the cluster record, or another gateway that istiod has deployed.
type ingressGateway struct {
	intent.Workload
	account    string // of its pods; "" if it is unknown
	isRecorded bool
}

// ingressGateways returns the gateways that a user's own routes can be bound to.
func (e *checks) ingressGateways() (out []ingressGateway) {
	for _, g := range e.record.GatewaysOf(v1.Ingress) {
		account := g.ServiceAccount
		if pods := podsOf(e.facts, gatewayWorkload(g)); len(pods) > 0 {
			account = pods[0].ServiceAccount
		}
		out = append(out, ingressGateway{gatewayWorkload(g), account, true})
	}

	deployed := e.facts.Kubernetes.Gateways
	for _, d := range deployed[:min(len(deployed), intent.MaxFactValues)] { // each one is compared with every service
		if !slices.ContainsFunc(e.record.Gateways, func(g v1.Gateway) bool { return g.Namespace == d.Namespace && g.Name == d.Service }) {
			selector := v1.GatewayNameLabel + "=" + d.Name
			pods := intent.Workload{Namespace: d.Namespace, Selector: selector, Service: d.Service, IsGateway: true}
			out = append(out, ingressGateway{Workload: pods, account: d.ServiceAccount})
		}
	}
	return out
}

// hasRoute reports whether a VirtualService, which istiod may have converted from an HTTPRoute, is bound to the gateway.
func (g ingressGateway) hasRoute(o *intent.RoutingFacts) bool {
	return slices.Contains(o.GatewayServices, g.Namespace+"/"+g.Service) ||
		slices.ContainsFunc(o.Gateways, func(selector string) bool { return intent.AreNestedLabels(selector, g.Selector) })
}

// admissionFix returns a clause that says how a service can admit the gateway.
func (g ingressGateway) admissionFix() string {
	if g.isRecorded {
		return "add `{name: gateway, ingressGateway: true}` to the service's clients."
	}
	return fmt.Sprintf("declare a client with service account %s in namespace %s: see `meshwright help tasks/infrastructure`.",
		cmp.Or(g.account, g.Service), g.Namespace)
}

// findAtIngressGateways returns the DestinationRules that affect the ingress gateways' calls. It also returns the
// app's own gateway routes, if the service refuses their calls or publishes more.
func (r routingChecks) findAtIngressGateways(c *callee) (out []routingProblem) {
	if len(r.ingresses) == 0 {
		return nil
	}
	allRoutes := r.table.find("VirtualService", func(o *intent.RoutingFacts) bool {
		return slices.Contains(o.Destinations, c.kubernetesName)
	})
	hasExposure := slices.ContainsFunc(topology.IntentsOfService(r.intents, c.Object), func(service *intent.Object) bool {
		return service.ServiceSpec().IsExposed()
	})
	for _, g := range r.ingresses {
		routes := filter(allRoutes, g.hasRoute)
		isExposed := g.isRecorded && hasExposure
		isClient := g.isRecorded && topology.GatewayClient(r.intents, c.Path) != nil
		areRoutesAdmitted := len(routes) > 0 && r.mayAdmitGateway(c, g)

		if isExposed || isClient || areRoutesAdmitted {
			called := hostName{host: c.kubernetesName, namespace: c.namespace, calls: fromGateway}
			called.hasNoForeignRoutes = isExposed && len(routes) == 0
			for _, p := range r.findDestinationRules(c, g.Workload, called) {
				p.message = strings.Replace(p.message, callersPlaceholder, "gateway "+g.Service, 1)
				out = append(out, p)
			}
		}

		for _, o := range routes {
			switch {
			case isExposed:
				out = append(out, newProblem(o, fromGateway, response.LevelWarning,
					"To publish only its routes, remove expose, and "+g.admissionFix(),
					"routes calls from outside the mesh to %s, but expose publishes the service regardless of those routes.",
					c.kubernetesName))
			case !areRoutesAdmitted:
				out = append(out, newProblem(o, fromGateway, response.LevelWarning,
					"If the service should be reachable through those routes, "+g.admissionFix(),
					"routes calls from gateway %s to %s, which refuses them.", g.Service, c.kubernetesName))
			case r.hasRoutes(c):
				out = append(out, newProblem(o, fromGateway, response.LevelWarning,
					"Repeat the rules that outside callers need in that object.",
					"routes calls from gateway %s to %s, so those calls bypass the service's routes.", g.Service, c.kubernetesName))
			}
		}
	}
	return out
}

// mayAdmitGateway reports whether an intent for c's Kubernetes Service admits g, or a user's own ALLOW policy may. Advising a client
// would void the limits of such a policy.
func (r routingChecks) mayAdmitGateway(c *callee, g ingressGateway) bool {
	isIngress := slices.ContainsFunc(r.record.GatewaysOf(v1.Ingress), func(recorded *v1.Gateway) bool {
		return g.isRecorded || g.matches(recorded.Namespace, recorded.ServiceAccount)
	})
	for _, service := range topology.IntentsOfService(r.intents, c.Object) {
		admitsIngresses := service.ServiceSpec().IsExposed() || topology.GatewayClient(r.intents, service.Path) != nil
		if !intent.RestrictsCallers(service) || (isIngress && admitsIngresses) {
			return true
		}
		for o := range r.intents.List(intent.KindClient, service.Path) {
			client := plan.NewClient(r.intents, o)
			if slices.ContainsFunc(client.Namespaces, func(namespace string) bool { return g.matches(namespace, client.ServiceAccount) }) {
				return true
			}
		}
	}

	facts := cmp.Or(workloadFacts(r.facts, c.server.Workload), &intent.WorkloadFacts{})
	ports := slices.Concat(r.policyPorts(c.server, facts)...)
	imported := plan.RawAllowPolicies(r.intents, c.Object, r.intents.Get(r.cluster))
	return slices.ContainsFunc(imported, func(p plan.AllowPolicy) bool { return p.HasRules && p.SelectsAll(c.server.Selector) }) ||
		slices.ContainsFunc(facts.ForeignPolicies, func(p intent.PolicyFacts) bool { return p.Action == "ALLOW" && mayMatch(p, ports) })
}

// matches reports whether the gateway may have an identity. account is "" for any account in the namespace.
func (g ingressGateway) matches(namespace, account string) bool {
	return namespace == g.Namespace && (account == "" || g.account == "" || account == g.account)
}
