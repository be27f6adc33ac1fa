package facts

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// A policyTarget is a service or a gateway to which security policies may apply.
type policyTarget struct {
	intent.Workload
	pods     []*pod
	waypoint string // the value of waypointLabel on its Service or namespace
}

// foreignPolicies returns the policies that apply to the target but are not managed by Meshwright, and the value
// of [intent.WorkloadFacts.HasManagedAllow].
func (t policyTarget) foreignPolicies(seen istiod.Observation) (out []intent.PolicyFacts, hasManagedAllow bool) {
	applies := func(p istiod.Policy) bool {
		return p.NamespaceMode == "" && t.isSubjectTo(p, isRootNamespace(p.Namespace, seen))
	}
	hasAllow := false
	for _, p := range seen.ForeignPolicies {
		if applies(p) {
			selector := newSelector(p.Selector)
			missesPod := slices.ContainsFunc(t.pods, func(o *pod) bool { return !selector.selects(o) })
			p.IsPartial = p.IsPartial || (missesPod && p.Action != "")
			out = append(out, p.PolicyFacts)
			hasAllow = hasAllow || p.Action == "ALLOW"
		}
	}
	return distinct(out), hasAllow && slices.ContainsFunc(seen.ManagedAllows, applies)
}

// installGrace is how long after its first pod a chart may create its policies. Helm creates custom resources last.
const installGrace = 5 * time.Second

// installTimes holds when each service with pods received its first pod. Later pods don't count, so that replacing pods
// doesn't change the facts.
type installTimes map[intent.Workload]time.Time

// awaitsPolicies returns the value of [intent.WorkloadFacts.AwaitsPolicies]. It adds the workload to next, if it has pods.
func (known installTimes) awaitsPolicies(next installTimes, t policyTarget, seen istiod.Observation, now time.Time) bool {
	if len(t.pods) == 0 {
		return false
	}
	installedAt, isKnown := known[t.Workload]
	if !isKnown {
		oldest := slices.MinFunc(t.pods, func(a, b *pod) int { return a.createdAt.Compare(b.createdAt) })
		installedAt = slices.MinFunc([]time.Time{oldest.createdAt, now}, time.Time.Compare) // the API server's clock may be ahead
	}
	next[t.Workload] = installedAt
	return !seen.ReadAt.IsZero() && seen.ReadAt.Before(installedAt.Add(installGrace))
}

// rulesFacts returns the value of [intent.KubernetesFacts.Rules].
func rulesFacts(workloads []intent.WorkloadFacts, seen istiod.Observation) (out []intent.RulesFacts) {
	unsent := map[string][]byte{} // by digest
	for _, p := range seen.ForeignPolicies {
		unsent[p.Digest] = p.Rules
	}
	room := intent.MaxAllRulesBytes
	for _, w := range workloads {
		for _, p := range w.ForeignPolicies {
			spec := unsent[p.Digest]
			if spec != nil && len(spec) <= min(room, intent.MaxRulesBytes) && len(out) < intent.MaxFactWorkloads {
				out = append(out, intent.RulesFacts{Digest: p.Digest, Spec: spec})
				room -= len(spec)
				delete(unsent, p.Digest)
			}
		}
	}
	return out
}

func isRootNamespace(namespace string, seen istiod.Observation) bool {
	return slices.ContainsFunc(seen.Meshes, func(m istiod.MeshConfig) bool { return m.RootNamespace == namespace })
}

// mtlsDisabledBy returns the value of [intent.NamespaceFacts.MTLSDisabledBy].
func mtlsDisabledBy(namespace string, seen istiod.Observation) string {
	var decisive istiod.Policy
	for _, p := range seen.ForeignPolicies {
		if p.NamespaceMode == "" {
			continue
		}
		if p.Namespace == namespace || (decisive.Namespace == "" && isRootNamespace(p.Namespace, seen)) {
			decisive = p
		}
	}
	if decisive.NamespaceMode != "DISABLE" {
		return ""
	}
	return decisive.Namespace + "/" + decisive.Name
}

func (t policyTarget) isSubjectTo(p istiod.Policy, isInRoot bool) bool {
	isLocal := p.Namespace == t.Namespace
	if len(p.TargetRefs) == 0 {
		isMeshWide := isInRoot && p.Kind != "PeerAuthentication" // a PeerAuthentication's selector never applies to other namespaces
		return (isLocal || isMeshWide) && t.hasLabels(p.Selector)
	}

	hasWaypoint := t.waypoint != "" && t.waypoint != "none"
	return slices.ContainsFunc(p.TargetRefs, func(ref istiod.TargetRef) bool {
		switch ref.Kind {
		case "Service":
			return isLocal && hasWaypoint && ref.Name == t.Service
		case "Gateway":
			return isLocal && (ref.Name == t.waypoint || t.hasLabels(map[string]string{v1.GatewayNameLabel: ref.Name}))
		case "GatewayClass":
			return isInRoot && hasWaypoint && ref.Name == "istio-waypoint"
		}
		return false
	})
}

// hasLabels reports whether any of the target's pods has labels, or all of its future pods will.
func (t policyTarget) hasLabels(labels map[string]string) bool {
	s := newSelector(labels)
	return slices.ContainsFunc(t.pods, s.selects) || s.matches(selectorOf(t.Workload).labelSet())
}
