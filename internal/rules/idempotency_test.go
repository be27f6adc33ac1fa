package rules

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestIdempotencyKeysAreLimited uses more idempotency keys than the store retains, and restarts the store
// partway through.
func TestIdempotencyKeysAreLimited(t *testing.T) {
	s := state.New()
	p := intent.ClusterPath("acme", "a")
	put := func(i int) Result {
		t.Helper()
		next, r, err := Apply(s, Command{Kind: Transact, ID: fmt.Sprint("key-", i), Ops: []intent.Op{putOp(p, &v1.ClusterSpec{Network: new(fmt.Sprint("n", i))}, nil)}})
		if err != nil {
			t.Fatal(err)
		}
		s = next
		return r
	}
	other := Command{Kind: Transact, ID: "key-5", Tenant: intent.ProjectPath("p")}
	s = mustApply(t, s, other)
	for i := range state.MaxIdempotencyKeys + 5 {
		put(i)
		if i == state.MaxIdempotencyKeys/2 || i == state.MaxIdempotencyKeys {
			s = restore(t, s)
		}
	}
	checkInvariants(t, s)
	if _, r, err := Apply(s, other); err != nil || !r.Repeated {
		t.Errorf("the key of another tenant: %+v, %v", r, err)
	}
	if r := put(5); !r.Repeated || r.Revision != 6 {
		t.Errorf("the oldest remembered key: %+v", r)
	}
	if r := put(4); r.Repeated || r.Revision != state.MaxIdempotencyKeys+6 {
		t.Errorf("a key that was dropped: %+v", r)
	}
	if r := put(5); r.Repeated {
		t.Errorf("a key that was dropped after the restart: %+v", r)
	}
}
