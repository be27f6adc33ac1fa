package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

var rulePath = fleettest.ServicePath(0, 0) + "/routes/split"

// place returns a write that places the group's server and client apps on the given clusters.
func place(t *testing.T, servers, clients []int) intent.Op {
	spec := &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{{App: "server"}, {App: "client"}}}
	for i, numbers := range [][]int{servers, clients} {
		for _, n := range numbers {
			spec.Placements[i].Clusters = append(spec.Placements[i].Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: fmt.Sprint("c", n)})
		}
	}
	return fleettest.PutOp(t, fleettest.GroupPath(0), spec)
}

// split returns a write of a route that splits traffic evenly between versions.
func split(t *testing.T, versions ...string) intent.Op {
	spec := &v1.RouteSpec{}
	for _, v := range versions {
		spec.Split = append(spec.Split, v1.Split{Weight: 100 / len(versions), Version: &v1.Version{Labels: map[string]string{"version": v}}})
	}
	return fleettest.PutOp(t, rulePath, spec)
}

// firstWave returns a strategy that starts with one cluster.
func firstWave(cluster string) waves.Strategy {
	return waves.Strategy{Waves: []waves.Wave{{Clusters: []string{"edge/" + cluster}}}}
}

// startCommand plans a rollout of ops and returns the command that starts it.
func startCommand(st *state.State, s waves.Strategy, ops ...intent.Op) (c rules.Command, warnings []warning.Warning, err error) {
	s.Normalize()
	c = rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: ops}
	c.Rollout = &rules.RolloutPlan{Strategy: s}
	d, err := rules.Decide(st, c)
	if err != nil || d.Unreached == nil {
		return c, nil, err
	}
	paths := state.ChangedPaths(d.Changes)
	c.Rollout.Steps, warnings, err = Plan(context.Background(), diff.New(d.Unreached, d.Next, d.Unreached.ChangesTo(d.Next, paths)), &s)
	return c, warnings, err
}

func start(t *testing.T, store *fleettest.MemoryStore, s waves.Strategy, ops ...intent.Op) intent.Path {
	t.Helper()
	c, _, err := startCommand(store.State(), s, ops...)
	if err := errors.Join(err, store.Run(c)); err != nil {
		t.Fatal(err)
	}
	return intent.RolloutPath(store.State().Revision())
}

func specOf(st *state.State, rollout intent.Path) *intent.RolloutSpec {
	return st.Get(rollout).RolloutSpec()
}

// control returns a command that applies action to rollout one second after the previous action.
func control(st *state.State, rollout intent.Path, action waves.Action) rules.Command {
	return rules.Command{Kind: rules.ControlRollout, At: specOf(st, rollout).Progress.Since.Add(time.Second), Control: &rules.RolloutControl{Rollout: rollout, Action: action}}
}

