package generate

import (
	"maps"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// SidecarPolicies returns the authentication and authorization policies for u, which is a result of
// [plan.SidecarAccess]. They have the same effect as the delivered policies, but the ALLOW policies are not merged, so
// that a rule can be traced to its client.
func SidecarPolicies(u *plan.Unit) []resource.Config {
	out := newOutput(u)
	rest := *u.ServerConfig
	rest.Access.Policies = nil
	addServerConfig(&rest, out)
	for _, p := range u.ServerConfig.Access.Policies {
		addPodPolicy(rest.Pods, renderPolicy(&p, out.cluster.TrustDomain), out)
	}
	return out.configs
}

// ClosingPolicy returns the policy with which a group closes its namespace.
func ClosingPolicy(group *intent.Object) *resource.Config {
	return addClosingPolicy(group.GroupSpec().Namespace, newOutput(&plan.Unit{
		Source:  plan.Source{Path: group.Path},
		Cluster: plan.Cluster{ClusterSpec: &v1.ClusterSpec{}},
	}))
}

// addClosingPolicy adds a policy that makes all sidecars in namespace refuse the calls that no other policy allows.
func addClosingPolicy(namespace string, out output) *resource.Config {
	spec := &security.AuthorizationPolicy{Rules: []*security.Rule{resource.RuleForNobody()}}
	policy := out.add(resource.AuthorizationPolicy, namespace, roleClosed, spec)
	policy.Labels[resource.ClosingPolicyLabel] = "true"
	return policy
}

// addAuthorizationPolicies adds the policies that control who may call the pods.
//
// For ztunnel, the DENY policies are merged too, into a policy that always exists. ztunnel rechecks an open connection
// only against the policies that existed when the connection was opened, and allows it if none of those policies remain.
func addAuthorizationPolicies(in *plan.ServerConfig, out output) {
	access := in.Access
	merged := []v1.Action{v1.Allow}
	if in.HasZtunnel && len(access.Policies) > 0 {
		merged = append(merged, v1.Deny)
		access.Policies = append(slices.Clip(access.Policies), plan.Policy{
			Kind:   plan.DefaultPolicy,
			Owner:  access.Service,
			Action: v1.Deny,
		})
	}
	for _, p := range renderPolicies(access, out.cluster.TrustDomain, merged...) {
		addPodPolicy(in.Pods, p, out)
	}
}

func addPodPolicy(pods plan.Pods, p *renderedPolicy, out output) {
	p.spec.Selector = workloadSelector(pods.Labels)
	config := out.addNamed(resource.AuthorizationPolicy, pods.Namespace, p.name, p.spec, p.origins...)
	p.annotate(config)
}

// A renderedPolicy is an AuthorizationPolicy that has no selector or targets yet.
type renderedPolicy struct {
	name     string
	spec     *security.AuthorizationPolicy
	origins  []intent.Path
	isDryRun bool
	endings  []resource.Ending // describe the last rules of spec
}

func (p *renderedPolicy) annotate(config *resource.Config) {
	if p.isDryRun {
		config.Annotations[resource.DryRunAnnotation] = "true"
	}
	if len(p.endings) > 0 {
		config.Annotations[v1.UntilAnnotation] = resource.FormatEndings(p.endings)
	}
}

func renderPolicy(p *plan.Policy, trustDomain string) *renderedPolicy {
	return &renderedPolicy{
		name:     policyName(p),
		spec:     authorizationPolicy(p, trustDomain),
		origins:  append(slices.Clip(p.Origins), p.Owner),
		isDryRun: p.IsDryRun,
	}
}

// renderPolicies renders a service's policies. For each action in merged, the enforced policies become one policy that
// is named after the service. Revoking a client therefore updates an object, and no tool has to delete one. See
// docs/design/delivery.md.
func renderPolicies(access plan.Access, trustDomain string, merged ...v1.Action) (all []*renderedPolicy) {
	byAction := map[v1.Action][]*plan.Policy{}
	for i := range access.Policies {
		p := &access.Policies[i]
		if p.IsDryRun || !slices.Contains(merged, p.Action) {
			all = append(all, renderPolicy(p, trustDomain))
		} else {
			byAction[p.Action] = append(byAction[p.Action], p)
		}
	}
	for _, action := range merged {
		if parts := byAction[action]; len(parts) > 0 {
			all = append(all, mergePolicies(access.Service, parts, trustDomain))
		}
	}
	return all
}

// mergePolicies renders policies with the same action as one. The rules that end come last, in the order of their times, so an
// agent that removes them is left with the policy that the hub generates after the end.
func mergePolicies(service intent.Path, parts []*plan.Policy, trustDomain string) *renderedPolicy {
	merged := renderPolicy(&plan.Policy{Kind: plan.DefaultPolicy, Owner: service, Action: parts[0].Action}, trustDomain)
	byEnd := map[intent.Until][]*security.Rule{}
	count := 0
	for _, p := range parts {
		if rules := authorizationPolicy(p, trustDomain).Rules; len(rules) > 0 {
			byEnd[p.Until] = append(byEnd[p.Until], rules...)
			count += len(rules)
		}
		merged.origins = append(append(merged.origins, p.Owner), p.Origins...)
	}

	if len(byEnd[""]) == 0 { // server-side apply would keep another tool's rules, and Istio rejects a DENY policy without rules
		byEnd[""] = []*security.Rule{resource.RuleForNobody()}
	}
	for _, until := range slices.Sorted(maps.Keys(byEnd)) {
		rules := byEnd[until]
		if count > check.MaxPolicyRules/2 {
			rules = combineRules(rules)
		}
		merged.spec.Rules = append(merged.spec.Rules, rules...)
		if until != "" {
			merged.endings = append(merged.endings, resource.Ending{Until: until, Rules: len(rules)})
		}
	}
	return merged
}

// combineRules combines the rules that differ only in their principals, so that a service can have more clients than a
// policy can have rules. It modifies rules, each of which has at most one source.
func combineRules(rules []*security.Rule) (combined []*security.Rule) {
	sources := map[string]*security.Source{} // by the rest of their rule
	for _, rule := range rules {
		if len(rule.From) == 0 || len(rule.From[0].Source.Principals) == 0 {
			combined = append(combined, rule)
			continue
		}
		source := rule.From[0].Source
		principals := source.Principals
		source.Principals = nil
		rest := resource.MustMarshal(rule)
		if sources[rest] == nil {
			combined = append(combined, rule)
			sources[rest] = source
		}
		sources[rest].Principals = append(sources[rest].Principals, principals...)
	}
	return combined
}

func policyName(policy *plan.Policy) string {
	role := roleAllow
	switch {
	case policy.Kind == plan.IngressPolicy:
		role = roleExternal
	case policy.Kind == plan.GatewayFilterPolicy:
		role = roleFilter
	case policy.Kind == plan.WaypointPolicy:
		role = roleWaypoint
	case policy.Kind == plan.OpenPortPolicy:
		role = roleOpen
	case policy.Kind == plan.PeerPolicy:
		role = naming.Peers
	case policy.Kind == plan.QuarantinePolicy:
		role = naming.Quarantine
	case policy.Action == v1.Deny:
		role = roleDeny
	}
	if policy.IsDryRun {
		role = roleAudit + "-" + role
	}
	return naming.Object(policy.Owner, role)
}

// authorizationPolicy returns a policy, without a selector or targets, for a cluster in trustDomain. The policy
// has one rule for each combination of source and scope.
func authorizationPolicy(policy *plan.Policy, trustDomain string) *security.AuthorizationPolicy {
	spec := &security.AuthorizationPolicy{}
	if policy.Action == v1.Deny {
		spec.Action = security.AuthorizationPolicy_DENY
	}
	for _, rule := range policy.Rules {
		for _, source := range sources(&rule.Callers, trustDomain) {
			for _, scope := range rule.Scopes {
				spec.Rules = append(spec.Rules, authorizationRule(source, rule.Callers.Except, &scope))
			}
		}
	}
	switch policy.Ztunnel {
	case plan.ZtunnelOnly:
		return ambient.WithoutL7(spec)
	case plan.ZtunnelDeniesConnections:
		return ambient.WithPorts(spec)
	case plan.ZtunnelAllowsNobody:
		return ambient.ForSidecarsOnly(spec)
	}
	return spec
}

func authorizationRule(s source, except []plan.Identity, scope *plan.Scope) *security.Rule {
	rule := &security.Rule{}
	from := &security.Source{
		Principals: s.principals, NotPrincipals: slices.Concat(s.notPrincipals, principals(except)),
		RequestPrincipals: scope.Users, NotRequestPrincipals: scope.NotUsers,
		Namespaces: s.namespaces, NotNamespaces: s.notNamespaces, IpBlocks: s.cidrs,
	}
	if !s.isEverybody || len(except)+len(scope.Users)+len(scope.NotUsers) > 0 {
		rule.From = []*security.Rule_From{{Source: from}}
	}
	for _, op := range scope.Operations {
		rule.To = append(rule.To, &security.Rule_To{
			Operation: &security.Operation{
				Methods: op.Methods, NotMethods: op.NotMethods, Paths: op.Paths, NotPaths: op.NotPaths,
				Ports: op.Ports, NotPorts: op.NotPorts,
			},
		})
	}
	for _, c := range slices.Concat(s.when, scope.Conditions) {
		rule.When = append(rule.When, &security.Condition{Key: c.Key, Values: c.Values, NotValues: c.NotValues})
	}
	return rule
}

// A source is one way for Istio to identify callers. A caller must match all its fields.
type source struct {
	isEverybody               bool
	principals, notPrincipals []string
	cidrs                     []string
	namespaces, notNamespaces []string
	when                      []v1.Condition
}

// sources returns the sources that identify callers on a cluster in trustDomain.
func sources(callers *plan.Callers, trustDomain string) (out []source) {
	if callers.IsEverybody {
		return []source{{isEverybody: true}}
	}
	var exact, local, patterns []plan.Identity
	for _, id := range callers.Identities {
		switch {
		case id.TrustDomain == plan.PatternTrustDomain:
			patterns = append(patterns, id)
		case id.TrustDomain == localTrustDomain && trustDomain != localTrustDomain:
			local = append(local, id)
		default:
			exact = append(exact, id)
		}
	}
	if len(exact) > 0 {
		out = append(out, source{principals: principals(exact)})
	}
	for _, pattern := range callers.Patterns { // its exclusions may include this cluster, whose own callers are listed
		out = append(out, prefixSources(pattern, patterns)...)
	}
	if r := callers.Remote; r != nil {
		sni := v1.Condition{Key: "connection.sni", Values: gatewaySNIs(r.Hosts)}
		out = append(out, source{
			principals:    prefixMatches(r.Prefixes),
			notPrincipals: prefixMatches(r.ExceptPrefixes),
			when:          []v1.Condition{sni},
		})
	}
	if len(local) > 0 {
		out = append(out, localTrustDomainSource(local))
	}
	if callers.Addresses != nil {
		out = append(out, addressSource(callers.Addresses))
	}
	return out
}

// prefixSources returns the sources that match identities in the trust domains of pattern. A principal can contain only one wildcard,
// so a separate condition matches the identity's prefix.
func prefixSources(pattern intent.DomainPattern, identities []plan.Identity) (out []source) {
	accounts := source{
		notPrincipals: prefixMatches(pattern.Excluded),
		when:          []v1.Condition{{Key: "source.principal", Values: []string{pattern.Prefix + "*"}}},
	}
	namespaces := accounts
	for _, id := range identities {
		if id.ServiceAccount == plan.AnyAccount {
			namespaces.namespaces = append(namespaces.namespaces, id.Namespace)
		} else {
			accounts.principals = append(accounts.principals, id.String())
		}
	}

	for _, s := range []source{accounts, namespaces} {
		if len(s.principals)+len(s.namespaces) > 0 {
			out = append(out, s)
		}
	}
	return out
}

// principals formats identities as Istio principals. [plan.AnyAccount] appears at the end of a principal, where
// it acts as a wildcard.
func principals(identities []plan.Identity) []string {
	var out []string
	for _, id := range identities {
		if id.TrustDomain == plan.OwnTrustDomain {
			id.TrustDomain = localTrustDomain
		}
		out = append(out, id.String())
	}
	return out
}

// localTrustDomain is Istio's default trust domain. In a principal, it is an alias for the trust domain of
// whichever istiod reads the policy.
const localTrustDomain = intent.IstioTrustDomain

// localTrustDomainSource returns a source that identifies clients in the trust domain cluster.local to a server
// in a different trust domain. On that server, a full principal would refer to the server's own trust domain,
// so it would refuse the client and allow a workload with the same name in the server's domain. Istio does not
// substitute the trust domain in a pattern that covers only part of the identity, so the source matches the
// identity's prefix and suffix separately and requires both.
func localTrustDomainSource(identities []plan.Identity) source {
	s := source{when: []v1.Condition{{Key: "source.principal", Values: []string{localTrustDomain + "/*"}}}}
	for _, id := range identities {
		if id.ServiceAccount == plan.AnyAccount {
			s.namespaces = append(s.namespaces, id.Namespace)
		} else {
			id.TrustDomain = "*"
			s.principals = append(s.principals, id.String())
		}
	}
	return s
}

// addressSource returns a source that matches CIDRs against the connection's address (ipBlocks). It does not
// use X-Forwarded-For (remoteIpBlocks), which callers can forge and which does not exist for TCP.
func addressSource(a *plan.Addresses) source {
	s := source{cidrs: a.CIDRs, notNamespaces: a.ExceptNamespaces}
	switch { // the principal * matches every caller that has an identity
	case a.IsPlaintextOnly:
		s.notPrincipals = []string{"*"}
	case a.IsMutualTLSOnly:
		s.principals = []string{"*"}
	}
	if names := gatewaySNIs(a.ExceptHosts); len(names) > 0 {
		s.when = []v1.Condition{{Key: "connection.sni", NotValues: names}}
	}
	return s
}

// gatewaySNIs returns patterns that match the SNI of calls to hosts, such as outbound_.8080_._.HOST.
func gatewaySNIs(hosts []string) (patterns []string) {
	for _, host := range hosts {
		patterns = append(patterns, "*_."+host)
	}
	return patterns
}

func prefixMatches(prefixes []string) (patterns []string) {
	for _, prefix := range prefixes {
		patterns = append(patterns, prefix+"*")
	}
	return patterns
}
