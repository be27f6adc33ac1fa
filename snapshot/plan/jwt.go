package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
)

// planJWT returns the service's JWT rules, with each jwksUri replaced by the stored keys. istiod caches fetched
// keys only in memory, so if it restarted while the issuer was unreachable, every token would be refused. A
// rule keeps its jwksUri until the store has keys for it.
func planJWT(p *service, out *report) []v1.JWTRule {
	if p.isLeftOut(topology.JWTPart) {
		return nil
	}
	rules := slices.Clone(p.spec.JWT)
	for i, rule := range rules {
		if !rule.HasKeySet() {
			continue
		}
		keys := p.state.KeySet(rule.JWKSURI)
		name := warning.JWKSUnavailable
		consequence := "istiod must fetch the keys itself, and all tokens are refused if it can't"
		if keys.JWKS != "" {
			rules[i].JWKSURI = ""
			rules[i].JWKS = keys.JWKS
			name = warning.JWKSStale
			consequence = "The last successfully fetched keys remain in use"
		}
		if keys.Failure != "" {
			out.problem(name, p.intent.Path, "the keys of issuer %q can't be fetched from its jwksUri: %s. %s",
				field.Clip(rule.Issuer), keys.Failure, consequence)
		}
	}
	return rules
}

// dropTokenAccess removes the token-dependent scopes from ALLOW policies. It is used if the service's pods
// verify tokens with another service's keys, which this service does not trust.
func dropTokenAccess(policies []Policy) {
	checksToken := func(c v1.Condition) bool { return strings.HasPrefix(c.Key, "request.auth.") }
	needsToken := func(s Scope) bool { return len(s.Users) > 0 || slices.ContainsFunc(s.Conditions, checksToken) }

	for i, policy := range policies {
		if policy.Action != v1.Allow {
			continue
		}
		policies[i].Rules = nil
		for _, rule := range policy.Rules {
			rule.Scopes = slices.DeleteFunc(slices.Clone(rule.Scopes), needsToken)
			if len(rule.Scopes) > 0 {
				policies[i].Rules = append(policies[i].Rules, rule)
			}
		}
	}
}
