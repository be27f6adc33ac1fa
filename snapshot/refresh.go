package snapshot

import (
	"context"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxRound is how long the cache may spend building missing clusters before it checks for new changes.
const maxRound = 20 * time.Millisecond

// refresh updates all built clusters to st. It then builds missing clusters, starting with the watched ones,
// and reports whether any are still missing.
func (c *Cache) refresh(st *state.State) (more bool) {
	started := time.Now()
	for _, cluster := range c.evictIdle(started) {
		delete(c.built.snapshots, cluster)
	}
	inOldSet := c.inSet
	if st != c.built.state {
		c.inSet = &sharedCache{}
	}
	u := &stateUpdate{
		builtState: c.built, changed: map[intent.Path]struct{}{},
		old:  &builder{state: c.built.state, pool: c.pool, shared: &c.shared, sharedInState: inOldSet, log: c.config.Logger},
		next: &builder{state: st, pool: c.pool, shared: &c.shared, sharedInState: c.inSet, log: c.config.Logger},
	}
	scope := "clusters"
	if st != c.built.state {
		scope = u.catchUp(c.config.Source)
		c.built.state = st
		u.trace.end(u)
		c.publish(u) // publish now, so that the change does not wait for missing clusters to be built
	}
	more = c.buildMissing(u, started)
	if len(u.changed) > 0 {
		c.publish(u)
	} else if scope == "clusters" {
		return more
	}

	generated := u.old.generatedCount.Load() + u.next.generatedCount.Load()
	c.metrics.builds.WithLabelValues(scope).Inc()
	c.metrics.duration.Observe(time.Since(started).Seconds())
	c.metrics.units.Add(float64(generated))
	c.metrics.clusters.Set(float64(len(u.summaries)))
	c.metrics.cached.Set(float64(len(u.snapshots)))
	c.metrics.objects.Set(float64(u.objects))
	c.metrics.problems.Set(float64(u.problems))
	c.metrics.revision.Set(float64(st.Revision()))
	return more
}

// catchUp applies the changes since the last update, or rebuilds everything if the store no longer has those
// changes.
func (u *stateUpdate) catchUp(source Source) (scope string) {
	if old := u.old.state; old != nil && u.next.state.Revision() >= old.Revision() {
		if transactions, ok := source.Since(old.Revision()); ok {
			u.trace = startBuildTrace(transactions)
			u.applyChanges(affected.ChangesOf(transactions))
			return "change"
		}
	}
	u.rebuildAll()
	return "all"
}

// buildMissing builds the clusters that are watched and have no snapshot, several at a time,
// and then the clusters without a summary. It stops after maxRound, and reports whether
// clusters are still missing.
func (c *Cache) buildMissing(u *stateUpdate, started time.Time) (more bool) {
	for {
		clusters := c.takeRequested(8*maxWorkers(), u.snapshots)
		for cluster := range u.unbuilt {
			if len(clusters) == 0 {
				clusters = append(clusters, cluster)
			}
			break
		}
		if len(clusters) == 0 {
			c.shared.clear()
			c.inSet.clear()
			return false
		}
		u.buildClusters(clusters, c.isWatched)
		if time.Since(started) > maxRound {
			return true
		}
	}
}

// publish makes the changes visible, then wakes the watches.
func (c *Cache) publish(u *stateUpdate) {
	watches := make([]*Watch, 0, len(u.changed))
	defer func() { wakeInBatches(watches) }()
	c.mu.Lock()
	defer c.mu.Unlock()
	for cluster := range u.changed {
		entry := c.entry(cluster)
		before := entry.snapshot
		next := u.snapshots[cluster]
		entry.snapshot = next
		entry.summary = u.summaries[cluster]
		if types := difference(before, next); types != 0 {
			for w := range entry.watches {
				w.pending.Or(uint64(types))
				watches = append(watches, w)
			}
		}
		switch {
		case len(entry.watches) > 0:
		case next != nil && before == nil: // the watch ended while the snapshot was being built
			c.noteUnwatched(cluster, entry)
		case next == nil && entry.summary == nil:
			delete(c.clusters, cluster)
		}
	}
	c.metrics.rebuilt.Add(float64(len(u.changed)))
	clear(u.changed)
	c.revision.Store(uint64(u.state.Revision()))
	c.complete.Store(len(u.unbuilt) == 0)
	c.ready.Store(true)
	close(c.advanced)
	c.advanced = make(chan struct{})
}

// difference returns the types whose objects or delivery channels differ between two snapshots of a cluster.
func difference(old, next *Snapshot) resource.TypeMask {
	if old == nil || next == nil {
		return resource.AllTypes
	}

	if old.Delivery != next.Delivery || old.summary.HasAmbientPods() != next.summary.HasAmbientPods() {
		return resource.AllTypes
	}
	var types resource.TypeMask
	for id, set := range next.types {
		if old.types[id] != set {
			types |= resource.MaskOf(resource.TypeID(id))
		}
	}
	return types
}

// Run waits until the store is ready, then applies its changes until ctx is done. Between changes, it builds
// the snapshots of newly watched clusters and, when idle, the summaries of all other clusters.
func (c *Cache) Run(ctx context.Context) error {
	if err := c.config.Source.WaitReady(ctx); err != nil {
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the caller stopped it
		}
		return fmt.Errorf("wait for the store: %w", err)
	}
	evict := time.NewTicker(c.config.IdleTimeout)
	defer evict.Stop()
	for ctx.Err() == nil {
		changed := c.config.Source.Changed()
		if c.refresh(c.config.Source.State()) {
			continue
		}
		select {
		case <-ctx.Done():
		case <-evict.C:
		case <-c.requests:
		case <-changed:
			c.debounce(ctx)
		}
	}
	return nil
}

// debounce waits until no change has arrived for DebounceAfter, but no longer than DebounceMax.
func (c *Cache) debounce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.config.DebounceMax)
	defer cancel()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(c.config.DebounceAfter):
			return
		case <-c.config.Source.Changed():
		}
	}
}
