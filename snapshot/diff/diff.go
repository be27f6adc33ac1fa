// Package diff compares what clusters receive in two states.
package diff

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
)

// A Diff is the comparison of two Sets.
type Diff struct {
	Old, New *state.Set
	Changes  []state.Change
}

// New returns the comparison of two Sets.
func New(old, next *state.Set, changes []state.Change) *Diff {
	return &Diff{Old: old, New: next, Changes: changes}
}

// Units returns the affected units.
func (d *Diff) Units() []intent.Path {
	units, _ := affected.Units(d.Old, d.New, d.Changes)
	return units
}
