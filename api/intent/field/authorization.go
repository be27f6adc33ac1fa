package field

import (
	"fmt"
	"slices"
	"strings"
)

// methods are those that RFC 9110 and RFC 5789 define, and all of them.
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

// CheckAccess checks a full method name, or * for all methods. Istio would read
// a longer text with a * at either end as a pattern.
func CheckAccess(m string) string {
	if m != "*" && strings.Contains(m, "*") {
		return fmt.Sprintf("%q must be a method in full, or * for all", Clip(m))
	}
	return CheckToken(m)
}

// conditionKeys are Istio's condition keys that every supported release knows.
// Newer ones (source.serviceAccount, source.trustDomain) are missing: an istiod
// that does not know a key ignores the whole rule, so a DENY rule would have no
// effect.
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
		if ok && filter != "" && isBracketed("["+member) && strings.Count(member, "[") == 0 {
			return ""
		}
	}
	return fmt.Sprintf("%q is not one of %s", Clip(key), strings.Join(conditionKeys, ", "))
}

// isBracketed reports whether s is one or more names in brackets, such as [a]
// or [a][b], which is a claim within a claim.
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

// CheckClaimName checks the name of a claim. A claim within others has all
// their names in brackets: [realm_access][roles].
func CheckClaimName(name string) string {
	switch {
	case name == "":
		return "a claim needs a name"
	case strings.ContainsAny(name, "[]") && !isBracketed(name):
		return fmt.Sprintf("%q must be a name without brackets, or each name in brackets as in [realm_access][roles]", Clip(name))
	}
	return ""
}

// CheckIdentity checks an issuer or subject. Istio would read a * at either end
// as a pattern, which matches other users too.
func CheckIdentity(s string) string {
	switch {
	case s == "":
		return "must not be empty"
	case strings.HasPrefix(s, "*") || strings.HasSuffix(s, "*"):
		return fmt.Sprintf("%q must not start or end with *: name it in full, and leave subjects out for every user of an issuer", Clip(s))
	}
	return ""
}

// CheckAuthorizationPath is a path as Istio's AuthorizationPolicy takes it:
// exact, with a * at one end, or a template with {*} and {**}.
func CheckAuthorizationPath(p string) string {
	switch {
	case p == "":
		return "must not be empty"
	case p == "*":
		return ""
	case !strings.HasPrefix(p, "/") && !strings.HasPrefix(p, "*"):
		return fmt.Sprintf("%q must start with / or *", Clip(p))
	case strings.ContainsAny(p, " ?#") || CheckText(p) != "":
		return fmt.Sprintf("%q must be a path: no space, control character, query or fragment", Clip(p))
	}
	if strings.ContainsAny(p, "{}") {
		return checkPathTemplate(p)
	}
	middle := strings.TrimSuffix(strings.TrimPrefix(p, "*"), "*")
	switch {
	case strings.Contains(middle, "*"):
		return fmt.Sprintf("%q: a * may stand at the start or the end only; use {*} for one segment", Clip(p))
	case strings.HasPrefix(p, "*") && strings.HasSuffix(p, "*"):
		return fmt.Sprintf("%q: a * may stand at the start or at the end, not at both", Clip(p))
	}
	return ""
}

// maxPathTemplate is Envoy's limit of 256 characters, less room for the wildcard that a DENY rule appends.
const maxPathTemplate = 250

func checkPathTemplate(p string) string {
	if len(p) > maxPathTemplate {
		return fmt.Sprintf("a path with {*} or {**} must be at most %d characters, has %d", maxPathTemplate, len(p))
	}
	if strings.Contains(p, "//") { // Envoy would crash
		return fmt.Sprintf("%q: a path with {*} or {**} must not contain //", Clip(p))
	}

	rest := false
	for segment := range strings.SplitSeq(strings.TrimPrefix(p, "/"), "/") {
		switch {
		case segment == "{*}" || segment == "{**}":
			if rest {
				return fmt.Sprintf("%q: nothing with a wildcard may follow {**}", Clip(p))
			}
			rest = segment == "{**}"
		case strings.ContainsAny(segment, "{}*"):
			return fmt.Sprintf("%q: {*} and {**} must be whole segments", Clip(p))
		}
	}
	return ""
}
