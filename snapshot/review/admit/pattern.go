package admit

import (
	"regexp"
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A Truth is a three-valued result of whether a condition holds for a call. The conjunction of two truths is
// their minimum.
type Truth int

// MatchesPattern reports whether text matches an Istio string pattern: an exact value, or a value with a
// leading or trailing *.
func MatchesPattern(pattern, text string) bool {
	if end, ok := strings.CutPrefix(pattern, "*"); ok {
		return text != "" && strings.HasSuffix(text, end)
	}
	if beginning, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(text, beginning)
	}
	return text == pattern
}

const (
	Never Truth = iota
	Maybe
	Always
)

// TruthOf returns Always or Never.
func TruthOf(holds bool) Truth {
	if holds {
		return Always
	}
	return Never
}

// MatchAttribute reports whether value matches at least one of patterns, if there are any, and none of
// notPatterns. An empty value is unknown.
func MatchAttribute(value string, patterns, notPatterns []string, matches func(pattern, value string) bool) Truth {
	switch {
	case len(patterns)+len(notPatterns) == 0:
		return Always
	case value == "":
		return Maybe
	}
	return TruthOf(matchesValue(value, patterns, notPatterns, matches))
}

// matchesValue is like [MatchAttribute] for a known value.
func matchesValue(value string, patterns, notPatterns []string, matches func(pattern, value string) bool) bool {
	isMatch := func(pattern string) bool { return matches(pattern, value) }
	isIncluded := len(patterns) == 0 || slices.ContainsFunc(patterns, isMatch)
	return isIncluded && !slices.ContainsFunc(notPatterns, isMatch)
}

// templateOperators replaces the operators in a regexp-quoted path template with the character classes that
// Envoy uses for them.
var templateOperators = strings.NewReplacer(`\{\*\*\}`, `[\w.~%!$&'()+,;:@=*/-]*`, `\{\*\}`, `[\w.~%!$&'()+,;:@=*-]+`)

// matchesPath is like [MatchesPattern], but also supports templates with {*} and {**}.
func matchesPath(pattern, path string) bool {
	if !strings.Contains(pattern, "{*") {
		return MatchesPattern(pattern, path)
	}
	return matchesRegexp(templateOperators.Replace(regexp.QuoteMeta(pattern)), path)
}

func matchesRegexp(expression, text string) bool {
	isMatch, _ := regexp.MatchString("^(?:"+expression+")$", text) // it was validated when it was written
	return isMatch
}

// MatchesString reports whether text meets a condition of a route.
func MatchesString(m v1.StringMatch, text string) bool {
	switch {
	case m.Exact != "":
		return text == m.Exact
	case m.Regex != "":
		return matchesRegexp(m.Regex, text)
	}
	return strings.HasPrefix(text, m.Prefix)
}
