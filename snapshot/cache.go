package snapshot

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Source is the store that a Cache reads.
type Source interface {
	// State is the current State.
	State() *state.State
	// Changed is closed at the next change of State.
	Changed() <-chan struct{}
	// Since lists the transactions after a revision, in order; false when they
	// are no longer all known.
	Since(intent.Revision) ([]state.Transaction, bool)
	// WaitReady returns once the State holds everything that was committed, or
	// with the reason why it never will.
	WaitReady(context.Context) error
}

// Config holds the dependencies and settings of a Cache.
type Config struct {
	Source     Source
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	// The cache builds a change when no other has followed for DebounceAfter, or
	// when the change has waited for DebounceMax, whichever comes first.
	DebounceAfter time.Duration
	DebounceMax   time.Duration

	// IdleTimeout is how long the cache keeps a snapshot after its last watch
	// ended: an istiod that lost its connection soon comes back.
	IdleTimeout time.Duration
}

// DefaultConfig returns the times that suit a busy server.
func DefaultConfig() Config {
	return Config{DebounceAfter: time.Millisecond, DebounceMax: 20 * time.Millisecond, IdleTimeout: time.Minute}
}

// Cache keeps the [Snapshot] of each watched cluster and the [Summary] of every
// cluster current. Only Run changes it; readers get immutable values.
type Cache struct {
	config  Config
	metrics *metrics
	pool    *resourcePool
	shared  sharedCache
	inSet   *sharedCache // the shared output of the State in built
	built   *builtState  // owned by Run
	earlier earlierBuilder

	revision atomic.Uint64
	ready    atomic.Bool
	complete atomic.Bool

	requests chan struct{} // wakes Run when somebody watches a cluster without a snapshot

	mu        sync.RWMutex // guards the rest
	clusters  map[intent.Path]*clusterEntry
	requested []intent.Path // watched clusters that have no snapshot yet
	unwatched []watchEnd    // oldest first
	advanced  chan struct{} // closed when revision moves on
}

// clusterEntry holds the published state of a cluster, and its watches.
type clusterEntry struct {
	snapshot       *Snapshot // nil unless the cluster is, or was just, watched
	summary        *Summary  // nil until it is built, and for an unknown cluster
	watches        map[*Watch]struct{}
	unwatchedSince time.Time // when the last watch ended
}

// New returns an empty Cache. Run fills it.
func New(config Config) *Cache {
	return &Cache{
		config:  config,
		metrics: newMetrics(config.Registerer),
		pool:    newResourcePool(),
		inSet:   &sharedCache{},
		built: &builtState{
			snapshots: map[intent.Path]*Snapshot{}, summaries: map[intent.Path]*Summary{}, unbuilt: map[intent.Path]struct{}{},
		},
		requests: make(chan struct{}, 1),
		clusters: map[intent.Path]*clusterEntry{},
		advanced: make(chan struct{}),
	}
}

// entry returns the entry of a cluster, and adds one if there is none. The caller holds mu.
func (c *Cache) entry(cluster intent.Path) *clusterEntry {
	entry := c.clusters[cluster]
	if entry == nil {
		entry = &clusterEntry{}
		c.clusters[cluster] = entry
	}
	return entry
}

// Snapshot returns the current snapshot of a watched cluster. It is nil until Run has
// built it, and for an unknown cluster.
func (c *Cache) Snapshot(cluster intent.Path) *Snapshot {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if entry := c.clusters[cluster]; entry != nil {
		return entry.snapshot
	}
	return nil
}

// Summary returns the versions and sizes of a cluster's snapshot. It is nil until Run
// has built it, and for an unknown cluster.
func (c *Cache) Summary(cluster intent.Path) *Summary {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if entry := c.clusters[cluster]; entry != nil {
		return entry.summary
	}
	return nil
}

// Build builds a cluster's snapshot from a State, for the caller only: the cache does
// not keep it. It returns nil if the State has no such cluster.
func (c *Cache) Build(st *state.State, cluster intent.Path) *Snapshot {
	return c.Builder(st, "")(cluster)
}

// Builder returns a function like Build, whose calls share the work for equal clusters. It builds
// only the part of a snapshot that concerns one intent, or for "" all of it.
func (c *Cache) Builder(st *state.State, of intent.Path) func(cluster intent.Path) *Snapshot {
	b, units := newBuilder(st, c.pool, c.config.Logger), plan.ClusterUnits
	if of != "" {
		units = func(st *state.State, cluster intent.Path) []intent.Path { return plan.UnitsOfIntent(st, cluster, of) }
	}
	return func(cluster intent.Path) *Snapshot { return b.build(cluster, units, false, 1) }
}

// Rebuild returns the snapshot of the same cluster from another State, given the changes that
// lead there from the State of snap. It builds only the affected units. Like Build, it
// is for the caller only, and returns nil if there is no such cluster.
func (c *Cache) Rebuild(snap *Snapshot, old, next *state.State, changes []state.Change) *Snapshot {
	stage := diff.New(old, next, changes).ForCluster(snap.Cluster)
	next = stage.New
	record := next.Get(snap.Cluster)
	if record == nil {
		return nil
	}
	b := newBuilder(next, c.pool, c.config.Logger)
	var d clusterDelta
	for _, unit := range stage.Units() {
		was, _ := snap.units.Get(unit)
		var is unitOutput
		if o := next.Get(unit); o != nil && plan.Concerns(next, o, record) {
			is, _ = b.generate(next, o, record, stage.Parts(unit), unitOutput{}, false)
		}
		d.add(unit, stage.Parts(unit), was, is)
	}
	return newSnapshot(record, next.Revision(), c.pool.nextView(snap.view, d))
}

// Revision returns the revision of the store that all snapshots are built from.
func (c *Cache) Revision() intent.Revision { return intent.Revision(c.revision.Load()) }

// Advanced returns a channel that is closed when Revision changes.
func (c *Cache) Advanced() <-chan struct{} {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.advanced
}

// IsReady reports whether the store has caught up with the commit index, and the
// cache has built from it. Before that, the server must send nothing: istiod would
// delete the missing objects.
func (c *Cache) IsReady() bool { return c.ready.Load() }

// IsComplete reports whether every cluster has a summary.
func (c *Cache) IsComplete() bool { return c.complete.Load() }
