// Package draining ends draining routes: the routes that east-west gateways keep for callers whose clusters
// lack a change (see [intent.DrainingRouteSpec]). The leader of the store deletes a draining route when these
// clusters have confirmed the change, or when its time is over.
package draining

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/rollout"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	state.Updater
}

// Config configures a Controller.
type Config struct {
	Store    Store
	Delivery *delivery.Observer // its clock decides when a time is over
	Logger   *slog.Logger

	// Delay is how long all callers must have confirmed a change before the routes go. An istiod needs time
	// to tell its proxies. And until the store has its latest acknowledgments, a cluster may seem to have
	// the current configuration only because it had an equal one earlier.
	Delay time.Duration
}

const (
	checkInterval = 500 * time.Millisecond
	idleFactor    = 10 // in a large fleet, a pause is so many times as long as the check before it
)

// Controller ends draining routes while its node leads the store.
type Controller struct {
	config   Config
	progress map[*intent.Object]progress // by draining route
}

// progress is the result of the last check of a draining route.
type progress struct {
	awaited        intent.Path // one cluster that has not confirmed the change, so that the others need no check
	acknowledgedAt time.Time   // since when all have; zero if they have not
}

// NewController returns a Controller. It does nothing until Run is called.
func NewController(config Config) *Controller { return &Controller{config: config} }

// Run checks the draining routes until ctx ends. Only the leader may run it.
func (c *Controller) Run(ctx context.Context) error {
	c.progress = nil // a new leader starts the clocks again
	for {
		start := time.Now()
		c.check(ctx)
		if !backoff.Sleep(ctx, min(max(checkInterval, idleFactor*time.Since(start)), 30*time.Second)) {
			return nil
		}
	}
}

// check deletes the draining routes that have ended. If that fails, the next check tries again.
func (c *Controller) check(ctx context.Context) {
	st, now, known := c.config.Store.State(), c.config.Delivery.Now(), c.progress
	c.progress = map[*intent.Object]progress{}
	var ops []intent.Op
	awaited := c.config.Delivery.Awaited(ctx, st)
	for o := range st.List(intent.KindDrainingRoute, "") {
		_, until := st.DrainingRouteWait(o)
		if until.IsZero() {
			continue
		}
		p := known[o].update(st, o, awaited, now)
		c.progress[o] = p
		isAcknowledged := p.awaited == "" && now.Sub(p.acknowledgedAt) >= c.config.Delay
		if len(ops) == intent.MaxOps || !isAcknowledged && now.Before(until) {
			continue
		}
		if p.awaited != "" {
			pods := o.DrainingRouteSpec().Pods
			c.config.Logger.Warn("gateways drop routes that a cluster may still use, because it has not confirmed their removal in time",
				"cluster", p.awaited.ClusterName(), "group", string(pods.Group), "app", pods.App)
		}
		ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path, IfMatch: []string{o.Metadata.ResourceVersion}})
	}
	if len(ops) == 0 {
		return
	}
	command := rules.Command{Kind: rules.Transact, At: now.Truncate(time.Millisecond), By: rollout.Author, Ops: ops}
	if _, err := rules.Commit(ctx, c.config.Store, command); err != nil && ctx.Err() == nil {
		c.config.Logger.Warn("retained routes could not be removed, the leader will try again", "error", err.Error())
	}
}

// update checks the callers of a draining route. While one of them stays away, it checks only that one.
func (p progress) update(st *state.State, o *intent.Object, awaited delivery.AwaitedFunc, now time.Time) progress {
	callers := st.DrainingRouteCallers(o.DrainingRouteSpec())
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
