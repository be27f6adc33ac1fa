package traffic

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// evaluation evaluates policies for the calls of one caller to one port.
type evaluation struct {
	id           identity
	serverDomain string // trust domain of the service's cluster
	port         int    // of the pods
	isHTTP       bool
}

func (e *evaluation) evaluate(policies []policy) response.Access {
	var out response.Access
	isRestricted := false
	for _, p := range policies {
		for _, rule := range p.GetRules() {
			switch p.GetAction() {
			case security.AuthorizationPolicy_ALLOW:
				out.Allow = append(out.Allow, e.rule(rule, false)...)
			case security.AuthorizationPolicy_DENY:
				out.Deny = append(out.Deny, e.rule(rule, true)...)
			}
		}
		isRestricted = isRestricted || p.GetAction() == security.AuthorizationPolicy_ALLOW
	}
	if !isRestricted {
		out.Allow = []response.Permission{{}}
	}
	out.Allow, out.Deny = simplify(out.Allow), simplify(out.Deny)
	return out
}

// rule returns which of the caller's calls a rule matches.
func (e *evaluation) rule(rule *security.Rule, denies bool) []response.Permission {
	conditions, isMatch := e.conditions(rule.GetWhen())
	if !isMatch {
		return nil
	}
	sources := []response.Permission{{}}
	if len(rule.GetFrom()) > 0 {
		sources = nil
		for _, from := range rule.GetFrom() {
			if source, isMatch := e.source(from.GetSource()); isMatch {
				sources = append(sources, source)
			}
		}
	}
	operations := []response.Permission{{}}
	if len(rule.GetTo()) > 0 {
		operations = nil
		for _, to := range rule.GetTo() {
			if operation, isMatch := e.operation(to.GetOperation()); isMatch {
				operations = append(operations, operation)
			}
		}
	}
	var out []response.Permission
	for _, source := range sources {
		for _, p := range operations {
			p.Users = source.Users
			p.When = slices.Concat(p.When, source.When, conditions)
			if !e.isHTTP && needsHTTP(&p) {
				if !denies {
					return nil // Istio drops the whole rule
				}
				p = withoutHTTP(&p)
			}
			out = append(out, p)
		}
	}
	return out
}

// source returns the remaining conditions for a caller that a source may match.
func (e *evaluation) source(s *security.Source) (also response.Permission, isMatch bool) {
	namespaces, notNamespaces := s.GetNamespaces(), s.GetNotNamespaces()
	switch {
	case len(s.GetPrincipals()) > 0 && !e.hasPrincipal(s.GetPrincipals()), len(namespaces) > 0 && !matchesAny(namespaces, e.id.namespace),
		e.hasPrincipal(s.GetNotPrincipals()), matchesAny(notNamespaces, e.id.namespace):
		return also, false
	}
	also.Users = s.GetRequestPrincipals()
	addCondition(&also, "request.auth.principal", nil, s.GetNotRequestPrincipals())
	addCondition(&also, "source.ip", s.GetIpBlocks(), s.GetNotIpBlocks())
	addCondition(&also, "remote.ip", s.GetRemoteIpBlocks(), s.GetNotRemoteIpBlocks())
	addCondition(&also, "source.serviceAccount", s.GetServiceAccounts(), s.GetNotServiceAccounts())
	return also, true
}

// operation returns the requests to the port that an operation matches.
func (e *evaluation) operation(o *security.Operation) (requests response.Permission, isMatch bool) {
	port := strconv.Itoa(e.port)
	if len(o.GetPorts()) > 0 && !slices.Contains(o.GetPorts(), port) || slices.Contains(o.GetNotPorts(), port) {
		return requests, false
	}
	requests.Methods, requests.Paths = o.GetMethods(), o.GetPaths()
	addCondition(&requests, "request.method", nil, o.GetNotMethods())
	addCondition(&requests, "request.path", nil, o.GetNotPaths())
	addCondition(&requests, "request.host", o.GetHosts(), o.GetNotHosts())
	return requests, true
}

// conditions returns the conditions that depend on the call, and not on its caller.
func (e *evaluation) conditions(all []*security.Condition) (open []intent.Condition, isMatch bool) {
	for _, c := range all {
		var matches func([]string) bool
		switch c.GetKey() {
		case "source.principal":
			matches = e.hasPrincipal
		case "source.namespace":
			matches = func(patterns []string) bool { return matchesAny(patterns, e.id.namespace) }
		case "destination.port":
			matches = func(ports []string) bool { return slices.Contains(ports, strconv.Itoa(e.port)) }
		default:
			open = append(open, intent.Condition{Key: c.GetKey(), Values: c.GetValues(), NotValues: c.GetNotValues()})
			continue
		}
		if len(c.GetValues()) > 0 && !matches(c.GetValues()) || matches(c.GetNotValues()) {
			return nil, false
		}
	}
	return open, true
}

// hasPrincipal reports whether one of the patterns matches the caller's identity. In a whole identity,
// Istio takes the trust domain cluster.local for that of the service.
func (e *evaluation) hasPrincipal(patterns []string) bool {
	if e.id.trustDomain == "" {
		return false
	}
	const unknown = "\x00" // matches no name
	principal := e.id.trustDomain + "/ns/" + cmp.Or(e.id.namespace, unknown) + "/sa/" + cmp.Or(e.id.account, unknown)
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		if rest, isDefault := strings.CutPrefix(pattern, "cluster.local/ns/"); isDefault {
			pattern = e.serverDomain + "/ns/" + rest
		}
		return matchesAny([]string{pattern}, principal)
	})
}

func needsHTTP(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users) > 0 || slices.ContainsFunc(p.When, func(c intent.Condition) bool { return c.NeedsHTTP() })
}

// withoutHTTP returns the permission as Istio applies a DENY rule to a TCP port: without the conditions on
// requests.
func withoutHTTP(p *response.Permission) response.Permission {
	return response.Permission{When: slices.DeleteFunc(slices.Clone(p.When), func(c intent.Condition) bool { return c.NeedsHTTP() })}
}

func addCondition(p *response.Permission, key string, values, notValues []string) {
	if len(values)+len(notValues) > 0 {
		p.When = append(p.When, intent.Condition{Key: key, Values: values, NotValues: notValues})
	}
}

// matchesAny reports whether a text matches one of Istio's patterns: the text itself, or with * at the
// beginning or at the end.
func matchesAny(patterns []string, text string) bool {
	return text != "" && slices.ContainsFunc(patterns, func(pattern string) bool {
		if end, ok := strings.CutPrefix(pattern, "*"); ok {
			return strings.HasSuffix(text, end)
		}
		if beginning, ok := strings.CutSuffix(pattern, "*"); ok {
			return strings.HasPrefix(text, beginning)
		}
		return text == pattern
	})
}
