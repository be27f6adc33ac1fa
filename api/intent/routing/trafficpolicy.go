package routing

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// TrafficPolicy configures how clients distribute their calls among a service's instances.
type TrafficPolicy struct {
	LoadBalancing   *LoadBalancing   `json:"loadBalancing,omitempty"`
	CircuitBreaking *CircuitBreaking `json:"circuitBreaking,omitempty"`
	Locality        *Locality        `json:"locality,omitempty"`
	TCPKeepalive    *TCPKeepalive    `json:"tcpKeepalive,omitempty"`
	IdleTimeout     string           `json:"idleTimeout,omitempty"` // duration; Istio's default is one hour
}

// TCPKeepalive configures how proxies probe an idle connection. They close the connection if nothing is
// received for Time + Probes*Interval.
type TCPKeepalive struct {
	Time     string `json:"time,omitempty"`     // idle duration before the first probe
	Interval string `json:"interval,omitempty"` // duration between probes
	Probes   int    `json:"probes,omitempty"`
}

// LoadBalancing is either a simple algorithm or a consistent hash.
type LoadBalancing struct {
	Type           string          `json:"type,omitempty"` // ROUND_ROBIN, LEAST_REQUEST, RANDOM, PASSTHROUGH
	ConsistentHash *ConsistentHash `json:"consistentHash,omitempty"`
	WarmupSeconds  int             `json:"warmupSeconds,omitempty"`
}

// ConsistentHash specifies which part of a request is hashed to select an instance.
type ConsistentHash struct {
	HTTPHeader         string      `json:"httpHeader,omitempty"`
	HTTPCookie         *HTTPCookie `json:"httpCookie,omitempty"`
	HTTPQueryParameter string      `json:"httpQueryParameter,omitempty"`
	UseSourceIP        bool        `json:"useSourceIp,omitempty"`
	MinimumRingSize    uint64      `json:"minimumRingSize,omitempty"`
}

// maxRingSize limits the memory of a hash ring, which every proxy of a cluster builds for each port and subset.
const maxRingSize = 16384

// HTTPCookie is the cookie for a consistent hash. Proxies set it if it is
// missing.
type HTTPCookie struct {
	Name string `json:"name"`
	Path string `json:"path,omitempty"`
	TTL  string `json:"ttl,omitempty"` // duration; if empty, the cookie is a session cookie
}

// CircuitBreaking limits the connections of each client and ejects failing
// instances.
type CircuitBreaking struct {
	MaxConnections           int    `json:"maxConnections,omitempty"`
	ConnectTimeout           string `json:"connectTimeout,omitempty"`
	HTTP1MaxPendingRequests  int    `json:"http1MaxPendingRequests,omitempty"`
	HTTP2MaxRequests         int    `json:"http2MaxRequests,omitempty"`
	MaxRequestsPerConnection int    `json:"maxRequestsPerConnection,omitempty"`
	Consecutive5xxErrors     *int   `json:"consecutive5xxErrors,omitempty"` // default 5
	Interval                 string `json:"interval,omitempty"`
	BaseEjectionTime         string `json:"baseEjectionTime,omitempty"`
	MaxEjectionPercent       int    `json:"maxEjectionPercent,omitempty"`
}

// Locality configures how calls are distributed among the clusters that run a service.
type Locality struct {
	Mode     string         `json:"mode,omitempty"` // local-first, weighted, none
	Failover []Failover     `json:"failover,omitempty"`
	Weights  map[string]int `json:"weights,omitempty" max:"1000"` // percentages, keyed by provider/cluster
}

// Failover sends calls to the region To when the region From fails.
type Failover struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// Normalize converts values to their canonical form. t may be nil.
func (t *TrafficPolicy) Normalize() {
	if t == nil || t.LoadBalancing == nil {
		return
	}
	lb := t.LoadBalancing
	lb.Type = strings.ToUpper(lb.Type)
	if lb.Type == "LEAST_CONN" {
		lb.Type = "LEAST_REQUEST"
	}
}

// Validate adds the violations in t to v. t may be nil.
func (t *TrafficPolicy) Validate(v *field.Violations) {
	if t == nil {
		return
	}
	if t.LoadBalancing != nil {
		t.LoadBalancing.Validate(v.In("loadBalancing"))
	}
	if t.CircuitBreaking != nil {
		t.CircuitBreaking.Validate(v.In("circuitBreaking"))
	}
	if t.Locality != nil {
		t.Locality.Validate(v.In("locality"))
	}
	if t.TCPKeepalive != nil {
		t.TCPKeepalive.Validate(v.In("tcpKeepalive"))
	}
	v.In("idleTimeout").Check(field.CheckDuration(t.IdleTimeout))
}

// Validate adds the violations in k to v. The ranges are restricted because Linux rejects out-of-range values,
// which would make every connection fail.
func (k *TCPKeepalive) Validate(v *field.Violations) {
	for _, f := range []struct{ name, value string }{{"time", k.Time}, {"interval", k.Interval}} {
		if f.value == "" {
			continue
		}
		d, err := time.ParseDuration(f.value)
		isInRange := time.Second <= d && d <= time.Hour
		if err != nil || !isInRange || d%time.Second != 0 {
			v.In(f.name).Add("must be from 1s to 1h in whole seconds, but is %q", field.Clip(f.value))
		}
	}
	v.In("probes").Check(field.CheckRange(k.Probes, 0, 127))
}

