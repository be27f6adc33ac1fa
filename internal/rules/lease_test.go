package rules

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// TestLeasesAreLimited acquires the maximum number of leases. Another lease can't be acquired until an existing
// lease expires.
func TestLeasesAreLimited(t *testing.T) {
	s := state.New()
	acquire := func(i int, at int64) error {
		next, _, err := Apply(s, Command{Kind: Acquire, At: time.Unix(at, 0), Lease: &intent.Lease{Name: fmt.Sprint("l", i), Holder: "ann", Duration: fmt.Sprint(10+i, "s")}})
		s = next
		return err
	}
	for i := range maxLeases {
		if err := acquire(i, 0); err != nil {
			t.Fatal(err)
		}
	}
	var rejection *intent.Error
	if err := acquire(maxLeases, 9); !errors.As(err, &rejection) || rejection.Kind != intent.Conflict {
		t.Errorf("one lease more than the maximum: %v", err)
	}
	if err := acquire(maxLeases, 12); err != nil {
		t.Errorf("after three leases have expired: %v", err)
	}
	if n := s.LeaseCount(); n != maxLeases-2 {
		t.Errorf("%d leases, want %d", n, maxLeases-2)
	}
}
