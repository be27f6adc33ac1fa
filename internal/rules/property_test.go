package rules

import (
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

var smallRange = netip.MustParsePrefix("10.9.0.0/30")

// TestApplyProperties applies random commands to two States, one of which is occasionally encoded and decoded
// again. The two States must stay equal and satisfy the invariants, and no State may be mutated after it is
// created. Some of the commands restore an earlier State.
func TestApplyProperties(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		one, two := seededState(rt), seededState(rt)

		apply := func(c write) error {
			if rapid.IntRange(0, 4).Draw(rt, "restart") == 0 {
				two = restore(rt, two)
			}
			before := dump(rt, one)
			next, r, err := c.apply(rt, one)
			if diff := cmp.Diff(before, dump(rt, one)); diff != "" {
				rt.Fatalf("the base changed (-before +after):\n%s", diff)
			}
			checkResult(rt, one, next, c.Command, r, err)
			checkInvariants(rt, next)
			other, otherResult, otherErr := c.apply(rt, two)
			if got, want := outcome(otherResult, otherErr), outcome(r, err); got != want {
				rt.Fatalf("the results differ:\n%s\nand\n%s", want, got)
			}
			one, two = next, other
			if diff := cmp.Diff(dump(rt, one), dump(rt, two)); diff != "" {
				rt.Fatalf("two nodes differ (-one +two):\n%s", diff)
			}
			return err
		}
		backup := one
		for range rapid.IntRange(1, 25).Draw(rt, "commands") {
			c := randomCommand(rt)
			switch rapid.IntRange(0, 9).Draw(rt, "backup") {
			case 0:
				backup = one
			case 1:
				c = write{Command: restoreOf(rt, backup)}
			case 2:
				backup = inAnotherStore(rt, one, "other")
			}
			_ = apply(c) // A random command may be rejected.
		}
		if backup.Settings() != one.Settings() { // A store rejects a backup with different settings.
			backup = one
		}
		if err := apply(write{Command: restoreOf(rt, backup)}); err != nil {
			rt.Fatalf("the last restore: %v", err)
		}
	})
}

// checkResult checks that the result of Apply lists the changes of the command.
func checkResult(t *rapid.T, base, next *state.State, c Command, r Result, err error) {
	switch {
	case err != nil:
		if next != base || r.Revision != base.Revision() || len(r.Changes) > 0 {
			t.Fatalf("a refused command has the result %+v", r)
		}
		return
	case r.Repeated:
		if next != base || len(r.Changes) > 0 || len(r.Effects) != len(c.Ops) {
			t.Fatalf("a repeated command has the result %+v", r)
		}
		return
	}
	mutates := len(r.Changes) > 0 || next.Settings() != base.Settings()
	if c.Kind == Acquire {
		was, held := base.Lease(c.Lease.Name)
		mutates = c.Lease.Token == 0
		if mutates && held && next.Time().Before(was.ExpiresAt) {
			t.Fatalf("a lease is granted to %+v while %+v is valid", r.Lease, was)
		}
	} else if c.Lease != nil && c.Lease.Token != 0 {
		if was, _ := base.Lease(c.Lease.Name); was.Token != c.Lease.Token {
			t.Fatalf("a command with the lease %+v is applied, and the lease is %+v", c.Lease, was)
		}
	}
	want := base.Revision()
	if mutates {
		want++
	}
	if c.Kind == Restore && next.Timeline().ID != base.Timeline().ID {
		want = next.Revision() // grows by RevisionGap when the backup is from another store
	}
	if next.Revision() != want || r.Revision != want || next.Time().Before(base.Time()) {
		t.Fatalf("revision %d after %d, %d changes; time %s after %s", next.Revision(), base.Revision(), len(r.Changes), next.Time(), base.Time())
	}
	seen := map[intent.Path]bool{}
	for _, ch := range r.Changes {
		if seen[ch.Path] || base.Get(ch.Path) != ch.Old || next.Get(ch.Path) != ch.New || ch.Old == ch.New {
			t.Fatalf("the change of %s differs from the sets", ch.Path)
		}
		seen[ch.Path] = true
	}
	for _, k := range intent.Kinds {
		for o := range next.List(k, "") {
			if base.Get(o.Path) != o && !seen[o.Path] {
				t.Fatalf("%s changed, but is not in the result", o.Path)
			}
		}
	}
	entries := oldestFirst(next)
	for i, e := range entries[len(entries)-len(r.Changes):] {
		if ch := r.Changes[i]; e.Path != ch.Path || e.Before != ch.Old || e.By != c.By || e.Revision != next.Revision() {
			t.Fatalf("the history has %+v for the change %+v", e, ch)
		}
	}
	if len(entries) != len(oldestFirst(base))+len(r.Changes) {
		t.Fatalf("%d changes made %d entries of %d", len(r.Changes), len(entries), len(oldestFirst(base)))
	}
	if len(r.Effects) != len(c.Ops) || len(r.Objects) != len(c.Ops) {
		t.Fatalf("%d operations, %d effects, %d objects", len(c.Ops), len(r.Effects), len(r.Objects))
	}
}

