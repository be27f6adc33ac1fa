package intent

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A CallSet describes the calls that match all of its fields. An empty field matches every call. The values are
// patterns as in an AuthorizationPolicy: https://istio.io/latest/docs/reference/config/security/authorization-policy/#Rule.
type CallSet struct {
	Ports   []string // of the pods
	Methods []string
	Paths   []string
	Users   []string
	When    []v1.Condition
}

// Covers reports whether each call in inner is certain to be in one of the outer sets. It may return false for sets that
// do cover inner, for example if a path template covers a suffix.
func Covers(outer []CallSet, inner ...CallSet) bool {
	for _, set := range inner {
		candidates := slices.DeleteFunc(slices.Clone(outer), func(o CallSet) bool {
			return !coversAll(o.Ports, set.Ports, coversPattern) ||
				!coversAll(o.Users, set.Users, coversPattern) ||
				!impliesAll(set.When, o.When)
		})
		for _, method := range eachAlone(set.Methods) {
			for _, path := range eachAlone(set.Paths) {
				coversCall := func(o CallSet) bool {
					return coversAll(o.Methods, method, coversPattern) && coversAll(o.Paths, path, CoversPath)
				}
				if !slices.ContainsFunc(candidates, coversCall) {
					return false
				}
			}
		}
	}
	return true
}

// eachAlone splits patterns into lists with one element. An empty list matches everything, so it stays as it is.
func eachAlone(patterns []string) [][]string {
	if len(patterns) == 0 {
		return [][]string{nil}
	}
	return slices.Collect(slices.Chunk(patterns, 1))
}

// coversAll reports whether each inner pattern is covered by an outer pattern. An empty list matches everything.
func coversAll(outer, inner []string, covers func(outer, inner string) bool) bool {
	if len(outer) == 0 || len(inner) == 0 {
		return len(outer) == 0
	}
	return !slices.ContainsFunc(inner, func(i string) bool {
		return !slices.ContainsFunc(outer, func(o string) bool { return covers(o, i) })
	})
}

// impliesAll reports whether a call that meets all given conditions also meets the required conditions.
func impliesAll(given, required []v1.Condition) bool {
	return !slices.ContainsFunc(required, func(r v1.Condition) bool {
		covers := coversPattern
		if strings.HasSuffix(r.Key, ".ip") {
			covers = coversCIDR
		}
		return !slices.ContainsFunc(given, func(g v1.Condition) bool {
			excludesAsMuch := !slices.ContainsFunc(r.NotValues, func(value string) bool { return !slices.Contains(g.NotValues, value) })
			return g.Key == r.Key && excludesAsMuch && coversAll(r.Values, g.Values, covers)
		})
	})
}

// MayOverlap is false only if no call is in both sets. It compares only their methods and paths.
func (s CallSet) MayOverlap(other CallSet) bool {
	return mayMatchSame(s.Methods, other.Methods) && mayMatchSame(s.Paths, other.Paths)
}

// mayMatchSame reports whether a value may match both lists of patterns, judging by the text before their wildcards.
func mayMatchSame(a, b []string) bool {
	mayExtendTo := func(pattern, other string) bool {
		end := strings.IndexAny(pattern, "*{")
		return pattern == other || (end >= 0 && strings.HasPrefix(other, pattern[:end]))
	}
	return len(a) == 0 || len(b) == 0 || slices.ContainsFunc(a, func(x string) bool {
		return slices.ContainsFunc(b, func(y string) bool { return mayExtendTo(x, y) || mayExtendTo(y, x) })
	})
}

// coversPattern reports whether outer matches every value that inner matches. Either may have a * at one end.
func coversPattern(outer, inner string) bool {
	switch {
	case outer == inner, outer == "*":
		return true
	case strings.HasPrefix(outer, "*"):
		return !strings.HasSuffix(inner, "*") && strings.HasSuffix(inner, outer[1:])
	case strings.HasSuffix(outer, "*"):
		return strings.HasPrefix(inner, outer[:len(outer)-1])
	}
	return false
}

// plainSegment matches the path segments that a template's wildcards are certain to match.
var plainSegment = regexp.MustCompile(`^[\w.~-]+$`)

// CoversPath reports whether the path pattern outer is certain to match every path that the pattern inner matches.
func CoversPath(outer, inner string) bool {
	if outer == inner || !strings.Contains(outer, "{*") {
		return coversPattern(outer, inner)
	}
	isOneSegment := func(s string) bool { return s == "{*}" || plainSegment.MatchString(s) }
	head, tail, hasRest := strings.Cut(outer, "{**}")
	if hasRest {
		head += "{**}"
	}
	inner, hasTail := strings.CutSuffix(inner, tail)
	template := strings.Split(head, "/")
	return hasTail && slices.EqualFunc(template, strings.SplitN(inner, "/", len(template)), func(want, got string) bool {
		switch want {
		case "{*}":
			return isOneSegment(got)
		case "{**}":
			return !slices.ContainsFunc(strings.Split(got, "/"), func(s string) bool { return s != "{**}" && !isOneSegment(s) })
		}
		return want == got
	})
}

