package lint

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// clientRuleWarnings finds client rules of a service that match nothing, match
// more or less than they seem to, or have no effect because of another client rule
// of the same client.
func clientRuleWarnings(st *state.State, service *intent.Object) []plan.Problem {
	w := &clientRuleWarner{state: st, service: service, spec: service.ServiceSpec()}
	for o := range st.List(intent.KindClient, service.Path) {
		if topology.HasEnded(st, o) { // the passing of time must not raise a warning
			continue
		}
		c := plan.NewClient(st, o)
		allow, deny := c.SplitByAction()
		if c.Spec.Access == v1.AccessAll {
			allow = nil
		}
		for _, rule := range c.ClientRules {
			if w.spec.Authorization == v1.AuthorizeOpen {
				w.warn(warning.RuleIgnored, rule.Path,
					"this rule has no effect, because the service's authorization is open and allows all callers")
				continue
			}
			if c.Spec.Access == v1.AccessAll && rule.Spec.Action == v1.Allow {
				w.warn(warning.RuleIgnored, rule.Path,
					"this rule has no effect, because the client has access: all; set access: listed on EMCO's paths, or move the rule to allow in the document")
				continue
			}
			w.warnings = append(w.warnings, plan.ClientRuleProblems(w.spec, rule)...)
			w.warnings = append(w.warnings, methodWarnings(rule.Path, rule.Spec.Methods)...)
			w.warnOfDottedClaims(&rule)
			if rule.Spec.Action == v1.Deny {
				w.warnOfMissingToken(&rule, allow)
				w.warnOfOtherSpellings(&rule)
			} else {
				w.warnOfEncodedPaths(&rule)
				w.warnOfMissingValues(&rule)
				w.warnOfOtherClientRules(&rule, allow, deny)
			}
		}
	}
	plan.SortProblems(w.warnings)
	return slices.Compact(w.warnings)
}

// outsideCallerWarnings warns of an exposed service whose ALLOW rules limit only its clients in the mesh.
// EMCO's own traffic controller applies them to all callers.
func outsideCallerWarnings(st *state.State, service *intent.Object) []plan.Problem {
	isPublic := service.ServiceSpec().IsExposed() && !topology.ListsAddresses(st, service)
	if !isPublic || !intent.RestrictsCallers(service) {
		return nil
	}
	for client := range st.List(intent.KindClient, service.Path) {
		if topology.HasAllowList(st, client) && topology.HasAllowClientRule(st, client.Path) {
			return []plan.Problem{plan.NewProblem(warning.OutsideCallersUnrestricted, service.Path,
				"the clients' allow rules don't restrict callers outside the mesh: "+
					"add a client with cidrs (0.0.0.0/0 and ::/0 for all addresses), and list the requests that those callers may make in its allow field; to admit none, set outsideCallers: cidrs")}
		}
	}
	return nil
}

// A clientRuleWarner collects the warnings about the client rules of one service.
type clientRuleWarner struct {
	state    *state.State
	service  *intent.Object
	spec     *v1.ServiceSpec
	warnings []plan.Problem
}

func (w *clientRuleWarner) warn(name warning.Name, p intent.Path, format string, args ...any) {
	w.warnings = append(w.warnings, plan.NewProblem(name, p, format, args...))
}

// dottedName matches a name such as realm_access.roles, but not a URL, which many issuers use as a claim's name.
var dottedName = regexp.MustCompile(`^[\w-]+(\.[\w-]+)+$`)

// warnOfDottedClaims warns about claims that seem to be nested. They are valid, because a claim's name may contain dots.
func (w *clientRuleWarner) warnOfDottedClaims(rule *plan.ClientRule) {
	var names []string
	for _, user := range rule.Spec.Users {
		names = slices.AppendSeq(names, maps.Keys(user.Claims))
	}
	for _, c := range rule.Spec.When {
		if name, isClaim := strings.CutPrefix(c.Key, "request.auth.claims["); isClaim {
			names = append(names, strings.TrimSuffix(name, "]"))
		}
	}

	for _, name := range names {
		if dottedName.MatchString(name) {
			nested := "[" + strings.ReplaceAll(name, ".", "][") + "]"
			w.warn(warning.ClaimNotNested, rule.Path,
				"%q matches only a top-level claim with a dot in its name: for a nested claim, write %q", name, nested)
		}
	}
}

// warnOfMissingValues warns about conditions that a call can satisfy by omitting the attribute.
func (w *clientRuleWarner) warnOfMissingValues(rule *plan.ClientRule) {
	for _, c := range rule.Spec.When {
		if c.NeedsHTTP() && len(c.Values) == 0 {
			w.warn(warning.AllowConditionOptional, rule.Path,
				"the condition on %s has only notValues, so calls that omit the attribute satisfy it: add \"*\" to values to require the attribute",
				c.Key)
		}
	}
}

