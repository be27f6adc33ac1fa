package admit

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
)

// MayHaveCommonCaller is false only if two AuthorizationPolicies apply to different service accounts.
func MayHaveCommonCaller(a, b Object) bool {
	first, second := accountsOf(a), accountsOf(b)
	return first == nil || second == nil || first.HasAny(second.UnsortedList()...)
}

// accountsOf returns the only service accounts that an AuthorizationPolicy can match, or nil if it may match others.
func accountsOf(o Object) sets.Set[string] {
	accounts := sets.New[string]()
	for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
		if len(rule.GetFrom()) != 1 || len(rule.GetFrom()[0].GetSource().GetPrincipals()) == 0 {
			return nil
		}
		for _, principal := range rule.GetFrom()[0].GetSource().GetPrincipals() {
			_, account, isComplete := strings.Cut(principal, "/ns/")
			if !isComplete || strings.HasSuffix(account, "*") {
				return nil
			}
			accounts.Insert(account)
		}
	}
	return accounts
}

// MatchesAll reports whether policy o matches all requests that policy other matches. Callers are
// ignored, because they change with the client's placement.
func MatchesAll(o, other Object, ports []int) bool {
	return !slices.ContainsFunc(ports, func(port int) bool { return !intent.Covers(RequestsOf(o, port), RequestsOf(other, port)...) })
}

// RequestsOf returns the requests to a port that an AuthorizationPolicy matches for any caller.
func RequestsOf(o Object, port int) (out []intent.CallSet) {
	e := Evaluation{Port: port}
	for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
		rule = proto.CloneOf(rule)
		for _, from := range rule.GetFrom() {
			from.Source = &security.Source{RequestPrincipals: from.GetSource().GetRequestPrincipals()}
		}
		rule.When = slices.DeleteFunc(rule.When, func(c *security.Condition) bool { return isAboutCaller(c.GetKey()) })
		for _, requests := range e.rule(o, rule) {
			out = append(out, callSetOf(&requests))
		}
	}
	return out
}

// isAboutCaller reports whether a condition on key identifies the caller rather than describing the request.
func isAboutCaller(key string) bool {
	return strings.HasPrefix(key, "source.") || key == "remote.ip" || key == "connection.sni"
}
