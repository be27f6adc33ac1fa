package plugin

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
)

// Store is the replicated store.
type Store interface {
	// State is the current State.
	State() *state.State
	// Changed is closed at the next change of State.
	Changed() <-chan struct{}
	// Since lists the transactions after a revision, in order; false when they
	// are no longer all known.
	Since(intent.Revision) ([]state.Transaction, bool)
	// Propose returns the result of a command once it is committed and applied.
	state.Updater
	// IsLeader reports whether this node leads the store.
	IsLeader() bool
}

// Config configures an Updater.
type Config struct {
	Store      Store
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	// Redact returns an object as generators may see it, without private keys.
	Redact func(*intent.Object) *intent.Object
	// AllowPlaintext has generators on other machines called without TLS, unless their
	// registration asks for it.
	AllowPlaintext bool

	DebounceAfter time.Duration // between a change and the question about it, so that one answers several changes
	RetryAfter    time.Duration // after the first failure; each further one doubles it
	MaxRetryAfter time.Duration
	Concurrency   int // questions that a generator gets at the same time
}

// DefaultConfig returns the times and limits that suit a server.
func DefaultConfig() Config {
	return Config{DebounceAfter: 100 * time.Millisecond, RetryAfter: time.Second, MaxRetryAfter: time.Minute, Concurrency: 4}
}

// Updater keeps the results of external generators current while this node leads the
// store.
type Updater struct {
	config  Config
	metrics *metrics

	mu      sync.Mutex // guards workers, which Run alone changes
	workers map[intent.Path]*worker
}

// New returns an Updater. It asks nobody until Run is called.
func New(c Config) *Updater {
	return &Updater{config: c, metrics: newMetrics(c.Registerer), workers: map[intent.Path]*worker{}}
}

// Run asks the registered generators until ctx ends. Only the leader may run it.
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

// follow starts and stops workers according to the registrations in a State, and queues the
// clusters that have changed since the old one, which is nil at first.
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

// sameConnection reports whether two versions of a registration differ at most in the
// priority, which matters only when objects are delivered.
func sameConnection(a, b *intent.GeneratorSpec) bool {
	first, second := *a, *b
	first.Priority, second.Priority = 0, 0
	return reflect.DeepEqual(first, second)
}

// stopWorkers stops some workers and waits for them.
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
	return affected.Clusters(old, st, changes)
}

func allClusters(st *state.State) []intent.Path {
	var out []intent.Path
	for o := range st.List(intent.KindCluster, "") {
		out = append(out, o.Path)
	}
	return out
}
