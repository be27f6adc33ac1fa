// Package deadlines records on the store's leader that a client's `until` has passed, which ends its access on the connected
// clusters and in all bundles. See docs/design/access.md.
package deadlines

import (
	"context"
	"log/slog"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	state.Updater
}

// A Controller keeps one deadline for each time that has passed, and that a stored or held client names.
type Controller struct {
	Store  Store
	Now    func() time.Time // the store's clock, which one member's wrong clock can't move
	Logger *slog.Logger
}

// checkInterval is a poll, because a timer would ignore a correction of the clock.
const checkInterval = 500 * time.Millisecond

// Run checks the deadlines until ctx is done. It must run only on the leader.
func (c *Controller) Run(ctx context.Context) error {
	for {
		if err := c.check(ctx); err != nil && ctx.Err() == nil {
			c.Logger.Warn("failed to record the end of a client's access, will retry", "error", err.Error())
		}
		if !backoff.Sleep(ctx, checkInterval) {
			return nil
		}
	}
}

func (c *Controller) check(ctx context.Context) error {
	now := c.Now().Truncate(time.Millisecond)
	if len(dueOps(c.Store.State(), now)) == 0 {
		return nil
	}
	// The operations are found again in st, so that a concurrent write that names an unused time keeps its deadline.
	_, err := c.Store.Update(ctx, state.UrgentPriority, func(st *state.State) (*state.Outcome, error) {
		d, err := rules.Decide(st, rules.Command{Kind: rules.Transact, At: now, By: rollout.Author, Ops: dueOps(st, now)})
		if err != nil {
			return nil, err
		}
		return d.Outcome, nil
	})
	return err
}

// dueOps returns the operations that add the missing deadlines, and delete the unused ones.
func dueOps(st *state.State, now time.Time) []intent.Op {
	ops := st.MissingDeadlines(now)
	for o := range st.List(intent.KindDeadline, "") {
		if !st.Has(state.ByUntil, string(o.DeadlineSpec().Until)) {
			ops = append(ops, intent.Op{Method: intent.Delete, Path: o.Path})
		}
	}
	return ops
}
