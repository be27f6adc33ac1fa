package guard

import (
	"maps"
	"reflect"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// clientLosses returns the restrictions that are removed from declared clients. A new ALLOW rule is not
// a loss, because it states explicitly what it allows.
func (p *protection) clientLosses(next *protection) (out []loss) {
	for path, after := range next.grants {
		before, hadGrant := p.grants[path]
		client := p.state.Get(path)
		if client == nil {
			continue
		}
		dropsAdmittedBy := client.ClientSpec().AdmittedBy != nil && next.state.Get(path).ClientSpec().AdmittedBy == nil
		isUnchanged := hadGrant && reflect.DeepEqual(before, after) && !dropsAdmittedBy
		if isUnchanged || !slices.Contains(p.services, p.state.Get(path.Service())) {
			continue
		}

		name := "client " + path.Name()
		if dropsAdmittedBy && !next.state.IsInherited(path) {
			out = append(out, loss{
				about:   path,
				opening: name + " could call",
				closing: " on every cluster of the service (to add a cluster, extend admittedBy)",
			})
		}
		wasRestricted := func() bool {
			return intent.RestrictsCallers(p.state.Get(path.Service())) && topology.HasAllowList(p.state, client)
		}
		isNew := func(origin intent.Path) bool { return p.state.Get(origin) == nil }
		switch {
		case next.state.IsInherited(path) && !p.state.IsInherited(path):
			if next.allowsMoreThan(p, path) {
				out = append(out, inheritanceLoss(path))
			}
		case !hadGrant && slices.ContainsFunc(after.Origins, isNew):
		case wasRestricted() && !topology.HasAllowList(next.state, next.state.Get(path)):
			out = append(out, loss{
				about:   path,
				opening: name + " could make any call to",
				closing: " (to allow no calls, write allow: [])",
			})
		case hadGrant:
			if lost := p.lostLimits(next, path); len(lost) > 0 {
				out = append(out, loss{
					about:   path,
					opening: name + " could call",
					closing: " with no restriction on " + wording.JoinWith(lost, " and "),
				})
			}
		}
		if wording.UntilOf(client) != "" && after.Until == "" {
			out = append(out, loss{
				about:   path,
				opening: name + " could call",
				closing: " with no end (to postpone the end, set a later until)",
			})
		}
		if callers := newCallers(&before, &after, client, next.state.Get(path)); callers != "" {
			out = append(out, loss{about: path, opening: callers + " could impersonate " + name + " and call"})
		}
		hasOtherCallers := !hadGrant || !reflect.DeepEqual(before.Rules[0].Callers, after.Rules[0].Callers)
		if hasOtherCallers && p.dropsScope(next, path.Service()) {
			out = append(out, loss{about: path, opening: name + " could call", closing: " from more clusters, because the service would have no scope"})
		}
	}
	return out
}

func inheritanceLoss(client intent.Path) loss {
	return loss{
		about:   client,
		opening: "client " + client.Name() + " would be inherited from the group, and could make more calls to",
		closing: " (to refuse its calls, declare it with allow: [])",
	}
}

// allowsMoreThan reports whether p allows a client to make requests that old does not allow.
func (p *protection) allowsMoreThan(old *protection, client intent.Path) bool {
	policiesIn := func(p *protection) []admit.Object {
		allows := p.withAction(security.AuthorizationPolicy_ALLOW)
		return append(slices.DeleteFunc(allows, func(o admit.Object) bool { return clientOf(o) != client }), allowNothing)
	}
	return p.mayGain(policiesIn(old), policiesIn(p))
}

// dropsScope reports whether a service loses a scope that is narrower than the default can be.
func (p *protection) dropsScope(next *protection, service intent.Path) bool {
	scopeIn := func(p *protection) v1.Scope {
		return intent.MergeServiceSpecs(topology.IntentsOfService(p.state, p.state.Get(service))).Scope
	}
	return scopeIn(p) != "" && scopeIn(p) != v1.ScopeFleet && scopeIn(next) == ""
}

// A limit is one way in which an allow rule restricts requests.
type limit struct {
	field string // as a message names it
	key   string // of a claim or a condition
}

// limitsOf returns the ways in which an allow rule restricts all of its requests.
func limitsOf(rule *v1.ClientRuleSpec) (limits []limit) {
	add := func(isLimited bool, l limit) {
		if isLimited {
			limits = append(limits, l)
		}
	}
	allUsers := func(has func(v1.User) bool) bool {
		return len(rule.Users) > 0 && !slices.ContainsFunc(rule.Users, func(u v1.User) bool { return !has(u) })
	}
	add(len(rule.Users) > 0, limit{field: "users"})
	add(allUsers(func(u v1.User) bool { return len(u.Subjects) > 0 }), limit{"users", "subjects"})
	for _, user := range rule.Users {
		for _, claim := range slices.Sorted(maps.Keys(user.Claims)) {
			add(allUsers(func(u v1.User) bool { return u.Claims[claim] != nil }), limit{"users", "claim " + claim})
		}
	}
	for _, c := range rule.When {
		add(len(c.Values) > 0, limit{"conditions", "values of " + c.Key})
		add(len(c.NotValues) > 0, limit{"conditions", "notValues of " + c.Key})
	}
	methods, paths := intent.HTTPLimits(rule)
	add(len(methods) > 0, limit{field: "methods"})
	add(len(paths) > 0, limit{field: "paths"})
	add(len(rule.Ports) > 0, limit{field: "ports"})
	return limits
}

// lostLimits names the restrictions that one of a client's allow rules loses, provided that the client can then make more calls.
func (p *protection) lostLimits(next *protection, client intent.Path) (lost []string) {
	service := client.Service()
	allowed := topology.CallsOf(p.state, service, topology.RulesOfClient(p.state, client, v1.Allow)...)
	current := topology.RulesOfClient(next.state, client, v1.Allow)
	isReplaced := func(o *intent.Object) bool {
		return o.ClientRuleSpec().Action == v1.Allow &&
			!slices.ContainsFunc(current, func(rule *v1.ClientRuleSpec) bool { return reflect.DeepEqual(rule, o.ClientRuleSpec()) })
	}
	for previous := range p.state.List(intent.KindClientRule, client) {
		if !isReplaced(previous) {
			continue
		}
		for o := range next.state.List(intent.KindClientRule, client) {
			before, after := previous.ClientRuleSpec(), o.ClientRuleSpec()
			calls := topology.CallsOf(next.state, service, after)
			// A rule's name changes with its position and its spelling, so a rule that covers the old one succeeds it too.
			isSuccessor := after.Action == v1.Allow &&
				(o.Path == previous.Path || intent.Covers(calls, topology.CallsOf(p.state, service, before)...))
			if isSuccessor && !intent.Covers(allowed, calls...) {
				lost = appendLostLimits(lost, before, after)
			}
		}
	}
	return lost
}

// appendLostLimits adds the names of the restrictions that only before has.
func appendLostLimits(lost []string, before, after *v1.ClientRuleSpec) []string {
	remaining := limitsOf(after)
	for _, l := range limitsOf(before) {
		name := l.field
		if l.key != "" && slices.ContainsFunc(remaining, func(other limit) bool { return other.field == l.field }) {
			name = "the " + l.key
		}
		if !slices.Contains(remaining, l) && !slices.Contains(lost, name) {
			lost = append(lost, name)
		}
	}
	return lost
}

// newCallers describes the workloads that client's policy newly admits even though the client does not list
// them. It returns "" if there are none.
func newCallers(previous, current *plan.Policy, oldClient, client *intent.Object) string {
	before := workloadsOf(previous)
	spec := client.ClientSpec()
	isOtherApp := spec.App != oldClient.ClientSpec().App && spec.App != client.Path.Name()
	if len(before) == 0 {
		return ""
	}

	for _, id := range workloadsOf(current) {
		hasSameNamespace := func(other plan.Identity) bool { return other.Namespace == id.Namespace }
		switch {
		case id.ServiceAccount == plan.AnyAccount && before[0].ServiceAccount != plan.AnyAccount:
			return "every workload in namespace " + id.Namespace
		case !slices.Contains(spec.Namespaces, id.Namespace) && !slices.ContainsFunc(before, hasSameNamespace):
			return "workloads in namespace " + id.Namespace
		case !isOtherApp && spec.ServiceAccount == "" && fallsBack(before[0].ServiceAccount, id.ServiceAccount, spec.App):
			return "workloads with service account " + id.ServiceAccount
		}
	}
	return ""
}

// workloadsOf returns the identities of the client's own workloads in policy, excluding ingress gateways.
func workloadsOf(policy *plan.Policy) []plan.Identity {
	if len(policy.Rules) == 0 || plan.IsOutsideRule(policy.Rules[0]) {
		return nil
	}
	return policy.Rules[0].Callers.Identities
}
