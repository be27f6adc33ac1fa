package health

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// These limit the work for the policies of one service, which is quadratic. Each source of a rule is combined with each of its
// operations, and each method of an operation with each of its paths.
const maxPairs, maxRequests = 256, 4096

// unreported is the result for pods of which no foreign policy is known.
var unreported = &why.ForeignPolicies{}

// Policies returns the foreign AuthorizationPolicies of a service's pods on each of clusters. Clusters with the same policies share one
// value. The policies are known only if current facts have the rules of all of them, and those rules alone decide.
func (x *CallExaminer) Policies(service *intent.Object, clusters ...intent.Path) []*why.ForeignPolicies {
	out := slices.Repeat([]*why.ForeignPolicies{unreported}, len(clusters))
	if x.State.Get(service.Path) == nil {
		return out
	}

	// Most services have no foreign policy, and then need no report.
	pods := podsOfService(x.State, service)
	isRelevant := func(cluster intent.Path) bool {
		f := workloadFacts(x.State.Facts(cluster).Facts, pods)
		return f != nil && len(f.ForeignPolicies)+len(service.ServiceSpec().KeptPolicies) > 0 && x.State.Get(cluster) != nil
	}
	relevant := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return !isRelevant(cluster) })
	if len(relevant) == 0 {
		return out
	}
	x.Load(relevant...)

	shared := map[string]*why.ForeignPolicies{}
	for i, cluster := range clusters {
		if !isRelevant(cluster) {
			continue
		}
		r := x.Report(cluster)
		f := workloadFacts(r.facts, pods)
		key := r.policyKey(f)
		if shared[key] == nil {
			shared[key] = x.parsePolicies(r, f, service.ServiceSpec())
		}
		out[i] = shared[key]
	}
	return out
}

var rulesSeed = maphash.MakeSeed()

// policyKey returns a text that is equal for clusters where the foreign policies of a workload have the same effect. It has the
// rules' text, because an agent could speak for other clusters by copying their digests.
func (r *Report) policyKey(f *intent.WorkloadFacts) string {
	var key strings.Builder
	fmt.Fprint(&key, r.canEvaluateRules(f))
	if f.Service != nil {
		fmt.Fprint(&key, f.Service.Ports)
	}
	for _, p := range f.ForeignPolicies {
		fmt.Fprintln(&key, p, maphash.Bytes(rulesSeed, r.facts.Kubernetes.RulesOf(p)))
	}
	return key.String()
}

// canEvaluateRules reports whether the facts list all foreign policies of a workload, and sidecars apply them as they are written.
func (r *Report) canEvaluateRules(f *intent.WorkloadFacts) bool {
	isAmbient := slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient })
	hasAliases := slices.ContainsFunc(r.facts.Meshes, func(m intent.MeshFacts) bool { return len(m.TrustDomainAliases) > 0 })
	awaitsChart := len(f.Pods) == 0 || f.AwaitsPolicies
	isComplete := r.SeesProxies() && len(f.ForeignPolicies) < intent.MaxFactValues
	return isComplete && !isAmbient && !hasAliases && !awaitsChart && !f.HasWorkloadEntry
}

// hasOtherPodPorts reports whether calls reach other pod ports than the service's intent assumes.
func hasOtherPodPorts(f *intent.WorkloadFacts, spec *v1.ServiceSpec) bool {
	return f.Service != nil && slices.ContainsFunc(f.Service.Ports, func(actual intent.PortFacts) bool {
		return slices.ContainsFunc(spec.Ports, func(p v1.ServicePort) bool {
			return p.Port == actual.Port && !slices.Equal(actual.TargetPorts, []int{p.PodPort()})
		})
	})
}

func (x *CallExaminer) parsePolicies(r *Report, f *intent.WorkloadFacts, spec *v1.ServiceSpec) *why.ForeignPolicies {
	if !r.canEvaluateRules(f) || hasOtherPodPorts(f, spec) {
		return &why.ForeignPolicies{}
	}

	out := &why.ForeignPolicies{IsKnown: true}
	var rules []*security.Rule
	for _, p := range f.ForeignPolicies {
		if p.Kind != authorizationPolicy {
			continue
		}
		policy := x.parseRules(r.facts.Kubernetes.RulesOf(p))
		action, isAction := security.AuthorizationPolicy_Action_value[p.Action]
		differsByIstiod := slices.ContainsFunc(out.Configs, func(c resource.Config) bool {
			return c.Namespace == p.Namespace && c.Name == p.Name
		})
		if policy == nil || !isAction || p.IsPartial || differsByIstiod {
			return &why.ForeignPolicies{}
		}
		out.Configs = append(out.Configs, resource.Config{
			Type: resource.Types[resource.AuthorizationPolicy], Namespace: p.Namespace, Name: p.Name,
			Spec: &security.AuthorizationPolicy{Action: security.AuthorizationPolicy_Action(action), Rules: policy.GetRules()},
		})
		rules = append(rules, policy.GetRules()...)
	}
	if areTooComplex(rules) {
		return &why.ForeignPolicies{}
	}
	return out
}

func areTooComplex(rules []*security.Rule) bool {
	pairs, requests := 0, 0
	for _, rule := range rules {
		sources := max(1, len(rule.GetFrom()))
		pairs += sources * max(1, len(rule.GetTo()))
		for _, to := range rule.GetTo() {
			requests += sources * max(1, len(to.GetOperation().GetMethods())) * max(1, len(to.GetOperation().GetPaths()))
		}
	}
	return pairs > maxPairs || requests > maxRequests
}

// parseRules returns the policy with the reported rules, or nil if they are missing, or unsafe to evaluate or to print.
func (x *CallExaminer) parseRules(text []byte) *security.AuthorizationPolicy {
	if policy, isParsed := x.parsedRules[string(text)]; isParsed {
		return policy
	}

	var policy *security.AuthorizationPolicy
	isPlain := !bytes.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' || c == '\\' })
	if isPlain && len(text) > 0 {
		if spec, err := resource.Types[resource.AuthorizationPolicy].ParseSpec(text); err == nil {
			policy = spec.(*security.AuthorizationPolicy)
		}
	}

	if x.parsedRules == nil {
		x.parsedRules = map[string]*security.AuthorizationPolicy{}
	}
	x.parsedRules[string(text)] = policy
	return policy
}
