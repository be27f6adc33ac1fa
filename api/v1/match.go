package v1

import (
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// StringMatch matches a string in one of three ways.
type StringMatch struct {
	// Matches a value that equals this string.
	Exact string `json:"exact,omitempty"`
	// Matches a value that starts with this string.
	Prefix string `json:"prefix,omitempty"`
	// Matches a value against this regular expression, in RE2 syntax. The expression must match the whole value.
	Regex string `json:"regex,omitempty"`
}

// Match is a set of conditions that a request must all meet.
type Match struct {
	// Matches the request path. Specify one of `exact`, `prefix` and `regex`.
	Path *StringMatch `json:"path,omitempty"`
	// Matches request headers, keyed by header name. All listed headers must match.
	Headers map[string]StringMatch `json:"headers,omitempty"`
	// Matches query parameters, keyed by parameter name. All listed parameters must match.
	QueryParams map[string]StringMatch `json:"queryParams,omitempty"`
	// Matches any of these HTTP methods. If omitted, all methods match.
	Methods []string `json:"methods,omitempty"`
	// Matches calls from any of these clients of the service, by name. Clients are identified by namespace and pod
	// labels, so callers outside the mesh never match.
	Clients []string `json:"clients,omitempty"`
}

// Validate adds the violations in m to v.
func (m *Match) Validate(v *field.Violations) {
	if m.Path == nil && len(m.Headers)+len(m.QueryParams)+len(m.Methods)+len(m.Clients) == 0 {
		v.Add("has no conditions: omit match to match every call")
	}
	if p := m.Path; p != nil {
		at := v.In("path")
		p.Validate(at)
		for _, f := range []struct{ field, value string }{{"exact", p.Exact}, {"prefix", p.Prefix}} {
			if f.value != "" {
				at.In(f.field).Check(field.CheckPath(f.value))
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Headers)) {
		at := v.In("headers").In(name)
		at.Check(field.CheckToken(name))
		m.Headers[name].Validate(at)
	}
	for _, name := range slices.Sorted(maps.Keys(m.QueryParams)) {
		at := v.In("queryParams").In(name)
		if name == "" {
			at.Add("the query parameter name must not be empty")
		}
		m.QueryParams[name].Validate(at)
	}
	for i, method := range m.Methods {
		v.In("methods").At(i).Check(checkMethod(method))
	}
	for i, name := range m.Clients {
		v.In("clients").At(i).Check(field.CheckName(name))
	}
}

// Validate adds the violations in m to v.
func (m StringMatch) Validate(v *field.Violations) {
	set := 0
	for _, s := range []string{m.Exact, m.Prefix, m.Regex} {
		if s != "" {
			set++
		}
	}
	if set != 1 {
		v.Add("specify exactly one of exact, prefix, regex")
	}
	for _, f := range []struct{ field, value string }{{"exact", m.Exact}, {"prefix", m.Prefix}} {
		v.In(f.field).Check(field.CheckText(f.value))
	}
	v.In("regex").Check(field.CheckRegexp(m.Regex))
}

// maxMethodLength limits the size of the regular expression that matches a list of methods.
const maxMethodLength = 32

func checkMethod(s string) string {
	if s == "*" {
		return "omit methods to match every method"
	}
	if len(s) > maxMethodLength {
		return fmt.Sprintf("must be at most %d characters, but has %d", maxMethodLength, len(s))
	}
	return field.CheckToken(s)
}
