package intentapi

import (
	"context"
	"log/slog"
	"net/http"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Offline is the API of a new store in memory, whose caller is an admin. It judges writes with the handlers of a node,
// and uses no file and no network. It serves only the routes that read or write objects, and one request at a time.
//
// Its responses lack the warnings of package admission, because those of one transaction may be wrong after the
// next. The caller gets them for the last Set, with their intents.
type Offline struct {
	api   *API
	store *memoryStore
}

// NewOffline returns an API without objects.
func NewOffline() (*Offline, error) {
	store, config := &memoryStore{}, DefaultConfig()
	store.set.Store(state.NewSet())
	config.Store, config.Registerer, config.Logger = store, prometheus.NewRegistry(), slog.New(slog.DiscardHandler)
	api, err := newAPI(config)
	if err != nil {
		return nil, err
	}
	api.isOffline = true
	return &Offline{api, store}, nil
}

// ServeHTTP serves one request.
func (o *Offline) ServeHTTP(w http.ResponseWriter, r *http.Request) { o.api.ServeHTTP(w, r) }

// Set returns the objects that the writes have stored.
func (o *Offline) Set() *state.Set { return o.store.Set() }

// Reset removes all objects.
func (o *Offline) Reset() { o.store.set.Store(state.NewSet()) }

// memoryStore is a store without a log and without other members.
type memoryStore struct{ set atomic.Pointer[state.Set] }

func (m *memoryStore) Update(_ context.Context, _ state.Priority, decide state.DecideFunc) (state.Result, error) {
	outcome, err := decide(m.Set())
	if err != nil || outcome == nil {
		return state.Result{}, err
	}
	next, result, err := m.Set().Apply(outcome, outcome.At)
	m.set.Store(next)
	return result, err
}

func (m *memoryStore) Set() *state.Set                                   { return m.set.Load() }
func (m *memoryStore) Barrier(context.Context) error                     { return nil }
func (m *memoryStore) Changed() <-chan struct{}                          { return nil }
func (m *memoryStore) Since(intent.Revision) ([]state.Transaction, bool) { return nil, false }
func (m *memoryStore) Ready() error                                      { return nil }
func (m *memoryStore) Available() error                                  { return nil }
