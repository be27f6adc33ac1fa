package snapshot

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Watch notifies its owner when a cluster's snapshot changes. The cache keeps the snapshot up to date for as
// long as the cluster has a watch.
type Watch struct {
	C <-chan struct{} // buffers at most one notification

	cache   *Cache
	cluster intent.Path
	wake    chan struct{}
	pending atomic.Uint64
}

// Watch starts watching a cluster, which need not exist yet. The first call to Take returns all types. The
// caller must call Stop when done.
func (c *Cache) Watch(cluster intent.Path) *Watch {
	w := &Watch{cache: c, cluster: cluster, wake: make(chan struct{}, 1)}
	w.C = w.wake
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.entry(cluster)
	if entry.watches == nil {
		entry.watches = map[*Watch]struct{}{}
	}
	entry.watches[w] = struct{}{}
	if entry.snapshot == nil {
		c.requested = append(c.requested, cluster)
		wakeUp(c.requests)
	}
	w.notify(resource.AllTypes)
	return w
}

// Take returns the types that have changed since the last call to Take. Read the snapshot after calling Take,
// never before.
func (w *Watch) Take() resource.TypeMask { return resource.TypeMask(w.pending.Swap(0)) }

// Stop ends the watch.
func (w *Watch) Stop() {
	c := w.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.clusters[w.cluster]
	delete(entry.watches, w)
	switch {
	case len(entry.watches) > 0:
	case entry.snapshot != nil:
		c.noteUnwatched(w.cluster, entry)
	case entry.summary == nil:
		delete(c.clusters, w.cluster)
	}
}

func (w *Watch) notify(types resource.TypeMask) {
	w.pending.Or(uint64(types))
	wakeUp(w.wake)
}

// wakeInBatches wakes the watches in batches, yielding between batches so that their owners can run. gRPC
// yields once before it flushes a small message and holds a write buffer in the meantime, so waking 10,000
// streams at once would use 600 MB.
func wakeInBatches(watches []*Watch) {
	const batch, patience = 32, 500 * time.Millisecond // stop yielding after patience, because each yield is slow on a busy node
	start := time.Now()
	for i, w := range watches {
		wakeUp(w.wake)
		if i%batch == batch-1 && time.Since(start) < patience {
			runtime.Gosched()
		}
	}
}

// wakeUp does a non-blocking send on wake, which buffers one notification.
func wakeUp(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// watchEnd records when a cluster's last watch ended.
type watchEnd struct {
	cluster intent.Path
	at      time.Time
}

// noteUnwatched records that a cluster's last watch has ended. The caller must hold mu.
func (c *Cache) noteUnwatched(cluster intent.Path, entry *clusterEntry) {
	entry.unwatchedSince = time.Now()
	c.unwatched = append(c.unwatched, watchEnd{cluster, entry.unwatchedSince})
}

// evictIdle drops the snapshots that have not been watched for Config.IdleTimeout.
func (c *Cache) evictIdle(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.unwatched) > 0 && now.Sub(c.unwatched[0].at) >= c.config.IdleTimeout {
		d := c.unwatched[0]
		c.unwatched = c.unwatched[1:]
		if entry := c.clusters[d.cluster]; entry != nil && len(entry.watches) == 0 && entry.unwatchedSince == d.at {
			entry.snapshot = nil
			c.built.dropSnapshot(d.cluster)
		}
	}
}

// takeRequested dequeues up to most watched clusters that have no snapshot. It postpones those for which an update has
// started, because that update's results have no snapshot either.
func (c *Cache) takeRequested(most int) (clusters []intent.Path) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.requested) > 0 && len(clusters) < most {
		cluster := c.requested[0]
		c.requested = c.requested[1:]
		switch entry := c.clusters[cluster]; {
		case entry == nil || len(entry.watches) == 0 || c.built.configs[cluster].snapshot != nil:
		case c.queue.hasStarted(cluster):
			c.postponed = append(c.postponed, cluster)
		default:
			clusters = append(clusters, cluster)
		}
	}
	return sorted.Unique(clusters)
}

func (c *Cache) isWatched(cluster intent.Path) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	entry := c.clusters[cluster]
	return entry != nil && len(entry.watches) > 0
}
