package generate

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/intent"
)

// An accessScope describes the calls that a rule applies to, apart from who calls. A call
// has to match every field. The zero scope matches every call.
type accessScope struct {
	users []string              // one of these request principals; if empty, no token is needed
	when  []*security.Condition // all of these conditions
	to    []*security.Rule_To   // one of these operations; if empty, any
	http  bool                  // it has conditions on HTTP requests
}

// allowedScopes returns the calls that a client may make, none if it may make no
// call.
func (p *servicePlan) allowedScopes(c *client, allow []accessPoint, out *output) []accessScope {
	if !p.set.RestrictsClient(p.set.Get(c.path)) {
		return []accessScope{{}}
	}
	var scopes []accessScope
	for _, ap := range allow {
		scopes = append(scopes, p.allowScopes(&ap, out)...)
	}
	return mergeScopes(scopes)
}

// deniedScopes returns the calls that a client may not make.
func (p *servicePlan) deniedScopes(deny []accessPoint, out *output) []accessScope {
	var scopes []accessScope
	for _, ap := range deny {
		scopes = append(scopes, p.denyScopes(&ap, out)...)
	}
	return mergeScopes(scopes)
}

// mergeScopes merges the scopes that have only operations into two: one with conditions
// on HTTP requests and one without. They stay apart because istiod drops a whole
// ALLOW rule from a TCP port when any part of it needs HTTP. If one of the scopes
// matches every call, it is the only result.
func mergeScopes(scopes []accessScope) []accessScope {
	var plain [2]accessScope // of HTTP, of any protocol
	plain[0].http = true
	var limited []accessScope
	for _, s := range scopes {
		switch {
		case len(s.users)+len(s.when) > 0:
			limited = append(limited, s)
		case len(s.to) == 0:
			return []accessScope{{}}
		case s.http:
			plain[0].to = append(plain[0].to, s.to...)
		default:
			plain[1].to = append(plain[1].to, s.to...)
		}
	}
	out := slices.DeleteFunc(plain[:], func(s accessScope) bool { return len(s.to) == 0 })
	return append(out, limited...)
}

// allowScopes returns the scopes of an ALLOW access point. A rule for a TCP port can't
// have conditions on HTTP requests. If the intent names a TCP port, methods and
// paths are left out there. End users and request conditions are never left out, so
// an access point that has them allows nothing on TCP ports.
func (p *servicePlan) allowScopes(ap *accessPoint, out *output) []accessScope {
	ports := p.workloadPorts(ap.spec)
	methods, paths := httpLimits(ap.spec)
	limited, needsHTTP := len(methods)+len(paths) > 0, ap.spec.NeedsHTTP()
	everyPort := len(ap.spec.Ports) == 0
	switch {
	case limited && !needsHTTP && len(ports.tcp) > 0:
		out.problem(ap.path, "methods and paths have no effect on TCP and TLS ports: every call is allowed on ports %s", strings.Join(ports.tcp, ", "))
	case limited && !needsHTTP && !p.spec.IsHTTP():
		out.problem(ap.path, "methods and paths don't exist in a TCP or TLS service, so this access point allows nothing: set the service's protocol to HTTP if it speaks that, or give ports, or only * for url and access")
	case needsHTTP && !p.spec.IsHTTP():
		out.problem(ap.path, "conditions on HTTP requests can't be checked in a TCP or TLS service, so this access point allows nothing: take them out of when")
	case needsHTTP && len(ports.tcp) > 0:
		out.problem(ap.path, "users and conditions on requests can't be checked on TCP and TLS ports: this access point allows nothing on ports %s", strings.Join(ports.tcp, ", "))
	case needsHTTP && everyPort && len(p.tcpPorts()) > 0:
		out.problem(ap.path, "users and conditions on requests can't be checked on TCP and TLS ports: this access point allows nothing on ports %s", strings.Join(p.tcpPorts(), ", "))
	}
	if !limited && !needsHTTP {
		return []accessScope{{when: authorizationConditions(ap.spec, true), to: authorizationOperations(nil, nil, append(ports.http, ports.tcp...), nil)}}
	}
	var scopes []accessScope
	if p.spec.IsHTTP() && (len(ports.http) > 0 || everyPort) {
		scopes = requestScopes(ap.spec, authorizationOperations(methods, paths, ports.http, nil))
	}
	if len(ports.tcp) > 0 && !needsHTTP {
		scopes = append(scopes, accessScope{when: authorizationConditions(ap.spec, true), to: authorizationOperations(nil, nil, ports.tcp, nil)})
	}
	return scopes
}

