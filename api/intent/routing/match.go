// Package routing defines the parts of a route and a service's traffic policy.
package routing

import (
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// StringMatch matches a string in one of three ways.
type StringMatch struct {
	Exact  string `json:"exact,omitempty"`
	Prefix string `json:"prefix,omitempty"`
	Regex  string `json:"regex,omitempty"` // RE2
}

// Match is a set of conditions that a request must all meet.
type Match struct {
	Path        *StringMatch           `json:"path,omitempty"`
	Headers     map[string]StringMatch `json:"headers,omitempty"`
	QueryParams map[string]StringMatch `json:"queryParams,omitempty"`
	Methods     []string               `json:"methods,omitempty"`
	Clients     []string               `json:"clients,omitempty"` // names of the service's clients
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
