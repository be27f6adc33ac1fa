package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	promapi "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	Since(intent.Revision) ([]state.Transaction, bool)
	state.Updater
}

// Config configures a Controller.
type Config struct {
	Store         Store
	Delivery      *delivery.Observer
	PrometheusURL string // "" if there is none
	Logger        *slog.Logger
	Registerer    prometheus.Registerer
}

const (
	// Author is the name under which the controller acts.
	Author = "meshwright"

	checkInterval  = 250 * time.Millisecond
	idleFactor     = 10 // in a large fleet, the pause after a check is this multiple of the check's duration
	metricInterval = 10 * time.Second
	proxyDelay     = time.Second // time for an istiod to update its proxies
)

// Controller advances rollouts while its node is the store's leader.
type Controller struct {
	config     Config
	prometheus promapi.API
	watches    map[intent.Path]*watch
	startedAt  time.Time // when this node became the leader
}

// NewController returns a Controller. It does nothing until Run is called.
func NewController(config Config) (*Controller, error) {
	c := &Controller{config: config}
	if config.Registerer != nil {
		config.Registerer.MustRegister(gauges{config.Store})
	}
	var err error
	c.prometheus, err = newPrometheus(config.PrometheusURL)
	return c, err
}

// Run checks the rollouts until ctx is done. It must run only on the leader.
func (c *Controller) Run(ctx context.Context) error {
	// A new leader restarts the timers.
	c.watches = nil
	c.startedAt = time.Now()

	for {
		start := time.Now()
		c.check(ctx)
		if !backoff.Sleep(ctx, min(max(checkInterval, idleFactor*time.Since(start)), 5*time.Second)) {
			return nil
		}
	}
}

func (c *Controller) check(ctx context.Context) {
	if !c.config.Delivery.Snapshots.IsReady() {
		return
	}
	st := c.config.Store.State()
	known := c.watches
	c.watches = map[intent.Path]*watch{}
	for _, o := range st.ActiveRollouts() {
		c.watches[o.Path] = cmp.Or(known[o.Path], &watch{})
		if c.config.Delivery.Snapshots.Revision() < o.Revision() {
			continue // until the snapshots are rebuilt, the clusters would appear to be in sync
		}
		w := c.watches[o.Path]
		if d := c.decide(ctx, st, o, w); d.Action != "" {
			c.act(ctx, o, d, w.calls)
		}
	}
}

// decide returns the next action for the rollout o, considering later writes, its clusters, failed calls and its metric.
func (c *Controller) decide(ctx context.Context, st *state.State, o *intent.Object, w *watch) Decision {
	r := o.RolloutSpec()
	if r.Progress.Phase == waves.Paused {
		*w = watch{}
		return Decision{}
	}
	if r.Progress.Phase != waves.RollingBack && c.isAffected(w.verified, st, o) {
		if err := Verify(ctx, st, o); err != nil {
			return Decision{waves.Cancel, "a later write conflicts with the rollout: " + document.DescribeError(err)}
		}
	}

	w.verified = st
	w.isNewLeader = time.Since(c.startedAt) < waves.Duration(r.Strategy.AbsentAfter)
	w.calls = c.config.Delivery.RolloutCalls(ctx, st, o, false)
	d := w.decideWithCalls(st, r, c.config.Delivery.Rollout(ctx, st, o), w.calls, time.Now())

	isStopped := d.Action == waves.Abort || d.Action == waves.Pause
	needsMetric := r.Progress.Phase == waves.Soaking && r.Strategy.Metric != nil
	if !isStopped && needsMetric {
		return c.applyMetric(ctx, r, w, d)
	}
	return w.awaitProxies(&r.Progress, d, time.Now())
}

