// Package draining removes draining routes, which east-west gateways keep for callers whose clusters have not
// yet received a change (see [intent.DrainingRouteSpec]). The store's leader deletes a draining route once
// those clusters have acknowledged the change, or when the route expires.
package draining

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	state.Updater
}

// Config configures a Controller.
type Config struct {
	Store    Store
	Delivery *delivery.Observer // its clock determines when a route expires
	Logger   *slog.Logger

	// Delay is how long to keep a route after all callers have acknowledged the change. An istiod needs time to
	// update its proxies. In addition, until a cluster's latest acknowledgments reach the store, the cluster
	// may appear to be up to date only because it had an identical configuration earlier.
	Delay time.Duration
}

const (
	checkInterval = 500 * time.Millisecond
	idleFactor    = 10 // in a large fleet, the pause after a check is this multiple of the check's duration
)

// Controller removes draining routes while its node is the store's leader.
type Controller struct {
	config   Config
	progress map[*intent.Object]progress // by draining route
}

// progress is the result of the last check of a draining route.
type progress struct {
	awaited        intent.Path // one cluster that has not acknowledged the change, so the other clusters need not be checked
	acknowledgedAt time.Time   // when all clusters had acknowledged the change; zero until then
}

// NewController returns a Controller. It does nothing until Run is called.
func NewController(config Config) *Controller { return &Controller{config: config} }

// Run checks the draining routes until ctx is done. It must run only on the leader.
func (c *Controller) Run(ctx context.Context) error {
	c.progress = nil // a new leader restarts the timers
	for {
		start := time.Now()
		c.check(ctx)
		if !backoff.Sleep(ctx, min(max(checkInterval, idleFactor*time.Since(start)), 30*time.Second)) {
			return nil
		}
	}
}

// check deletes the draining routes that are no longer needed or have expired. If the deletion fails, the next
// check retries it.
func (c *Controller) check(ctx context.Context) {
	st := c.config.Store.State()
	now := c.config.Delivery.Now()
	known := c.progress
	c.progress = map[*intent.Object]progress{}
	var ops []intent.Op
	awaited := c.config.Delivery.Awaited(ctx, st)
	for o := range st.List(intent.KindDrainingRoute, "") {
		_, until := topology.DrainingRouteWait(st, o)
		if until.IsZero() {
			continue
		}
		p := known[o].update(st, o, awaited, now)
		c.progress[o] = p
		isAcknowledged := p.awaited == "" && now.Sub(p.acknowledgedAt) >= c.config.Delay
		if len(ops) == intent.MaxOps || (!isAcknowledged && now.Before(until)) {
			continue
		}
		if p.awaited != "" {
			pods := o.DrainingRouteSpec().Pods
			c.config.Logger.Warn("removing gateway routes that a cluster may still use, because the cluster did not acknowledge their removal in time",
				"cluster", p.awaited.ClusterName(), "group", string(pods.Group), "app", pods.App)
		}
		ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, IfMatch: []string{o.Metadata.ResourceVersion}})
	}
	if len(ops) == 0 {
		return
	}
	command := rules.Command{Kind: rules.Transact, At: now.Truncate(time.Millisecond), By: rollout.Author, Ops: ops}
	if _, err := rules.Commit(ctx, c.config.Store, command); err != nil && ctx.Err() == nil {
		c.config.Logger.Warn("failed to remove draining routes, will retry", "error", err.Error())
	}
}

// update checks whether the callers of the draining route o have acknowledged the change. As long as one known
// caller has not, it checks only that caller.
func (p progress) update(st *state.State, o *intent.Object, awaited delivery.AwaitedFunc, now time.Time) progress {
	callers := topology.DrainingRouteCallers(st, o.DrainingRouteSpec())
	if _, isCaller := slices.BinarySearch(callers, p.awaited); isCaller && len(awaited(o, p.awaited)) > 0 {
		return p
	}
	if clusters := awaited(o, callers...); len(clusters) > 0 {
		return progress{awaited: clusters[0]}
	}
	if p.acknowledgedAt.IsZero() {
		return progress{acknowledgedAt: now}
	}
	return p
}
