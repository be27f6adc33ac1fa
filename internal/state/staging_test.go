package state

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// randomRolloutCommand draws a plain write, the start of a rollout, or an action on an active one.
func randomRolloutCommand(t *rapid.T, s *Set) Command {
	c := Command{Kind: Transact, At: time.Unix(int64(s.Revision()), 0), Ops: rapid.SliceOfN(rapid.Custom(randomOp), 1, 2).Draw(t, "ops")}
	switch active, n := s.ActiveRollouts(), rapid.IntRange(0, 11).Draw(t, "kind"); {
	case n < 4:
		first := rapid.IntRange(0, 1).Draw(t, "first cluster")
		c.Rollout = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/" + someClusters[first]}}, {Wave: 2, Clusters: []string{"acme/" + someClusters[1-first]}}}}
	case n == 4 && len(active) > 0:
		action := rapid.SampledFrom([]waves.Action{waves.Promote, waves.Abort}).Draw(t, "action")
		c.Kind, c.Ops, c.Control = ControlRollout, nil, &RolloutControl{Rollout: active[rapid.IntRange(0, len(active)-1).Draw(t, "rollout")].Path, Action: action}
	case n == 5:
		return randomCommand(t)
	}
	return c
}

// TestStagingIsOnlyACache compares a node that keeps its stagings, and also answers dry runs, with one that
// has none before each command.
func TestStagingIsOnlyACache(t *testing.T) {
	reused := 0
	rapid.Check(t, func(rt *rapid.T) {
		warm := seededSet(rt)
		for range 40 {
			c := randomRolloutCommand(rt, warm)
			cold := *warm
			cold.journal, cold.staged = journal{}, &stagedSets{}
			next, got, err := warm.Apply(c)
			fresh, want, wantErr := cold.Apply(c)
			if got, want := outcome(got, err), outcome(want, wantErr); got != want {
				rt.Fatalf("the result is\n%s\nand without stagings\n%s", got, want)
			}
			if err != nil || next == warm {
				continue
			}
			fresh.journal = journal{}
			for _, name := range append([]string{"in no step"}, someClusters...) {
				cluster := intent.ClusterPath("acme", name)
				if diff := cmp.Diff(stagedContent(fresh.ForCluster(cluster)), stagedContent(next.ForCluster(cluster))); diff != "" {
					rt.Fatalf("the Set of cluster %s differs (-without +with stagings):\n%s", name, diff)
				}
			}
			for _, o := range warm.ActiveRollouts() {
				if now := next.Get(o.Path); IsActiveRollout(now) && next.WithRollout(now).PatchOf(o.Path) == warm.WithRollout(o).PatchOf(o.Path) {
					reused++
				}
			}
			if rapid.IntRange(0, 5).Draw(rt, "dry run") < 5 {
				warm = next
			}
		}
	})
	if reused == 0 {
		t.Error("no staging was reused")
	}
}

// stagedContent returns all that staging changes in a Set, and the selections that follow from it.
func stagedContent(s *Set) (lines []string) {
	for _, k := range intent.AllKinds {
		for o := range s.List(k, "") {
			data, err := intent.CBOREncoding.Marshal(o)
			lines = append(lines, fmt.Sprint(o.Path, string(data), err))
		}
	}
	for _, env := range someNames {
		for _, o := range s.ClusterRecords(intent.ClusterChoice{Selector: &intent.Selector{MatchLabels: map[string]string{"env": env}}}) {
			lines = append(lines, env+string(o.Path)+o.Metadata.ResourceVersion)
		}
	}
	return append(append(lines, open(s.index).Keys()...), fmt.Sprint(open(s.vips).KeyValues()))
}

// TestStagingDependsOnSelectedClusters checks a dependency that reaches the trees only through the cache of selections.
func TestStagingDependsOnSelectedClusters(t *testing.T) {
	group := func(name, env string) []intent.Op {
		placement := intent.Placement{App: "x", Selector: &intent.Selector{MatchLabels: map[string]string{env: "yes"}}}
		return []intent.Op{
			putOp(lengthen("G/"+name), &intent.GroupSpec{Namespace: "x", Placements: []intent.Placement{placement}}, nil),
			putOp(lengthen("G/"+name+"/T/t/I/x"), &intent.InboundSpec{App: "x", AppLabel: "app=x", ServiceName: "x", GlobalName: name + ".example", Port: 80, Protocol: "HTTP"}, nil),
		}
	}
	s := mustApply(t, seededSet(t), transaction(group("web", "first")...))
	start := transaction(group("app", "second")...)
	start.Rollout = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}}}}
	s = mustApply(t, s, start)
	rollout := intent.RolloutPath(s.Revision())
	for i, want := range []waves.Phase{waves.Progressing, waves.Superseded} { // only a cluster with both labels has the service twice
		labels := map[string]string{"first": "yes", "second": []string{"no", "yes"}[i]}
		s = mustApply(t, s, transaction(putOp(intent.ClusterPath("acme", fmt.Sprint("new-", i)), &intent.ClusterSpec{}, labels)))
		if got := s.Get(rollout).Spec.(*intent.RolloutSpec).Progress.Phase; got != want {
			t.Errorf("after a cluster with the labels %v the rollout is %s, want %s", labels, got, want)
		}
	}
}
