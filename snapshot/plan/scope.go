package plan

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
)

// A Scope describes the calls that an access rule applies to, independently of the caller. A call must match
// every field. The zero Scope matches every call.
type Scope struct {
	Users      []string       // one of these request principals; if empty, no token is needed
	NotUsers   []string       // none of these request principals; a call without a token has none
	Conditions []v1.Condition // all of these
	Operations []Operation    // one of these; if empty, any

	isHTTP bool // the scope has conditions on HTTP requests
}

// needsToken reports whether the scope matches only calls with a token.
func (s Scope) needsToken() bool {
	return len(s.Users) > 0 || slices.ContainsFunc(s.Conditions, v1.Condition.RequiresToken)
}

// An Operation restricts calls by method, path and port. An empty list imposes no restriction.
type Operation struct {
	Methods, NotMethods []string
	Paths, NotPaths     []string
	Ports, NotPorts     []string
}

func (op Operation) isUnlimited() bool {
	return len(op.Methods)+len(op.NotMethods)+len(op.Paths)+len(op.NotPaths)+len(op.Ports)+len(op.NotPorts) == 0
}

// operations returns one operation with these limits, or none if there are no limits.
func operations(methods, paths, ports, notPorts []string) []Operation {
	if op := (Operation{Methods: methods, Paths: paths, Ports: sorted.Unique(ports), NotPorts: notPorts}); !op.isUnlimited() {
		return []Operation{op}
	}
	return nil
}

// portScopes returns scopes that match all calls to ports.
func portScopes(ports []string) []Scope {
	return []Scope{{Operations: operations(nil, nil, ports, nil)}}
}

// ClientRuleProblems returns a problem for each part of a client rule that can't be enforced on the
// service's ports.
func ClientRuleProblems(service *v1.ServiceSpec, rule ClientRule) []Problem {
	var out report
	mergedScopes(service, []ClientRule{rule}, &out)
	warnOfUnlistedPorts(service, rule, &out)
	return out.problems
}

const allowsNothingOnPorts = "users and request conditions can't be checked on TCP and TLS ports, so this rule allows nothing on %s"

// warnOfUnlistedPorts warns that a rule about HTTP requests skips the service's other ports. The rule did not ask for
// those ports, so a cluster's plan does not contain this problem, which would make the service fail.
func warnOfUnlistedPorts(service *v1.ServiceSpec, rule ClientRule, out *report) {
	if len(rule.Spec.Ports) > 0 || !rule.Spec.NeedsHTTP() || !service.IsHTTP() {
		return
	}
	if ports := tcpPorts(service); rule.Spec.Action == v1.Allow && len(ports) > 0 {
		out.problem(warning.AllowRuleNarrowed, rule.Path, allowsNothingOnPorts, NamePorts(ports))
	}
	if ports := sparedTCPPorts(service); rule.Spec.Action == v1.Deny && len(ports) > 0 {
		out.problem(warning.DenyRuleNarrowed, rule.Path,
			"users and request conditions can't be checked on TCP and TLS ports, so nothing is denied on %s: to deny all of the client's calls there, use the ports field",
			NamePorts(ports))
	}
}

// mergedScopes returns the merged scopes of rules, which must all have the same action.
func mergedScopes(service *v1.ServiceSpec, rules []ClientRule, out *report) []Scope {
	var scopes []Scope
	for _, rule := range rules {
		if rule.Spec.Action == v1.Deny {
			scopes = append(scopes, denyScopes(service, &rule, out)...)
		} else {
			scopes = append(scopes, allowScopes(service, &rule, out)...)
		}
	}
	return mergeScopes(scopes)
}

