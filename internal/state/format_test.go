package state

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// TestUpgrade checks that a store's format version never decreases, even across snapshots, and that an upgrade
// does not create a revision.
func TestUpgrade(t *testing.T) {
	s := Initial()
	for _, step := range []struct{ to, want intent.Format }{{0, OldestFormat}, {OldestFormat, OldestFormat}, {100, 100}, {99, 100}, {107, 107}} {
		next, r, err := s.Apply(&Outcome{Format: step.to}, epoch)
		if err != nil {
			t.Fatal(err)
		}
		if next.Format() != step.want || next.Revision() != 0 || r.Revision != 0 {
			t.Errorf("to %d: format %d at revision %d, want %d at 0", step.to, next.Format(), next.Revision(), step.want)
		}
		s = restore(t, next)
	}
}