func TestPlan(t *testing.T) {
	center, shops := []int{0}, []int{1, 2, 3}
	star, half := place(t, center, shops), waves.Strategy{Waves: []waves.Wave{{Percent: 25}, {Percent: 50}}}
	fleetWide := fleettest.ServiceSpec(1)
	fleetWide.Scope = v1.ScopeFleet
	renamed := fleettest.ServiceSpec(0)
	renamed.ServiceName = "new"
	type ops = []intent.Op
	for _, tc := range []struct {
		name           string
		before, change ops
		strategy       waves.Strategy
		want           []string
	}{
		{"a new version reaches the server first", ops{star}, ops{split(t, "v1", "v2")}, firstWave("c2"), []string{"1: c0", "1: c2", "2: c1 c3"}},
		{"an old one leaves it last", ops{star, split(t, "v1", "v2")}, ops{split(t, "v2")}, firstWave("c2"), []string{"1: c2", "2: c1 c3", "2: c0"}},
		{"shares take clients first", ops{star, split(t, "v1", "v2")}, ops{split(t, "v2")}, half, []string{"1: c1", "2: c3", "3: c2", "3: c0"}},
		{"a service moves", ops{star}, ops{place(t, []int{4}, shops)}, firstWave("c1"), []string{"1: c4", "1: c1", "2: c2 c3", "2: c0"}},
		{"one client of many servers waits for them", ops{place(t, shops, center)}, ops{split(t, "v1")}, waves.Strategy{Waves: []waves.Wave{{Clusters: []string{"edge/c0"}, MatchLabels: map[string]string{"index": "1"}}}}, []string{"1: c1", "2: c2 c3", "2: c0"}},
		{"clusters fail over to each other", ops{place(t, shops, shops)}, append(ops{fleettest.PutOp(t, fleettest.ServicePath(0, 1), fleetWide)}, fleettest.ServiceOps(t, 0, 1)[1:]...), firstWave("c1"), []string{"1: c1", "2: c2 c3", "clusters in different waves fail over to each other: until all of them have the change, a call that fails over may be refused"}},
		{"clusters that keep to themselves need no order", ops{place(t, shops, shops)}, fleettest.ServiceOps(t, 0, 1), firstWave("c1"), []string{"1: c1", "2: c2 c3"}},
		{"no order is safe", ops{star, split(t, "v1")}, ops{split(t, "v2")}, firstWave("c1"), []string{"c1 and c0 are in different waves, and calls to svc0.shop.mesh.internal would fail regardless of which cluster receives the change first: roll out the additions first and the removals afterward, or put 4 clusters (c0 and others) in the same wave"}},
		{"a host is renamed", ops{star}, ops{fleettest.PutOp(t, fleettest.ServicePath(0, 0), renamed)}, firstWave("c1"), []string{"this change renames svc0.shop.mesh.internal to new.shop.mesh.internal, so calls would fail regardless of which cluster receives it first: keep the old service, and add a service for new.shop.mesh.internal with the same app and clients; when that rollout has ended and the callers use the new host, delete the old service"}},
		{"the first wave is not affected", ops{star}, ops{split(t, "v1")}, firstWave("c4"), []string{"1: c0", "2: c1 c2 c3"}},
		{"another canary goes alone", ops{place(t, shops, shops)}, fleettest.ServiceOps(t, 0, 1), firstWave("c4"), []string{"1: c1", "2: c2 c3"}},
		{"the first wave must go last", ops{star, split(t, "v1", "v2")}, ops{split(t, "v2")}, firstWave("c0"), []string{"1: c1", "2: c2 c3", "2: c0"}},
		{"a name is misspelled", ops{star}, ops{split(t, "v1")}, firstWave("c9"), []string{"wave 1 names the cluster c9, which does not exist"}},
		{
			"a label is misspelled",
			ops{star},
			ops{split(t, "v1")},
			waves.Strategy{Waves: []waves.Wave{{MatchLabels: map[string]string{"idnex": "1"}}}},
			[]string{"wave 1 selects idnex=1, but no cluster has these labels: see `meshwright get clusters`"},
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			store := fleettest.Fleet(t, 5)
			store.MustApply(t, tc.before...)
			c, warnings, err := startCommand(store.State(), tc.strategy, tc.change...)
			var got []string
			for _, step := range c.Rollout.Steps {
				got = append(got, fmt.Sprintf("%d: %s", step.Wave, strings.Join(step.Clusters, " ")))
			}
			if got = append(got, warning.Strings(warnings)...); err != nil {
				got = append(got, err.Error())
			}
			if diff := cmp.Diff(strings.Join(tc.want, "\n"), strings.ReplaceAll(strings.Join(got, "\n"), "edge/", "")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestVerify checks that a rollout stays valid when a client cluster is added, but not when a server cluster is
// added that the rollout's first clients would depend on.
func TestVerify(t *testing.T) {
	store := fleettest.Fleet(t, 4)
	group := place(t, []int{0}, []int{1})
	for i, p := range group.Object.GroupSpec().Placements {
		group.Object.GroupSpec().Placements[i].Selector = &v1.Selector{MatchLabels: map[string]string{"runs": p.App}}
	}
	store.MustApply(t, group)
	rollout := start(t, store, firstWave("c1"), split(t, "v1", "v2"))
	label := func(cluster int, app string) intent.Op {
		return fleettest.PutOp(t, fleettest.ClusterPath(cluster), fleettest.ClusterSpec(cluster), "runs", app)
	}
	for _, tc := range []struct {
		write intent.Op
		want  string
	}{
		{label(2, "client"), "<nil>"},
		{label(3, "server"), "c3 must now receive the change before c1, because of calls to svc0.shop.mesh.internal"},
	} {
		store.MustApply(t, tc.write)
		if got := fmt.Sprint(Verify(t.Context(), store.State(), store.State().Get(rollout))); got != tc.want {
			t.Errorf("got %s, want %s", got, tc.want)
		}
	}
}

// TestPlanWhileDraining moves a service back to a cluster that it has just left. That cluster's objects don't change
// at first, but it would lose its routes if they finished draining before it received the change.
func TestPlanWhileDraining(t *testing.T) {
	serveOn := func(cluster int) intent.Op {
		op := place(t, []int{cluster}, []int{1})
		spec := op.Object.GroupSpec() // another app keeps the namespace on c0
		spec.Placements = append(spec.Placements, intent.Placement{App: "other", Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: "c0"}}})
		return op
	}
	for name, away := range map[string]int{"from the client's cluster": 1, "from a third cluster": 2} {
		t.Run(name, func(t *testing.T) {
			store := fleettest.Fleet(t, 3)
			status := intent.ClusterStatus{Cluster: fleettest.ClusterPath(1), Installer: &intent.InstallerStatus{Acknowledgment: intent.Acknowledgment{Version: "v", At: fleettest.Epoch}}}
			if err := store.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{status}}); err != nil {
				t.Fatal(err)
			}
			store.MustApply(t, serveOn(away))
			draining := topology.DrainingRoutes(store.State(), store.State().Get(fleettest.ServicePath(0, 0)))[0].Path

			rollout := start(t, store, firstWave("c1"), serveOn(0))
			store.MustApply(t, fleettest.RemoveOp(draining))
			if err := Verify(t.Context(), store.State(), store.State().Get(rollout)); err != nil {
				t.Errorf("after draining: %v", err)
			}
		})
	}
}

