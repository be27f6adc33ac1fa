package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestAsOfProperties applies random commands, including restores, and saves the State at each revision. It then
// rewinds the last State to each revision that the history claims to cover, both directly and step by step.
func TestAsOfProperties(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := seededState(rt)
		states := map[intent.Revision]*state.State{s.Revision(): s}
		lastGap := s.Revision() // the revision of the last command that may leave a gap in the history
		for range rapid.IntRange(10, 50).Draw(rt, "commands") {
			c := randomCommand(rt)
			if c.settings != nil && rapid.IntRange(0, 9).Draw(rt, "configure") != 7 { // rapid prefers small numbers
				continue // changing the settings leaves a gap in the history
			}
			if rapid.IntRange(0, 49).Draw(rt, "restore") == 31 {
				revisions := slices.Sorted(maps.Keys(states))
				c = write{Command: restoreOf(rt, states[rapid.SampledFrom(revisions).Draw(rt, "backup")])}
			}
			s, _, _ = c.apply(rt, s)
			if c.settings != nil {
				lastGap = s.Revision()
			}
			if rapid.IntRange(0, 9).Draw(rt, "restart") == 0 {
				s = restore(rt, s)
			}
			states[s.Revision()] = s
		}
		since, _ := s.ExactSince("")
		if since > lastGap {
			rt.Fatalf("the history is exact since revision %d, want %d at most", since, lastGap)
		}
		step := s
		for _, r := range slices.Backward(slices.Sorted(maps.Keys(states))) {
			if r < since {
				break
			}
			want := generated(rt, states[r])
			back, changes := s.AsOf(r)
			if diff := cmp.Diff(want, generated(rt, back)); diff != "" {
				rt.Fatalf("from revision %d back to %d (-was +is):\n%s", s.Revision(), r, diff)
			}
			for _, c := range changes {
				if c.Old != s.Get(c.Path) || c.New != back.Get(c.Path) || c.Old == c.New {
					rt.Fatalf("the change of %s differs from the sets", c.Path)
				}
			}
			step, _ = step.AsOf(r)
			if diff := cmp.Diff(want, generated(rt, step)); diff != "" {
				rt.Fatalf("step by step to revision %d (-was +is):\n%s", r, diff)
			}
		}
	})
}

// generated returns a text dump of the inputs to the clusters' configuration: the objects, their index, and the
// hosts' virtual addresses.
func generated(t testingT, s *state.State) string {
	t.Helper()
	var b strings.Builder
	b.WriteString(dumpObjects(t, s.ForBackup()))
	indexOf(s).Scan(func(key string, p intent.Path) bool {
		if !strings.HasPrefix(key, string(state.ByVIP)+"\x00") {
			fmt.Fprintf(&b, "%q %s\n", key, p)
		}
		return true
	})
	for in := range s.List(intent.KindService, "") {
		fmt.Fprintln(&b, s.Host(in), s.VIP(s.Host(in)))
	}
	return b.String()
}

// TestExactSince checks the earliest revision from which the history contains everything that a cluster's
// objects depend on.
func TestExactSince(t *testing.T) {
	a, b := intent.ClusterPath("acme", "a"), intent.ClusterPath("acme", "b")
	generator := intent.Path("/v2/generators/g")
	put := func(p intent.Path, spec intent.Spec) write { return write{Command: transaction(putOp(p, spec, nil))} }
	result := &v1.GeneratorResultSpec{Objects: []v1.GeneratedObject{{}}}
	s := state.Initial()
	for _, step := range []struct {
		name    string
		command write
		a, b    string // the revision, with "!" if the cluster was registered in it; "" if the cluster does not exist
	}{
		{"a cluster", put(a, &v1.ClusterSpec{}), "1!", "1"},
		{"another cluster", put(b, &v1.ClusterSpec{}), "1!", "2!"},
		{"a generator", put(generator, &v1.GeneratorSpec{Host: "g", Port: 1}), "1!", "2!"},
		{"its result", put(intent.GeneratorResultPath(generator, a), result), "4", "2!"},
		{"its result elsewhere", put(intent.GeneratorResultPath(generator, b), result), "4", "5"},
		{"no result any more", write{Command: transaction(intent.Op{Method: intent.Delete, Path: intent.GeneratorResultPath(generator, a)})}, "6", "5"},
		{"a deletion", write{Command: transaction(intent.Op{Method: intent.Delete, Path: b})}, "6", ""},
		{"a new cluster of that name", put(b, &v1.ClusterSpec{}), "6", "8!"},
		{"other host names", write{settings: &intent.Settings{HostSuffix: "mesh", VIPv4: s.Settings().VIPv4, VIPv6: s.Settings().VIPv6}}, "9", "9"},
	} {
		next, _, err := step.command.apply(t, s)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		s = restore(t, next)
		for cluster, want := range map[intent.Path]string{a: step.a, b: step.b} {
			since, isBeginning := s.ExactSince(cluster)
			got := since.String()
			if isBeginning {
				got += "!"
			}
			if want != "" && got != want {
				t.Errorf("%s: the history of %s is exact since %s, want %s", step.name, cluster.Name(), got, want)
			}
		}
	}
}

