package state

import (
	"errors"
	"slices"
	"testing"
)

// TestPrecondition uses a State that has applied three write sets and no longer retains the first.
func TestPrecondition(t *testing.T) {
	s := New()
	for _, keys := range []Keys{slices.Repeat(Keys{1}, maxRecentKeys), {2}, {3}} {
		s = mustApply(t, s, &Outcome{Writes: keys})
	}
	for name, c := range map[string]struct {
		Precondition
		want error
	}{
		"no reads":             {Precondition{0, nil}, nil},
		"a dropped write set":  {Precondition{0, Keys{9}}, ErrStale},
		"other keys":           {Precondition{1, Keys{1, 9}}, nil},
		"an unseen write":      {Precondition{1, Keys{2, 9}}, ErrStale},
		"a seen write":         {Precondition{2, Keys{2}}, nil},
		"the last write":       {Precondition{2, Keys{3}}, ErrStale},
		"an outdated wildcard": {Precondition{2, Keys{wildcardKey}}, ErrStale},
		"a current wildcard":   {Precondition{3, Keys{wildcardKey}}, nil},
		"a future sequence":    {Precondition{4, Keys{9}}, ErrStale},
	} {
		for node, st := range map[string]*State{"running": s, "restarted": restore(t, s)} {
			if _, _, err := st.Apply(&Outcome{Precondition: c.Precondition, Writes: Keys{4}}, epoch); !errors.Is(err, c.want) {
				t.Errorf("%s on a %s node: error %v, want %v", name, node, err, c.want)
			}
		}
	}
}
