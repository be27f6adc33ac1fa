package admit

import (
	"fmt"
	"slices"
	"strconv"

	security "istio.io/api/security/v1beta1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A filter admits the calls that match a term in allow, and none in deny.
type filter struct{ allow, deny []term }

// tests reports whether a term of f has a condition on attribute.
func (f filter) tests(attribute string) bool {
	return slices.ContainsFunc(slices.Concat(f.allow, f.deny), func(t term) bool {
		return slices.ContainsFunc(t, func(c condition) bool { return c.attribute == attribute })
	})
}

// countTerms returns about as many as the filter of policies has. A short rule can have very many.
func countTerms(policies []Object) (count int) {
	for _, o := range OfType(policies, resource.AuthorizationPolicy) {
		for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
			count += max(1, len(rule.GetFrom())) * max(1, len(rule.GetTo()))
		}
	}
	return count
}

// proxyFilter returns the calls that a proxy with policies admits. It disregards the doubt of PeerAuthentications.
func proxyFilter(policies []Object, cluster *v1.ClusterSpec) filter {
	f := filter{deny: refusedConnections(policies, cluster.RootNamespace())}
	isRestricted := false
	unrestricted := term{} // no doubtful ALLOW policy applies
	for _, o := range OfType(policies, resource.AuthorizationPolicy) {
		var given term
		if o.Doubt != "" {
			policy := fmt.Sprint(o.Namespace, "/", o.Name, o.Labels, SelectorOf(o), ambient.Targets(o.Spec))
			given = term{assume(policy + " applies, although it " + o.Doubt)}
		}

		switch ActionOf(o) {
		case security.AuthorizationPolicy_ALLOW:
			f.allow = append(f.allow, policyTerms(o, given, cluster)...)
			if o.Doubt == "" {
				isRestricted = true
			} else {
				unrestricted = unrestricted.with(given[0].negated())
			}
		case security.AuthorizationPolicy_DENY:
			f.deny = append(f.deny, policyTerms(o, given, cluster)...)
		case security.AuthorizationPolicy_CUSTOM:
			refuses := assume(o.Spec.(*security.AuthorizationPolicy).GetProvider().GetName() + " refuses")
			f.deny = append(f.deny, policyTerms(o, given.with(refuses), cluster)...)
		}
	}
	if !isRestricted {
		f.allow = append(f.allow, unrestricted)
	}
	return f
}

var (
	overHTTP    = has(httpKey, "*")
	hasIdentity = has(principalKey, "*")
	ignoresCase = assume("Istio ignores the case of methods")
)

// policyTerms returns the calls that an AuthorizationPolicy matches, among those that match given.
func policyTerms(o Object, given term, cluster *v1.ClusterSpec) (terms []term) {
	policy := o.Spec.(*security.AuthorizationPolicy)
	for _, rule := range policy.GetRules() {
		isForHTTP := NeedsHTTP(rule)
		for _, t := range ruleTerms(rule, o.Namespace, cluster.TrustDomain) {
			t = t.with(given...)
			if !isForHTTP {
				terms = append(terms, t)
				continue
			}
			terms = append(terms, byCaseOfMethods(t.with(overHTTP))...)
			if policy.GetAction() != security.AuthorizationPolicy_ALLOW { // see [withoutHTTP]
				isAboutRequest := func(c condition) bool { return (&v1.Condition{Key: c.key}).NeedsHTTP() }
				terms = append(terms, slices.DeleteFunc(t.with(overHTTP.negated()), isAboutRequest))
			}
		}
	}
	return terms
}

// ruleTerms returns a term for each pair of a source and an operation in the rule of a policy in namespace.
func ruleTerms(rule *security.Rule, namespace, trustDomain string) (terms []term) {
	qualifyAll := func(key string, patterns []string) []string {
		if attributeOf(key) != principalKey {
			return patterns
		}
		qualified := make([]string, len(patterns))
		for i, pattern := range patterns {
			qualified[i] = qualify(key, pattern, namespace, trustDomain)
		}
		return qualified
	}

	from, to, when := partsOf(rule)
	for _, f := range from {
		source := sourcePermission(f.GetSource())
		var callers term
		for _, c := range slices.Concat(source.When, when) {
			callers = callers.withValues(c.Key, qualifyAll(c.Key, c.Values), qualifyAll(c.Key, c.NotValues))
		}
		callers = callers.withValues(userKey, source.Users, nil)

		for _, operation := range to {
			o := operation.GetOperation()
			terms = append(terms, callers.
				withValues(portKey, o.GetPorts(), o.GetNotPorts()).
				withValues(methodKey, o.GetMethods(), o.GetNotMethods()).
				withValues(pathKey, o.GetPaths(), o.GetNotPaths()).
				withValues(hostKey, o.GetHosts(), o.GetNotHosts()))
		}
	}
	return terms
}

// byCaseOfMethods returns t for each way in which Istio's releases read its methods. See [Request.MatchMethod].
func byCaseOfMethods(t term) []term {
	hasLowerCase := func(c condition) bool {
		return c.attribute == methodKey && !slices.Equal(c.patterns, inUpperCase(c.patterns))
	}
	if !slices.ContainsFunc(t, hasLowerCase) {
		return []term{t}
	}
	upper := t.with(ignoresCase)
	for i, c := range upper {
		if hasLowerCase(c) {
			upper[i].patterns = inUpperCase(c.patterns)
		}
	}
	return []term{upper, t.with(ignoresCase.negated())}
}

// refusedConnections returns the calls that the PeerAuthentications among policies refuse.
func refusedConnections(policies []Object, rootNamespace string) (terms []term) {
	add := func(port int, ports term) {
		mode, _ := TLSModeAt(policies, rootNamespace, port)
		if !mode.Accepts(false) {
			terms = append(terms, ports.with(hasIdentity.negated()))
		}
		if !mode.Accepts(true) {
			terms = append(terms, ports.with(hasIdentity))
		}
	}
	var listed []string
	for _, port := range slices.Sorted(slices.Values(PortsWithOwnMode(policies))) {
		listed = append(listed, strconv.Itoa(port))
		add(port, term{has(portKey, strconv.Itoa(port))})
	}
	add(0, term{}.withValues(portKey, nil, listed))
	return terms
}