// Validate adds the violations in l to v.
func (l *LoadBalancing) Validate(v *field.Violations) {
	v.In("type").OneOf(l.Type, "", "ROUND_ROBIN", "LEAST_REQUEST", "RANDOM", "PASSTHROUGH")
	if l.Type != "" && l.ConsistentHash != nil {
		v.Add("specify either type or consistentHash, not both")
	}
	v.In("warmupSeconds").Check(field.CheckRange(l.WarmupSeconds, 0, 86400))
	if l.WarmupSeconds > 0 && l.Type != "ROUND_ROBIN" && l.Type != "LEAST_REQUEST" {
		v.In("warmupSeconds").Add("requires type ROUND_ROBIN or LEAST_REQUEST")
	}
	h := l.ConsistentHash
	if h == nil {
		return
	}
	at, set := v.In("consistentHash"), 0
	for _, is := range []bool{h.HTTPHeader != "", h.HTTPCookie != nil, h.HTTPQueryParameter != "", h.UseSourceIP} {
		if is {
			set++
		}
	}
	if set != 1 {
		at.Add("specify exactly one of httpHeader, httpCookie, httpQueryParameter, useSourceIp")
	}
	if h.HTTPHeader != "" {
		at.In("httpHeader").Check(field.CheckToken(h.HTTPHeader))
	}
	at.In("httpQueryParameter").Check(field.CheckText(h.HTTPQueryParameter))
	if c := h.HTTPCookie; c != nil {
		at.In("httpCookie").In("name").Check(field.CheckToken(c.Name))
		at.In("httpCookie").In("ttl").Check(field.CheckDuration(c.TTL))
		at.In("httpCookie").In("path").Check(field.CheckText(c.Path))
		if c.Path != "" && !strings.HasPrefix(c.Path, "/") {
			at.In("httpCookie").In("path").Add("must start with /")
		}
	}
	if h.MinimumRingSize > maxRingSize {
		at.In("minimumRingSize").Add("must be at most %d", maxRingSize)
	}
}

// Validate adds the violations in c to v.
func (c *CircuitBreaking) Validate(v *field.Violations) {
	v.In("maxConnections").Check(field.CheckRange(c.MaxConnections, 0, 1<<31-1))
	v.In("http1MaxPendingRequests").Check(field.CheckRange(c.HTTP1MaxPendingRequests, 0, 1<<31-1))
	v.In("http2MaxRequests").Check(field.CheckRange(c.HTTP2MaxRequests, 0, 1<<31-1))
	v.In("maxRequestsPerConnection").Check(field.CheckRange(c.MaxRequestsPerConnection, 0, 1<<29))
	v.In("maxEjectionPercent").Check(field.CheckRange(c.MaxEjectionPercent, 0, 100))
	if c.Consecutive5xxErrors != nil {
		v.In("consecutive5xxErrors").Check(field.CheckRange(*c.Consecutive5xxErrors, 0, 1<<31-1))
	}
	v.In("connectTimeout").Check(field.CheckDuration(c.ConnectTimeout))
	v.In("interval").Check(field.CheckDuration(c.Interval))
	if d, _ := time.ParseDuration(c.Interval); time.Millisecond <= d && d < time.Second {
		v.In("interval").Add("must be at least 1s, because every proxy in a cluster runs this timer")
	}
	v.In("baseEjectionTime").Check(field.CheckDuration(c.BaseEjectionTime))
}

// Validate adds the violations in l to v.
func (l *Locality) Validate(v *field.Violations) {
	v.In("mode").OneOf(l.Mode, "", "local-first", "weighted", "none")
	for i, f := range l.Failover {
		at := v.In("failover").At(i)
		for _, s := range []struct{ field, value string }{{"from", f.From}, {"to", f.To}} {
			if s.value == "" {
				at.In(s.field).Add("must name a region")
			}
			at.In(s.field).Check(field.CheckLabelValue(s.value))
		}
		if f.From != "" && f.From == f.To {
			at.Add("a region can't fail over to itself")
		}
	}
	if len(l.Weights) > 0 && l.Mode != "weighted" {
		v.In("weights").Add("requires mode weighted")
	}
	if len(l.Weights) == 0 && l.Mode == "weighted" {
		v.In("weights").Add("must name the clusters when mode is weighted")
	}
	sum := 0
	for _, name := range slices.Sorted(maps.Keys(l.Weights)) {
		at := v.In("weights").In(name)
		if field.CheckClusterName(name) != "" {
			at.Add("the key must have the form provider/cluster")
		}
		at.Check(field.CheckRange(l.Weights[name], 0, 100))
		sum += l.Weights[name]
	}
	if len(l.Weights) > 0 && sum != 100 {
		v.In("weights").Add("must sum to 100, but sum to %d", sum)
	}
}
