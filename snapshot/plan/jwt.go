package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// planJWT returns the token rules of a service, with the stored keys in the place of each jwksUri.
// istiod keeps the keys that it fetches in memory only, so after a restart without a link to the
// issuer it would refuse every token. A rule keeps its jwksUri until the store has keys for it.
func planJWT(p *service, out *report) []intent.JWTRule {
	if p.isLeftOut(state.JWTPart) {
		return nil
	}
	rules := slices.Clone(p.spec.JWT)
	for i, rule := range rules {
		if !rule.HasKeySet() {
			continue
		}
		keys, consequence := p.state.KeySet(rule.JWKSURI), "istiod has to fetch them itself, and refuses all tokens if it can't"
		if keys.JWKS != "" {
			rules[i].JWKSURI, rules[i].JWKS, consequence = "", keys.JWKS, "The last good keys stay in use"
		}
		if keys.Failure != "" {
			out.problem(p.intent.Path, "the keys of issuer %q can't be fetched from its jwksUri: %s. %s", field.Clip(rule.Issuer), keys.Failure, consequence)
		}
	}
	return rules
}

// dropTokenAccess removes the calls that depend on a token from ALLOW policies. It is for a service whose pods
// verify tokens with the keys of another service, which it does not trust.
func dropTokenAccess(policies []Policy) {
	needsToken := func(s Scope) bool {
		return len(s.Users) > 0 || slices.ContainsFunc(s.Conditions, func(c intent.Condition) bool { return strings.HasPrefix(c.Key, "request.auth.") })
	}
	for i, policy := range policies {
		if policy.Action != intent.Allow {
			continue
		}
		policies[i].Rules = nil
		for _, rule := range policy.Rules {
			if rule.Scopes = slices.DeleteFunc(slices.Clone(rule.Scopes), needsToken); len(rule.Scopes) > 0 {
				policies[i].Rules = append(policies[i].Rules, rule)
			}
		}
	}
}
