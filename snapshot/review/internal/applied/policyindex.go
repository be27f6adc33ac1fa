package applied

import (
	"cmp"
	"slices"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// minIndexedPolicies is the number of policies from which pods have a [policyIndex]. Tests vary it.
var minIndexedPolicies = 16

// A policyIndex finds the policies that matter to one caller, among those of a service with many clients. It holds
// positions in the result of [Finder.PoliciesOf].
type policyIndex struct {
	byPrincipal map[string][]int
	general     []int // the policies that matter to every caller
}

// newPolicyIndex indexes the policies of pods in trustDomain.
func newPolicyIndex(policies []admit.Object, trustDomain string) *policyIndex {
	index := &policyIndex{byPrincipal: map[string][]int{}}
	hasAllow := map[bool]bool{} // by whether the policy is a dry run
	for i, o := range policies {
		policy, isAuthorization := o.Spec.(*security.AuthorizationPolicy)
		principals, areListed := listedPrincipals(policy)
		switch {
		case !isAuthorization || o.IsRaw() || !areListed:
			index.general = append(index.general, i)
		case policy.GetAction() == security.AuthorizationPolicy_ALLOW && !hasAllow[admit.IsDryRun(o)]:
			hasAllow[admit.IsDryRun(o)] = true // an ALLOW policy refuses the callers that it doesn't list, so one must stay
			index.general = append(index.general, i)
		default:
			for _, principal := range principals {
				principal = admit.ResolveAlias(principal, trustDomain)
				index.byPrincipal[principal] = append(index.byPrincipal[principal], i)
			}
		}
	}
	return index
}

// listedPrincipals returns the principals of a policy's rules. areListed is true if the policy matches no other caller, and
// only service accounts have wildcards.
func listedPrincipals(policy *security.AuthorizationPolicy) (principals []string, areListed bool) {
	for _, rule := range policy.GetRules() {
		if len(rule.GetFrom()) == 0 {
			return nil, false
		}
		for _, from := range rule.GetFrom() {
			if len(from.GetSource().GetPrincipals()) == 0 {
				return nil, false
			}
			principals = append(principals, from.GetSource().GetPrincipals()...)
		}
	}
	isPattern := func(principal string) bool { return strings.Contains(strings.TrimSuffix(principal, "/sa/*"), "*") }
	return principals, len(principals) > 0 && !slices.ContainsFunc(principals, isPattern)
}

// PoliciesFor is like [Finder.PoliciesOf], but may omit policies that can't affect the calls of id.
func (s *Finder) PoliciesFor(p Pods, id admit.Identity) []admit.Object {
	all := s.PoliciesOf(p)
	if len(all) < minIndexedPolicies {
		return all
	}
	key := p.Key()
	index := s.policyIndexes[key]
	if index == nil {
		index = newPolicyIndex(all, s.State.Get(p.Cluster).ClusterSpec().TrustDomain)
		s.policyIndexes[key] = index
	}

	prefix := id.TrustDomain + "/ns/" + id.Namespace + "/sa/"
	account := cmp.Or(id.Account, admit.DefaultAccount) // see [admit.Decision.DependsOnAccount]
	positions := slices.Concat(index.general, index.byPrincipal[prefix+account], index.byPrincipal[prefix+plan.AnyAccount])
	slices.Sort(positions)

	out := make([]admit.Object, 0, len(positions))
	for _, i := range slices.Compact(positions) {
		out = append(out, all[i])
	}
	return out
}
