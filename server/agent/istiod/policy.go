package istiod

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Policy is a security policy that can change the result of a request.
type Policy struct {
	intent.PolicyFacts
	Selector   map[string]string
	TargetRefs []TargetRef
	// NamespaceMode is the mutual TLS mode of a PeerAuthentication without a selector, such as STRICT. It is "" for all
	// other policies.
	NamespaceMode string
	// Rules is the [intent.RulesFacts.Spec] of a foreign AuthorizationPolicy.
	Rules []byte
}

// A TargetRef names an object to which a policy is attached.
type TargetRef struct{ Kind, Name string }

// parsePolicy converts o to a [Policy]. It returns false if o is not such a policy.
func parsePolicy(t *resource.Type, o *Object) (Policy, bool) {
	var spec struct {
		Selector   struct{ MatchLabels map[string]string }
		TargetRef  *TargetRef
		TargetRefs []TargetRef
		Action     string
		MTLS       struct{ Mode string }
		Rules      []rule

		PortLevelMTLS map[int]struct{ Mode string }
	}
	if !t.IsSecurityPolicy() {
		return Policy{}, false
	}
	_ = json.Unmarshal(o.Spec, &spec) // a policy without a spec applies to its whole namespace
	p := Policy{
		PolicyFacts: intent.PolicyFacts{Kind: t.Kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name},
		Selector:    spec.Selector.MatchLabels,
		TargetRefs:  spec.TargetRefs,
	}
	if spec.TargetRef != nil {
		p.TargetRefs = append(p.TargetRefs, *spec.TargetRef)
	}

	if t.ID == resource.AuthorizationPolicy {
		p.Action = cmp.Or(spec.Action, "ALLOW")
		p.HasRules = len(spec.Rules) > 0
		p.Ports, p.IsUnconditional = summarizeRules(spec.Rules)
		isDryRun, _ := strconv.ParseBool(o.Metadata.Annotations[resource.DryRunAnnotation])
		return p, p.Action != "AUDIT" && !isDryRun
	}
	if t.ID == resource.PeerAuthentication && len(p.Selector) == 0 {
		p.NamespaceMode = spec.MTLS.Mode
		return p, p.NamespaceMode != ""
	}
	p.Mode = spec.MTLS.Mode
	for _, port := range slices.Sorted(maps.Keys(spec.PortLevelMTLS)) {
		if mode := spec.PortLevelMTLS[port].Mode; mode != "" && len(p.PortModes) < intent.MaxFactValues {
			p.PortModes = append(p.PortModes, intent.PortMode{Port: port, Mode: mode})
		}
	}
	return p, true
}

// parseForeignPolicy is like [parsePolicy], but also returns the rules of an AuthorizationPolicy.
func parseForeignPolicy(t *resource.Type, o *Object) (Policy, bool) {
	p, ok := parsePolicy(t, o)
	if ok && t.ID == resource.AuthorizationPolicy {
		p.Digest, p.Rules = resource.PolicyRules(o.Spec)
		p.IsPartial = len(p.TargetRefs) > 0 || o.Metadata.Labels[resource.RevisionLabel] != ""
	}
	return p, ok
}

// namespaceModes collects the oldest PeerAuthentication without a selector in each namespace, from any source.
type namespaceModes map[string]namespaceMode

type namespaceMode struct {
	mode      string // "" if the policy inherits the mesh's mode
	createdAt time.Time
}

func (m namespaceModes) add(t *resource.Type, o *Object) {
	if t.ID != resource.PeerAuthentication {
		return
	}
	known, isKnown := m[o.Metadata.Namespace]
	if p, _ := parsePolicy(t, o); len(p.Selector) == 0 && (!isKnown || o.Metadata.CreationTimestamp.Before(known.createdAt)) {
		m[o.Metadata.Namespace] = namespaceMode{p.NamespaceMode, o.Metadata.CreationTimestamp}
	}
}

// inherit returns p with the mode that it inherits, if it is a PeerAuthentication with a selector and without a mode.
func (m namespaceModes) inherit(p Policy, rootNamespace string) Policy {
	if p.Kind == "PeerAuthentication" && len(p.Selector) > 0 {
		p.Mode = cmp.Or(p.Mode, m[p.Namespace].mode, m[rootNamespace].mode, "PERMISSIVE")
	}
	return p
}

// A rule is a rule of an AuthorizationPolicy.
type rule struct {
	From []struct{}
	To   []struct{ Operation map[string][]string }
	When []struct {
		Key    string
		Values []string
	}
}

// ports returns the only ports on which the rule can match, or nil if it may match on any port.
func (r rule) ports() (out []string) {
	for _, condition := range r.When {
		if condition.Key == "destination.port" && len(condition.Values) > 0 {
			return condition.Values
		}
	}
	for _, to := range r.To {
		if len(to.Operation["ports"]) == 0 {
			return nil
		}
		out = append(out, to.Operation["ports"]...)
	}
	return out
}

// isUnconditional reports whether the rule depends on nothing but the ports that its operations list.
func (r rule) isUnconditional() bool {
	for _, to := range r.To {
		if len(to.Operation) != 1 || len(to.Operation["ports"]) == 0 {
			return false
		}
	}
	return len(r.From)+len(r.When) == 0
}

// summarizeRules returns the values of the fields Ports and IsUnconditional of [intent.PolicyFacts].
func summarizeRules(rules []rule) (ports []int, isUnconditional bool) {
	isUnconditional = len(rules) > 0
	matchesAnyPort := false
	for _, r := range rules {
		isUnconditional = isUnconditional && r.isUnconditional()
		matchesAnyPort = matchesAnyPort || r.ports() == nil
		for _, text := range r.ports() {
			port, _ := strconv.Atoi(text) // Istio has validated the number
			ports = append(ports, port)
		}
	}
	slices.Sort(ports)
	switch ports = slices.Compact(ports); {
	case matchesAnyPort:
		return nil, isUnconditional
	case len(ports) > intent.MaxFactValues:
		return nil, false
	}
	return ports, isUnconditional
}

// allowTargets collects the distinct sets of workloads and ports to which ALLOW policies apply. The policy that closes a namespace
// counts as having no rules.
type allowTargets map[string]Policy

func (a allowTargets) add(t *resource.Type, o *Object) {
	if p, ok := parsePolicy(t, o); ok && p.Action == "ALLOW" {
		isClosing := o.Metadata.Labels[resource.ClosingPolicyLabel] != ""
		facts := intent.PolicyFacts{Namespace: p.Namespace, HasRules: p.HasRules && !isClosing, Ports: p.Ports}
		a[fmt.Sprint(facts, p.Selector, p.TargetRefs)] = Policy{
			PolicyFacts: facts,
			Selector:    p.Selector,
			TargetRefs:  p.TargetRefs,
		}
	}
}
