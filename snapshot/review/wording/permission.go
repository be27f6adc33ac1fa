package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// auditWords describes the calls that a would refuse, appending suffix to each phrase. a may be nil.
func auditWords(a *response.Audit, suffix string) (out []string) {
	if a == nil {
		return nil
	}
	describe := func(all []response.Permission) string {
		var words []string
		for _, p := range all {
			words = append(words, cmp.Or(describeCalls(&p), "calls")+describeConditions(" where ", p.When))
		}
		return strings.Join(words, " and ")
	}
	switch {
	case len(a.Allow) == 0:
		out = append(out, "the audit would refuse all calls"+suffix)
	case !admit.AllowsEverything(a.Allow):
		out = append(out, "the audit would refuse all calls except "+describe(a.Allow)+suffix)
	}
	if len(a.Deny) > 0 {
		out = append(out, "the audit would refuse "+describe(a.Deny)+suffix)
	}
	return out
}

// DescribeRouteMatch says which calls a routing rule matches, such as "GET /beta* with header x-beta yes".
func DescribeRouteMatch(m plan.RouteMatch) string {
	words := []string{}
	if len(m.Methods) > 0 {
		words = append(words, JoinOr(m.Methods))
	}
	if path := describeString(m.Path); path != "" {
		words = append(words, path)
	}
	for _, key := range sorted.Keys(m.SourceLabels) {
		words = append(words, "from pods with "+key+"="+m.SourceLabels[key])
	}
	var conditions []string
	for _, name := range sorted.Keys(m.Headers) {
		conditions = append(conditions, strings.TrimSpace("header "+name+" "+describeString(m.Headers[name])))
	}
	for _, name := range sorted.Keys(m.QueryParams) {
		conditions = append(conditions, strings.TrimSpace("parameter "+name+" "+describeString(m.QueryParams[name])))
	}
	if len(conditions) > 0 {
		words = append(words, "with "+strings.Join(conditions, " and "))
	}
	return strings.Join(words, " ")
}

// DescribeMatch describes the calls that m matches, such as "GET /beta* with header x-beta yes". It takes the
// match as written in a route.
func DescribeMatch(m v1.Match) string {
	planned := plan.RouteMatch{Methods: m.Methods, Headers: m.Headers, QueryParams: m.QueryParams}
	if m.Path != nil {
		planned.Path = *m.Path
	}
	if len(m.Clients) > 0 {
		return strings.TrimSpace(DescribeRouteMatch(planned) + " from " + JoinOr(m.Clients))
	}
	return DescribeRouteMatch(planned)
}

func describeString(m v1.StringMatch) string {
	switch {
	case m.Exact != "":
		return m.Exact
	case m.Prefix != "":
		return m.Prefix + "*"
	}
	return m.Regex
}

// DescribeRules returns a phrase for each rule of a, such as "deny DELETE" or "GET /items". The deny rules come first, because
// they take precedence. It omits a rule that allows all calls, and the allow rules that a deny rule voids.
func DescribeRules(a *response.Access) (phrases []string) {
	if !admit.AllowsAny(a) {
		return nil
	}
	for _, denied := range a.Deny {
		phrases = append(phrases, "deny "+DescribePermission(&denied))
	}
	for _, allowed := range a.Allow {
		isVoid := slices.ContainsFunc(a.Deny, func(denied response.Permission) bool { return admit.Includes(&denied, &allowed) })
		if !isVoid && !admit.IsEverything(&allowed) {
			phrases = append(phrases, DescribePermission(&allowed))
		}
	}
	return phrases
}

// DescribePermission describes the calls, such as "GET /items or /items/*". It returns "" for all calls.
func DescribePermission(p *response.Permission) string {
	return strings.TrimSpace(describeCalls(p) + describeConditions(" if ", p.When))
}

// DescribeVerdict says that calls are "allowed" or "denied", such as "DELETE is denied".
func DescribeVerdict(p *response.Permission, verdict string) string {
	subject := describeCalls(p)
	switch {
	case admit.IsEverything(p):
		subject = "all calls are"
	case len(p.Methods) > 0:
		subject += " is"
	case len(p.Paths) > 0:
		subject = "calls to " + subject + " are"
	default:
		subject = strings.TrimSpace("calls "+subject) + " are"
	}
	return subject + " " + verdict + describeConditions(" if ", p.When)
}

// describeCalls lists the methods, paths and users of a permission.
func describeCalls(p *response.Permission) string {
	var words []string
	if len(p.Methods) > 0 {
		words = append(words, JoinOr(p.Methods))
	}
	if len(p.Paths) > 0 {
		// A path with parameters, as in /admin;x=1, is another spelling of the path itself.
		paths := slices.DeleteFunc(slices.Clone(p.Paths), func(path string) bool { return strings.HasSuffix(path, ";*") })
		words = append(words, JoinOr(paths))
	}
	if len(p.Users) > 0 {
		words = append(words, "with a token for "+JoinOr(p.Users))
	}
	return strings.Join(words, " ")
}

func describeConditions(conjunction string, when []v1.Condition) string {
	text := ""
	for _, c := range when {
		text += conjunction + describeCondition(c)
		conjunction = " and "
	}
	return text
}

func describeCondition(c v1.Condition) string {
	var words []string
	if len(c.Values) > 0 {
		words = append(words, "is "+JoinOr(c.Values))
	}
	if len(c.NotValues) > 0 {
		words = append(words, "is not "+JoinOr(c.NotValues))
	}
	return c.Key + " " + strings.Join(words, " and ")
}
