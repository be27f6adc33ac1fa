package field

import (
	"fmt"
	"slices"
	"strings"
)

// methods contains the HTTP methods defined by RFC 9110 and RFC 5789, and the wildcard "*".
var methods = map[string]bool{
	"GET": true, "HEAD": true, "POST": true, "PUT": true, "PATCH": true,
	"DELETE": true, "CONNECT": true, "OPTIONS": true, "TRACE": true, "*": true,
}

// UpperMethods converts the standard HTTP methods to upper case. Other methods
// keep their spelling, because methods are case-sensitive.
func UpperMethods(list []string) {
	for i, m := range list {
		if up := strings.ToUpper(m); methods[up] {
			list[i] = up
		}
	}
}

// CheckAccess checks that m is a full method name, or * for all methods. Istio would treat any other value that
// starts or ends with * as a pattern.
func CheckAccess(m string) string {
	if m != "*" && strings.Contains(m, "*") {
		return fmt.Sprintf("%q must be a full method name, or * for all methods", Clip(m))
	}
	return CheckToken(m)
}

// conditionKeys are the condition keys that every supported Istio release recognizes. Newer keys
// (source.serviceAccount, source.trustDomain) are excluded: istiod ignores a whole rule if it contains an
// unknown key, so a DENY rule would have no effect.
var conditionKeys = []string{
	"request.headers[NAME]", "request.auth.principal", "request.auth.audiences", "request.auth.presenter", "request.auth.claims[NAME]",
	"source.ip", "remote.ip", "source.namespace", "source.principal", "destination.ip", "destination.port",
	"connection.sni", "experimental.envoy.filters.FILTER[KEY]",
}

// CheckConditionKey checks the key of a condition. It is stricter than Istio's
// validation, which accepts keys that istiod can't use, such as
// request.headersX[a].
func CheckConditionKey(key string) string {
	if key == "" {
		return "must not be empty"
	}
	if !strings.HasSuffix(key, "]") && slices.Contains(conditionKeys, key) {
		return ""
	}
	if name, ok := strings.CutPrefix(key, "request.headers"); ok {
		name = strings.TrimSuffix(strings.TrimPrefix(name, "["), "]")
		if key == "request.headers["+name+"]" && CheckToken(strings.TrimPrefix(name, ":")) == "" {
			return ""
		}
	}
	if name, ok := strings.CutPrefix(key, "request.auth.claims"); ok && isBracketed(name) {
		return ""
	}
	if name, ok := strings.CutPrefix(key, "experimental.envoy.filters."); ok {
		filter, member, ok := strings.Cut(name, "[")
		hasOneMember := isBracketed("["+member) && strings.Count(member, "[") == 0
		if ok && filter != "" && hasOneMember {
			return ""
		}
	}
	return fmt.Sprintf("%q is not one of %s", Clip(key), strings.Join(conditionKeys, ", "))
}

// isBracketed reports whether s is one or more names in brackets, such as [a], or [a][b] for a nested claim.
func isBracketed(s string) bool {
	inner, ok := strings.CutPrefix(s, "[")
	if !ok || !strings.HasSuffix(inner, "]") {
		return false
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(inner, "]"), "][") {
		if name == "" || strings.ContainsAny(name, "[]") {
			return false
		}
	}
	return true
}

// CheckClaimName checks a claim name. A nested claim is written with each name in brackets, as in
// [realm_access][roles].
func CheckClaimName(name string) string {
	switch {
	case name == "":
		return "the claim name must not be empty"
	case strings.ContainsAny(name, "[]") && !isBracketed(name):
		return fmt.Sprintf("%q must be a name without brackets, or have each name in brackets, as in [realm_access][roles]", Clip(name))
	}
	return ""
}

// CheckIdentity checks an issuer or subject. It rejects a leading or trailing *, which Istio would treat as a
// pattern that also matches other users.
func CheckIdentity(s string) string {
	switch {
	case s == "":
		return "must not be empty"
	case strings.HasPrefix(s, "*") || strings.HasSuffix(s, "*"):
		return fmt.Sprintf("%q must not start or end with *: specify the full value, or omit subjects to match every user of an issuer",
			Clip(s))
	}
	return ""
}

// PathWildcardAdvice says how to match a path that contains an ID. Without the quotes, braces are invalid in a YAML list
// such as allow: [...].
const PathWildcardAdvice = `use * at the end, or {*} for one segment in a quoted rule, such as "GET /items/{*}"`

// CheckAuthorizationPath checks that p is a valid path for Istio's AuthorizationPolicy: an exact path, a path
// with a * at one end, or a template with {*} and {**}.
func CheckAuthorizationPath(p string) string {
	switch {
	case p == "":
		return "must not be empty"
	case p == "*":
		return ""
	case !strings.HasPrefix(p, "/") && !strings.HasPrefix(p, "*"):
		return fmt.Sprintf("%q must start with / or *", Clip(p))
	case strings.ContainsAny(p, " ?#") || CheckText(p) != "":
		return fmt.Sprintf("%q must be a path without spaces, control characters, a query or a fragment", Clip(p))
	}
	if strings.ContainsAny(p, "{}") {
		return checkPathTemplate(p)
	}
	middle := strings.TrimSuffix(strings.TrimPrefix(p, "*"), "*")
	switch {
	case strings.Contains(middle, "*"):
		return fmt.Sprintf("%q: * is allowed only at the start or the end; %s", Clip(p), PathWildcardAdvice)
	case strings.HasPrefix(p, "*") && strings.HasSuffix(p, "*"):
		return fmt.Sprintf("%q: * is allowed at the start or the end, but not both", Clip(p))
	}
	return ""
}

// maxPathTemplate is Envoy's limit of 256 characters, minus room for the wildcard that a DENY rule appends.
const maxPathTemplate = 250

func checkPathTemplate(p string) string {
	if len(p) > maxPathTemplate {
		return fmt.Sprintf("a path with {*} or {**} must be at most %d characters, but has %d", maxPathTemplate, len(p))
	}
	if strings.Contains(p, "//") { // Envoy would crash
		return fmt.Sprintf("%q: a path with {*} or {**} must not contain //", Clip(p))
	}

	rest := false
	for segment := range strings.SplitSeq(strings.TrimPrefix(p, "/"), "/") {
		switch {
		case segment == "{*}" || segment == "{**}":
			if rest {
				return fmt.Sprintf("%q: {**} must be the last wildcard", Clip(p))
			}
			rest = segment == "{**}"
		case strings.ContainsAny(segment, "{}*"):
			return fmt.Sprintf("%q: {*} and {**} must be whole segments; %s", Clip(p), PathWildcardAdvice)
		}
	}
	return ""
}
