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
	historyEntryBytes = 1 << 10 // estimated size of an entry without its object
	deletedEntryBytes = 256
)

// history holds the most recent changes of all objects.
type history struct {
	entries tree[uint64, *HistoryEntry] // keyed by entry number, starting at 1
	last    uint64                      // the number of the newest entry
	bytes   int
	horizon intent.Revision // revision of the last dropped entry
}

func (h *history) isEmpty() bool { return h.last == 0 }

// append adds an entry, and drops the oldest entries that no longer fit. The tree must be writable.
func (h *history) append(e HistoryEntry) {
	h.last++
	e.number = h.last
	e.size = historyEntryBytes + len(e.Message) + sizeOfVersion(e.Before)
	e.size += e.sideEffects.size()
	e.size += deletedEntryBytes * len(e.DeletedEntries)
	entries := open(h.entries)
	entries.Set(e.number, &e)
	h.bytes += e.size

	for h.bytes > maxHistoryBytes && entries.Len() > 1 {
		_, oldest, _ := entries.PopMin()
		h.bytes -= oldest.size
		h.horizon = oldest.Revision
	}
}

//go:noinline // see tree.go
func (h *history) scanBackward(yield func(*HistoryEntry) bool) {
	open(h.entries).Descend(h.last, func(_ uint64, e *HistoryEntry) bool { return yield(e) })
}

// HistoryHorizon returns the revision up to which the history has dropped entries, or 0 if it is complete.
func (s *State) HistoryHorizon() intent.Revision { return s.history.horizon }

// HistoryEntry is one change to one document, or to one object that the hub writes.
type HistoryEntry struct {
	Revision intent.Revision `json:"revision"`
	Nth      int             `json:"-"` // index among the entries of the revision
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`
	Message  string          `json:"message,omitempty"`
	Path     intent.Path     `json:"path"`
	Effect   intent.Effect   `json:"effect"`
	Before   *intent.Object  `json:"-"` // nil for a new object; a rollout is incomplete, see compactVersion

	DeletedEntries []intent.Path `json:"deletedEntries,omitempty"` // the entries that the change has removed from a service

	sideEffects SideEffects // the command's side effects; set only on its first entry
	number      uint64      // position in this node's history
	size        int
}

// recordHistory adds the changes of a command to the history.
func (tx *Txn) recordHistory(o *Outcome, r Result) {
	tx.recordGaps(r.Documents)

	deleted := deletedEntries(r.Changes)
	sideEffects := tx.sideEffects
	for i, c := range r.Documents {
		if isOmittedFromHistory(c) {
			continue
		}
		writable(tx, &tx.next.history.entries)
		tx.next.history.append(HistoryEntry{
			Revision:       tx.next.revision,
			Nth:            i,
			At:             tx.next.at,
			By:             o.By,
			Message:        o.Message,
			Path:           c.Path,
			Effect:         c.Effect(),
			Before:         compactVersion(c),
			DeletedEntries: deleted[c.Path],
			sideEffects:    sideEffects,
		})
		sideEffects = SideEffects{}
	}
}

// History yields the retained entries for all objects, newest first. Entries at or before
// [State.HistoryHorizon] may be missing.
func (s *State) History() iter.Seq[*HistoryEntry] { return s.history.scanBackward }

// LastChange returns the newest entry, or nil if there is none.
func (s *State) LastChange() *HistoryEntry {
	for e := range s.History() {
		return e
	}
	return nil
}

// HistoryOf yields the retained entries for the object at p, newest first. Each entry is paired with the object
// after the change, or nil for a deletion. Entries from before a deletion are included.
func (s *State) HistoryOf(p intent.Path) iter.Seq2[*HistoryEntry, *intent.Object] {
	return s.HistoryMatching(func(other intent.Path) bool { return other == p })
}

// HistoryMatching is like [State.HistoryOf] for all paths that includes accepts.
func (s *State) HistoryMatching(includes func(intent.Path) bool) iter.Seq2[*HistoryEntry, *intent.Object] {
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
			earliest[e.Path] = e.before(after)
		}
	}
}

// Version returns the object at p with the given resourceVersion, or nil if that version is not in the history.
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

// AsOf returns a read-only State with the objects of the earlier revision r, and the changes that lead from s
// to it. Other content, such as leases, is the same as in s. The result is accurate only if r is at or after
// [State.ExactSince].
func (s *State) AsOf(r intent.Revision) (*State, []Change) {
	tx := begin(s.Untracked(), s.at)
	tx.next.revision = r
	objects := map[intent.Path]*intent.Object{}
	for e := range s.History() {
		if e.Revision <= r {
			break
		}
		tx.next.history.last = e.number - 1
		after, hasLater := objects[e.Path]
		if !hasLater {
			after = tx.base.Stored(e.Path)
		}
		objects[e.Path] = e.before(after)
		tx.undoSideEffects(e.sideEffects)
	}
	for _, p := range slices.Sorted(maps.Keys(objects)) {
		_ = tx.replaceDocument(p, objects[p]) // the document has been decoded before
	}
	return tx.next, tx.Changes()
}
