package intent

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

// TestLeasesAreLimited acquires the maximum of leases. The next one has to wait
// until one expires.
func TestLeasesAreLimited(t *testing.T) {
	s := NewSet()
	acquire := func(i int, at int64) error {
		next, _, err := s.Apply(Command{Kind: Acquire, At: time.Unix(at, 0), Lease: &Lease{Name: fmt.Sprint("l", i), Holder: "ann", Duration: fmt.Sprint(10+i, "s")}})
		s = next
		return err
	}
	for i := range maxLeases {
		if err := acquire(i, 0); err != nil {
			t.Fatal(err)
		}
	}
	var refusal *Error
	if err := acquire(maxLeases, 9); !errors.As(err, &refusal) || refusal.Kind != Conflict {
		t.Errorf("one lease more than the maximum: %v", err)
	}
	if err := acquire(maxLeases, 12); err != nil {
		t.Errorf("after three leases have expired: %v", err)
	}
	if n := s.leases.Len(); n != maxLeases-2 {
		t.Errorf("%d leases, want %d", n, maxLeases-2)
	}
}

func TestLeaseValidate(t *testing.T) {
	for _, l := range []Lease{{Name: "deploy", Holder: "pod-1", Duration: "1s"}, {Name: "a", Holder: "spiffe://x/y", Duration: "24h"}} {
		if err := l.Validate(); err != nil {
			t.Errorf("%+v: %v", l, err)
		}
	}
	err := Lease{Name: "a b", Holder: strings.Repeat("x", 1025), Duration: "999ms"}.Validate()
	want := &Error{Kind: Invalid, Detail: "the lease is invalid", Violations: []field.Violation{
		{Field: "/name", Message: `"a b" must start and end with a letter or digit and hold only letters, digits, '-', '_' and '.'`},
		{Field: "/holder", Message: "must be at most 1024 bytes, has 1025"},
		{Field: "/duration", Message: `"999ms" is not a duration from 1s to 24h`},
	}}
	if diff := cmp.Diff(error(want), err); diff != "" {
		t.Errorf("violations (-want +got):\n%s", diff)
	}
}

// TestWithLeaderTime checks whose clock determines the time of a command.
func TestWithLeaderTime(t *testing.T) {
	leader, early, late := time.Unix(100, 0), time.Unix(90, 0), time.Unix(110, 0)
	for _, c := range []struct {
		kind     CommandKind
		at, want time.Time
	}{{Transact, early, early}, {Transact, late, leader}, {Acquire, early, leader}, {Acquire, late, leader}} {
		if got := (Command{Kind: c.kind, At: c.at}).WithLeaderTime(leader).At; !got.Equal(c.want) {
			t.Errorf("%s of %s at %s: %s, want %s", c.kind, c.at, leader, got, c.want)
		}
	}
}
