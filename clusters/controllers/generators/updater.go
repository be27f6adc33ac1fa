package generators

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// Store is the replicated store.
type Store interface {
	// State returns the current State.
	State() *state.State
	// Changed returns a channel that is closed when the State next changes.
	Changed() <-chan struct{}
	// Since returns the transactions after the given revision, in order. It returns false if some of them are
	// no longer available.
	Since(intent.Revision) ([]state.Transaction, bool)
	// Propose returns the result of a command once it is committed and applied.
	state.Updater
	// IsLeader reports whether this node is the leader.
	IsLeader() bool
}

// Config configures an Updater.
type Config struct {
	Store      Store
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	// Redact returns a version of an object that is safe to send to generators, without private keys.
	Redact func(*intent.Object) *intent.Object
	// AllowPlaintext allows calling generators on other machines without TLS, unless their registration
	// requires TLS.
	AllowPlaintext bool

	DebounceAfter time.Duration // delay between a change and the resulting request, so that one request covers several changes
	RetryAfter    time.Duration // delay after the first failure; doubles with each further failure
	MaxRetryAfter time.Duration
	Concurrency   int // maximum number of concurrent requests per generator
}

// DefaultConfig returns a Config with timings and limits suitable for a node.
func DefaultConfig() Config {
	return Config{DebounceAfter: 100 * time.Millisecond, RetryAfter: time.Second, MaxRetryAfter: time.Minute, Concurrency: 4}
}

// Updater keeps the results of external generators up to date while this node is the leader.
type Updater struct {
	config  Config
	metrics *metrics

	mu      sync.Mutex // guards workers, which only Run modifies
	workers map[intent.Path]*worker
}

// New returns an Updater. It sends no requests until Run is called.
func New(c Config) *Updater {
	return &Updater{config: c, metrics: newMetrics(c.Registerer), workers: map[intent.Path]*worker{}}
}

// Run calls the registered generators until ctx is done. Only the leader may call it.
func (u *Updater) Run(ctx context.Context) error {
	defer u.stopWorkers(func(*worker) bool { return true })
	var seen *state.State
	for {
		changed := u.config.Store.Changed()
		if st := u.config.Store.State(); st != seen {
			u.follow(ctx, seen, st)
			seen = st
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}

// follow starts and stops workers to match the registrations in st, and queues the clusters that have changed
// since old. old is nil on the first call.
func (u *Updater) follow(ctx context.Context, old, st *state.State) {
	u.stopWorkers(func(w *worker) bool {
		registration := st.Get(w.path)
		return registration == nil || !sameConnection(w.spec, registration.GeneratorSpec())
	})
	if st.Len(intent.KindGenerator) == 0 {
		return
	}
	if len(u.workers) > 0 {
		concerned := u.concernedClusters(old, st)
		for _, w := range u.workers {
			w.add(concerned, u.config.DebounceAfter)
		}
	}
	for registration := range st.List(intent.KindGenerator, "") {
		if u.workers[registration.Path] != nil {
			continue
		}
		w := newWorker(u, registration)
		w.add(allClusters(st), 0)
		w.start(ctx)
		u.mu.Lock()
		u.workers[w.path] = w
		u.mu.Unlock()
	}
}

// sameConnection reports whether two versions of a registration are equal apart from their priority, which
// matters only when objects are delivered.
func sameConnection(a, b *v1.GeneratorSpec) bool {
	first, second := *a, *b
	first.Priority, second.Priority = 0, 0
	return reflect.DeepEqual(first, second)
}

// stopWorkers stops the workers that satisfy the predicate, and waits for them to exit.
func (u *Updater) stopWorkers(which func(*worker) bool) {
	for _, w := range u.workers {
		if which(w) {
			w.stop()
			u.mu.Lock()
			delete(u.workers, w.path)
			u.mu.Unlock()
		}
	}
}

// concernedClusters lists the clusters whose intents differ between two States.
func (u *Updater) concernedClusters(old, st *state.State) []intent.Path {
	transactions, known := u.config.Store.Since(old.Revision())
	if !known || st.Revision() < old.Revision() {
		return allClusters(st)
	}
	changes := slices.DeleteFunc(affected.ChangesOf(transactions), func(c state.Change) bool {
		return c.Path.Kind() == intent.KindGenerator || c.Path.Kind() == intent.KindGeneratorResult
	})
	d := diff.New(old, st, changes).BeforeRollouts()
	return affected.Clusters(d.Old, d.New, d.Changes)
}

func allClusters(st *state.State) []intent.Path {
	var out []intent.Path
	for o := range st.List(intent.KindCluster, "") {
		out = append(out, o.Path)
	}
	return out
}
