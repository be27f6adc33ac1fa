package intent

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// TestObjectsWithStateInAnotherStore writes the objects of a random store with their states to
// an empty one. Each must then have the same state there.
func TestObjectsWithStateInAnotherStore(t *testing.T) {
	restrictions := 0
	rapid.Check(t, func(rt *rapid.T) {
		from := NewSet()
		grow(rt, &from)
		for range rapid.IntRange(1, 25).Draw(rt, "commands") {
			from, _, _ = from.Apply(randomCommand(rt))
		}
		settings := from.Settings()
		to, _, err := NewSet().Apply(Command{Kind: Configure, Settings: &settings})
		if err != nil {
			rt.Fatal(err)
		}
		var ops []Op
		states := func(s *Set) map[Path]*ObjectState {
			out := map[Path]*ObjectState{}
			for _, k := range Kinds {
				for o := range s.List(k, "") {
					out[o.Path] = s.StateOf(o)
				}
			}
			return out
		}
		for _, k := range Kinds {
			for o := range from.List(k, "") {
				state := from.StateOf(o)
				if err := state.Validate(o.Path); err != nil {
					rt.Fatalf("the state of %s: %v", o.Path, err)
				}
				restrictions += len(state.Restrictions)
				ops = append(ops, Op{Method: Put, Path: o.Path, Object: o, State: state})
			}
		}
		if to, _, err = to.Apply(Command{Kind: Transact, Ops: ops}); err != nil {
			rt.Fatal(err)
		}
		if diff := cmp.Diff(states(from), states(to), cmpopts.EquateComparable(netip.Addr{})); diff != "" {
			rt.Fatalf("(-from +to):\n%s", diff)
		}
	})
	if restrictions == 0 {
		t.Error("no store had a restriction of deleted objects")
	}
}

// TestInvalidState checks that states are refused that no object of the kind can have.
func TestInvalidState(t *testing.T) {
	cluster, inbound := ClusterPath("acme", "a"), lengthen("G/web/T/t/I/cart")
	for name, c := range map[string]struct {
		path  Path
		state ObjectState
	}{
		"addresses of a cluster": {cluster, ObjectState{VirtualAddresses: &VIP{netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("::1")}}},
		"one address":            {inbound, ObjectState{VirtualAddresses: &VIP{V4: netip.MustParseAddr("10.0.0.1")}}},
		"restriction":            {inbound, ObjectState{Restrictions: []Path{"placements/x"}}},
		"placement":              {inbound.Group(), ObjectState{Restrictions: []Path{"placements/x/y"}}},
		"gateways":               {inbound, ObjectState{LastGateways: []Gateway{{Name: "a", Role: EastWest}}}},
		"a gateway":              {cluster, ObjectState{LastGateways: []Gateway{{Name: "a", Role: "north"}}}},
	} {
		var refusal *Error
		if err := c.state.Validate(c.path); !errors.As(err, &refusal) || refusal.Kind != Invalid || len(refusal.Violations) != 1 {
			t.Errorf("%s: %v", name, err)
		}
	}
}
