package admit

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// partsOf returns the parts of a rule. A call matches the rule if it matches one of from, one of to, and all of when.
func partsOf(rule *security.Rule) (from []*security.Rule_From, to []*security.Rule_To, when []v1.Condition) {
	for _, c := range rule.GetWhen() {
		when = append(when, v1.Condition{Key: c.GetKey(), Values: c.GetValues(), NotValues: c.GetNotValues()})
	}
	from, to = rule.GetFrom(), rule.GetTo()
	if len(from) == 0 {
		from = []*security.Rule_From{{}}
	}
	if len(to) == 0 {
		to = []*security.Rule_To{{}}
	}
	return from, to, when
}

// sourcePermission returns the calls that a source matches.
func sourcePermission(s *security.Source) (p response.Permission) {
	p.Users = s.GetRequestPrincipals()
	addCondition(&p, principalKey, s.GetPrincipals(), s.GetNotPrincipals())
	addCondition(&p, namespaceKey, s.GetNamespaces(), s.GetNotNamespaces())
	addCondition(&p, serviceAccountKey, s.GetServiceAccounts(), s.GetNotServiceAccounts())
	addCondition(&p, trustDomainKey, s.GetTrustDomains(), s.GetNotTrustDomains())
	addCondition(&p, userKey, nil, s.GetNotRequestPrincipals())
	addCondition(&p, sourceIPKey, s.GetIpBlocks(), s.GetNotIpBlocks())
	addCondition(&p, remoteIPKey, s.GetRemoteIpBlocks(), s.GetNotRemoteIpBlocks())
	return p
}

// operationPermission returns the requests that an operation matches at its ports.
func operationPermission(o *security.Operation) (requests response.Permission) {
	requests.Methods = o.GetMethods()
	requests.Paths = o.GetPaths()
	addCondition(&requests, methodKey, nil, o.GetNotMethods())
	addCondition(&requests, pathKey, nil, o.GetNotPaths())
	addCondition(&requests, hostKey, o.GetHosts(), o.GetNotHosts())
	return requests
}

// NeedsHTTP reports whether rule uses any HTTP-only field.
func NeedsHTTP(rule *security.Rule) bool {
	return slices.ContainsFunc(rule.GetFrom(), func(from *security.Rule_From) bool {
		return len(from.GetSource().GetRequestPrincipals())+len(from.GetSource().GetNotRequestPrincipals()) > 0
	}) || slices.ContainsFunc(rule.GetTo(), func(to *security.Rule_To) bool {
		o := to.GetOperation()
		return len(o.GetMethods())+len(o.GetNotMethods())+len(o.GetPaths())+len(o.GetNotPaths())+len(o.GetHosts())+len(o.GetNotHosts()) > 0
	}) || slices.ContainsFunc(rule.GetWhen(), func(c *security.Condition) bool { return (&v1.Condition{Key: c.GetKey()}).NeedsHTTP() })
}

// withoutHTTP returns p without its HTTP conditions, which is how Istio applies a DENY rule to a TCP port.
func withoutHTTP(p *response.Permission) response.Permission {
	return response.Permission{When: slices.DeleteFunc(slices.Clone(p.When), func(c v1.Condition) bool { return c.NeedsHTTP() })}
}

func addCondition(p *response.Permission, key string, values, notValues []string) {
	if len(values)+len(notValues) > 0 {
		p.When = append(p.When, v1.Condition{Key: key, Values: values, NotValues: notValues})
	}
}

// InspectsRequests reports whether an AuthorizationPolicy has a rule for a port of the pods that needs HTTP.
func InspectsRequests(c *resource.Config, port int) bool {
	e := Evaluation{Port: port}
	coversPort := func(to *security.Rule_To) bool {
		_, isMatch := e.operation(to.GetOperation())
		return isMatch
	}
	for _, rule := range c.Spec.(*security.AuthorizationPolicy).GetRules() {
		if _, to, _ := partsOf(rule); NeedsHTTP(rule) && slices.ContainsFunc(to, coversPort) {
			return true
		}
	}
	return false
}

// AllowedIdentities returns the identities in the enforced ALLOW rules for e.Port, without their trust domains. It may repeat them.
func (e *Evaluation) AllowedIdentities(policies []Object) (identities []Identity) {
	coversPort := func(to *security.Rule_To) bool {
		_, isMatch := e.operation(to.GetOperation())
		return isMatch
	}
	for _, o := range OfType(policies, resource.AuthorizationPolicy) {
		if ActionOf(o) != security.AuthorizationPolicy_ALLOW || IsDryRun(o) {
			continue
		}
		for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
			if _, to, _ := partsOf(rule); !slices.ContainsFunc(to, coversPort) || proto.Equal(rule, resource.RuleForNobody()) {
				continue
			}
			for _, from := range rule.GetFrom() {
				identities = append(identities, identitiesOf(from.GetSource())...)
			}
		}
	}
	return identities
}

// identitiesOf returns the namespaces and service accounts that a generated source names.
func identitiesOf(source *security.Source) (identities []Identity) {
	for _, namespace := range source.GetNamespaces() {
		identities = append(identities, Identity{Namespace: namespace})
	}
	for _, principal := range source.GetPrincipals() {
		if id := identityOf(principal); id.Namespace != "" {
			identities = append(identities, Identity{Namespace: id.Namespace, Account: strings.TrimSuffix(id.Account, "*")})
		}
	}
	return identities
}
