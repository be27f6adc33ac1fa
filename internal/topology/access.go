package topology

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// RestrictsAddresses reports whether callers outside the mesh must match the CIDRs of one of the service's
// clients. Otherwise they may call an exposed port from any address.
func RestrictsAddresses(s *state.State, service *intent.Object) bool {
	return ListsAddresses(s, service) && intent.RestrictsCallers(service)
}

// ListsAddresses is like [RestrictsAddresses], but ignores whether the service's authorization mode
// enforces the restriction.
func ListsAddresses(s *state.State, service *intent.Object) bool {
	return service.ServiceSpec().OutsideCallers == v1.OutsideCIDRs || len(ClientsWithCIDRs(s, service.Path)) > 0
}

// HasEnded reports whether a client's time has passed. Its ALLOW rules are then not in effect. client may be nil.
func HasEnded(s *state.State, client *intent.Object) bool {
	return client != nil && s.HasDeadline(client.ClientSpec().Until)
}

// RestrictsClient reports whether a client is limited to the calls that match its ALLOW rules in effect. The
// result matters only if the service restricts or audits its callers.
func RestrictsClient(s *state.State, client *intent.Object) bool {
	return HasEnded(s, client) || HasAllowList(s, client)
}

// HasAllowList reports whether a client declares the only calls that it may make.
func HasAllowList(s *state.State, client *intent.Object) bool {
	if access := client.ClientSpec().Access; access != "" {
		return access == v1.AccessListed
	}
	return HasAllowClientRule(s, client.Path)
}

// RulesOfClient returns the rules with the given action that are in effect for the client at p, which need not exist. A
// client that may make all calls has one ALLOW rule without limits.
func RulesOfClient(s *state.State, p intent.Path, action v1.Action) (rules []*v1.ClientRuleSpec) {
	switch client := s.Get(p); {
	case action != v1.Allow || client == nil:
	case HasEnded(s, client):
		return nil
	case !HasAllowList(s, client):
		return []*v1.ClientRuleSpec{{Action: v1.Allow, Paths: []string{}, Methods: []string{}}}
	}
	for o := range s.List(intent.KindClientRule, p) {
		if rule := o.ClientRuleSpec(); rule.Action == action {
			rules = append(rules, rule)
		}
	}
	return rules
}

// CallsOf returns the calls that rules match at a service, which must exist if there are any rules.
func CallsOf(s *state.State, service intent.Path, rules ...*v1.ClientRuleSpec) []intent.CallSet {
	var spec *v1.ServiceSpec
	if slices.ContainsFunc(rules, func(rule *v1.ClientRuleSpec) bool { return len(rule.Ports) > 0 }) {
		spec = intent.MergeServiceSpecs(IntentsOfService(s, s.Get(service)))
	}
	return intent.CallsOf(spec, rules...)
}

// HasAllowClientRule reports whether a client has a client rule with the action ALLOW.
func HasAllowClientRule(s *state.State, client intent.Path) bool {
	for o := range s.List(intent.KindClientRule, client) {
		if o.ClientRuleSpec().Action == v1.Allow {
			return true
		}
	}
	return false
}

// NeedsOutsideToken reports whether callers outside the mesh need a token at one of the service's ports, unless an allow
// rule says otherwise. Another intent for the same service may expose the port.
func NeedsOutsideToken(s *state.State, service *intent.Object) bool {
	return slices.ContainsFunc(IntentsOfService(s, service), func(in *intent.Object) bool {
		return in.ServiceSpec().NeedsOutsideToken() && intent.HaveCommonPort(service, in)
	})
}
