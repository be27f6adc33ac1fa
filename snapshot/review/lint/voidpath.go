package lint

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

var (
	// foreignPattern matches the path parameters of web frameworks, such as /:id and /<id>, and the parts of regular
	// expressions that are unlikely in a real path.
	foreignPattern = regexp.MustCompile(`/:\w|/\.\*|\.\+|[<[\\|]|\$$`)
	nonASCII       = regexp.MustCompile(`[^[:ascii:]]+`)

	// unnormalized matches what a service's proxy removes or decodes before it checks a rule: repeated slashes, dot segments,
	// and escapes of letters, digits and -._~. It refuses an encoded slash or backslash.
	unnormalized = regexp.MustCompile(`(?i)//|/\.\.?(/|$)|%(2[d-f]|3\d|[46][1-9a-f]|[57][0-9a]|5[cf]|7e)`)
)

// voidRules finds the client rules, and the paths in them, that no request can match.
func voidRules(st *state.State, service *intent.Object) (out []fault) {
	spec := service.ServiceSpec()
	isOpen := spec.Authorization == v1.AuthorizeOpen // no rule applies, but a stored one must not keep the service open
	for o := range st.List(intent.KindClientRule, service.Path) {
		rule := o.ClientRuleSpec()
		if rule.Action == v1.Allow && !topology.HasAllowList(st, st.Get(o.Path.Parent())) {
			continue
		}
		for _, path := range rule.Paths {
			if problem, isVoid := checkRulePath(o.Path, path); isVoid {
				subject := o.Path.Parent().Name() + " " + string(rule.Action) + " " + path
				out = append(out, fault{Problem: problem, subject: subject, isExcused: isOpen, isGuess: mayMeanDotFiles(path)})
			}
		}
		if spec.IsHTTP() || !spec.HasSidecar() {
			continue
		}
		for _, problem := range plan.ClientRuleProblems(spec, plan.ClientRule{Path: o.Path, Spec: rule}) {
			if problem.Name == warning.AllowRuleEmpty {
				calls := intent.CallsOf(spec, rule)
				out = append(out, fault{Problem: problem, subject: o.Path.Parent().Name(), calls: calls, isExcused: isOpen})
			}
		}
	}
	return out
}

// voidRoutes finds the paths in routes that no request can match.
func voidRoutes(st *state.State, service *intent.Object) (out []fault) {
	for route := range topology.RoutingRules(st, service.Path) {
		for _, m := range route.RouteSpec().Match {
			if m.Path == nil {
				continue
			}
			path := m.Path.Exact + m.Path.Prefix // one of them is ""
			if problem, isVoid := checkLiteralPath(route.Path, path, "use regex"); isVoid {
				out = append(out, fault{Problem: problem, subject: path})
			}
		}
	}
	return out
}

// mayMeanDotFiles reports whether a rule's path only looks like a regular expression. As a prefix, /.* matches /.env and /.git.
func mayMeanDotFiles(path string) bool {
	directory, hasSuffix := strings.CutSuffix(path, "/.*")
	_, isVoid := checkRulePath("", directory)
	return hasSuffix && !isVoid
}

func checkRulePath(rule intent.Path, path string) (_ plan.Problem, isVoid bool) {
	if found := unnormalized.FindString(path); found != "" {
		return plan.NewProblem(warning.ValueNeverMatches, rule,
			"the path %s never matches, because the proxy normalizes or refuses %q first: write the path that the app receives",
			path, found), true
	}
	return checkLiteralPath(rule, path, field.PathWildcardAdvice)
}

// checkLiteralPath checks a path in a rule or route. remedy says how to write a pattern there.
func checkLiteralPath(about intent.Path, path, remedy string) (_ plan.Problem, isVoid bool) {
	switch {
	case foreignPattern.MatchString(path):
		return plan.NewProblem(warning.PathPatternUnsupported, about,
			"parameters and regular expressions are matched literally in the path %s: %s", path, remedy), true
	case nonASCII.MatchString(path):
		return plan.NewProblem(warning.ValueNeverMatches, about,
			"the path %s never matches, because requests have it percent-encoded: write %s",
			path, nonASCII.ReplaceAllStringFunc(path, url.PathEscape)), true
	}
	return plan.Problem{}, false
}

// OnlyDeniesNothing reports whether the changes within groups only add deny rules, or paths or ports in such rules, that no request can
// match. Such a write looks like a revocation, but revokes nothing.
func OnlyDeniesNothing(d *diff.Diff) bool {
	for _, c := range d.Changes {
		if c.Path.Group() == "" {
			continue
		}
		if c.Path.Kind() != intent.KindClientRule || c.New == nil || c.New.ClientRuleSpec().Action != v1.Deny {
			return false
		}
		after := withoutVoidValues(d.New, c.New)
		if len(after.Paths) > 0 && (c.Old == nil || !intent.IsSameEncoded(withoutVoidValues(d.Old, c.Old), after)) {
			return false
		}
	}
	return true
}

// withoutVoidValues returns a deny rule without the paths and ports that no request can match. It has no paths if it matches nothing.
func withoutVoidValues(st *state.State, rule *intent.Object) v1.ClientRuleSpec {
	routes := rewritingRoutes(st, st.Get(rule.Path.Service()))
	spec := *rule.ClientRuleSpec()
	spec.Paths = slices.DeleteFunc(slices.Clone(spec.Paths), func(path string) bool {
		_, isVoid := checkRulePath(rule.Path, path)
		_, route := findVoidRewrite(st, routes, rule, path)
		return (isVoid && !mayMeanDotFiles(path)) || route != ""
	})

	spec.Ports = slices.DeleteFunc(slices.Clone(spec.Ports), func(port int) bool { return !mayCallPort(st, rule.Path.Parent(), port) })
	if len(spec.Ports) == 0 && len(rule.ClientRuleSpec().Ports) > 0 {
		spec.Paths = nil
	}
	return spec
}
