// Package conflict repeats a read-modify-write of the store that has lost against a concurrent one.
package conflict

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Store provides the current Set.
type Store interface{ Set() *state.Set }

// maxAttempts is also the number of writers that an object can have at once, because one of
// them succeeds in each round.
const maxAttempts = 100

// Retry calls write with the store's current Set, and returns its error. The write must be
// conditional on the versions that it has read from that Set. If such a condition fails because
// the object has changed since, Retry starts again.
func Retry(store Store, write func(*state.Set) error) error {
	for attempt := 1; ; attempt++ {
		set := store.Set()
		err := write(set)
		refusal, ok := errors.AsType[*intent.Error](err)
		if !ok || refusal.Kind != intent.Precondition || attempt == maxAttempts || store.Set().Get(refusal.Path) == set.Get(refusal.Path) {
			return err
		}
	}
}