// denyScopes returns the scopes of a DENY access point. On a TCP port, Istio ignores the
// HTTP conditions of a DENY rule, and so denies every call. That is what this access
// point does on TCP ports that the intent names, and on a service with only TCP
// ports. On other TCP ports it has no effect.
func (p *servicePlan) denyScopes(ap *accessPoint, out *output) []accessScope {
	ports := p.workloadPorts(ap.spec)
	methods, paths := httpLimits(ap.spec)
	limited, needsHTTP := len(methods)+len(paths) > 0, ap.spec.NeedsHTTP()
	everyPort := len(ap.spec.Ports) == 0
	if !limited && !needsHTTP {
		return []accessScope{{when: authorizationConditions(ap.spec, true), to: authorizationOperations(nil, nil, append(ports.http, ports.tcp...), nil)}}
	}
	switch onTCP := len(ports.tcp) > 0 || !p.spec.IsHTTP(); {
	case onTCP && needsHTTP:
		out.problem(ap.path, "users and conditions on requests can't be checked on TCP and TLS ports: every call of the client is denied there")
	case onTCP:
		out.problem(ap.path, "methods and paths have no effect on TCP and TLS ports: every call is denied there")
	case needsHTTP && everyPort && len(p.tcpPorts()) > 0:
		out.problem(ap.path, "users and conditions on requests can't be checked on TCP and TLS ports: nothing is denied on ports %s. List them in ports to deny every call of the client there", strings.Join(p.tcpPorts(), ", "))
	}
	if everyPort && !p.spec.IsHTTP() {
		return []accessScope{{when: authorizationConditions(ap.spec, false)}}
	}
	var scopes []accessScope
	if everyPort {
		scopes = requestScopes(ap.spec, authorizationOperations(methods, paths, nil, p.tcpPorts()))
	} else if len(ports.http) > 0 {
		scopes = requestScopes(ap.spec, authorizationOperations(methods, paths, ports.http, nil))
	}
	if len(ports.tcp) > 0 {
		scopes = append(scopes, accessScope{when: authorizationConditions(ap.spec, false), to: authorizationOperations(nil, nil, ports.tcp, nil)})
	}
	return scopes
}

// requestScopes returns the scopes of an access point on HTTP ports: one for all users
// that a request principal identifies, and one for each other user, who has
// conditions of his own.
func requestScopes(ap *intent.AccessPointSpec, to []*security.Rule_To) []accessScope {
	base := accessScope{when: authorizationConditions(ap, true), to: to, http: true}
	if len(ap.Users) == 0 {
		return []accessScope{base}
	}
	var named []string
	var others []accessScope
	for _, u := range ap.Users {
		principals, when := userIdentity(&u, ap.Action)
		if len(when) == 0 {
			named = append(named, principals...)
			continue
		}
		one := base
		one.users, one.when = principals, slices.Concat(base.when, when)
		others = append(others, one)
	}
	if len(named) == 0 {
		return others
	}
	base.users = sortedUnique(named)
	return append([]accessScope{base}, others...)
}

