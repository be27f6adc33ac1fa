package dnsupdate

import (
	"context"
	"log/slog"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// Store is the replicated store.
type Store interface {
	State() *state.State
	// Changed returns a channel that is closed when State next changes.
	Changed() <-chan struct{}
	// Since returns the transactions after the given revision, in order. It returns false if some of them are
	// no longer available.
	Since(intent.Revision) ([]state.Transaction, bool)
	// IsLeader reports whether this node believes that it is the store's leader.
	IsLeader() bool
}

// Config configures an Updater.
type Config struct {
	Store    Store
	Settings Settings // without zones, nothing is published
	// AskMembers queries the other nodes for their reports on names.
	AskMembers func(ctx context.Context, names []string) []Report
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Updater publishes external names while this node is the store's leader.
type Updater struct {
	config  Config
	metrics *metrics

	mu    sync.Mutex // guards zones
	zones []*zone    // nil while this node is not the leader
}

// New returns an Updater. It does nothing until Run is called.
func New(c Config) *Updater {
	u := &Updater{config: c}
	u.metrics = newMetrics(c.Registerer, c.Settings, u.currentZones)
	return u
}

// Run publishes names until ctx is done. It must run only on the leader, and only after all committed intents
// have been applied, because it withdraws any name that it does not find in the store.
func (u *Updater) Run(ctx context.Context) error {
	if len(u.config.Settings.Zones) == 0 {
		return nil
	}
	st := u.config.Store.State()
	owner := u.config.Settings.Owner
	if owner == "" {
		owner = st.StoreID()
	}
	var zones []*zone
	for _, settings := range u.config.Settings.Zones {
		zones = append(zones, newZone(settings, owner, &u.config, u.metrics))
	}
	u.setZones(zones)
	u.publish(st, externalNames(st.BeforeRollouts()))
	var running sync.WaitGroup
	for _, z := range zones {
		running.Go(func() { z.run(ctx) })
	}
	defer u.setZones(nil)
	defer running.Wait()
	u.config.Logger.Info("this node now updates the DNS zones", "zones", len(zones))
	for {
		changed := u.config.Store.Changed()
		if next := u.config.Store.State(); next != st {
			u.publish(next, u.affectedNames(st, next))
			st = next
			backoff.Sleep(ctx, changeDelay)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}

// publish sets the desired records for each of names in its zone. A record applies to all callers at once, so it
// changes only when a rollout has succeeded.
func (u *Updater) publish(st *state.State, names map[string]bool) {
	zones := u.currentZones()
	for name := range names {
		if z := zoneOf(zones, name); z != nil {
			records, _ := recordsOf(st.BeforeRollouts(), name)
			z.set(name, records)
		}
	}
}

// externalNames returns all external names in st.
func externalNames(st *state.State) map[string]bool {
	names := map[string]bool{}
	for service := range st.List(intent.KindService, "") {
		for _, host := range st.ExternalHosts(service) {
			names[host] = true
		}
	}
	return names
}

// affectedNames returns the external names that are affected by the changes from old to next.
func (u *Updater) affectedNames(old, next *state.State) map[string]bool {
	transactions, ok := u.config.Store.Since(old.Revision())
	if !ok || next.Revision() < old.Revision() {
		names := externalNames(next.BeforeRollouts())
		for _, z := range u.currentZones() {
			for _, name := range z.publishedNames() {
				names[name] = true
			}
		}
		return names
	}
	names := map[string]bool{}
	d := diff.New(old, next, affected.ChangesOf(transactions)).BeforeRollouts()
	for _, unit := range d.Units() {
		for _, st := range []*state.State{d.Old, d.New} {
			if o := st.Get(unit); o != nil && o.Kind() == intent.KindService {
				for _, host := range st.ExternalHosts(o) {
					names[host] = true
				}
			}
		}
	}
	return names
}

func (u *Updater) currentZones() []*zone {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.zones
}

func (u *Updater) setZones(zones []*zone) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.zones = zones
}

// zoneOf returns the most specific zone that contains name, or nil.
func zoneOf(zones []*zone, name string) *zone {
	var best *zone
	for _, z := range zones {
		if z.contains(name) && (best == nil || len(z.settings.Name) > len(best.settings.Name)) {
			best = z
		}
	}
	return best
}
