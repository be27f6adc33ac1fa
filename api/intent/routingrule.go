package intent

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// RoutingRuleSpec describes a route: how clients' calls to a service are routed.
type RoutingRuleSpec struct {
	Priority int               `json:"priority,omitempty"`
	Match    []routing.Match   `json:"match,omitempty" max:"32"`
	Split    []routing.Split   `json:"split,omitempty" max:"100"`
	Timeout  string            `json:"timeout,omitempty"`
	Retries  *routing.Retries  `json:"retries,omitempty"`
	Fault    *routing.Fault    `json:"fault,omitempty"`
	Mirror   *routing.Mirror   `json:"mirror,omitempty"`
	Rewrite  *routing.Rewrite  `json:"rewrite,omitempty"`
	Redirect *routing.Redirect `json:"redirect,omitempty"`
	Headers  *routing.Headers  `json:"headers,omitempty"`
	CORS     *routing.CORS     `json:"cors,omitempty"`
}

func (r *RoutingRuleSpec) normalize() {
	for i := range r.Match {
		field.UpperMethods(r.Match[i].Methods)
	}
	if r.CORS != nil {
		field.UpperMethods(r.CORS.AllowMethods)
	}
	if r.Redirect != nil {
		r.Redirect.Scheme = strings.ToLower(r.Redirect.Scheme)
	}
}

func (r *RoutingRuleSpec) validate(v *field.Violations) {
	v.In("priority").Check(field.CheckRange(r.Priority, 0, 10000))
	for i := range r.Match {
		r.Match[i].Validate(v.In("match").At(i))
	}
	routing.ValidateSplit(v.In("split"), r.Split)
	v.In("timeout").Check(field.CheckDuration(r.Timeout))
	if r.Retries != nil {
		r.Retries.Validate(v.In("retries"))
	}
	if r.Fault != nil {
		r.Fault.Validate(v.In("fault"))
	}
	if r.Mirror != nil {
		r.Mirror.Validate(v.In("mirror"))
	}
	if r.Rewrite != nil {
		r.Rewrite.Validate(v.In("rewrite"))
	}
	if r.Redirect != nil {
		r.Redirect.Validate(v.In("redirect"))
		r.checkRedirectFields(v)
	}
	if r.Headers != nil {
		r.Headers.Request.Validate(v.In("headers").In("request"))
		r.Headers.Response.Validate(v.In("headers").In("response"))
	}
	if r.CORS != nil {
		r.CORS.Validate(v.In("cors"))
	}
	v.Check(field.CheckRegexpTotal(r.regexps()))
}

// regexps returns the regular expressions of the rule.
func (r *RoutingRuleSpec) regexps() (expressions []string) {
	var matches []routing.StringMatch
	for _, m := range r.Match {
		if m.Path != nil {
			matches = append(matches, *m.Path)
		}
		matches = slices.AppendSeq(matches, maps.Values(m.Headers))
		matches = slices.AppendSeq(matches, maps.Values(m.QueryParams))
	}
	if r.CORS != nil {
		matches = append(matches, r.CORS.AllowOrigins...)
	}

	for _, m := range matches {
		if m.Regex != "" {
			expressions = append(expressions, m.Regex)
		}
	}
	return expressions
}

// checkRedirectFields rejects fields that have no effect on a redirected call.
func (r *RoutingRuleSpec) checkRedirectFields(v *field.Violations) {
	for _, f := range []struct {
		field string
		used  bool
	}{
		{"split", len(r.Split) > 0},
		{"timeout", r.Timeout != ""},
		{"retries", r.Retries != nil},
		{"fault", r.Fault != nil},
		{"mirror", r.Mirror != nil},
		{"rewrite", r.Rewrite != nil},
	} {
		if f.used {
			v.In(f.field).Add("can't be used with redirect, because a redirected call is not forwarded")
		}
	}
}

// HTTPFields returns the JSON names of the rule's fields that are set and apply only to HTTP requests.
func (r *RoutingRuleSpec) HTTPFields() (names []string) {
	for f, value := range reflect.ValueOf(*r).Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name != "priority" && name != "split" && !value.IsZero() {
			names = append(names, name)
		}
	}
	return names
}

// MirrorTarget returns the path of the service that receives mirrored calls, or "" if the route does not mirror
// to another service. rule is the route's own path, and the target is in the same traffic group.
func (r *RoutingRuleSpec) MirrorTarget(rule Path) Path {
	if r.Mirror == nil || r.Mirror.Inbound == "" {
		return ""
	}
	return Path(rule.Service().Collection() + "/" + r.Mirror.Inbound)
}
