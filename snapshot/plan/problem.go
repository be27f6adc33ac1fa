package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Problem says why a cluster could not be given an intent in full, or warns of a
// setting that is legal but unwise.
type Problem struct {
	Intent  intent.Path `json:"intent"`
	Message string      `json:"message"`

	// Other is another intent that Message names, or "". It may belong to a
	// tenant whose intents the reader may not see, see [Problem.For].
	Other intent.Path `json:"-"`
}

// NewProblem formats a message about an intent. It writes a path among the
// arguments as [ShortName] does. There can be one such path at most.
func NewProblem(about intent.Path, format string, args ...any) Problem {
	p := Problem{Intent: about}
	for i, arg := range args {
		if other, ok := arg.(intent.Path); ok {
			p.Other, args[i] = other, ShortName(other, about)
		}
	}
	p.Message = fmt.Sprintf(format, args...)
	return p
}

// ConflictProblem describes a conflict because of which a part of an intent is left out on a cluster.
func ConflictProblem(unit intent.Path, c *state.Conflict) Problem {
	if c.Part == state.PolicyNamePart {
		return NewProblem(unit, "the policy has a generated name on this cluster, because %s conflicts with %s, which is older: rename one of them", c.Field(), c.Other)
	}
	if c.Other == "" {
		return NewProblem(unit, "%s is left out on this cluster, because %s conflicts with a port of the ingress gateway: change one of them", c.Part, c.Field())
	}
	return NewProblem(unit, "%s is left out on this cluster, because %s conflicts with %s, which is older: change one of them, or place them on different clusters", c.Part, c.Field(), c.Other)
}

// For returns the problem for a reader who may read only some intents. The message does not
// name an intent that canRead refuses.
func (p Problem) For(canRead func(intent.Path) bool) Problem {
	if p.Other != "" && !canRead(p.Other) {
		p.Message = strings.ReplaceAll(p.Message, ShortName(p.Other, p.Intent), "an intent that you may not read")
		p.Other = ""
	}
	return p
}

// ShortName returns the name of an intent for a message about another one. Within a traffic group, it omits
// the names that both have in common, as in "access point read". Otherwise it returns the [document.Name].
func ShortName(p, about intent.Path) string {
	name := p.Name()
	for above := p.Parent(); above != "" && above != p.Group(); above = above.Parent() {
		if about.IsWithin(above) {
			return p.Kind().Noun() + " " + name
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
	series   map[Problem]*series // by the intent and the format of the message
}

// A series has problems that differ only in the other cluster that they name.
type series struct {
	messages map[string]bool
	last     int    // the index of the last one that is listed
	message  string // of that one
}

func (r *report) problem(p intent.Path, format string, args ...any) {
	if r != nil {
		r.problems = append(r.problems, NewProblem(p, format, args...))
	}
}

// clusterProblem adds a problem with one of the other clusters. It lists only the first few of a
// format, and counts the rest: else each site of a fleet would have a problem for each other one.
func (r *report) clusterProblem(p intent.Path, format string, args ...any) {
	if r == nil {
		return
	}
	key, found := Problem{Intent: p, Message: format}, NewProblem(p, format, args...)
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
		r.problems[s.last].Message = fmt.Sprintf("%s (and the same for %d more)", s.message, more)
		return
	}
	s.last, s.message = len(r.problems), found.Message
	r.problems = append(r.problems, found)
}

// maxSeries is the number of problems of a series that are listed.
const maxSeries = 3