// mergeScopes merges all scopes that contain only operations into two scopes: one with conditions on HTTP
// requests and one without. They are kept separate because istiod drops a whole ALLOW rule from a TCP port if
// any part of it requires HTTP. If any scope matches every call, that scope is the only result.
func mergeScopes(scopes []Scope) []Scope {
	http := Scope{isHTTP: true}
	var anyProtocol Scope
	var limited []Scope
	for _, s := range scopes {
		switch {
		case len(s.Users)+len(s.Conditions) > 0:
			limited = append(limited, s)
		case len(s.Operations) == 0:
			return []Scope{{}}
		case s.isHTTP:
			http.Operations = append(http.Operations, s.Operations...)
		default:
			anyProtocol.Operations = append(anyProtocol.Operations, s.Operations...)
		}
	}
	out := slices.DeleteFunc([]Scope{http, anyProtocol}, func(s Scope) bool { return len(s.Operations) == 0 })
	return append(out, limited...)
}

// allowScopes returns the scopes for an ALLOW rule. A rule for a TCP port can't have conditions on HTTP
// requests, so if the client rule lists a TCP port, methods and paths are ignored on that port. End users and
// request conditions are never ignored, so a client rule that has them allows nothing on TCP ports.
func allowScopes(service *v1.ServiceSpec, rule *ClientRule, out *report) []Scope {
	ports := intent.WorkloadPorts(service, rule.Spec)
	methods, paths := intent.HTTPLimits(rule.Spec)
	limited := len(methods)+len(paths) > 0
	needsHTTP := rule.Spec.NeedsHTTP()
	everyPort := len(rule.Spec.Ports) == 0
	switch {
	case limited && !needsHTTP && len(ports.TCP) > 0:
		out.problem(warning.AllowRuleWidened, rule.Path,
			"methods and paths have no effect on TCP and TLS ports, so every call is allowed on %s",
			NamePorts(ports.TCP))
	case limited && !needsHTTP && !service.IsHTTP():
		out.problem(warning.AllowRuleEmpty, rule.Path,
			"this rule allows nothing, because a TCP or TLS service has no methods or paths: set the service's protocol to HTTP if it uses HTTP, specify ports, or remove the limits on methods and paths")
	case needsHTTP && !service.IsHTTP():
		out.problem(warning.AllowRuleEmpty, rule.Path,
			"this rule allows nothing, because conditions on HTTP requests can't be checked for a TCP or TLS service: remove them from the when field")
	case needsHTTP && len(ports.TCP) > 0:
		out.problem(warning.AllowRuleNarrowed, rule.Path, allowsNothingOnPorts, NamePorts(ports.TCP))
	}
	if !limited && !needsHTTP {
		return []Scope{{Conditions: conditions(rule.Spec, true), Operations: operations(nil, nil, append(ports.HTTP, ports.TCP...), nil)}}
	}
	var scopes []Scope
	if service.IsHTTP() && (len(ports.HTTP) > 0 || everyPort) {
		scopes = requestScopes(rule.Spec, operations(methods, paths, ports.HTTP, nil))
	}
	if len(ports.TCP) > 0 && !needsHTTP {
		scopes = append(scopes, Scope{Conditions: conditions(rule.Spec, true), Operations: operations(nil, nil, ports.TCP, nil)})
	}
	return scopes
}

