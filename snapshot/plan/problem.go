package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
)

// Problem explains why an intent could not be fully applied to a cluster, or warns about a setting that is
// valid but inadvisable. For a problem on a cluster, [warning.Name.FailsIntent] says whether the intent fails there.
type Problem struct {
	Name    warning.Name `json:"name"`
	Intent  intent.Path  `json:"intent"`
	Message string       `json:"message"`

	// Other is another intent that Message mentions, or "". It may belong to a tenant whose intents the reader
	// may not see, so Redacted is the same message without that intent's name. See [Problem.For].
	Other    intent.Path `json:"-"`
	Redacted string      `json:"-"`

	// Cluster is the first cluster that Message names as the cause of the problem, or "".
	Cluster intent.Path `json:"-"`
}

// NewProblem formats a message about an intent. An argument of type [intent.Path] is formatted with
// [ShortName]. There may be at most one such argument.
func NewProblem(name warning.Name, about intent.Path, format string, args ...any) Problem {
	p := Problem{Name: name, Intent: about}
	for i, arg := range args {
		if other, ok := arg.(intent.Path); ok {
			args[i] = "an intent that you may not read"
			p.Other = other
			p.Redacted = fmt.Sprintf(format, args...)
			args[i] = ShortName(other, about)
		}
	}
	p.Message = fmt.Sprintf(format, args...)
	return p
}

// CausedBy returns a copy of the problem with [Problem.Cluster] set.
func (p Problem) CausedBy(cluster intent.Path) Problem {
	p.Cluster = cluster
	return p
}

var conflictNames = map[topology.Part]warning.Name{
	topology.WholeIntent:      warning.IntentConflict,
	topology.ServicePart:      warning.IntentConflict,
	topology.ExposurePart:     warning.ExposureConflict,
	topology.RoutingPart:      warning.RoutingConflict,
	topology.JWTPart:          warning.JWTConflict,
	topology.SidecarScopePart: warning.SidecarScopeConflict,
}

// ConflictProblem describes a conflict that causes part of an intent to be omitted on a cluster.
func ConflictProblem(unit intent.Path, c *topology.Conflict) Problem {
	name := conflictNames[c.Part]
	if c.Other == "" {
		return NewProblem(name, unit,
			"%s is omitted on this cluster, because %s conflicts with a port of the ingress gateway: change one of them",
			c.Part, c.Field())
	}
	return NewProblem(name, unit,
		"%s is omitted on this cluster, because %s conflicts with %s, which is older: change one of them, or place them on different clusters",
		c.Part, c.Field(), c.Other)
}

// For returns a copy of the problem for a reader with limited access. The message does not mention an intent
// for which canRead returns false.
func (p Problem) For(canRead func(intent.Path) bool) Problem {
	if p.Other != "" && !canRead(p.Other) {
		p.Message = p.Redacted
		p.Other = ""
		p.Redacted = ""
	}
	return p
}

// ShortName returns the name of the intent at p for use in a message about the intent at about. If both are in
// the same group, it omits the names that they share, as in "rule read". Otherwise it returns the
// [document.Name].
func ShortName(p, about intent.Path) string {
	noun := p.Kind().Noun()
	name := p.Name()
	for above := p.Parent(); above != ""; above = above.Parent() {
		if about.IsWithin(above) {
			return noun + " " + name
		}
		name = above.Name() + "/" + name
	}
	return document.Name(p)
}

// SortProblems sorts problems by intent, then by message.
func SortProblems(list []Problem) {
	slices.SortFunc(list, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Intent, b.Intent), cmp.Compare(a.Message, b.Message))
	})
}

// A report collects problems. A nil report discards them.
type report struct {
	problems []Problem
	series   map[Problem]*series // by intent and message format
}

// A series tracks problems that differ only in the other cluster that they mention.
type series struct {
	messages map[string]bool
	last     int    // the index in report.problems of the last listed problem
	message  string // that problem's original message
}

func (r *report) add(p Problem) {
	if r != nil {
		r.problems = append(r.problems, p)
	}
}

func (r *report) problem(name warning.Name, p intent.Path, format string, args ...any) {
	if r != nil {
		r.add(NewProblem(name, p, format, args...))
	}
}

// clusterProblem adds a problem that concerns another cluster. It lists only the first few problems with the
// same format and counts the rest. Otherwise every cluster in a fleet could have a problem for every other
// cluster.
func (r *report) clusterProblem(name warning.Name, p, cluster intent.Path, format string, args ...any) {
	if r == nil {
		return
	}
	key := Problem{Intent: p, Message: format}
	found := NewProblem(name, p, format, args...).CausedBy(cluster)
	s := r.series[key]
	if s == nil {
		if r.series == nil {
			r.series = map[Problem]*series{}
		}
		s = &series{messages: map[string]bool{}}
		r.series[key] = s
	}
	if s.messages[found.Message] {
		return
	}
	s.messages[found.Message] = true
	if more := len(s.messages) - maxSeries; more > 0 {
		r.problems[s.last].Message = s.message + " (" + abbrev.More(more) + " like this)"
		return
	}
	s.last = len(r.problems)
	s.message = found.Message
	r.problems = append(r.problems, found)
}

// markUnreachable renames the problems about single serving clusters, for callers that have no other cluster left.
func (r *report) markUnreachable() {
	if r == nil {
		return
	}
	for i, p := range r.problems {
		if p.Cluster != "" {
			r.problems[i].Name = warning.ServiceUnreachable
			r.problems[i].Message = strings.Replace(p.Message, orPlanned, "", 1)
		}
	}
}

// maxSeries is the maximum number of problems listed per series.
const maxSeries = 3
