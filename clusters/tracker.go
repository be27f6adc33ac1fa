package clusters

import (
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Tracker records the versions that each cluster's connections were sent and have
// acknowledged. The xDS server writes it, and package delivery reads it.
//
// Acknowledgments are also kept in the store, so that they survive a restart. The
// owner of the Tracker regularly calls TakeAcknowledgments and proposes the result.
// The Tracker's memory is limited by the number of clusters and live connections.
type Tracker struct {
	store  Store
	member string
	now    func() time.Time

	mu       sync.Mutex // guards the rest, and all histories and connections
	clusters map[intent.Path]*connectionHistory
	pending  map[intent.Path]intent.ClusterStatus // not in the store yet
}

// TrackerConfig configures a Tracker.
type TrackerConfig struct {
	Store  Store
	Member string           // the name of this node in a status
	Now    func() time.Time // nil: time.Now
}

// connectionHistory says when a cluster was connected since the process started, and
// which versions it has.
type connectionHistory struct {
	connections  map[*Connection]struct{}
	since        time.Time                     // when the cluster was connected or disconnected; zero if it was only refused
	acknowledged map[string]response.VersionAt // the version that all connections have, by type
	refusals     []response.Refusal            // replaced, never modified, because reports share it
}

// NewTracker returns an empty Tracker.
func NewTracker(c TrackerConfig) *Tracker {
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Tracker{
		store: c.Store, member: c.Member, now: c.Now,
		clusters: map[intent.Path]*connectionHistory{}, pending: map[intent.Path]intent.ClusterStatus{},
	}
}

// ensureHistory returns the history of a cluster, and creates it if necessary. The caller holds mu.
func (t *Tracker) ensureHistory(cluster intent.Path) *connectionHistory {
	if t.clusters[cluster] == nil {
		t.clusters[cluster] = &connectionHistory{connections: map[*Connection]struct{}{}, acknowledged: map[string]response.VersionAt{}}
	}
	return t.clusters[cluster]
}

// dropDeleted deletes the history of a cluster that was deleted and has no more
// connections.
func (t *Tracker) dropDeleted(st *state.State, cluster intent.Path) {
	history := t.clusters[cluster]
	if history == nil || len(history.connections) > 0 || st.Get(cluster) != nil {
		return
	}
	delete(t.clusters, cluster)
	delete(t.pending, cluster)
}
