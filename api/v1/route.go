package v1

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// RouteEntry is a route of a [Service].
type RouteEntry struct {
	// The entry's name, which must be unique in its list. Routes without a name are stored as route-1, route-2 and so on.
	Name string `json:"name,omitempty" cbor:"name" jsonschema:"minLength=1"`
	RouteSpec
	EntryMetadata
	// What EMCO's API has stored in the route.
	EMCO EMCOEntry `json:"emco,omitzero"`
}

// RouteSpec describes a route: how clients' calls to a service are routed.
type RouteSpec struct {
	// Routes with a higher priority are tried first. Among routes with the same priority, the most specific path is
	// tried first: exact paths, then prefixes from longest to shortest, then regular expressions, then routes without a
	// path. If routes are still tied, the route with more conditions is tried first, and then routes are ordered by
	// name. Two routes with the same priority that match the same calls are rejected.
	Priority int `json:"priority,omitempty" jsonschema:"minimum=0,maximum=10000"`
	// The calls that the route applies to. A call matches if it meets all conditions of at least one entry. If omitted,
	// the route matches every call.
	Match []Match `json:"match,omitempty" max:"32"`
	// Splits the calls among versions or clusters by weight, for example for a canary release. The weights must add up
	// to 100. If omitted, a route that has `match` and no `redirect` inherits the split of the route without `match`.
	// No other field is inherited.
	//
	// If a listed cluster doesn't run the service, or callers can't reach it, its share is redistributed to the other
	// entries, and the route's status reports this. If the caller's cluster runs the service and the locality mode is
	// local-first, calls to a version stay on the caller's cluster. In that case, the shares of other clusters are also
	// redistributed.
	Split []Split `json:"split,omitempty" max:"100"`
	// How long a caller waits for the response, including all retries, such as 5s.
	Timeout string `json:"timeout,omitempty"`
	// When and how often the caller's proxy retries a failed call.
	Retries *Retries `json:"retries,omitempty"`
	// Injects delays and errors, to test how callers handle them.
	Fault *Fault `json:"fault,omitempty"`
	// Sends a copy of each call to a version or to another service, and discards the responses. Specify either
	// `version` or `service`.
	Mirror *Mirror `json:"mirror,omitempty"`
	// Rewrites a call's path or host before forwarding it.
	Rewrite *Rewrite `json:"rewrite,omitempty"`
	// Responds with a redirect instead of forwarding the call. Specify at least one of `path`, `authority` and `scheme`.
	Redirect *Redirect `json:"redirect,omitempty"`
	// Modifies request and response headers.
	Headers *Headers `json:"headers,omitempty"`
	// The cross-origin resource sharing (CORS) policy, for calls that browsers make from pages on other origins.
	CORS *CORS `json:"cors,omitempty"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (r *RouteSpec) Normalize() {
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

// Validate adds the violations that can be detected without other documents to v.
func (r *RouteSpec) Validate(v *field.Violations) {
	v.In("priority").Check(field.CheckRange(r.Priority, 0, 10000))
	for i := range r.Match {
		r.Match[i].Validate(v.In("match").At(i))
	}
	ValidateSplit(v.In("split"), r.Split)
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
func (r *RouteSpec) regexps() (expressions []string) {
	var matches []StringMatch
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
func (r *RouteSpec) checkRedirectFields(v *field.Violations) {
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

// SplitsByCluster reports whether a share of the route's split names a cluster.
func (r *RouteSpec) SplitsByCluster() bool {
	return slices.ContainsFunc(r.Split, func(s Split) bool { return s.Cluster != "" })
}

// HTTPFields returns the JSON names of the rule's fields that are set and apply only to HTTP requests.
func (r *RouteSpec) HTTPFields() (names []string) {
	for f, value := range reflect.ValueOf(*r).Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name != "priority" && name != "split" && !value.IsZero() {
			names = append(names, name)
		}
	}
	return names
}

// Split is the share of calls that goes to one version or cluster.
type Split struct {
	// The percentage of the calls that go to this destination.
	Weight int `json:"weight" jsonschema:"minimum=1,maximum=100"`
	// A version of the service: the subset of its Kubernetes Service's pods that have the given labels. Routing
	// ignores which clusters run such pods, so calls to a version are distributed and fail over like all other
	// calls to the service. If the Kubernetes Service maps its ports to different pod ports, routing to a version
	// requires the service's `targetPort` only in these cases: the pods use ambient mode, the load balancing type is
	// PASSTHROUGH, or the cluster has a custom `clusterDomain`.
	Version *Version `json:"version,omitempty"`
	// The destination cluster, such as `shop-1`. On a cluster that runs the service, callers in namespaces without
	// declared clients ignore this field and always use the local instances.
	Cluster string `json:"cluster,omitempty"`
}

// Version selects instances of a service by their labels.
type Version struct {
	// The labels of the version's pods, such as `version: v2`. At least one label is required.
	Labels map[string]string `json:"labels"`
}

// Retries configures when a call is retried.
type Retries struct {
	// The maximum number of retries per call. 0 disables retries.
	Attempts int `json:"attempts" jsonschema:"minimum=0,maximum=10"`
	// The timeout for each attempt, such as 500ms.
	PerTryTimeout string `json:"perTryTimeout,omitempty"`
	// The failures to retry, as a comma-separated list of Envoy retry conditions and status codes, such as
	// `5xx,reset,503`.
	RetryOn string `json:"retryOn,omitempty"`
}

// Fault injects delays and errors.
type Fault struct {
	// Delays a percentage of the calls before forwarding them.
	Delay *Delay `json:"delay,omitempty"`
	// Fails a percentage of the calls with an HTTP status instead of forwarding them.
	Abort *Abort `json:"abort,omitempty"`
}

// Delay delays a percentage of the calls.
type Delay struct {
	// The percentage of the calls that are delayed.
	Percent float64 `json:"percent"`
	// The length of the delay, such as 2s.
	Duration string `json:"duration"`
}

// Abort fails a percentage of the calls with an HTTP status.
type Abort struct {
	// The percentage of the calls that are aborted.
	Percent float64 `json:"percent"`
	// The HTTP status to return, from 200 to 599.
	Status int `json:"status"`
}

// Mirror sends copies of a share of the calls to another destination.
type Mirror struct {
	// A version of the service: the subset of its Kubernetes Service's pods that have the given labels. Routing
	// ignores which clusters run such pods, so calls to a version are distributed and fail over like all other
	// calls to the service. If the Kubernetes Service maps its ports to different pod ports, routing to a version
	// requires the service's `targetPort` only in these cases: the pods use ambient mode, the load balancing type is
	// PASSTHROUGH, or the cluster has a custom `clusterDomain`.
	Version *Version `json:"version,omitempty"`
	// The name of the service that receives the copies. It must be in the same group, be part of the mesh, and
	// have an HTTP port. Calls are mirrored only from namespaces in which the target service also has clients.
	Service string `json:"service,omitempty"`
	// The percentage of the calls to mirror.
	Percent float64 `json:"percent,omitempty" jsonschema:"minimum=0,maximum=100,default=100"`
}

// Rewrite changes a call before it is forwarded.
type Rewrite struct {
	// The replacement path. If the route matched a prefix, only that prefix is replaced. If it matched an exact path or
	// a regular expression, the whole path is replaced.
	Path string `json:"path,omitempty"`
	// The new value of the Host header.
	Authority string `json:"authority,omitempty"`
}

// RewritesPath reports whether the route changes the path that the service sees. r may be nil.
func (r *RouteSpec) RewritesPath() bool { return r != nil && r.Rewrite != nil && r.Rewrite.Path != "" }

// Redirect answers a call with a redirect.
type Redirect struct {
	// The path to redirect to. Defaults to the request's path.
	Path string `json:"path,omitempty"`
	// The host to redirect to. Defaults to the request's host.
	Authority string `json:"authority,omitempty"`
	// The scheme to redirect to, http or https. Defaults to the request's scheme.
	Scheme string `json:"scheme,omitempty"`
	// The HTTP status of the redirect: 301, 302, 303, 307 or 308. Defaults to 301.
	Status int `json:"status,omitempty"`
}

// Headers changes the headers of requests and responses.
type Headers struct {
	// Header changes to apply before the request is forwarded.
	Request *HeaderChange `json:"request,omitempty"`
	// Header changes to apply before the response is returned to the caller.
	Response *HeaderChange `json:"response,omitempty"`
}

// HeaderChange sets, adds and removes headers.
type HeaderChange struct {
	// The headers to set, keyed by name. Each value replaces the header's existing values.
	Set map[string]string `json:"set,omitempty"`
	// The headers to add, keyed by name. Each value is appended to the header's existing values.
	Add map[string]string `json:"add,omitempty"`
	// The names of the headers to remove.
	Remove []string `json:"remove,omitempty"`
}

// CORS is a policy for cross-origin requests.
type CORS struct {
	// The origins that may make cross-origin requests. An origin must match at least one entry.
	AllowOrigins []StringMatch `json:"allowOrigins,omitempty"`
	// The HTTP methods that cross-origin requests may use.
	AllowMethods []string `json:"allowMethods,omitempty"`
	// The headers that cross-origin requests may send.
	AllowHeaders []string `json:"allowHeaders,omitempty"`
	// The response headers that cross-origin pages may read.
	ExposeHeaders []string `json:"exposeHeaders,omitempty"`
	// How long a browser may cache the response to a preflight request, such as 10m. Must be a whole number of seconds.
	MaxAge string `json:"maxAge,omitempty"`
	// Allows cross-origin requests to include cookies and other credentials.
	AllowCredentials bool `json:"allowCredentials,omitempty"`
}

// retryConditions are the values of Envoy's x-envoy-retry-on and
// x-envoy-retry-grpc-on headers that Istio accepts. Status codes are accepted
// as well.
var retryConditions = map[string]bool{
	"5xx": true, "gateway-error": true, "reset": true, "connect-failure": true, "retriable-4xx": true,
	"refused-stream": true, "retriable-status-codes": true, "retriable-headers": true, "envoy-ratelimited": true,
	"cancelled": true, "deadline-exceeded": true, "internal": true, "resource-exhausted": true, "unavailable": true,
}

// ValidateSplit adds the violations in a route's destinations to v. Each weight is a percentage, and the
// weights must sum to 100.
func ValidateSplit(v *field.Violations, split []Split) {
	sum := 0
	for i, s := range split {
		at := v.At(i)
		at.In("weight").Check(field.CheckRange(s.Weight, 1, 100))
		sum += s.Weight
		if s.Version == nil && s.Cluster == "" {
			at.Add("has no destination: specify version, cluster or both")
		}
		s.Version.Validate(at.In("version"))
		if s.Cluster != "" {
			at.In("cluster").Check(field.CheckClusterName(s.Cluster))
		}
	}
	if len(split) > 0 && sum != 100 {
		v.Add("weights must sum to 100, but sum to %d", sum)
	}
}

// Validate adds the violations in r to v. r may be nil.
func (r *Version) Validate(v *field.Violations) {
	if r == nil {
		return
	}
	if len(r.Labels) == 0 {
		v.In("labels").Add("must contain at least one label")
	}
	v.In("labels").CheckLabels(r.Labels)
}

// Validate adds the violations in r to v.
func (r *Retries) Validate(v *field.Violations) {
	v.In("attempts").Check(field.CheckRange(r.Attempts, 0, 10))
	v.In("perTryTimeout").Check(field.CheckDuration(r.PerTryTimeout))
	if r.Attempts == 0 && r.PerTryTimeout != "" {
		v.In("perTryTimeout").Add("has no effect with 0 attempts")
	}
	if r.RetryOn == "" {
		return
	}
	for on := range strings.SplitSeq(r.RetryOn, ",") {
		status, err := strconv.Atoi(on)
		isStatusCode := err == nil && 100 <= status && status <= 599
		if !retryConditions[on] && !isStatusCode {
			v.In("retryOn").Add("%q is neither a status code nor one of %s",
				field.Clip(on), strings.Join(slices.Sorted(maps.Keys(retryConditions)), ", "))
		}
	}
}

// Validate adds the violations in f to v.
func (f *Fault) Validate(v *field.Violations) {
	if f.Delay == nil && f.Abort == nil {
		v.Add("specify delay, abort or both")
	}
	if d := f.Delay; d != nil {
		v.In("delay").In("percent").Check(field.CheckPercent(d.Percent))
		v.In("delay").In("duration").Check(field.CheckNotEmpty(d.Duration))
		v.In("delay").In("duration").Check(field.CheckDuration(d.Duration))
	}
	if a := f.Abort; a != nil {
		v.In("abort").In("percent").Check(field.CheckPercent(a.Percent))
		v.In("abort").In("status").Check(field.CheckRange(a.Status, 200, 599))
	}
}

// Validate adds the violations in m to v.
func (m *Mirror) Validate(v *field.Violations) {
	if (m.Version == nil) == (m.Service == "") {
		v.Add("specify exactly one of version and service")
	}
	m.Version.Validate(v.In("version"))
	if m.Service != "" {
		v.In("service").Check(field.CheckName(m.Service))
	}
	v.In("percent").Check(field.CheckPercent(m.Percent))
}

// Validate adds the violations in r to v.
func (r *Rewrite) Validate(v *field.Violations) {
	if r.Path == "" && r.Authority == "" {
		v.Add("specify path, authority or both")
	}
	validateTarget(v, r.Path, r.Authority)
}

// validateTarget checks the new path and authority of a rewrite or a redirect. Both are optional.
func validateTarget(v *field.Violations, path, authority string) {
	if path != "" {
		v.In("path").Check(field.CheckPath(path))
		v.In("path").Check(field.CheckText(path))
	}
	if authority != "" {
		v.In("authority").Check(field.CheckAuthority(authority))
	}
}

// Validate adds the violations in r to v.
func (r *Redirect) Validate(v *field.Violations) {
	if r.Path == "" && r.Authority == "" && r.Scheme == "" {
		v.Add("specify path, authority or scheme: a call can't be redirected to itself")
	}
	validateTarget(v, r.Path, r.Authority)
	v.In("scheme").OneOf(r.Scheme, "", "http", "https")
	switch r.Status {
	case 0, 301, 302, 303, 307, 308:
	default:
		v.In("status").Add("%d is not one of 301, 302, 303, 307, 308", r.Status)
	}
}

// Validate adds the violations in h to v. h may be nil.
func (h *HeaderChange) Validate(v *field.Violations) {
	if h == nil {
		return
	}
	for _, m := range []struct {
		field   string
		headers map[string]string
	}{{"set", h.Set}, {"add", h.Add}} {
		for _, name := range slices.Sorted(maps.Keys(m.headers)) {
			at := v.In(m.field).In(name)
			at.Check(field.CheckToken(name))
			at.Check(checkHeaderValue(name, m.headers[name]))
		}
	}
	for i, name := range h.Remove {
		v.In("remove").At(i).Check(field.CheckToken(name))
	}
}

// checkHeaderValue checks the value of a header that a rule sets or adds.
func checkHeaderValue(name, value string) string {
	switch strings.ToLower(name) {
	case "host": // Istio rewrites the authority instead
		return field.CheckAuthority(value)
	case "content-length", "transfer-encoding":
		return "can't be changed, because it delimits the messages on a shared connection"
	}
	return field.CheckText(value)
}

// Validate adds the violations in c to v.
func (c *CORS) Validate(v *field.Violations) {
	for i, o := range c.AllowOrigins {
		o.Validate(v.In("allowOrigins").At(i))
	}
	for _, l := range []struct {
		field string
		names []string
	}{{"allowMethods", c.AllowMethods}, {"allowHeaders", c.AllowHeaders}, {"exposeHeaders", c.ExposeHeaders}} {
		for i, name := range l.names {
			v.In(l.field).At(i).Check(field.CheckToken(name))
		}
	}
	v.In("maxAge").Check(field.CheckDuration(c.MaxAge))
	if d, err := time.ParseDuration(c.MaxAge); err == nil && d%time.Second != 0 {
		v.In("maxAge").Add("must be a whole number of seconds, but is %s", d)
	}
}
