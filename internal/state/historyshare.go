package state

import (
	"cmp"
	"iter"

	"github.com/meshwright/meshwright/api/intent"
)

// Each entry of the history is charged to a share, and a full share evicts its own oldest entries.
// A share has the path of its project or cluster, or is one of these two.
const (
	// fleetShare has the entries that no tenant can cause. Its eviction takes the older entries of all
	// shares along, so that those of deleted projects don't stay forever.
	fleetShare intent.Path = ""
	// derivedShare has the objects that Meshwright writes because of anybody's intents or requests.
	derivedShare intent.Path = "derived"
)

// The sizes of the shares.
const (
	fleetHistoryBytes   = 64 << 20
	defaultHistoryBytes = 32 << 20
	clusterHistoryBytes = 1 << 20

	historyEntryBytes = 1 << 10 // of an entry without its object
	releasedVIPBytes  = 256
)

// history has the newest entries.
type history struct {
	entries tree[uint64, *HistoryEntry] // by their numbers, which count from 1
	last    uint64                      // the number of the newest entry
	shares  tree[intent.Path, historyShare]
	horizon intent.Revision // the latest one of all shares
}

type historyShare struct {
	bytes   int
	first   uint64          // the share has no entry with a lower number
	horizon intent.Revision // of the last entry that it has evicted
}

// HistoryHorizon says that a share of the history has evicted entries up to a revision. The share
// is a project or a cluster, or "" for all of them.
type HistoryHorizon struct {
	Share    intent.Path     `json:"share,omitempty"`
	Revision intent.Revision `json:"revision"`
}

func newHistory() history {
	return history{entries: newTree[uint64, *HistoryEntry](treeDegree), shares: newTree[intent.Path, historyShare](treeDegree)}
}

func (h *history) isEmpty() bool { return h.last == 0 }

// append adds an entry. The trees must be writable, as for all methods that change a history.
func (h *history) append(e HistoryEntry) {
	h.last++
	e.number, e.size = h.last, historyEntryBytes+sizeOfObject(e.Before)
	if e.sideEffects != nil {
		e.size += releasedVIPBytes * len(e.sideEffects.ReleasedVIPs)
	}
	open(h.entries).Set(e.number, &e)
	share, _ := open(h.shares).Get(e.share)
	share.bytes, share.first = share.bytes+e.size, cmp.Or(share.first, e.number)
	open(h.shares).Set(e.share, share)
}

// trim evicts the oldest entries of a share until it is within a limit. It keeps the newest entry.
func (h *history) trim(name intent.Path, limit int) {
	for {
		share, _ := open(h.shares).Get(name)
		if share.bytes <= limit {
			return
		}
		var oldest *HistoryEntry
		if name == fleetShare {
			_, oldest, _ = open(h.entries).Min()
		} else {
			open(h.entries).Ascend(share.first, func(_ uint64, e *HistoryEntry) bool {
				oldest = e
				return e.share != name
			})
		}
		if oldest.number == h.last {
			return
		}
		h.remove(oldest)
		h.setHorizon(HistoryHorizon{name, oldest.Revision})
	}
}

// remove removes the oldest entry of its share. Only the fleet's eviction removes the last one, and
// the fleet's horizon then stands for that of the share.
func (h *history) remove(e *HistoryEntry) {
	open(h.entries).Delete(e.number)
	share, _ := open(h.shares).Get(e.share)
	share.bytes, share.first = share.bytes-e.size, e.number+1
	if share.bytes == 0 {
		open(h.shares).Delete(e.share)
	} else {
		open(h.shares).Set(e.share, share)
	}
}

func (h *history) setHorizon(horizon HistoryHorizon) {
	share, _ := open(h.shares).Get(horizon.Share)
	share.horizon, h.horizon = horizon.Revision, max(h.horizon, horizon.Revision)
	open(h.shares).Set(horizon.Share, share)
}

// writableHistory returns the history of the next Set, with trees of its own.
func (tx *txn) writableHistory() *history {
	writable(tx, &tx.next.history.entries)
	writable(tx, &tx.next.history.shares)
	return &tx.next.history
}

// historyShareOf returns the share to which a change is charged, and the size of the share.
func (s *Set) historyShareOf(c Change, isByTenant bool) (share intent.Path, limit int) {
	kind, project := c.Path.Kind(), projectOf(cmp.Or(c.Old, c.New))
	switch spec := s.Project(project); {
	case kind == intent.KindKeySet || kind == intent.KindRetention:
	case spec != nil:
		return project, cmp.Or(spec.Quota.HistoryBytes, defaultHistoryBytes)
	case !isByTenant:
		return fleetShare, fleetHistoryBytes
	case project != "":
		return project, defaultHistoryBytes
	case kind == intent.KindCluster:
		return c.Path, clusterHistoryBytes
	case kind == intent.KindAgent:
		return c.Path.Parent(), clusterHistoryBytes
	}
	return derivedShare, defaultHistoryBytes
}

// projectOf returns the project whose editors may cause changes of an object, or "". For a rollout
// it is that of the first operation.
func projectOf(o *intent.Object) intent.Path {
	if r, ok := o.Spec.(*intent.RolloutSpec); ok && len(r.Ops) > 0 {
		return r.Ops[0].Path.Project()
	}
	if o.Kind() == intent.KindProject {
		return ""
	}
	return o.Path.Project()
}

// HistoryHorizon returns the revision up to which the history has evicted entries of a project, or
// for "" of any object. It has all later ones.
func (s *Set) HistoryHorizon(project intent.Path) intent.Revision {
	if project == "" {
		return s.history.horizon
	}
	return s.history.horizonOf(project)
}

func (h *history) horizonOf(share intent.Path) intent.Revision {
	all, _ := open(h.shares).Get(fleetShare)
	own, _ := open(h.shares).Get(share)
	return max(all.horizon, own.horizon)
}

// horizonOfObject returns the revision up to which the history may lack entries of an intent or a cluster.
// It may still have earlier ones, which were charged to the fleet.
func (h *history) horizonOfObject(p intent.Path) intent.Revision {
	if p.Kind() == intent.KindProject {
		return h.horizonOf(fleetShare)
	}
	return h.horizonOf(cmp.Or(p.Project(), p))
}

// HistoryHorizons yields the horizons of the shares that have evicted entries, in path order.
func (s *Set) HistoryHorizons() iter.Seq[HistoryHorizon] {
	return func(yield func(HistoryHorizon) bool) { s.history.scanHorizons(yield) }
}

//go:noinline
func (h *history) scanHorizons(yield func(HistoryHorizon) bool) {
	open(h.shares).Scan(func(name intent.Path, share historyShare) bool {
		return share.horizon == 0 || yield(HistoryHorizon{name, share.horizon})
	})
}

//go:noinline
func (h *history) scanBackward(yield func(*HistoryEntry) bool) {
	open(h.entries).Descend(h.last, func(_ uint64, e *HistoryEntry) bool { return yield(e) })
}
