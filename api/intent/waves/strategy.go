package waves

import (
	"cmp"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Strategy has the waves in which clusters get a change, and the conditions for the next wave.
// Durations are written as in Go, such as 90s.
type Strategy struct {
	Description string  `json:"description,omitempty"`
	Waves       []Wave  `json:"waves" max:"32"`        // the clusters that none of them chooses form a last wave
	Soak        string  `json:"soak,omitempty"`        // how long a wave is watched after it has confirmed
	Timeout     string  `json:"timeout,omitempty"`     // for a connected cluster to confirm; default 10m
	MaxFailures int     `json:"maxFailures,omitempty"` // clusters that may fail without a rollback
	Absent      Absence `json:"absent"`
	Metric      *Metric `json:"metric,omitempty"`
}

// Wave chooses clusters among those that the change affects and no earlier wave has.
type Wave struct {
	Clusters    []string          `json:"clusters,omitempty" max:"2000"` // provider/cluster
	MatchLabels map[string]string `json:"matchLabels,omitempty"`
	Percent     int               `json:"percent,omitempty"` // of the affected clusters that have the change after this wave
}

// Absence says how a wave treats clusters that are not connected.
type Absence struct {
	Policy  AbsencePolicy `json:"policy,omitempty"`  // default Wait
	WaitFor int           `json:"waitFor,omitempty"` // with Wait: how many clusters of a wave must confirm; default all
	After   string        `json:"after,omitempty"`   // how long a cluster may take to reconnect before it is absent; default 2m
}

// AbsencePolicy says how long a wave waits for an absent cluster. With each policy the cluster
// gets the configuration of its wave when it returns.
type AbsencePolicy string

// The policies.
const (
	Wait AbsencePolicy = "wait" // without a limit
	Skip AbsencePolicy = "skip" // not at all
	Late AbsencePolicy = "late" // until the timeout; then it has failed, like a connected cluster that is late
)

// Metric is a Prometheus query whose values must stay in a range while a wave soaks.
type Metric struct {
	Query string   `json:"query"` // $clusters in it stands for a regular expression of the clusters that have the change
	Min   *float64 `json:"min,omitempty"`
	Max   *float64 `json:"max,omitempty"`
}

// Normalize fills in the defaults.
func (s *Strategy) Normalize() {
	s.Timeout = cmp.Or(s.Timeout, "10m")
	// A stock istiod takes up to 100 seconds to reconnect.
	s.Absent.Policy, s.Absent.After = cmp.Or(s.Absent.Policy, Wait), cmp.Or(s.Absent.After, "2m")
}

// Validate adds all that is wrong with a normalized strategy.
func (s *Strategy) Validate(v *field.Violations) {
	field.CheckSizes(v, s)
	if len(s.Waves) == 0 {
		v.In("waves").Add(`must have at least one wave, such as {"percent": 10}`)
	}
	percent := 0
	for i, w := range s.Waves {
		w.validate(v.In("waves").At(i), percent)
		percent = max(percent, w.Percent)
	}
	v.In("soak").Check(field.CheckDuration(s.Soak))
	v.In("timeout").Check(field.CheckDuration(s.Timeout))
	if s.MaxFailures < 0 {
		v.In("maxFailures").Add("must not be negative")
	}
	s.Absent.validate(v.In("absent"))
	if s.Metric != nil {
		s.Metric.validate(v.In("metric"))
	}
}

func (w *Wave) validate(v *field.Violations, percentBefore int) {
	for i, name := range w.Clusters {
		v.In("clusters").At(i).Check(field.CheckClusterName(name))
	}
	v.In("matchLabels").CheckLabels(w.MatchLabels)
	switch isByName := len(w.Clusters)+len(w.MatchLabels) > 0; {
	case isByName == (w.Percent != 0):
		v.Add("must choose its clusters either by percent, or by clusters and matchLabels")
	case !isByName && (w.Percent <= percentBefore || w.Percent > 100):
		v.In("percent").Add("must be more than %d and at most 100: it includes the waves before", percentBefore)
	}
}

func (a *Absence) validate(v *field.Violations) {
	v.In("policy").OneOf(string(a.Policy), string(Wait), string(Skip), string(Late))
	v.In("after").Check(field.CheckDuration(a.After))
	if a.WaitFor < 0 || a.WaitFor > 0 && a.Policy != Wait {
		v.In("waitFor").Add("must be a positive number, and needs the policy %s", Wait)
	}
}

func (m *Metric) validate(v *field.Violations) {
	v.In("query").Check(field.CheckNotEmpty(m.Query))
	switch {
	case m.Min == nil && m.Max == nil:
		v.Add("needs min, max or both")
	case m.Min != nil && m.Max != nil && *m.Min > *m.Max:
		v.In("min").Add("must not be more than max")
	}
}

// Duration returns a duration of a valid strategy, or 0 for "".
func Duration(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}