// isAffected reports whether the writes between old and st may affect the intents of the rollout o. For writes
// by other tenants, its cost does not depend on the size of the rollout.
func (c *Controller) isAffected(old, st *state.State, o *intent.Object) bool {
	r := o.RolloutSpec()
	if old == nil || old.Revision() == st.Revision() {
		return old == nil
	}
	if old.Get(o.Path).RolloutSpec().Hold != r.Hold {
		return true // a revocation has changed the held versions
	}
	transactions, isKnown := c.config.Store.Since(old.Revision())
	if !isKnown {
		return true
	}
	changes := affected.ChangesOf(transactions)
	written, _ := affected.Units(old, st, changes)
	if slices.ContainsFunc(changes, func(c state.Change) bool { return c.Path.Kind() == intent.KindCluster }) {
		written = append(written, diff.New(old, st, changes).WithHold(o.Path).Units()...) // the cluster may run only held versions
	}
	written = slices.DeleteFunc(written, func(p intent.Path) bool { return isOfOtherTenant(st, r.Projects, p) })
	if len(written) == 0 {
		return false
	}
	own := diff.OfRollout(st, o).Units()
	return slices.ContainsFunc(written, func(p intent.Path) bool { return hasPath(own, p) })
}

// applyMetric queries Prometheus periodically while a wave soaks, and once more at the end of the soak. A wave
// never passes without a metric value.
func (c *Controller) applyMetric(ctx context.Context, r *intent.RolloutSpec, w *watch, d Decision) Decision {
	isOver := d.Action == waves.Promote
	if time.Since(w.queriedAt) < metricInterval && (!isOver || !w.failingAt.IsZero()) {
		return Decision{}
	}
	w.queriedAt = time.Now()
	violation, err := checkMetric(ctx, c.prometheus, r)
	switch {
	case violation != "":
		return Decision{waves.Abort, fmt.Sprintf("in wave %d, %s", r.Progress.CurrentStep().Wave, violation)}
	case err == nil:
		return d
	case isOver && w.failingAt.IsZero():
		w.failingAt = w.queriedAt
	case isOver && time.Since(w.failingAt) >= waves.Duration(r.Strategy.Timeout):
		return Decision{
			waves.Abort,
			"Prometheus has returned no value for the metric for " + r.Strategy.Timeout + ": see the leader's log for the reason",
		}
	}
	c.config.Logger.Warn("failed to query a rollout's metric", "error", err.Error())
	return Decision{}
}

// act proposes a decision. If that fails, the next check decides again.
func (c *Controller) act(ctx context.Context, o *intent.Object, d Decision, calls []response.RolloutCall) {
	if d.Action == waves.Abort { // after the rollback, no agent looks for the rollout's versions
		if warnings := c.config.Delivery.Evaluator(ctx, c.config.Store.State()).RolloutWarnings(o.RolloutSpec()); len(warnings) > 0 {
			d.Reason += " (" + warnings[0].String() + ")"
		}
	}
	_, err := c.config.Store.Update(ctx, state.NormalPriority, func(st *state.State) (*state.Outcome, error) {
		if st.Get(o.Path) != o {
			return nil, errors.New("the rollout has changed since it was checked")
		}
		control := &rules.RolloutControl{Rollout: o.Path, Action: d.Action, Reason: d.Reason}
		for _, call := range calls {
			// Only a resume can continue the rollout, and by then the call may not be failing.
			if d.Action == waves.Pause && call.Effect == response.CallPauses {
				control.Accepted = append(control.Accepted, call.ID)
			}
		}
		decided, err := rules.Decide(st, rules.Command{
			Kind: rules.ControlRollout, At: time.Now().Truncate(time.Millisecond), By: Author, Control: control,
			HealthProblems: health.NewEvaluator(c.config.Store.State(), time.Now(), nil).KnownProblems,
		})
		if err != nil {
			return nil, err
		}
		return decided.Outcome, nil
	})
	if ctx.Err() != nil {
		return
	}
	log := c.config.Logger.With("rollout", o.Path.Name(), "reason", d.Reason)
	switch {
	case err != nil:
		log.Warn("failed to advance a rollout, will retry", "error", err.Error())
	case d.Action == waves.Abort, d.Action == waves.Cancel:
		log.Warn("rollout failed, rolling back")
	case d.Action == waves.Pause:
		log.Warn("rollout paused")
	default:
		log.Info("rollout advanced")
	}
}
