package snapshot

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Watch wakes its owner when the snapshot of one cluster changes. The cache keeps the
// snapshot current while it has a watch.
type Watch struct {
	C <-chan struct{} // holds at most one wake-up

	cache   *Cache
	cluster intent.Path
	wake    chan struct{}
	pending atomic.Uint64
}

// Watch starts a watch of a cluster, known or not. Its first Take returns all
// types. The caller must Stop it.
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

// Take returns the types that changed since the last Take. Read the snapshot after it,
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

// wakeInBatches lets the owners of some watches run before it wakes more. gRPC yields once before it flushes
// a small message, and holds a write buffer meanwhile: 10,000 streams that wake at once take 600 MB.
func wakeInBatches(watches []*Watch) {
	const batch, patience = 32, 500 * time.Millisecond // on a busy node, each yield takes long
	start := time.Now()
	for i, w := range watches {
		if wakeUp(w.wake); i%batch == batch-1 && time.Since(start) < patience {
			runtime.Gosched()
		}
	}
}

// wakeUp sends on a channel that holds one wake-up, unless it is full.
func wakeUp(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// watchEnd is the end of a cluster's last watch.
type watchEnd struct {
	cluster intent.Path
	at      time.Time
}

// noteUnwatched records that a cluster's last watch ended. The caller holds mu.
func (c *Cache) noteUnwatched(cluster intent.Path, entry *clusterEntry) {
	entry.unwatchedSince = time.Now()
	c.unwatched = append(c.unwatched, watchEnd{cluster, entry.unwatchedSince})
}

// evictIdle drops the snapshots that nobody has watched for Config.IdleTimeout, and
// lists their clusters.
func (c *Cache) evictIdle(now time.Time) (gone []intent.Path) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.unwatched) > 0 && now.Sub(c.unwatched[0].at) >= c.config.IdleTimeout {
		d := c.unwatched[0]
		c.unwatched = c.unwatched[1:]
		if entry := c.clusters[d.cluster]; entry != nil && len(entry.watches) == 0 && entry.unwatchedSince == d.at {
			entry.snapshot = nil
			gone = append(gone, d.cluster)
		}
	}
	return gone
}

// takeRequested takes watched clusters that still lack a snapshot, at most so many.
func (c *Cache) takeRequested(most int, have map[intent.Path]*Snapshot) (clusters []intent.Path) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.requested) > 0 && len(clusters) < most {
		cluster := c.requested[0]
		c.requested = c.requested[1:]
		if entry := c.clusters[cluster]; entry != nil && len(entry.watches) > 0 && have[cluster] == nil {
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
