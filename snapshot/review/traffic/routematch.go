package traffic

import (
	"regexp"
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// MatchesString reports whether text meets a condition of a route.
func MatchesString(m v1.StringMatch, text string) bool {
	switch {
	case m.Exact != "":
		return text == m.Exact
	case m.Regex != "":
		isMatch, _ := regexp.MatchString("^(?:"+m.Regex+")$", text) // it was validated when it was written
		return isMatch
	}
	return strings.HasPrefix(text, m.Prefix)
}

// MatchMethod reports whether a method, which is "" if it is unknown, meets a condition of a route.
func MatchMethod(m *plan.RouteMatch, method string) admit.Truth {
	if method == "" && len(m.Methods) > 0 {
		return admit.Maybe
	}
	return admit.TruthOf(len(m.Methods) == 0 || slices.ContainsFunc(m.Methods, func(pattern string) bool {
		return admit.MatchesPattern(pattern, method)
	}))
}
