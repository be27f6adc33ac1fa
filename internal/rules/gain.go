package rules

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A GainFinder compares the generated policies of two States, which differ by changes. This package can't generate them, so its
// own comparison of the documents is only the first test of a revocation. A nil GainFinder finds nothing.
type GainFinder func(old, next *state.State, changes []state.Change) Gains

// Gains lists the services whose pods may admit a call that they have refused.
type Gains struct {
	services sets.Set[intent.Path]
	isFound  bool
}

// Add records a service. isFound is false if no such call was found, but none could be ruled out either.
func (g *Gains) Add(service intent.Path, isFound bool) {
	if g.services == nil {
		g.services = sets.New[intent.Path]()
	}
	g.services.Insert(service)
	g.isFound = g.isFound || isFound
}

// IsFound reports whether a call was found, which vetoes a revocation.
func (g Gains) IsFound() bool { return g.isFound }

// IsPossible reports whether a call was found, or could not be ruled out.
func (g Gains) IsPossible() bool { return len(g.services) > 0 }

// between compares two immutable States that differ only at paths.
func (find GainFinder) between(old, next *state.State, paths []intent.Path) Gains {
	if find == nil {
		return Gains{}
	}
	changes := old.ChangesTo(next, paths)
	if len(changes) == 0 {
		return Gains{}
	}
	return find(old, next, changes)
}

// gainsSince compares an earlier snapshot of the transaction with its current State.
func (tx *txn) gainsSince(start *state.State) Gains {
	return tx.findGains.between(start, tx.Snapshot(), state.ChangedPaths(tx.Changes()))
}

// beginOn starts another transaction with the time, the revision and the checks of tx.
func (tx *txn) beginOn(st *state.State) *txn {
	trial := begin(st, tx.at)
	trial.revision = tx.revision
	trial.findGains = tx.findGains
	return trial
}

// outsideGroups returns the State before the transaction, with only the changes that no rollout can hold.
func (tx *txn) outsideGroups() *state.State {
	changes := slices.DeleteFunc(tx.Changes(), CanHold)
	if len(changes) == 0 {
		return tx.base
	}
	trial := tx.beginOn(tx.base)
	trial.replaceObjects(newVersions(changes))
	return trial.Snapshot()
}
