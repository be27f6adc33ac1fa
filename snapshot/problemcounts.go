package snapshot

import (
	"maps"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
)

// ProblemCounts holds the number of a snapshot's problems of each kind. It has no zero entries.
type ProblemCounts map[ProblemKind]int

// A ProblemKind identifies the problems with one name in the intents of one project.
type ProblemKind struct {
	Project intent.Path // "" for the objects of an external generator
	Name    warning.Name
}

// Count returns the number of problems whose name matches.
func (c ProblemCounts) Count(matches func(warning.Name) bool) (total int) {
	for kind, n := range c {
		if matches(kind.Name) {
			total += n
		}
	}
	return total
}

// after returns the counts with d applied. It does not modify c, and allocates nothing unless d involves problems.
func (c ProblemCounts) after(d clusterDelta) ProblemCounts {
	var next ProblemCounts
	add := func(g *generated, sign int) {
		for _, p := range g.problems {
			if next == nil {
				next = ProblemCounts{}
				maps.Copy(next, c)
			}
			next[ProblemKind{p.Intent.Project(), p.Name}] += sign
		}
	}
	for _, change := range d {
		add(change.old.orNothing(), -1)
		add(change.new.orNothing(), 1)
	}
	if next == nil {
		return c
	}

	maps.DeleteFunc(next, func(_ ProblemKind, n int) bool { return n == 0 })
	return next
}
