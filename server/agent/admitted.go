package agent

import (
	"iter"
	"maps"
	"slices"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// anyCaller stands for all callers in the result of [admittedIdentities].
const anyCaller = "*"

// admittedIdentities returns the callers that the AuthorizationPolicies in next admit to some workloads, and those
// in old do not. The result is sorted, and contains principals as the policies write them, CIDRs, and [anyCaller].
//
// It compares only who is named, for an admin to read. A caller that is already admitted is not listed if it gains
// more methods or paths.
func admittedIdentities(old, next iter.Seq[*resource.Resource]) ([]string, error) {
	before, err := callersOf(old)
	if err != nil {
		return nil, err
	}
	after, err := callersOf(next)
	if err != nil {
		return nil, err
	}

	admitted := map[string]bool{}
	for target, callers := range after {
		for caller, exclusions := range callers {
			earlier, wasAllowed := before[target][caller]
			if target.isAllow && !wasAllowed {
				admitted[caller] = true
			}
			for _, exclusion := range earlier {
				if target.isAllow && !slices.Contains(exclusions, exclusion) {
					admitted[exclusion] = true
				}
			}
		}
	}
	for target, callers := range before {
		if _, hasPolicy := after[target]; target.isAllow && !hasPolicy { // Istio admits every caller if no ALLOW policy applies
			admitted[anyCaller] = true
		}
		for caller := range callers {
			if _, isDenied := after[target][caller]; !target.isAllow && !isDenied {
				admitted[caller] = true
			}
		}
	}
	maps.DeleteFunc(admitted, func(caller string, _ bool) bool { // a rule that must match nobody names a reserved domain
		return strings.Contains(caller, ".invalid/")
	})
	return slices.Sorted(maps.Keys(admitted)), nil
}

// A policyTarget identifies the policies that have the same action and select the same workloads.
type policyTarget struct {
	namespace, workloads string
	isAllow              bool
}

// callersOf returns the callers that the enforced ALLOW and DENY policies name, each with the principals
// that its rules exclude.
func callersOf(policies iter.Seq[*resource.Resource]) (map[policyTarget]map[string][]string, error) {
	out := map[policyTarget]map[string][]string{}
	for o := range policies {
		spec, err := o.Spec()
		if err != nil {
			return nil, err
		}
		policy := spec.(*security.AuthorizationPolicy)
		target := policyTarget{namespace: o.Namespace, workloads: o.Workloads, isAllow: policy.Action == security.AuthorizationPolicy_ALLOW}
		isDryRun := o.Annotations[resource.DryRunAnnotation] == "true"
		allowsOrDenies := target.isAllow || policy.Action == security.AuthorizationPolicy_DENY
		if isDryRun || !allowsOrDenies {
			continue
		}

		if out[target] == nil {
			out[target] = map[string][]string{}
		}
		for _, rule := range policy.Rules {
			if len(rule.From) == 0 {
				out[target][anyCaller] = nil
			}
			for _, from := range rule.From {
				for _, caller := range nameCallers(from.GetSource(), rule.When) {
					out[target][caller] = append(out[target][caller], from.GetSource().GetNotPrincipals()...)
				}
			}
		}
	}
	return out, nil
}

// nameCallers returns the callers that a rule's source names. The rule for a trust domain pattern has the pattern in
// a condition, and the rest of the principal in the source. nameCallers joins them, as in shop-*/ns/till/sa/till.
func nameCallers(source *security.Source, conditions []*security.Condition) []string {
	domain := "*"
	for _, c := range conditions {
		if c.Key == "source.principal" && len(c.Values) == 1 {
			domain = strings.TrimSuffix(c.Values[0], "/*")
		}
	}
	var callers []string
	for _, principal := range source.GetPrincipals() {
		if account, hasWildcard := strings.CutPrefix(principal, "*/"); hasWildcard {
			principal = domain + "/" + account
		}
		callers = append(callers, principal)
	}
	for _, namespace := range source.GetNamespaces() {
		callers = append(callers, domain+"/ns/"+namespace+"/sa/*")
	}
	callers = slices.Concat(callers, source.GetServiceAccounts(), source.GetIpBlocks(), source.GetRemoteIpBlocks())
	if len(callers) == 0 {
		return []string{anyCaller}
	}
	return callers
}
