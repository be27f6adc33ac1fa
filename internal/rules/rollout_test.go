package rules

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// randomRolloutCommand draws a plain write, the start of a rollout, or an action on an active rollout.
func randomRolloutCommand(t *rapid.T, s *state.State) write {
	ops := rapid.Custom(func(t *rapid.T) intent.Op {
		op := randomOp(t)
		if rapid.Bool().Draw(t, "in a service") { // so that writes and rollouts often overlap
			below := rapid.SampledFrom([]string{"/K/x/A/ap", "/K/x", "", "/R/x", "/K/x/A/other", "/K/y", "/R/y"}).Draw(t, "below")
			p := lengthen("G/web/T/t/I/" + rapid.SampledFrom([]string{"x", "x", "y"}).Draw(t, "service") + below)
			op = putOp(p, randomSpec(t, p), nil)
			op.Object.Normalize()
			if s.Get(p) != nil && rapid.Bool().Draw(t, "delete") {
				op = intent.Op{Method: intent.Delete, Path: p, Cascade: true}
			}
		}
		return op
	})
	c := write{Command: Command{Kind: Transact, At: time.Unix(int64(s.Revision()), 0), Ops: rapid.SliceOfN(ops, 1, 2).Draw(t, "ops")}}
	switch active, n := s.ActiveRollouts(), rapid.IntRange(0, 11).Draw(t, "kind"); {
	case n < 4:
		first := rapid.IntRange(0, 1).Draw(t, "first cluster")
		c.Rollout = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/" + someClusters[first]}}, {Wave: 2, Clusters: []string{"acme/" + someClusters[1-first]}}}}
	case n < 7 && len(active) > 0:
		action := rapid.SampledFrom([]waves.Action{waves.Promote, waves.Promote, waves.Abort}).Draw(t, "action")
		c.Kind, c.Ops, c.Control = ControlRollout, nil, &RolloutControl{Rollout: active[rapid.IntRange(0, len(active)-1).Draw(t, "rollout")].Path, Action: action}
	case n == 7:
		return randomCommand(t)
	}
	return c
}

// TestRolloutDependsOnSelectedClusters checks a dependency that is read only through the selection cache, and
// not directly from the State's B-trees.
func TestRolloutDependsOnSelectedClusters(t *testing.T) {
	group := func(name, env string) []intent.Op {
		placement := intent.Placement{App: "x", Selector: &intent.Selector{MatchLabels: map[string]string{env: "yes"}}}
		return []intent.Op{
			putOp(lengthen("G/"+name), &intent.GroupSpec{Namespace: "x", Placements: []intent.Placement{placement}}, nil),
			putOp(lengthen("G/"+name+"/T/t/I/x"), &intent.ServiceSpec{App: "x", AppLabel: "app=x", ServiceName: "x", GlobalName: name + ".example", Port: 80, Protocol: "HTTP"}, nil),
		}
	}
	s := mustApply(t, seededState(t), transaction(group("web", "first")...))
	start := transaction(group("app", "second")...)
	start.Rollout = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}}}}

	both, quarantine := map[string]string{"first": "yes", "second": "yes"}, QuarantineChange{Cluster: lengthen("C/acme/b")}
	released := mustApply(t, s, transaction(putOp(quarantine.Cluster, &intent.ClusterSpec{}, both)))
	released = mustApply(t, mustApply(t, released, Command{Kind: Quarantine, At: time.Unix(1, 0), Quarantine: &quarantine}), start)
	quarantine.IsRelease = true
	if released = mustApply(t, released, Command{Kind: Quarantine, Quarantine: &quarantine}); len(released.ActiveRollouts()) > 0 {
		t.Error("the rollout is still active after the release of a cluster with both labels")
	}

	s = mustApply(t, s, start)
	rollout := intent.RolloutPath(s.Revision())
	for i, want := range []waves.Phase{waves.Progressing, waves.Superseded} { // only a cluster with both labels has the service twice
		labels := map[string]string{"first": "yes", "second": []string{"no", "yes"}[i]}
		s = mustApply(t, s, transaction(putOp(intent.ClusterPath("acme", fmt.Sprint("new-", i)), &intent.ClusterSpec{}, labels)))
		if got := s.Get(rollout).RolloutSpec().Progress.Phase; got != want {
			t.Errorf("after a cluster with the labels %v the rollout is %s, want %s", labels, got, want)
		}
	}
}

// checkResolved checks that each active rollout stores the change that its operations would produce against s.
func checkResolved(t testingT, s *state.State) {
	t.Helper()
	for _, o := range s.ActiveRollouts() {
		stored := o.RolloutSpec()
		fresh, err := resolveRollout(s, o.Path, *stored)
		if err != nil {
			t.Fatalf("%s is active but invalid: %v", o.Path, err)
		}
		if !isSameEncoded(fresh.Resolved, stored.Resolved) || !maps.Equal(fresh.ReservedVIPs, stored.ReservedVIPs) {
			t.Fatalf("%s reserves %v, want %v; its change (-fresh +stored):\n%s", o.Path, stored.ReservedVIPs, fresh.ReservedVIPs, cmp.Diff(fresh.Resolved, stored.Resolved))
		}
	}
}

// TestRolloutKeepsClientLimited rolls out the deletion of a client's last ALLOW access point. During the
// rollout, the client's own access restriction is removed, so the rollout must write the restriction itself.
func TestRolloutKeepsClientLimited(t *testing.T) {
	p := lengthen("G/web/T/t/I/x/K/c")
	client := func(access string) intent.Op { return putOp(p, &intent.ClientSpec{App: "c", Access: access}, nil) }
	allow := putOp(p+"/access-points/read", &intent.AccessPointSpec{Action: intent.Allow}, nil)
	plan := &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}}}}
	started := mustApply(t, seededState(t), transaction(serviceOp("x"), client(intent.AccessListed), allow))
	started = mustApply(t, started, Command{Kind: Transact, Ops: []intent.Op{deleteOp(allow.Path)}, Rollout: plan})

	for name, plan := range map[string]*RolloutPlan{"a plain write": nil, "another rollout": plan} {
		s := mustApply(t, started, Command{Kind: Transact, Ops: []intent.Op{client("")}, Rollout: plan})
		for active := s.ActiveRollouts(); len(active) > 0; active = s.ActiveRollouts() {
			s = mustApply(t, s, Command{Kind: ControlRollout, Control: &RolloutControl{Rollout: active[len(active)-1].Path, Action: waves.Promote}})
		}
		if !s.RestrictsClient(s.Get(p)) || s.Get(allow.Path) != nil {
			t.Errorf("after %s, the client is %+v with the access point %v", name, s.Get(p).Spec, s.Get(allow.Path))
		}
	}
}
