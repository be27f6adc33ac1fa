package rules

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/document"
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
		checkComposed(t, err)
		if next != base || r.Revision != base.Revision() || len(r.Changes)+len(r.Documents) > 0 {
			t.Fatalf("a refused command has the result %+v", r)
		}
		return
	case r.Repeated:
		if next != base || len(r.Changes)+len(r.Documents) > 0 || len(r.Effects) != len(c.Ops) {
			t.Fatalf("a repeated command has the result %+v", r)
		}
		return
	}
	mutates := len(r.Documents) > 0 || next.Settings() != base.Settings()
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
	inChanges, inDocuments := checkChanges(t, base, next, r.Changes), checkChanges(t, base, next, r.Documents)
	for _, p := range slices.Concat(allPaths(base), allPaths(next)) {
		was, is := base.Get(p), next.Get(p)
		if was == is {
			continue
		}
		hasSameContent := was != nil && is != nil && document.HaveSameContent(was, is) && was.Metadata.CreatedAt.Equal(is.Metadata.CreatedAt)
		isOnlyNewDocument := p.Kind() == intent.KindService && hasSameContent
		if inChanges[p] == isOnlyNewDocument || !inDocuments[p.Document()] || p.IsEntry() && inDocuments[p] {
			t.Fatalf("%s changed, and the result has the changes %v and the documents %v", p, inChanges, inDocuments)
		}
	}
	entries := oldestFirst(next)
	for i, e := range entries[len(entries)-len(r.Documents):] {
		if ch := r.Documents[i]; e.Path != ch.Path || e.Before != ch.Old || e.By != c.By || e.Revision != next.Revision() {
			t.Fatalf("the history has %+v for the change %+v", e, ch)
		}
	}
	if len(entries) != len(oldestFirst(base))+len(r.Documents) {
		t.Fatalf("%d changes made %d entries of %d", len(r.Documents), len(entries), len(oldestFirst(base)))
	}
	if len(r.Effects) != len(c.Ops) || len(r.Objects) != len(c.Ops) {
		t.Fatalf("%d operations, %d effects, %d objects", len(c.Ops), len(r.Effects), len(r.Objects))
	}
}

// checkComposed fails the test if err says that the objects of a command have no document. All valid objects have one.
func checkComposed(t testingT, err error) {
	t.Helper()
	if err != nil && strings.Contains(err.Error(), "can't be written as a document") {
		t.Fatal(err)
	}
}

// checkChanges checks that each change leads from base to next, and returns the changed paths.
func checkChanges(t *rapid.T, base, next *state.State, changes []state.Change) map[intent.Path]bool {
	seen := map[intent.Path]bool{}
	for _, c := range changes {
		if seen[c.Path] || base.Get(c.Path) != c.Old || next.Get(c.Path) != c.New || c.Old == c.New {
			t.Fatalf("the change of %s differs from the States", c.Path)
		}
		seen[c.Path] = true
	}
	return seen
}

// seededState returns a State with the clusters and groups that the random commands refer to.
func seededState(t testingT) *state.State {
	t.Helper()
	var ops []intent.Op
	for _, c := range someClusters {
		ops = append(ops, putOp(intent.ClusterPath("acme", c), &v1.ClusterSpec{}, map[string]string{"env": "x"}))
	}
	for _, g := range someGroups {
		ops = append(ops, putOp(lengthen("G/"+g), &intent.GroupSpec{Namespace: "x"}, nil))
	}
	return mustApply(t, state.New(), transaction(ops...))
}

// TestConcurrentApply builds a chain of States as the log does, while previews derive new States from each of
// them and readers read them all. It is meant to be run with the race detector.
func TestConcurrentApply(t *testing.T) {
	s := seededState(t)
	service := func(name string) Command {
		spec := &v1.ServiceSpec{App: "x", Labels: map[string]string{"app": "x"}, ServiceName: name, Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}}}
		return Command{Kind: Transact, ID: name, Ops: []intent.Op{putOp(lengthen("G/web/S/"+name), spec, nil)}}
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
							t.Errorf("preview: %d services, %v", next.Len(intent.KindService), err)
						}
					}
				})
			}
			wg.Go(func() {
				if earlier, _ := old.AsOf(1); earlier.Len(intent.KindService) != 0 || old.Len(intent.KindService) != count {
					t.Errorf("%d services at first, %d of %d after that", earlier.Len(intent.KindService), old.Len(intent.KindService), count)
				}
			})
			wg.Go(func() {
				if n := len(slices.Collect(old.List(intent.KindService, ""))); n != count {
					t.Errorf("%d services, then %d", count, n)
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
