package routing

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Split is the share of calls that goes to one version or cluster.
type Split struct {
	Weight  int      `json:"weight"`
	Version *Version `json:"version,omitempty"`
	Cluster string   `json:"cluster,omitempty"` // provider/cluster
}

// Version selects instances of a service by their labels.
type Version struct {
	Labels map[string]string `json:"labels"`
}

// Retries configures when a call is retried.
type Retries struct {
	Attempts      int    `json:"attempts"`
	PerTryTimeout string `json:"perTryTimeout,omitempty"`
	On            string `json:"on,omitempty"`
}

// Fault injects delays and errors.
type Fault struct {
	Delay *Delay `json:"delay,omitempty"`
	Abort *Abort `json:"abort,omitempty"`
}

// Delay delays a percentage of the calls.
type Delay struct {
	Percent  float64 `json:"percent"`
	Duration string  `json:"duration"`
}

// Abort fails a percentage of the calls with an HTTP status.
type Abort struct {
	Percent float64 `json:"percent"`
	Status  int     `json:"status"`
}

// Mirror sends copies of a share of the calls to another destination.
type Mirror struct {
	Version *Version `json:"version,omitempty"`
	Inbound string   `json:"inbound,omitempty"`
	Percent float64  `json:"percent,omitempty"` // default 100
}

// Rewrite changes a call before it is forwarded.
type Rewrite struct {
	URI       string `json:"uri,omitempty"`
	Authority string `json:"authority,omitempty"`
}

// Redirect answers a call with a redirect.
type Redirect struct {
	URI       string `json:"uri,omitempty"`
	Authority string `json:"authority,omitempty"`
	Scheme    string `json:"scheme,omitempty"`
	Status    int    `json:"status,omitempty"`
}

// Headers changes the headers of requests and responses.
type Headers struct {
	Request  *HeaderChange `json:"request,omitempty"`
	Response *HeaderChange `json:"response,omitempty"`
}

// HeaderChange sets, adds and removes headers.
type HeaderChange struct {
	Set    map[string]string `json:"set,omitempty"`
	Add    map[string]string `json:"add,omitempty"`
	Remove []string          `json:"remove,omitempty"`
}

// CORS is a policy for cross-origin requests.
type CORS struct {
	AllowOrigins     []StringMatch `json:"allowOrigins,omitempty"`
	AllowMethods     []string      `json:"allowMethods,omitempty"`
	AllowHeaders     []string      `json:"allowHeaders,omitempty"`
	ExposeHeaders    []string      `json:"exposeHeaders,omitempty"`
	MaxAge           string        `json:"maxAge,omitempty"`
	AllowCredentials bool          `json:"allowCredentials,omitempty"`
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
	if r.On == "" {
		return
	}
	for on := range strings.SplitSeq(r.On, ",") {
		status, err := strconv.Atoi(on)
		if !retryConditions[on] && (err != nil || status < 100 || status > 599) {
			v.In("on").Add("%q is neither a status code nor one of %s", field.Clip(on), strings.Join(slices.Sorted(maps.Keys(retryConditions)), ", "))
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
	if (m.Version == nil) == (m.Inbound == "") {
		v.Add("specify exactly one of version and inbound")
	}
	m.Version.Validate(v.In("version"))
	if m.Inbound != "" {
		v.In("inbound").Check(field.CheckName(m.Inbound))
	}
	v.In("percent").Check(field.CheckPercent(m.Percent))
}

// Validate adds the violations in r to v.
func (r *Rewrite) Validate(v *field.Violations) {
	if r.URI == "" && r.Authority == "" {
		v.Add("specify uri, authority or both")
	}
	validateTarget(v, r.URI, r.Authority)
}

// validateTarget checks the new path and authority of a rewrite or a redirect. Both are optional.
func validateTarget(v *field.Violations, uri, authority string) {
	if uri != "" {
		v.In("uri").Check(field.CheckPath(uri))
		v.In("uri").Check(field.CheckText(uri))
	}
	if authority != "" {
		v.In("authority").Check(field.CheckAuthority(authority))
	}
}

// Validate adds the violations in r to v.
func (r *Redirect) Validate(v *field.Violations) {
	if r.URI == "" && r.Authority == "" && r.Scheme == "" {
		v.Add("specify uri, authority or scheme: a call can't be redirected to itself")
	}
	validateTarget(v, r.URI, r.Authority)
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
