package draining

import (
	"log/slog"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const delay = 5 * time.Second

// rig has a service on cluster 0 with a client on clusters 1, 2 and 3. Cluster 3 has never acknowledged a
// configuration.
type rig struct {
	*fleettest.MemoryStore
	t          *testing.T
	now        time.Time
	snapshots  *snapshot.Cache
	controller *Controller
}

func newRig(t *testing.T) *rig {
	r := &rig{MemoryStore: fleettest.Fleet(t, 5), t: t, now: fleettest.Epoch}
	r.MustApply(t, r.place(0, 1, 2, 3))
	config := snapshot.DefaultConfig()
	config.Source, config.Logger = r, slog.New(slog.DiscardHandler)
	r.snapshots = snapshot.New(config)
	background.Run(t, r.snapshots.Run)
	r.controller = NewController(Config{Store: r, Logger: config.Logger, Delay: delay, Delivery: &delivery.Observer{
		Snapshots: r.snapshots, Tracker: clusters.NewTracker(clusters.TrackerConfig{Store: r}), Now: func() time.Time { return r.now }, BuildTimeout: wait.Limit,
	}})
	r.acknowledge(1)
	r.acknowledge(2)
	return r
}

func (r *rig) place(server int, clients ...int) intent.Op {
	spec := fleettest.GroupSpec("shop", server, 0)
	spec.Placements[1].Clusters = fleettest.ClusterRefs(clients...)
	return fleettest.PutOp(r.t, fleettest.GroupPath(0), spec)
}

func (r *rig) run(c rules.Command) {
	r.t.Helper()
	c.At = r.now
	if err := r.Run(c); err != nil {
		r.t.Fatal(err)
	}
}

// acknowledge records in the store that cluster i has acknowledged its current configuration.
func (r *rig) acknowledge(i int) {
	r.t.Helper()
	summary := r.snapshots.Build(r.State(), fleettest.ClusterPath(i)).Summary()
	all := []intent.ClusterStatus{{Cluster: summary.Cluster, Snapshot: &intent.Acknowledgment{Version: summary.XDSHash(), Revision: summary.Revision, At: r.now}}}
	for _, typ := range resource.XDSTypes {
		version, _ := summary.XDSVersion(typ.ID)
		all = append(all, intent.ClusterStatus{Cluster: summary.Cluster, Types: map[string]intent.Acknowledgment{typ.GroupKind(): {Version: version, Revision: summary.Revision, At: r.now}}})
	}
	r.run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: all})
}

// expect runs the controller, advances the clock by after, runs the controller again, and checks that want
// draining routes remain.
func (r *rig) expect(when string, after time.Duration, want int) {
	r.t.Helper()
	r.controller.check(r.t.Context())
	r.now = r.now.Add(after)
	r.controller.check(r.t.Context())
	if got := r.State().Len(intent.KindDrainingRoute); got != want {
		r.t.Fatalf("%s there are %d draining routes, want %d", when, got, want)
	}
}

func TestDrainingRouteEndsWithLastAcknowledgment(t *testing.T) {
	r := newRig(t)
	r.MustApply(t, r.place(4, 1, 2, 3))
	r.expect("without a confirmation", time.Hour, 1)
	r.acknowledge(1)
	r.expect("with one of two confirmations", time.Hour, 1)
	r.acknowledge(2)
	r.expect("before the delay is over", delay-1, 1)
	r.expect("after the delay", 1, 0)
}

func TestDrainingRouteEndsWithRevocation(t *testing.T) {
	r := newRig(t)
	r.MustApply(t, r.place(4, 1, 2, 3))
	r.acknowledge(2)
	r.expect("while a client's cluster is away", time.Hour, 1)
	r.MustApply(t, r.place(4, 2, 3))
	r.expect("after the client has left that cluster", delay, 0)
}

func TestDrainingRouteEndsAtLimit(t *testing.T) {
	r := newRig(t)
	r.MustApply(t, r.place(4, 1, 2, 3))
	r.expect("before the limit", intent.DrainingRouteLimit-1, 1)
	r.expect("at the limit", 1, 0)
}

// TestDrainingRouteOutlastsRollout checks that callers that a rollout has not reached don't count as having
// acknowledged the change, even though they have their current configuration. It also checks that the time
// limit starts when the rollout ends.
func TestDrainingRouteOutlastsRollout(t *testing.T) {
	r := newRig(t)
	plan := &rules.RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"edge/c0", "edge/c4"}}}}
	r.run(rules.Command{Kind: rules.Transact, Ops: []intent.Op{r.place(4, 1, 2, 3)}, Rollout: plan})
	r.expect("during the rollout", 2*intent.DrainingRouteLimit, 1)
	r.run(rules.Command{Kind: rules.ControlRollout, Control: &rules.RolloutControl{Rollout: r.State().ActiveRollouts()[0].Path, Action: waves.Promote}})
	r.expect("after the rollout", intent.DrainingRouteLimit-1, 1)
	r.expect("at the limit", 1, 0)
}
