package state

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// The history drops its oldest entries when it exceeds maxHistoryBytes.
const (
	maxHistoryBytes   = 64 << 20
	historyEntryBytes = 1 << 10 // of an entry without its object
	releasedVIPBytes  = 256
)

// history holds the most recent changes of all objects.
type history struct {
	entries tree[uint64, *HistoryEntry] // by their numbers, which count from 1
	last    uint64                      // the number of the newest entry
	bytes   int
	horizon intent.Revision // of the last entry that was dropped
}

func (h *history) isEmpty() bool { return h.last == 0 }

// append adds an entry, and drops the oldest entries that no longer fit. The tree must be writable.
func (h *history) append(e HistoryEntry) {
	h.last++
	e.number, e.size = h.last, historyEntryBytes+sizeOfObject(e.Before)
	e.size += releasedVIPBytes * len(e.sideEffects.ReleasedVIPs)
	entries := open(h.entries)
	entries.Set(e.number, &e)
	h.bytes += e.size

	for h.bytes > maxHistoryBytes && entries.Len() > 1 {
		_, oldest, _ := entries.PopMin()
		h.bytes -= oldest.size
		h.horizon = oldest.Revision
	}
}

//go:noinline
func (h *history) scanBackward(yield func(*HistoryEntry) bool) {
	open(h.entries).Descend(h.last, func(_ uint64, e *HistoryEntry) bool { return yield(e) })
}

// HistoryHorizon returns the revision up to which the history has dropped entries, or 0 if it is complete.
func (s *State) HistoryHorizon() intent.Revision { return s.history.horizon }