// CallsOf returns the calls to a service that rules match. service is read only if a rule lists ports.
func CallsOf(service *v1.ServiceSpec, rules ...*v1.ClientRuleSpec) (sets []CallSet) {
	for _, rule := range rules {
		ports := WorkloadPorts(service, rule)
		if len(ports.HTTP) > 0 || len(rule.Ports) == 0 {
			set := CallSet{Ports: ports.HTTP, When: rule.When}
			set.Methods, set.Paths = HTTPLimits(rule)
			sets = append(sets, set.forUsers(rule.Users)...)
		}

		// On a TCP port, methods and paths are ignored. A condition on requests voids an ALLOW rule, and is ignored in a DENY rule.
		if len(ports.TCP) > 0 && (rule.Action == v1.Deny || !rule.NeedsHTTP()) {
			sets = append(sets, CallSet{
				Ports: ports.TCP,
				When:  slices.DeleteFunc(slices.Clone(rule.When), func(c v1.Condition) bool { return c.NeedsHTTP() }),
			})
		}
	}
	return sets
}

// forUsers returns a copy of s for each of users, or s itself if there are none.
func (s CallSet) forUsers(users []v1.User) (sets []CallSet) {
	if len(users) == 0 {
		return []CallSet{s}
	}
	for _, u := range users {
		set := s
		set.When = append(slices.Clone(s.When), v1.Condition{Key: "issuer", Values: []string{u.Issuer}})
		for _, claim := range slices.Sorted(maps.Keys(u.Claims)) {
			set.When = append(set.When, v1.Condition{Key: "claims[" + claim + "]", Values: u.Claims[claim]})
		}
		for _, set.Users = range eachAlone(u.Subjects) {
			sets = append(sets, set)
		}
	}
	return sets
}

// HTTPLimits returns the methods and paths that a client rule is limited to. Each list
// is empty if there is no limit. ALLOW applies to them exactly as they are written. DENY
// also applies to requests that servers usually treat as the same: HEAD with GET, and the other
// spellings of a path (see [deniedPatterns]).
func HTTPLimits(rule *v1.ClientRuleSpec) (methods, paths []string) {
	if !slices.Contains(rule.Methods, "*") {
		methods = rule.Methods
		if rule.Action == v1.Deny && slices.Contains(methods, "GET") {
			methods = append(slices.Clone(methods), "HEAD")
		}
	}
	if !slices.Contains(rule.Paths, "*") {
		for _, path := range rule.Paths {
			if rule.Action == v1.Deny {
				paths = append(paths, deniedPatterns(path)...)
			} else {
				paths = append(paths, path)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(methods))), slices.Compact(slices.Sorted(slices.Values(paths)))
}

// deniedPatterns returns the Istio patterns for a path in a DENY rule. They also cover the path with a
// trailing slash, the path with parameters as in /admin;x=1, and everything below the path, because servers
// often treat these as the same page. Package lint warns about spellings that no pattern can express.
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
	case strings.Contains(path, "{**}"): // Istio allows no further wildcard after {**}
		return []string{base}
	case strings.Contains(path, "{"):
		return []string{base, base + "/{**}"}
	}
	return []string{base, base + "/*", base + ";*"}
}

// ClientRulePorts holds the workload ports that a client rule lists, split into HTTP and non-HTTP ports.
type ClientRulePorts struct{ HTTP, TCP []string }

// WorkloadPorts maps a client rule's ports to workload ports. A service port maps to its target port, and any
// other port maps to itself. A port that the service does not declare counts as HTTP if the service has any
// HTTP port.
func WorkloadPorts(service *v1.ServiceSpec, rule *v1.ClientRuleSpec) ClientRulePorts {
	var out ClientRulePorts
	if len(rule.Ports) == 0 {
		return out
	}
	ports := service.AllPorts()
	isHTTP := service.IsHTTP()
	for _, number := range rule.Ports {
		target := number
		http := isHTTP
		for _, port := range ports {
			if port.TargetPort == number {
				http = port.Protocol.IsHTTP()
			}
		}
		for _, port := range ports {
			if port.Port == number {
				target = port.PodPort()
				http = port.Protocol.IsHTTP()
			}
		}
		if http {
			out.HTTP = append(out.HTTP, strconv.Itoa(target))
		} else {
			out.TCP = append(out.TCP, strconv.Itoa(target))
		}
	}
	return out
}
