package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Several service intents in one namespace may select the same pods. Istio applies policies to pods, not to
// services: it combines the AuthorizationPolicies of all these intents, and uses the oldest of their
// PeerAuthentications. Each intent's AuthorizationPolicies are therefore limited to its own ports, and all the
// intents generate the same PeerAuthentication.

// Pods describes a service's pods on this cluster, with all their known ports.
type Pods struct {
	Namespace    string
	Labels       map[string]string
	Ports        []string // the ports that this service targets
	ForeignPorts []string // the ports that only other services target
}

func newPods(p *service) Pods {
	pods := Pods{Namespace: p.Namespace, Labels: Labels(p.state.PodLabels(p.intent)), Ports: TargetPorts(p.Ports)}
	for _, other := range p.overlapping {
		pods.ForeignPorts = append(pods.ForeignPorts, TargetPorts(other.ServiceSpec().AllPorts())...)
	}
	pods.ForeignPorts = without(sorted.Unique(pods.ForeignPorts), pods.Ports)
	return pods
}

// Labels parses labels, in the format of [intent.FormatLabels], into a selector. It never returns an empty
// selector, which would select every pod. For "", the selector contains the empty key, which no pod has.
func Labels(labels string) map[string]string {
	selector := map[string]string{}
	for pair := range strings.SplitSeq(labels, ",") {
		key, value := intent.SplitLabel(pair)
		selector[key] = value
	}
	return selector
}

// without returns the ports that are not among others.
func without(ports, others []string) []string {
	return slices.DeleteFunc(slices.Clone(ports), func(port string) bool { return slices.Contains(others, port) })
}

// overlappingServices lists the other services that select the same pods on a cluster.
func overlappingServices(st *state.State, svc *intent.Object, cluster intent.Path) []*intent.Object {
	var out []*intent.Object
	for other := range topology.ServicesWithSamePods(st, svc) {
		if _, ok := slices.BinarySearch(topology.ServerClusters(st, other), cluster); ok {
			out = append(out, other)
		}
	}
	return out
}

// podServices returns all service intents that select the service's pods on this cluster.
func (p *service) podServices() []*intent.Object {
	return append([]*intent.Object{p.intent}, p.overlapping...)
}

// servicesWithCommonPods is like podServices, but also includes the services that select a subset or superset
// of the pods.
func (p *service) servicesWithCommonPods() []*intent.Object {
	services := []*intent.Object{p.intent}
	for other := range topology.ServicesWithCommonPods(p.state, p.intent) {
		if _, runsHere := slices.BinarySearch(topology.ServerClusters(p.state, other), p.cluster.Path); runsHere || p.isFormer {
			services = append(services, other)
		}
	}
	return services
}

// inRootNamespace reports whether the service runs in Istio's root namespace on this cluster. Policies in that
// namespace apply to matching pods in all namespaces, so none are generated, to avoid affecting other
// workloads.
func (p *service) inRootNamespace() bool { return p.Namespace == p.clusterSpec.RootNamespace() }

// hasClientRule reports whether any service that selects the pods has a client rule that satisfies the
// predicate.
func (p *service) hasClientRule(predicate func(*v1.ClientRuleSpec) bool) bool {
	for _, in := range p.podServices() {
		for o := range p.state.List(intent.KindClientRule, in.Path) {
			if predicate(o.ClientRuleSpec()) {
				return true
			}
		}
	}
	return false
}

// restrictToOwnPorts removes other services' ports from a client's scopes. ALLOW scopes apply to the service's
// own ports, plus any ports that the client rule lists and no other service uses. DENY scopes apply to all
// ports except those of other services.
//
// If no other service selects the same pods, ALLOW scopes cover all ports in two cases: the service's pod ports
// are unknown, or the client is the service's own app, whose pods often replicate over unlisted ports.
func restrictToOwnPorts(p *service, action v1.Action, c *Client, scopes []Scope, out *report) []Scope {
	if action == v1.Deny && len(p.Pods.ForeignPorts) == 0 {
		return scopes
	}
	needsAllPorts := !HasKnownPodPorts(p.spec) || topology.IsOwnApp(p.intent, p.state.Get(c.Path))
	if needsAllPorts && len(p.overlapping) == 0 {
		return scopes
	}
	var kept []Scope
	for _, s := range scopes {
		operations := s.Operations
		if len(operations) == 0 {
			operations = []Operation{{}}
		}
		s.Operations = nil
		for _, op := range operations {
			if own, ok := p.Pods.restrict(action, op); ok {
				s.Operations = append(s.Operations, own)
				continue
			}
			for _, other := range p.overlapping {
				if theirs := CommonPorts(op.Ports, other); len(theirs) > 0 {
					out.problem(warning.RulePortIgnored, c.Path, "the client's rules have no effect on pod %s, which %s declares",
						NamePorts(theirs), other.Path)
				}
			}
		}
		if len(s.Operations) > 0 {
			kept = append(kept, s)
		}
	}
	return kept
}

// restrict returns op without the ports that belong to other services. It returns false if op lists only such
// ports.
func (pods *Pods) restrict(action v1.Action, op Operation) (Operation, bool) {
	switch {
	case len(op.Ports) > 0:
		op.Ports = without(op.Ports, pods.ForeignPorts)
		return op, len(op.Ports) > 0
	case action == v1.Allow:
		op.Ports = pods.Ports
	default:
		op.NotPorts = sorted.Unique(slices.Concat(op.NotPorts, pods.ForeignPorts))
	}
	return op, true
}

// hasAddressClient reports whether any service that shares the pods has a client with cidrs.
func (p *service) hasAddressClient() bool {
	for _, in := range p.servicesWithCommonPods() {
		for o := range p.state.List(intent.KindClient, in.Path) {
			if len(o.ClientSpec().CIDRs) > 0 {
				return true
			}
		}
	}
	return false
}