// denyScopes returns the scopes for a DENY rule. On a TCP port, Istio ignores a DENY rule's HTTP
// conditions and therefore denies every call. The scopes behave that way on TCP ports that the client rule
// lists, and for a service that has only TCP ports. They have no effect on other TCP ports.
func denyScopes(service *v1.ServiceSpec, rule *ClientRule, out *report) []Scope {
	ports := intent.WorkloadPorts(service, rule.Spec)
	methods, paths := intent.HTTPLimits(rule.Spec)
	limited := len(methods)+len(paths) > 0
	needsHTTP := rule.Spec.NeedsHTTP()
	everyPort := len(rule.Spec.Ports) == 0
	if !limited && !needsHTTP {
		return []Scope{
			{Conditions: conditions(rule.Spec, true), Operations: denyOperations(service, nil, nil, append(ports.HTTP, ports.TCP...))},
		}
	}
	switch onTCP := len(ports.TCP) > 0 || !service.IsHTTP(); {
	case onTCP && needsHTTP:
		out.problem(warning.DenyRuleWidened, rule.Path,
			"users and request conditions can't be checked on TCP and TLS ports, so all of the client's calls to those ports are denied")
	case onTCP:
		out.problem(warning.DenyRuleWidened, rule.Path,
			"methods and paths have no effect on TCP and TLS ports, so all of the client's calls to those ports are denied")
	}
	if everyPort && !service.IsHTTP() {
		return []Scope{{Conditions: conditions(rule.Spec, false)}}
	}
	var scopes []Scope
	if everyPort {
		scopes = requestScopes(rule.Spec, operations(methods, paths, nil, sparedTCPPorts(service)))
	} else if len(ports.HTTP) > 0 {
		scopes = requestScopes(rule.Spec, denyOperations(service, methods, paths, ports.HTTP))
	}
	if len(ports.TCP) > 0 {
		scopes = append(scopes, Scope{Conditions: conditions(rule.Spec, false), Operations: denyOperations(service, nil, nil, ports.TCP)})
	}
	return scopes
}

// requestScopes returns a client rule's scopes for HTTP ports: one shared scope for all users that a request
// principal alone identifies, and a separate scope for each user that needs additional conditions.
func requestScopes(rule *v1.ClientRuleSpec, to []Operation) []Scope {
	base := Scope{Conditions: conditions(rule, true), Operations: to, isHTTP: true}
	if len(rule.Users) == 0 {
		return []Scope{base}
	}
	var named []string
	var others []Scope
	for _, u := range rule.Users {
		principals, when := userIdentity(&u, rule.Action)
		if len(when) == 0 {
			named = append(named, principals...)
			continue
		}
		one := base
		one.Users = principals
		one.Conditions = slices.Concat(base.Conditions, when)
		others = append(others, one)
	}
	if len(named) == 0 {
		return others
	}
	base.Users = sorted.Unique(named)
	return append([]Scope{base}, others...)
}

// userIdentity returns the request principals (issuer/subject) and claim conditions that identify a user's
// token. Principals alone are insufficient in two cases. First, Istio splits a principal at its last slash, so
// a subject that contains a slash needs a condition. Second, issuer/* does not match a token without a subject,
// which is correct for ALLOW but would let such a token bypass a DENY.
func userIdentity(u *v1.User, action v1.Action) (principals []string, when []v1.Condition) {
	demand := func(claim string, values []string) {
		when = append(when, v1.Condition{Key: v1.ClaimKey(claim), Values: sorted.Unique(values)})
	}
	slash := slices.ContainsFunc(u.Subjects, func(s string) bool { return strings.Contains(s, "/") })
	switch {
	case len(u.Subjects) > 0 && !slash:
		for _, s := range sorted.Unique(u.Subjects) {
			principals = append(principals, u.Issuer+"/"+s)
		}
	case action == v1.Deny:
		demand("iss", []string{u.Issuer})
	default:
		principals = []string{u.Issuer + "/*"}
	}
	if slash {
		demand("sub", u.Subjects)
	}
	for _, name := range slices.Sorted(maps.Keys(u.Claims)) {
		demand(name, u.Claims[name])
	}
	return principals, when
}

// conditions returns the client rule's conditions. If http is false, it omits those that require HTTP.
func conditions(rule *v1.ClientRuleSpec, http bool) []v1.Condition {
	var out []v1.Condition
	for _, c := range rule.When {
		if http || !c.NeedsHTTP() {
			out = append(out, c)
		}
	}
	return out
}

// tcpPorts returns the workload's ports on which the proxy does not parse HTTP.
func tcpPorts(service *v1.ServiceSpec) []string {
	var out []string
	for _, port := range service.AllPorts() {
		if !port.Protocol.IsHTTP() {
			out = append(out, strconv.Itoa(port.PodPort()))
		}
	}
	return sorted.Unique(out)
}