// userIdentity returns what identifies a user's token: request principals, which are
// issuer/subject, and conditions on claims. Principals don't cover two cases. Istio
// splits a principal at its last slash, so a subject with a slash needs a condition.
// And issuer/* does not match a token without a subject. That is right for ALLOW,
// but would let such a token past a DENY.
func userIdentity(u *intent.User, action intent.Action) (principals []string, when []*security.Condition) {
	demand := func(claim string, values []string) {
		when = append(when, &security.Condition{Key: intent.ClaimKey(claim), Values: sortedUnique(values)})
	}
	slash := slices.ContainsFunc(u.Subjects, func(s string) bool { return strings.Contains(s, "/") })
	switch {
	case len(u.Subjects) > 0 && !slash:
		for _, s := range sortedUnique(u.Subjects) {
			principals = append(principals, u.Issuer+"/"+s)
		}
	case action == intent.Deny:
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

// authorizationConditions returns the conditions of an access point: all of them, or only those
// that don't need HTTP.
func authorizationConditions(ap *intent.AccessPointSpec, http bool) []*security.Condition {
	var out []*security.Condition
	for _, c := range ap.When {
		if http || !c.NeedsHTTP() {
			out = append(out, &security.Condition{Key: c.Key, Values: c.Values, NotValues: c.NotValues})
		}
	}
	return out
}

// authorizationOperations returns one operation with these limits, or none if there are no
// limits.
func authorizationOperations(methods, paths, ports, notPorts []string) []*security.Rule_To {
	if len(methods)+len(paths)+len(ports)+len(notPorts) == 0 {
		return nil
	}
	return []*security.Rule_To{{Operation: &security.Operation{
		Methods: methods, Paths: paths, Ports: sortedUnique(ports), NotPorts: notPorts,
	}}}
}

// httpLimits returns the methods and paths that an access point is limited to. Each list
// is empty if there is no limit. ALLOW applies to them exactly as they are written. DENY
// also applies to what servers usually treat as the same: HEAD with GET, and the other
// spellings of a path (see [deniedPatterns]).
func httpLimits(ap *intent.AccessPointSpec) (methods, paths []string) {
	if !slices.Contains(ap.Access, "*") {
		methods = ap.Access
		if ap.Action == intent.Deny && slices.Contains(methods, "GET") {
			methods = append(slices.Clone(methods), "HEAD")
		}
	}
	if !slices.Contains(ap.URL, "*") {
		for _, path := range ap.URL {
			if ap.Action == intent.Deny {
				paths = append(paths, deniedPatterns(path)...)
			} else {
				paths = append(paths, path)
			}
		}
	}
	return sortedUnique(methods), sortedUnique(paths)
}

// deniedPatterns returns Istio's patterns for a path that a DENY access point names. They
// include the path with a slash at its end, with parameters as in /admin;x=1, and
// everything below it, because servers often treat these as the same page. For what no
// pattern can express, there is a warning (see [servicePlan.warnOfOtherSpellings]).
func deniedPatterns(path string) []string {
	base := strings.TrimRight(path, "/")
	switch {
	case base == "":
		return []string{"/*"}
	case base == "*":
		return []string{path}
	case strings.HasPrefix(path, "*"):
		return []string{base, base + "/"}
	case strings.HasSuffix(path, "/*"):
		if below := strings.TrimSuffix(path, "/*"); below != "" {
			return []string{path, below + ";*"}
		}
		return []string{path}
	case strings.HasSuffix(path, "*"):
		return []string{path}
	case strings.Contains(path, "{**}"): // Istio takes no wildcard after it
		return []string{base}
	case strings.Contains(path, "{"):
		return []string{base, base + "/{**}"}
	}
	return []string{base, base + "/*", base + ";*"}
}

// isOpenEnded reports whether a call gets past a denied path, in spite of its
// [deniedPatterns], by adding something to the end.
func isOpenEnded(path string) bool {
	if strings.HasPrefix(path, "*") {
		return true
	}
	path = strings.TrimRight(path, "/")
	return strings.Contains(path, "{") && !strings.HasSuffix(path, "}")
}

// accessPointPorts are the workload's ports that an access point names, by whether the proxy
// parses HTTP on them.
type accessPointPorts struct{ http, tcp []string }

// workloadPorts returns the workload's ports for the ports of an access point. A port of
// the service stands for its target port, any other for itself. A port that the
// service does not have counts as HTTP if the service has an HTTP port.
func (p *servicePlan) workloadPorts(ap *intent.AccessPointSpec) accessPointPorts {
	var out accessPointPorts
	for _, number := range ap.Ports {
		target, http := number, p.spec.IsHTTP()
		for _, port := range p.ports {
			if port.TargetPort == number {
				http = port.Protocol.IsHTTP()
			}
		}
		for _, port := range p.ports {
			if port.Port == number {
				target, http = targetPort(port), port.Protocol.IsHTTP()
			}
		}
		if http {
			out.http = append(out.http, strconv.Itoa(target))
		} else {
			out.tcp = append(out.tcp, strconv.Itoa(target))
		}
	}
	return out
}

// tcpPorts returns the workload's ports on which the proxy does not parse HTTP.
func (p *servicePlan) tcpPorts() []string {
	var out []string
	for _, port := range p.ports {
		if !port.Protocol.IsHTTP() {
			out = append(out, strconv.Itoa(targetPort(port)))
		}
	}
	return sortedUnique(out)
}

func targetPort(p intent.ServicePort) int {
	if p.TargetPort != 0 {
		return p.TargetPort
	}
	return p.Port
}

// sortedUnique returns the elements of a list, each once, in order. It does not change the
// list.
func sortedUnique[S ~string](s []S) []S {
	if len(s) == 0 {
		return nil
	}
	return slices.Compact(slices.Sorted(slices.Values(s)))
}