// HistoryEntry is one change of one object.
type HistoryEntry struct {
	Revision intent.Revision `json:"revision"`
	Nth      int             `json:"-"` // index among the entries of the revision
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`
	Path     intent.Path     `json:"path"`
	Effect   intent.Effect   `json:"effect"`
	Before   *intent.Object  `json:"-"` // nil for a new object

	sideEffects SideEffects // of the command, on its first entry
	number      uint64      // in the history of this node
	size        int
}

// SideEffects holds the changes of a command that are not objects, so that [State.AsOf] can undo it.
type SideEffects struct {
	ReleasedVIPs []StoredVIP `json:"releasedVips,omitempty"`
}

// HistoryGap is the revision of the last change that the history does not have, although
// the objects of a cluster depend on it. Without a cluster, it is for all of them.
type HistoryGap struct {
	Cluster  intent.Path     `json:"cluster,omitempty"`
	Revision intent.Revision `json:"revision"`
}

// recordHistory adds the changes of a command to the history.
func (tx *Txn) recordHistory(author string, changes []Change) {
	sideEffects := SideEffects{ReleasedVIPs: tx.releasedVIPs}
	for i, c := range changes {
		if c.Path.Kind() == intent.KindGeneratorResult { // nobody edits them, and they would displace the edits of others
			if cluster := c.Path.ResultCluster(); tx.next.Get(cluster) != nil {
				writable(tx, &tx.next.gaps).Set(cluster, tx.next.revision)
			}
			continue
		}
		if c.New == nil && c.Path.Kind() == intent.KindCluster {
			writable(tx, &tx.next.gaps).Delete(c.Path)
		}
		writable(tx, &tx.next.history.entries)
		tx.next.history.append(HistoryEntry{Revision: tx.next.revision, Nth: i, At: tx.next.at, By: author, Path: c.Path, Effect: c.Effect(), Before: c.Old, sideEffects: sideEffects})
		sideEffects = SideEffects{}
	}
}

// History yields the known entries of all objects, newest first. Up to [State.HistoryHorizon] some are missing.
func (s *State) History() iter.Seq[*HistoryEntry] { return s.history.scanBackward }

// LastChange returns the newest entry, or nil if there is none.
func (s *State) LastChange() *HistoryEntry {
	for e := range s.History() {
		return e
	}
	return nil
}

// HistoryOf yields the known entries of one object, newest first, each with the
// object after it, or nil if it was deleted. It includes entries before a
// deletion.
func (s *State) HistoryOf(p intent.Path) iter.Seq2[*HistoryEntry, *intent.Object] {
	return s.historyOf(func(other intent.Path) bool { return other == p })
}

// HistoryWithin is like [State.HistoryOf] for an object and those below it.
func (s *State) HistoryWithin(p intent.Path) iter.Seq2[*HistoryEntry, *intent.Object] {
	return s.historyOf(func(other intent.Path) bool { return other.IsDeletedWith(p) })
}

// historyOf yields the entries of some objects.
func (s *State) historyOf(includes func(intent.Path) bool) iter.Seq2[*HistoryEntry, *intent.Object] {
	return func(yield func(*HistoryEntry, *intent.Object) bool) {
		earliest := map[intent.Path]*intent.Object{}
		for e := range s.History() {
			if !includes(e.Path) {
				continue
			}
			after, hasLater := earliest[e.Path]
			if !hasLater {
				after = s.Stored(e.Path)
			}
			if !yield(e, after) {
				return
			}
			earliest[e.Path] = e.Before
		}
	}
}

// LastDeletion returns the entry with which an intent or a project has ended, or nil if the history has
// none. An intent that only a rollout had ends with that rollout. The path must have no object now.
func (s *State) LastDeletion(p intent.Path) *HistoryEntry {
	isIntent := func(other intent.Path) bool {
		return other == p || other.Kind() == intent.KindGroup && other.IsWithin(p)
	}
	for e := range s.History() {
		if e.Effect == intent.Deleted && isIntent(e.Path) {
			return e
		}
		if e.Before == nil {
			continue
		}
		if r, ok := e.Before.Spec.(*intent.RolloutSpec); ok && slices.ContainsFunc(r.Ops, func(op intent.Op) bool { return op.Object != nil && isIntent(op.Path) }) {
			return e
		}
	}
	return nil
}

// Version returns the version of an object with a resourceVersion, or nil if
// the history does not have it.
func (s *State) Version(p intent.Path, version string) *intent.Object {
	if o := s.Stored(p); o != nil && o.Metadata.ResourceVersion == version {
		return o
	}
	for e := range s.HistoryOf(p) {
		if e.Before != nil && e.Before.Metadata.ResourceVersion == version {
			return e.Before
		}
	}
	return nil
}

// breakHistory notes that the history lacks something that the objects of all clusters
// depend on, such as a setting.
func (tx *Txn) breakHistory() {
	if tx.next.revision > 0 {
		writable(tx, &tx.next.gaps).Set("", tx.next.revision)
	}
}

// ExactSince returns the first revision from which on [State.AsOf] has something exactly as it was: all
// that the objects of a cluster depend on, or for "" all intents. If the
// cluster was registered there, isBeginning is true.
func (s *State) ExactSince(cluster intent.Path) (since intent.Revision, isBeginning bool) {
	forAll, _ := open(s.gaps).Get("")
	own, _ := open(s.gaps).Get(cluster)
	horizon := s.history.horizon
	gap, oldest := max(forAll, own, horizon), s.revision
	for e := range s.History() {
		if e.Path == cluster && e.Before == nil && e.Revision >= gap && e.Revision > horizon {
			return e.Revision, true
		}
		if oldest = e.Revision; oldest <= gap {
			return gap, false
		}
	}
	return max(oldest, gap), false
}

// AsOf returns the State with the objects of an earlier revision, and the changes that lead
// from s to it. The State is for reading. Its other content, such as leases, is that of s.
// It is accurate only for revisions from [State.ExactSince] on.
func (s *State) AsOf(r intent.Revision) (*State, []Change) {
	tx := begin(s.Untracked(), s.at)
	tx.next.revision = r
	objects := map[intent.Path]*intent.Object{}
	for e := range s.History() {
		if e.Revision <= r {
			break
		}
		tx.next.history.last = e.number - 1
		objects[e.Path] = e.Before
		for _, v := range e.sideEffects.ReleasedVIPs {
			writable(tx, &tx.next.vips).Set(v.Host, v.VIP)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(objects)) {
		tx.replace(p, objects[p])
	}
	return tx.next, tx.Changes()
}
