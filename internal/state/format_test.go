package state

import (
	"errors"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// TestUpgrade checks that a store's format only grows, even across snapshots,
// and that an upgrade makes no revision.
func TestUpgrade(t *testing.T) {
	s := InitialSet()
	for _, step := range []struct{ to, want intent.Format }{{0, OldestFormat}, {OldestFormat, OldestFormat}, {100, 100}, {99, 100}, {107, 107}} {
		next, r, err := s.Apply(Command{Kind: Upgrade, Format: step.to})
		if err != nil {
			t.Fatal(err)
		}
		if next.Format() != step.want || next.Revision() != 0 || r.Revision != 0 {
			t.Errorf("to %d: format %d at revision %d, want %d at 0", step.to, next.Format(), next.Revision(), step.want)
		}
		s = restore(t, next)
	}
}

// TestFeaturesWaitForFormat encodes commands with features that the store does
// not have yet.
func TestFeaturesWaitForFormat(t *testing.T) {
	defer func(was []formatAddition) { formatAdditions = was }(formatAdditions)
	const next = NewestFormat + 1
	formatAdditions = append(slices.Clone(formatAdditions),
		formatAddition{next, "To acknowledge", func(c *Command) bool { return c.Kind == Acknowledge }, nil},
		formatAddition{next, "An ID", func(c *Command) bool { return c.ID != "" }, func(c *Command) { c.ID = "" }})

	for _, f := range []intent.Format{NewestFormat, next} {
		_, err := Command{Kind: Acknowledge}.Encode(f)
		var refusal *intent.Error
		if f == next && err != nil || f < next && (!errors.As(err, &refusal) || refusal.Kind != intent.Conflict) {
			t.Errorf("a kind of command that needs format %d, encoded for %d: %v", next, f, err)
		}
		named := Command{Kind: Transact, ID: "key"}
		entry, err := named.Encode(f)
		if err != nil {
			t.Fatal(err)
		}
		got, err := DecodeCommand(entry, next)
		if err != nil || (got.ID != "") != (f == next) || named.ID != "key" {
			t.Errorf("a field that needs format %d, encoded for %d: %+v, %v", next, f, got, err)
		}
		if _, err := DecodeCommand(entry, f-1); !errors.Is(err, ErrUnknownCommand) {
			t.Errorf("an entry of format %d, read by an older release: %v", f, err)
		}
	}
}
