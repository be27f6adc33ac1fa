package timeline

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Timeline is a sequence of writes, with the timelines that it replaces. It is immutable.
type Timeline struct {
	ID    string          `json:"id"`
	Start intent.Revision `json:"start,omitempty"` // the timeline's first revision; 0 in a new store

	// Ancestors are the timelines that this one replaces, newest first. Each has the last revision whose writes
	// this timeline includes, or 0 if it includes none of them.
	Ancestors []Point `json:"ancestors,omitempty"`
}

// Point is a revision on a timeline.
type Point struct {
	Timeline string          `json:"timeline"`
	Revision intent.Revision `json:"revision"`
}

// maxPoints limits the number of ancestors, which every checkpoint carries. A cluster that has missed more
// restores than this treats the store as unrelated, and pauses updates.
const maxPoints = 8

// Fork returns a new timeline with the given id and start, which includes the writes of t up to the revision
// at. The new timeline also replaces the timeline replaced. If t comes from a backup, replaced is the store's
// own timeline. Otherwise it is t.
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

// Replaces reports whether the timeline with the given ID is an ancestor of t.
func (t Timeline) Replaces(id string) bool {
	_, isAncestor := find(t.Ancestors, id)
	return isAncestor
}

// Includes reports whether p is on t, or is on an ancestor at or before the point where t forked from it.
func (t Timeline) Includes(p Point) bool {
	fork, isAncestor := find(t.Ancestors, p.Timeline)
	return p.Timeline == t.ID || (isAncestor && p.Revision <= fork)
}

// IsRelated reports whether t and other are the same, one is an ancestor of the other, or they share an
// ancestor.
func (t Timeline) IsRelated(other Timeline) bool {
	isShared := func(p Point) bool { return p.Timeline == other.ID || other.Replaces(p.Timeline) }
	return isShared(Point{Timeline: t.ID}) || slices.ContainsFunc(t.Ancestors, isShared)
}

// find returns the revision of the point in points whose timeline is id.
func find(points []Point, id string) (intent.Revision, bool) {
	if i := slices.IndexFunc(points, func(p Point) bool { return p.Timeline == id }); i >= 0 {
		return points[i].Revision, true
	}
	return 0, false
}
