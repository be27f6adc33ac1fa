package delivery

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// history regenerates the configuration that clusters had at earlier revisions. It is used for a single
// request, and shares work between clusters that need the same revision.
type history struct {
	cache    *snapshot.Cache
	current  *state.State
	path     intent.Path // only the objects of this intent are built; "" for all
	states   map[intent.Revision]*state.State
	builders map[intent.Revision]func(cluster intent.Path) *snapshot.Snapshot
	built    map[snapshotKey]*snapshot.Snapshot
}

type snapshotKey struct {
	revision intent.Revision
	cluster  intent.Path
}

func (o *Observer) newHistory(st *state.State) *history {
	return (&history{cache: o.Snapshots, current: st, states: map[intent.Revision]*state.State{st.Revision(): st}}).of("")
}

// stateAt returns the State at revision. It rewinds from the nearest later State that is cached.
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

// snapshotAt returns the cluster's configuration at revision, or nil if the cluster was not registered then.
func (h *history) snapshotAt(revision intent.Revision, cluster intent.Path) *snapshot.Snapshot {
	if h.builders[revision] == nil {
		h.builders[revision] = h.cache.Builder(h.stateAt(revision), h.path)
	}
	key := snapshotKey{revision, cluster}
	if h.built[key] == nil {
		if len(h.built) == maxBuilt {
			clear(h.built)
		}
		h.built[key] = h.builders[revision](cluster)
	}
	return h.built[key]
}

// maxBuilt bounds memory use for fleets in which every cluster has different objects.
const maxBuilt = 64

// of returns a history for the single intent p. The result shares h's cached States.
func (h *history) of(p intent.Path) *history {
	return &history{
		cache: h.cache, current: h.current, path: p, states: h.states,
		builders: map[intent.Revision]func(intent.Path) *snapshot.Snapshot{}, built: map[snapshotKey]*snapshot.Snapshot{},
	}
}

// rewritesOf returns the revisions after since that wrote an object that was later overwritten, newest first.
// It considers the intent p, its children, its parents and its rollouts, and the cluster records of clusters.
func (h *history) rewritesOf(p intent.Path, clusters []intent.Path, since intent.Revision) (revisions []intent.Revision) {
	isRelated := func(other intent.Path) bool {
		_, isMember := slices.BinarySearch(clusters, other)
		return isMember || other.IsWithin(p) || p.IsWithin(other)
	}
	isWrittenLater := map[intent.Path]bool{}
	for e := range h.current.History() {
		if e.Revision <= since {
			break
		}
		rollout, isRollout := cmp.Or(e.Before, &intent.Object{}).Spec.(*intent.RolloutSpec)
		if isWrittenLater[e.Path] {
			revisions = append(revisions, e.Revision)
		} else if isRelated(e.Path) || (isRollout && slices.ContainsFunc(rollout.Paths(), isRelated)) {
			isWrittenLater[e.Path] = true
		}
	}
	return slices.Compact(revisions)
}

// hasInstalled reports whether the bundle that the cluster's installer last applied included the type t.
func (h *history) hasInstalled(e *evidence, t *resource.Type) bool {
	if e.installer == nil || e.installer.State != response.StatePending || !t.IsXDS() {
		return e.installer != nil
	}
	then := h.snapshotAt(e.installer.Revision, e.summary.Cluster)
	return then != nil && (then.Summary().NeedsBundle(t) || newInstallerReport(e.state, then.Summary()).hasAll)
}