// warnOfOtherClientRules warns if another client rule makes the ALLOW rule, or its users and
// conditions, ineffective.
func (w *clientRuleWarner) warnOfOtherClientRules(rule *plan.ClientRule, allow, deny []plan.ClientRule) {
	for _, d := range deny {
		if w.coversAccess(d.Spec, rule.Spec) {
			w.warn(warning.AllowRuleDenied, rule.Path, "every call that this rule allows is denied by %s", d.Path)
		}
	}
	if len(rule.Spec.Users)+len(rule.Spec.When) == 0 {
		return
	}
	for _, a := range allow {
		if len(a.Spec.Users)+len(a.Spec.When) == 0 && w.coversAccess(a.Spec, rule.Spec) {
			w.warn(warning.AllowConditionShadowed, rule.Path,
				"%s allows the same calls unconditionally, so this rule's users and conditions have no effect",
				a.Path)
		}
	}
}

// warnOfMissingToken warns if the users that the DENY rule lists can make the same calls by omitting
// their token.
func (w *clientRuleWarner) warnOfMissingToken(rule *plan.ClientRule, allow []plan.ClientRule) {
	if len(rule.Spec.Users) == 0 {
		return
	}
	if len(allow) == 0 {
		w.warn(warning.DenyBypassWithoutToken, rule.Path,
			"the denied users can make the same calls by omitting their token: add allow rules with users to the client")
		return
	}
	for _, a := range allow {
		if len(a.Spec.Users) == 0 && w.overlapsAccess(a.Spec, rule.Spec) {
			w.warn(warning.DenyBypassWithoutToken, rule.Path,
				"the denied users can make the calls that %s allows by omitting their token: add users to that rule too",
				a.Path)
		}
	}
}

// warnOfOtherSpellings warns about calls that bypass the DENY rule by spelling a path or value
// differently.
func (w *clientRuleWarner) warnOfOtherSpellings(rule *plan.ClientRule) {
	if !w.spec.HasSidecar() || !w.spec.IsHTTP() {
		return
	}
	for _, c := range rule.Spec.When {
		// "*" matches any value, so a different spelling can't bypass it.
		if c.NeedsHTTP() && len(c.Values) > 0 && !slices.Contains(c.Values, "*") {
			w.warn(warning.DenyBypassByValue, rule.Path,
				"calls that omit %s or use a different value are not denied: to deny everything except certain values, list them in notValues instead of values",
				c.Key)
		}
	}

	deniesAllPaths := len(rule.Spec.Paths) == 0 || slices.ContainsFunc(rule.Spec.Paths, func(path string) bool {
		return slices.Contains([]string{"*", "/", "/*", "/{**}"}, path)
	})
	if !deniesAllPaths && !w.isGRPCOnly() {
		w.warn(warning.DenyBypassByPath, rule.Path,
			"the app may serve a denied path under a spelling that is not denied, as Express does for /Admin and Tomcat for /;/admin: list the permitted paths in allow instead")
	}
}

// isGRPCOnly reports whether every HTTP port uses gRPC. gRPC servers accept only one spelling of a path.
func (w *clientRuleWarner) isGRPCOnly() bool {
	return !slices.ContainsFunc(w.spec.AllPorts(), func(port v1.ServicePort) bool {
		return port.Protocol.IsHTTP() && port.Protocol != "GRPC"
	})
}

// coversAccess reports whether rule a is certain to match every call that b matches.
func (w *clientRuleWarner) coversAccess(a, b *v1.ClientRuleSpec) bool {
	calls := intent.CallsOf(w.spec, b)
	return len(calls) > 0 && intent.Covers(intent.CallsOf(w.spec, a), calls...)
}

// overlapsAccess reports whether some call may match both client rules, apart from users and
// conditions.
func (w *clientRuleWarner) overlapsAccess(a, b *v1.ClientRuleSpec) bool {
	aMethods, aPaths := intent.HTTPLimits(a)
	bMethods, bPaths := intent.HTTPLimits(b)
	if !anyWithin(w.allPorts(a), w.allPorts(b), equal) || !anyWithin(aMethods, bMethods, equal) {
		return false
	}
	return anyWithin(aPaths, bPaths, pathWithin) || anyWithin(bPaths, aPaths, pathWithin)
}

// allPorts returns the workload ports that rule lists. An empty result means all ports.
func (w *clientRuleWarner) allPorts(rule *v1.ClientRuleSpec) []string {
	ports := intent.WorkloadPorts(w.spec, rule)
	return append(ports.HTTP, ports.TCP...)
}

// allWithin reports whether, for each element s of some, all has an element a for which in(s, a) is true. An
// empty list stands for everything.
func allWithin[T any](some, all []T, in func(a, b T) bool) bool {
	if len(all) == 0 {
		return true
	}
	outside := func(s T) bool {
		return !slices.ContainsFunc(all, func(a T) bool { return in(s, a) })
	}
	return len(some) > 0 && !slices.ContainsFunc(some, outside)
}

// anyWithin reports whether an element of a is within an element of b. An empty list
// stands for everything.
func anyWithin(a, b []string, in func(a, b string) bool) bool {
	if len(a) == 0 || len(b) == 0 {
		return true
	}
	return slices.ContainsFunc(a, func(s string) bool { return allWithin([]string{s}, b, in) })
}

func equal(a, b string) bool { return a == b }

func pathWithin(path, pattern string) bool { return intent.CoversPath(pattern, path) }