// seededState returns a State with the clusters and groups that the random commands refer to.
func seededState(t testingT) *state.State {
	t.Helper()
	var ops []intent.Op
	for _, c := range someClusters {
		ops = append(ops, putOp(intent.ClusterPath("acme", c), &v1.ClusterSpec{}, map[string]string{"env": "x"}))
	}
	for _, g := range someGroups {
		ops = append(ops, putOp(lengthen("G/"+g), &intent.GroupSpec{Namespace: "x"}, nil), putOp(lengthen("G/"+g+"/T/t"), &intent.TrafficGroupSpec{}, nil))
	}
	return mustApply(t, state.New(), transaction(ops...))
}

// TestConcurrentApply builds a chain of States as the log does, while previews derive new States from each of
// them and readers read them all. It is meant to be run with the race detector.
func TestConcurrentApply(t *testing.T) {
	s := seededState(t)
	service := func(name string) Command {
		spec := &v1.ServiceSpec{App: "x", AppLabel: "app=x", ServiceName: name, Port: 80, Protocol: "HTTP"}
		return Command{Kind: Transact, ID: name, Ops: []intent.Op{putOp(lengthen("G/web/T/t/I/"+name), spec, nil)}}
	}
	var wg sync.WaitGroup
	states := []*state.State{s}
	for i := range 50 {
		next := mustApply(t, s, service(fmt.Sprint("in-", i)))
		states = append(states, next) // shares its services with the next State
		s = mustApply(t, next, Command{Kind: Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: intent.ClusterPath("acme", "a"), Types: map[string]intent.Acknowledgment{fmt.Sprint(i): {Version: "v"}}}}})
		states = append(states, s)
		for _, old := range states[max(0, len(states)-4):] {
			count := old.Len(intent.KindService)
			for preview := range 2 {
				wg.Go(func() {
					for name := range []string{"p", "q"} {
						next, _, err := Apply(old, service(fmt.Sprintf("preview-%d-%d", preview, name)))
						if err != nil || next.Len(intent.KindService) != count+1 {
							t.Errorf("preview: %d inbounds, %v", next.Len(intent.KindService), err)
						}
					}
				})
			}
			wg.Go(func() {
				if earlier, _ := old.AsOf(1); earlier.Len(intent.KindService) != 0 || old.Len(intent.KindService) != count {
					t.Errorf("%d inbounds at first, %d of %d after that", earlier.Len(intent.KindService), old.Len(intent.KindService), count)
				}
			})
			wg.Go(func() {
				if n := len(slices.Collect(old.List(intent.KindService, ""))); n != count {
					t.Errorf("%d inbounds, then %d", count, n)
				}
				for o := range old.List(intent.KindService, "") {
					if !old.VIP(old.Host(o)).V4.IsValid() {
						t.Errorf("%s has no address", o.Path)
					}
				}
				old.ClusterStatus(intent.ClusterPath("acme", "a"))
			})
		}
	}
	wg.Wait()
	checkInvariants(t, s)
}
