package delivery

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
)

// history builds the configuration that clusters got at earlier revisions. It serves one request,
// and shares the work among the clusters that ask for the same revision.
type history struct {
	cache    *snapshot.Cache
	current  *state.State
	path     intent.Path // only the objects of this intent are built; "" for all
	states   map[intent.Revision]*state.State
	builders map[intent.Revision]func(cluster intent.Path) *snapshot.Snapshot
}

func (o *Observer) newHistory(st *state.State, p intent.Path) *history {
	return &history{
		cache: o.Snapshots, current: st, path: p,
		states: map[intent.Revision]*state.State{st.Revision(): st}, builders: map[intent.Revision]func(intent.Path) *snapshot.Snapshot{},
	}
}

// stateAt returns the State of a revision. It goes back from the nearest later one that it has.
func (h *history) stateAt(revision intent.Revision) *state.State {
	revision = min(revision, h.current.Revision())
	if h.states[revision] == nil {
		from := h.current
		for r, st := range h.states {
			if revision < r && r < from.Revision() {
				from = st
			}
		}
		h.states[revision], _ = from.AsOf(revision)
	}
	return h.states[revision]
}

// snapshotAt returns the configuration of a cluster at a revision, or nil if it was not registered.
func (h *history) snapshotAt(revision intent.Revision, cluster intent.Path) *snapshot.Snapshot {
	if h.builders[revision] == nil {
		h.builders[revision] = h.cache.Builder(h.stateAt(revision), h.path)
	}
	return h.builders[revision](cluster)
}
