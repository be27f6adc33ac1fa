package effect

import (
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// The tests of the notes also ask package why, which imports this package.

var EffectsOf = effectsOf

func AccessNotes(old, next *state.State, changes []state.Change) []string {
	return newComparison(clusterclass.NewFleet(nil, old, next), changes, nil).accessNotes()
}
