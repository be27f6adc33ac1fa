package timeline

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Timeline is a sequence of writes, with the timelines that it replaces. It is immutable.
type Timeline struct {
	ID    string          `json:"id"`
	Start intent.Revision `json:"start,omitempty"` // its first revision; 0 in a new store

	// Ancestors are the replaced timelines, the newest first, each with the last revision whose
	// writes this one has. That is 0 if it has none of them.
	Ancestors []Point `json:"ancestors,omitempty"`
}

// Point is a revision on a timeline.
type Point struct {
	Timeline string          `json:"timeline"`
	Revision intent.Revision `json:"revision"`
}

// maxPoints bounds the ancestors, which each checkpoint carries. An edge that has missed more
// restores takes the store for an unrelated one, and holds its updates.
const maxPoints = 8

// Fork returns a timeline that has the writes of t up to a revision. It also replaces another
// one, which is the store's own when t is that of a backup, and else t again.
func (t Timeline) Fork(at intent.Revision, id string, start intent.Revision, replaced Timeline) Timeline {
	next := Timeline{ID: id, Start: start}
	add := func(id string) {
		if _, isKnown := find(next.Ancestors, id); isKnown || id == "" || len(next.Ancestors) == maxPoints {
			return
		}
		revision, _ := find(t.Ancestors, id)
		if id == t.ID {
			revision = at
		}
		next.Ancestors = append(next.Ancestors, Point{id, revision})
	}
	add(t.ID)
	add(replaced.ID)
	for _, p := range slices.Concat(t.Ancestors, replaced.Ancestors) {
		add(p.Timeline)
	}
	return next
}

// Replaces reports whether the timeline with an ID is an ancestor of t.
func (t Timeline) Replaces(id string) bool {
	_, isAncestor := find(t.Ancestors, id)
	return isAncestor
}

// Includes reports whether a revision is on t, or has no write that t lacks.
func (t Timeline) Includes(p Point) bool {
	fork, isAncestor := find(t.Ancestors, p.Timeline)
	return p.Timeline == t.ID || isAncestor && p.Revision <= fork
}

// IsRelated reports whether two timelines or their ancestors have one in common.
func (t Timeline) IsRelated(other Timeline) bool {
	isShared := func(p Point) bool { return p.Timeline == other.ID || other.Replaces(p.Timeline) }
	return isShared(Point{Timeline: t.ID}) || slices.ContainsFunc(t.Ancestors, isShared)
}

// find returns the revision that a list has for a timeline.
func find(points []Point, id string) (intent.Revision, bool) {
	if i := slices.IndexFunc(points, func(p Point) bool { return p.Timeline == id }); i >= 0 {
		return points[i].Revision, true
	}
	return 0, false
}
