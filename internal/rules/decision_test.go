package rules

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore"
)

// TestSerializability evaluates random writes against a stale State that lacks the latest writes. Each write
// must have the same effect as if it had been evaluated against the latest State.
func TestSerializability(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		states := []*state.State{populatedState(rt)}
		for range 40 {
			seen, latest := states[max(0, len(states)-rapid.IntRange(2, 4).Draw(rt, "lag"))], states[len(states)-1]
			w := randomRolloutCommand(rt, latest)
			switch rapid.IntRange(0, 29).Draw(rt, "rare") {
			case 13:
				w = write{Command: restoreOf(rt, states[len(states)/2])}
			case 17:
				w = write{Command: Command{Kind: Quarantine, Quarantine: &QuarantineChange{Cluster: lengthen("C/acme/a"), IsRelease: latest.IsShutOut(lengthen("C/acme/a"))}}}
			}
			for i := 1; i < len(w.Ops); i++ { // IfMatch could be compared with an earlier operation's provisional revision
				w.Ops[i].IfMatch = nil
			}
			w.At = time.Unix(int64(latest.Revision()), 0)
			if w.settings != nil || hasUntrackedChange(seen, latest) {
				seen = latest
			}

			want, wantResult, wantErr := w.apply(rt, latest)
			checkComposed(rt, wantErr)
			got, gotResult, gotErr := w.applyLagging(rt, seen, latest)
			if want != latest {
				rt.Log(shorten(fmt.Sprint(w.Kind, intent.PathsOf(w.Ops), outcome(wantResult, wantErr))))
			}
			if diff := cmp.Diff(effectOf(rt, want, wantResult, wantErr), effectOf(rt, got, gotResult, gotErr)); diff != "" {
				rt.Fatalf("decided at revision %d of %d (-latest +lagging):\n%s", seen.Revision(), latest.Revision(), diff)
			}
			if got != latest {
				checkHolds(rt, got)
				states = append(states, got)
			}
		}
		last := states[len(states)-1]
		checkInvariants(rt, last)
		if diff := cmp.Diff(dumpObjects(rt, restore(rt, last).BeforeRollouts()), dumpObjects(rt, last.BeforeRollouts())); diff != "" {
			rt.Fatalf("the cached held State is stale (-restarted +running):\n%s", diff)
		}
	})
}

// populatedState returns a State that contains the parent objects of most random operations.
func populatedState(t *rapid.T) *state.State {
	s := seededState(t)
	for _, group := range someGroups {
		for _, below := range []string{"", "/S/x", "/S/y", "/S/x/K/x", "/S/x/K/x/A/ap"} {
			p := lengthen("G/" + group + below)
			op := putOp(p, randomSpec(t, p), nil)
			op.Object.Normalize()
			s, _, _ = write{Command: transaction(op)}.apply(t, s)
		}
	}
	return s
}

// hasUntrackedChange reports whether a cluster was created or sent its first report between earlier and s.
// Neither change makes a decision stale.
func hasUntrackedChange(earlier, s *state.State) bool {
	return slices.ContainsFunc(slices.Collect(s.List(intent.KindCluster, "")), func(o *intent.Object) bool {
		return earlier.Get(o.Path) == nil || !earlier.HasAcknowledgments(o.Path) && s.HasAcknowledgments(o.Path)
	})
}

var narrowedRule = regexp.MustCompile(`narrowed-\d+`)

// effectOf describes the result of a write. It omits the names of new rollouts, draining routes and narrowed rules,
// and the versions in a rollout's change, because they contain the revision at which the write was evaluated.
func effectOf(t testingT, s *state.State, r Result, err error) []string {
	lines := []string{fmt.Sprintln(r.Revision, r.Effects, r.Repeated, r.Lease, err, maps.Collect(vipsOf(s).Scan))}
	for _, c := range slices.Concat(r.Changes, r.Documents) {
		var content any = c
		if c.New != nil {
			switch spec := c.New.Spec.(type) {
			case *intent.RolloutSpec:
				content = []any{spec.Changes, spec.Progress.Phase, spec.Progress.Steps, spec.Hold.Paths(), spec.Aborted}
			case *v1.ServiceSpec:
				content = []any{c, c.New.Document}
			case *intent.DrainingRouteSpec:
				content = spec
			}
		}
		text, err := json.Marshal(content)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, narrowedRule.ReplaceAllString(string(text), "narrowed-REVISION"))
	}
	return lines
}

// TestRevisionsOfCommit evaluates writes at revision 1 and commits them after an unrelated write.
func TestRevisionsOfCommit(t *testing.T) {
	seen := seededState(t)
	latest := mustApply(t, seen, transaction(putOp("/v2/projects/p/logical-clouds/other", &v1.LogicalCloudSpec{Namespace: "other"}, nil)))
	commit := func(c Command) (*state.State, Result) {
		next, r, err := write{Command: c}.applyLagging(t, seen, latest)
		if err != nil {
			t.Fatal(err)
		}
		return next, r
	}
	_, put := commit(transaction(serviceOp("x")))
	_, acquired := commit(Command{Kind: Acquire, Lease: &intent.Lease{Name: "lock", Holder: "ann", Duration: "1m"}})
	s, started := commit(Command{Kind: Transact, ID: "key", Ops: []intent.Op{serviceOp("x")}, Rollout: &RolloutPlan{Steps: []waves.Step{{Clusters: []string{"acme/a"}}}}})
	progress := s.Get(started.Rollout).RolloutSpec().Progress
	receipt, _ := s.Receipt("", "key")

	got := fmt.Sprintf("object %d, token %d, receipt %d, rollout %s with step %d and event %d",
		put.Objects[0].Revision(), acquired.Lease.Token, receipt.Revision, started.Rollout.Name(), progress.Steps[0].StartRevision, progress.Events[0].Revision)
	if want := "object 3, token 3, receipt 3, rollout 2 with step 3 and event 3"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestReplayUnderOtherRules restarts a store with a stricter and a looser limit. After the log is replayed, the
// accepted write must still exist and the rejected write must not appear.
func TestReplayUnderOtherRules(t *testing.T) {
	defer func(was int) { maxChildren[intent.KindClient] = was }(maxChildren[intent.KindClient])
	config := raftstore.DefaultConfig()
	config.Dir, config.ElectionTimeout = t.TempDir(), 20*time.Millisecond
	run := func(limit int, commands ...Command) (digest string, accepted []bool) {
		maxChildren[intent.KindClient] = limit
		store, err := raftstore.Open(config)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		if err := store.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, c := range commands {
			_, err := Commit(t.Context(), store, c)
			accepted = append(accepted, err == nil)
		}
		return digestOf(t, store.State()), accepted
	}
	client := func(name string) intent.Op {
		return putOp(lengthen("G/web/S/x/K/"+name), &intent.ClientSpec{App: name}, nil)
	}

	want, accepted := run(2, restoreOf(t, seededState(t)), transaction(serviceOp("x"), client("revoked")),
		transaction(deleteOp(client("revoked").Path), client("a"), client("b")), transaction(client("c")))
	if !slices.Equal(accepted, []bool{true, true, true, false}) {
		t.Fatalf("accepted writes: %v, want all but the last", accepted)
	}
	for _, limit := range []int{1, 3} {
		if err := os.RemoveAll(filepath.Join(config.Dir, "snapshots")); err != nil {
			t.Fatal(err)
		}
		if got, _ := run(limit); got != want {
			t.Errorf("with a limit of %d clients the digest is %s, want %s", limit, got, want)
		}
	}
}
