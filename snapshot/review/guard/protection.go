package guard

import (
	"slices"
	"strconv"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
)

// A protection holds all policies that apply to a set of pods on one cluster.
type protection struct {
	state    *state.State
	record   *intent.Object // nil if the cluster is not in the State
	cluster  *v1.ClusterSpec
	services []*intent.Object
	policies []admit.Object              // generated and raw
	grants   map[intent.Path]plan.Policy // the enforced ALLOW policy of each client
	opened   []intent.Path               // the open or audited services that admit everybody by an ALLOW policy
	budget   *admit.Budget               // shared by all comparisons of one write
}

// addService adds the policies of a service, as sidecars enforce them. Other data planes enforce the same.
func (p *protection) addService(service, cluster *intent.Object) {
	u := plan.SidecarAccess(p.state, service, cluster)
	p.services = append(p.services, service)
	configs := generate.SidecarPolicies(u)
	for i := range configs {
		if slices.Contains(protectionTypes, configs[i].Type.ID) {
			p.policies = append(p.policies, admit.Object{Config: &configs[i]})
		}
	}
	if p.grants == nil {
		p.grants = map[intent.Path]plan.Policy{}
	}
	for _, policy := range u.ServerConfig.Access.Policies {
		if policy.Kind == plan.ClientPolicy && policy.Action == v1.Allow && intent.RestrictsCallers(service) {
			p.grants[policy.Owner] = policy
		}
		if policy.Kind == plan.DefaultPolicy && !policy.IsDryRun && len(policy.Rules) > 0 {
			p.opened = append(p.opened, service.Path)
		}
	}
}

// addClosingPolicies adds the policies that close the pods' namespace, unless the pods lack the sidecar that would enforce them.
func (p *protection) addClosingPolicies(namespace string) {
	if !slices.ContainsFunc(p.services, lacksSidecar) {
		p.policies = append(p.policies, applied.ClosingPolicies(p.state, namespace, p.record)...)
	}
}

func lacksSidecar(service *intent.Object) bool { return !service.ServiceSpec().HasSidecar() }

// otherPort stands for the ports that no policy names.
const otherPort = 0

// ports returns the sorted ports that the pods are known to serve, plus otherPort. It excludes ports that the
// change adds to a service or to its openPorts, because nobody has relied on their protection.
func (p *protection) ports() []int {
	ports := append(admit.PortsWithOwnMode(p.policies), otherPort)
	for _, service := range p.services {
		for _, port := range service.ServiceSpec().AllPorts() {
			ports = append(ports, port.PodPort())
		}
	}
	for _, o := range p.withAction(security.AuthorizationPolicy_DENY, security.AuthorizationPolicy_CUSTOM) {
		for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
			for _, to := range rule.GetTo() {
				for _, text := range to.GetOperation().GetPorts() {
					port, _ := strconv.Atoi(text) // Istio has validated it
					ports = append(ports, port)
				}
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// withAction returns the AuthorizationPolicies whose action is one of actions.
func (p *protection) withAction(actions ...security.AuthorizationPolicy_Action) []admit.Object {
	return slices.DeleteFunc(admit.OfType(p.policies, resource.AuthorizationPolicy), func(o admit.Object) bool {
		return !slices.Contains(actions, admit.ActionOf(o))
	})
}

// A portState describes how one port treats callers that no policy mentions.
type portState struct {
	requiresMutualTLS             bool
	refusesMesh, refusesPlaintext bool // AuthorizationPolicies refuse some of the calls of such a caller
	hasNetworkPolicy              bool // a NetworkPolicy admits only some pods
}

func (p *protection) stateAt(port int) portState {
	authorizations := p.withAction(security.AuthorizationPolicy_ALLOW)
	refuses := func(id admit.Identity) bool {
		e := admit.Evaluation{ID: id, Cluster: p.cluster, Port: port, IsHTTP: true}
		return !slices.ContainsFunc(e.Evaluate(authorizations).Allow, func(allowed response.Permission) bool {
			return admit.IsEverything(&allowed)
		})
	}
	mode, _ := admit.TLSModeAt(p.policies, p.cluster.RootNamespace(), port)
	return portState{
		requiresMutualTLS: !mode.Accepts(false),
		refusesMesh:       refuses(admit.Identity{TrustDomain: "stranger.invalid"}),
		refusesPlaintext:  refuses(admit.Identity{}),
		hasNetworkPolicy:  admit.RestrictsPods(p.policies, port),
	}
}

// clientOf returns the client that a generated AuthorizationPolicy belongs to, or "".
func clientOf(o admit.Object) intent.Path {
	if i := slices.IndexFunc(o.Origins, func(p intent.Path) bool { return p.Kind() == intent.KindClient }); i >= 0 {
		return o.Origins[i]
	}
	return ""
}

// fallsBack reports whether a specific service account is replaced by the default, which is named after the app.
func fallsBack(before, after, app string) bool {
	return before != after && before != "" && before != plan.AnyAccount && after == app
}

// isShutOff reports whether the pods accept no calls, because their closed namespace has no other ALLOW policy for them.
func (p *protection) isShutOff() bool {
	return admit.AreAllClosing(p.withAction(security.AuthorizationPolicy_ALLOW))
}
