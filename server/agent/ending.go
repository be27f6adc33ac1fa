package agent

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// endInterval is a poll, because a timer would ignore a change of the clock.
const endInterval = 500 * time.Millisecond

// endingTimes returns the distinct times at which rules of snap end, in order.
func endingTimes(snap *snapshot.Snapshot) (times []intent.Until) {
	for o := range snap.Resources(resource.AuthorizationPolicy).All() {
		for _, e := range o.Endings() {
			times = append(times, e.Until)
		}
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// withoutEnded returns v as it must be served now. It returns v itself if that has not changed.
func (c *configuration) withoutEnded(v *version) *version {
	ended := c.clock.ended(v.times, v.checkpoint.IssuedAt.AsTime())
	if slices.Equal(ended, v.ended) {
		return v
	}

	var update snapshot.TypeUpdate
	for o := range v.snap.Resources(resource.AuthorizationPolicy).All() {
		if !slices.ContainsFunc(o.Endings(), func(e resource.Ending) bool { return slices.Contains(ended, e.Until) }) {
			continue
		}
		if remaining, err := o.WithoutEnded(ended); err != nil {
			c.log.Error("failed to end a client's access", "error", err.Error())
		} else {
			update.Changed = append(update.Changed, remaining)
		}
	}
	next := *v
	next.ended = ended
	updates := map[resource.TypeID]snapshot.TypeUpdate{resource.AuthorizationPolicy: update}
	next.served = c.mirror.Next(v.snap, c.cluster, v.snap.Revision, updates).WithDescription(v.snap.Description())
	c.log.Info("serving the configuration without the access that has ended", "until", ended)
	c.recheckClock()
	return &next
}

// endAccess withdraws each ending rule when its time has passed, also while updates are paused, until ctx is done.
func (c *configuration) endAccess(ctx context.Context) error {
	for c.awaitEndCheck(ctx) {
		c.serving.Lock()
		current := c.latest()
		if next := c.withoutEnded(current); next != current {
			c.mu.Lock()
			c.current = next
			c.mu.Unlock()
			c.serve(next)
		}
		c.serving.Unlock()
	}
	return nil
}

// saveAccessClock keeps the clock's file current until ctx is done. It is separate from endAccess, because the end of
// access must not wait for a disk or an API server.
func (c *configuration) saveAccessClock(ctx context.Context) error {
	for wasFailing := false; c.awaitEndCheck(ctx); {
		err := c.clock.save()
		if err != nil && !wasFailing {
			c.log.Warn("the agent can't store which access has ended, so after a restart only its clock decides", "error", err.Error())
		}
		wasFailing = err != nil
	}
	return nil
}

// awaitEndCheck waits until the configuration has ending rules, and then for endInterval. It returns false if ctx is done first.
func (c *configuration) awaitEndCheck(ctx context.Context) bool {
	for {
		published := c.mirror.Advanced()
		if v := c.latest(); v != nil && len(v.times) > 0 {
			return backoff.Sleep(ctx, endInterval)
		}
		select {
		case <-published:
		case <-ctx.Done():
			return false
		}
	}
}