// TestVerifyJudgesCalls rolls out a scope that cuts off the only client.
func TestVerifyJudgesCalls(t *testing.T) {
	service := fleettest.ServicePath(0, 0)
	scoped := fleettest.ServiceSpec(0)
	scoped.Scope = v1.ScopeCluster
	const lost = "the rollout's author has not confirmed this loss: on c1: calls from client to svc0.shop.mesh.internal would fail: the client's calls fail, " +
		"because the service's scope is cluster and the service does not run on this cluster: place app server on this cluster, or widen the scope"
	for confirmed, want := range map[intent.Path]string{service + "/clients/c": "<nil>", service + "/clients/other": lost, service: lost} {
		store := fleettest.Fleet(t, 2)
		c, _, err := startCommand(store.State(), firstWave("c1"), fleettest.PutOp(t, service, scoped))
		c.Rollout.ConfirmedLosses = []intent.Path{confirmed}
		if err := errors.Join(err, store.Run(c)); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(Verify(t.Context(), store.State(), store.State().ActiveRollouts()[0])); got != want {
			t.Errorf("with %s confirmed, got %s, want %s", confirmed, got, want)
		}
	}
}

// TestPlanOfChain checks that a plan is the same for any number of shops, and that planning for an additional
// shop costs less than generating its configuration.
func TestPlanOfChain(t *testing.T) {
	const small, large, maxPerShop = 20, 100, 300
	rule := func(app string) intent.Op {
		return fleettest.PutOp(t, fleettest.ChainService(app)+"/routes/split", split(t, "v1", "v2").Object.Spec)
	}
	for name, tc := range map[string]struct {
		change  intent.Op
		percent int
		want    string
	}{
		"a central service": {rule("central-0"), 49, "[1: 2 1: 50 2: 50] []"},
		"a local service":   {rule("local-0"), 50, "[1: 50 2: 50] []"},
	} {
		var got string
		allocations := func(shops int) float64 {
			st := fleettest.Shops(t, fleettest.Chain{Shops: shops, HasGateways: true}).State()
			return testing.AllocsPerRun(1, func() {
				c, warnings, err := startCommand(st, waves.Strategy{Waves: []waves.Wave{{Percent: tc.percent}}}, tc.change)
				if err != nil {
					t.Fatal(err)
				}
				var steps []string
				for _, step := range c.Rollout.Steps {
					steps = append(steps, fmt.Sprint(step.Wave, ": ", len(step.Clusters)))
				}
				got = fmt.Sprint(steps, warnings)
			})
		}
		base := allocations(small)
		if perShop := (allocations(large) - base) / (large - small); perShop > maxPerShop || got != tc.want {
			t.Errorf("%s: %.0f allocations for each shop, and the plan %s, want %s", name, perShop, got, tc.want)
		}
	}
}

// TestOtherTenantsHaveNoSay covers a rollout that moves a group that is a client of another project's service.
// The other project's writes and rollouts affect the rollout only as long as nobody but admins can make them.
func TestOtherTenantsHaveNoSay(t *testing.T) {
	const group = "/v2/projects/games/groups/g"
	const service = group + "/services/in"
	client := fleettest.ClientSpec()
	client.Group = &intent.GroupRef{Project: "p", Group: "g0"}
	for hasTenants, want := range map[bool]string{
		true:  "<nil>, 0 overlapping",
		false: "c1 must now receive the change before c2, because of calls to svc0.games.mesh.internal, 1 overlapping",
	} {
		store := fleettest.Fleet(t, 5)
		rollout := start(t, store, firstWave("c2"), place(t, []int{0}, []int{1, 2}))
		if hasTenants {
			store.MustApply(t, fleettest.PutOp(t, intent.ProjectPath("games"), &v1.ProjectSpec{}))
		}
		store.MustApply(t, fleettest.PutOp(t, group, fleettest.GroupSpec("games", 1, 1)),
			fleettest.PutOp(t, service, fleettest.ServiceSpec(0)), fleettest.PutOp(t, service+"/clients/c", client))
		overlapping := FindOverlapping(store.State(), []intent.Path{service}, []intent.Path{intent.ProjectPath("games")}, store.State().ActiveRollouts())
		if got := fmt.Sprint(Verify(t.Context(), store.State(), store.State().Get(rollout)), ", ", len(overlapping), " overlapping"); got != want {
			t.Errorf("with tenants %v: got %s, want %s", hasTenants, got, want)
		}
	}
}
