package state

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
)

// TestEvictionProperties applies random commands to one project while the share of that project, or
// of a flooding one, is tiny. A node that restarts must keep the same entries as one that does not,
// and whatever the history still claims to know must be true.
func TestEvictionProperties(t *testing.T) {
	project, flooder := intent.ProjectPath("p"), intent.ProjectPath("flood")
	rapid.Check(t, func(rt *rapid.T) {
		tiny := &intent.ProjectSpec{Quota: intent.Quota{HistoryBytes: rapid.IntRange(1, 8000).Draw(rt, "share")}}
		own := rapid.SampledFrom([]*intent.ProjectSpec{tiny, {}}).Draw(rt, "own")
		s := mustApply(rt, seededSet(rt), transaction(putOp(project, own, nil), putOp(flooder, tiny, nil)))
		start, restarted, sets := s.Revision(), s, map[intent.Revision]*Set{s.Revision(): s}
		for i := range rapid.IntRange(10, 30).Draw(rt, "commands") {
			c := randomCommand(rt)
			if c.Kind != Transact {
				c = transaction()
			}
			c.Ops = append(c.Ops, putOp(flooder+"/logical-clouds/x", &intent.LogicalCloudSpec{Namespace: fmt.Sprint("n", i)}, nil))
			s, _, _ = s.Apply(c)
			if restarted, _, _ = restarted.Apply(c); rapid.IntRange(0, 9).Draw(rt, "restart") == 0 {
				restarted = restore(rt, restarted)
			}
			sets[s.Revision()] = s
		}
		if diff := cmp.Diff(dump(rt, s), dump(rt, restarted)); diff != "" {
			rt.Fatalf("a restart changes the set (-without +with):\n%s", diff)
		}
		copied := NewSet()
		for _, part := range partsOf(rt, s, "copy", 3) {
			copied = mustApply(rt, copied, part)
		}
		if diff := cmp.Diff(slices.Collect(s.HistoryHorizons()), slices.Collect(copied.HistoryHorizons())); diff != "" {
			rt.Fatalf("a new store has other horizons than its backup (-backup +store):\n%s", diff)
		}
		for _, scope := range []intent.Path{"", project, flooder} {
			since, _ := s.ExactSince(scope)
			if scope == project && own != tiny && since > start {
				rt.Fatalf("the flood has evicted the project's entries up to revision %d", since)
			}
			for _, r := range slices.Sorted(maps.Keys(sets)) {
				back, _ := s.AsOf(r)
				for _, k := range intent.AllKinds {
					if r >= since && !slices.Equal(slices.Collect(back.List(k, scope)), slices.Collect(sets[r].List(k, scope))) {
						rt.Fatalf("%q is exact since revision %d, but has other objects of kind %s as of %d", scope, since, k, r)
					}
					for o := range back.List(k, "") {
						if parent := o.Path.Parent(); parent != "" && back.Get(parent) == nil {
							rt.Fatalf("%s has no parent as of revision %d", o.Path, r)
						}
					}
				}
			}
		}
		for changed := range s.History() {
			for e, after := range s.HistoryOf(changed.Path) {
				if then := sets[e.Revision]; then != nil && then.Get(e.Path) != after {
					rt.Fatalf("the history of %s has a wrong object after revision %d", e.Path, e.Revision)
				}
			}
		}
	})
}

// TestHistoryShares changes a large object 70 times, after one change in each other share.
func TestHistoryShares(t *testing.T) {
	cluster, cloud := intent.ClusterPath("acme", "a"), intent.Path("/v2/projects/p/logical-clouds/x")
	text := strings.Repeat("x", 1<<20)
	for name, test := range map[string]struct {
		op       intent.Op
		tenant   intent.Path
		want     HistoryHorizon
		wantKept int
	}{
		"a tenant without a project": {putOp(cloud, &intent.LogicalCloudSpec{}, nil), cloud.Project(), HistoryHorizon{cloud.Project(), 40}, 31 + 2},
		"an installer":               {putOp(cluster, &intent.ClusterSpec{}, nil), cluster, HistoryHorizon{cluster, 70}, 1 + 2},
		"an agent":                   {putOp(intent.AgentPath(cluster), &intent.AgentSpec{}, nil), cluster, HistoryHorizon{cluster, 70}, 1 + 2},
		"the keys of an issuer":      {putOp(intent.KeySetPath("uri"), &intent.KeySetSpec{}, nil), "", HistoryHorizon{derivedShare, 40}, 31 + 2},
		"an admin":                   {putOp(cluster, &intent.ClusterSpec{}, nil), "", HistoryHorizon{fleetShare, 8}, 63},
	} {
		s := mustApply(t, NewSet(), Command{Kind: Transact, Ops: []intent.Op{putOp(cluster, &intent.ClusterSpec{}, nil)}})
		s = mustApply(t, s, Command{Kind: Transact, Tenant: "/v2/projects/q", Ops: []intent.Op{putOp("/v2/projects/q/logical-clouds/x", &intent.LogicalCloudSpec{}, nil)}})
		for i := range 69 {
			op, o := test.op, *test.op.Object
			op.Object, o.Metadata.UserData1, o.Metadata.UserData2 = &o, text, fmt.Sprint(i)
			s = mustApply(t, s, Command{Kind: Transact, Tenant: test.tenant, Ops: []intent.Op{op}})
		}
		if got, kept := slices.Collect(s.HistoryHorizons()), len(s.oldestFirst()); !slices.Equal(got, []HistoryHorizon{test.want}) || kept != test.wantKept {
			t.Errorf("%s: %d entries are kept, with the horizons %v, want %d and %v", name, kept, got, test.wantKept, test.want)
		}
	}
}

// TestEvictedBasisIsOutdated judges a write at a revision since which an entry has been evicted.
func TestEvictedBasisIsOutdated(t *testing.T) {
	cluster, project := intent.ClusterPath("acme", "a"), intent.ProjectPath("p")
	s := mustApply(t, NewSet(), transaction(putOp(cluster, &intent.ClusterSpec{}, nil), putOp(project, &intent.ProjectSpec{Quota: intent.Quota{HistoryBytes: 1}}, nil)))
	c := transaction(putOp(cluster, &intent.ClusterSpec{Network: "n"}, nil))
	c.Basis = new(s.Revision())
	s = mustApply(t, s, transaction(putOp(lengthen("G/web"), &intent.GroupSpec{Namespace: "n"}, nil), putOp(project+"/logical-clouds/x", &intent.LogicalCloudSpec{}, nil)))
	if _, _, err := s.Apply(c); !errors.Is(err, ErrOutdated) {
		t.Errorf("the write gets %v, want %v", err, ErrOutdated)
	}
}