// TestHistoryIsBounded updates a 1 MiB object 70 times.
func TestHistoryIsBounded(t *testing.T) {
	cluster, text := intent.ClusterPath("acme", "a"), strings.Repeat("x", 1<<20)
	s := state.New()
	for i := range 70 {
		op := putOp(cluster, &v1.ClusterSpec{}, nil)
		op.Object.Metadata.Description = fmt.Sprint(text, i)
		s = mustApply(t, s, transaction(op))
	}
	restored := mustRestore(t, newStore("new"), s)

	for name, st := range map[string]*state.State{"the store": s, "a restarted node": restore(t, s), "a new store with the backup": restored} {
		if horizon, oldest := st.HistoryHorizon(), oldestFirst(st)[0].Revision; horizon != 7 || oldest != 8 {
			t.Errorf("%s has the horizon %d and entries from revision %d on, want 7 and 8", name, horizon, oldest)
		}
	}
	since, _ := s.ExactSince(cluster)
	if earlier, _ := s.AsOf(since); since != 8 || earlier.Get(cluster).Revision() != since {
		t.Errorf("the history is exact since revision %d, at which it has version %d", since, earlier.Get(cluster).Revision())
	}
}

// TestMessageIsKept checks that a write's message survives a restart and a restore.
func TestMessageIsKept(t *testing.T) {
	c := transaction(putOp(intent.ClusterPath("acme", "a"), &v1.ClusterSpec{}, nil))
	c.By, c.Message = "pipeline", "a1b2c3d Ann"
	s := mustApply(t, state.New(), c)
	for name, st := range map[string]*state.State{"the store": s, "a restarted node": restore(t, s), "a new store with the backup": mustRestore(t, newStore("new"), s)} {
		if e := oldestFirst(st)[0]; e.By != c.By || e.Message != c.Message {
			t.Errorf("%s has the author %q and the message %q, want %q and %q", name, e.By, e.Message, c.By, c.Message)
		}
	}
}

// TestHistoryOutlastsRollouts rolls out 100 changes to 10,000 clusters, in four waves each. The history must still
// say which clusters the first rollout had reached.
func TestHistoryOutlastsRollouts(t *testing.T) {
	steps := make([]waves.Step, 4)
	for i := range 10_000 {
		step := &steps[i/2500]
		step.Wave, step.Clusters = i/2500+1, append(step.Clusters, fmt.Sprintf("acme/shop-%05d", i))
	}
	s := seededState(t)
	first := intent.RolloutPath(s.Revision() + 1)
	var want waves.Progress
	for i := range 100 {
		service := serviceOp("x")
		service.Object.ServiceSpec().Ports[0].Port = 1000 + i
		start := transaction(service)
		start.Rollout = &RolloutPlan{Strategy: waves.Strategy{Soak: "1m"}, Steps: steps}
		s = mustApply(t, s, start)
		rollout := intent.RolloutPath(s.Revision())
		if rollout == first {
			want = s.Get(first).RolloutSpec().Progress
		}
		for state.IsActiveRollout(s.Get(rollout)) {
			s = mustApply(t, s, Command{Kind: ControlRollout, Control: &RolloutControl{Rollout: rollout, Action: waves.Promote}})
		}
	}

	s = restore(t, s)
	if horizon := s.HistoryHorizon(); horizon != 0 {
		t.Fatalf("the history has dropped %d of %d revisions", horizon, s.Revision())
	}
	earlier, _ := s.AsOf(intent.RolloutStart(first))
	if diff := cmp.Diff(want, earlier.Get(first).RolloutSpec().Progress); diff != "" {
		t.Errorf("the first rollout at its start (-want +got):\n%.2000s", diff)
	}
}
