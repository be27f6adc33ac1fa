package state

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// The history drops its oldest entries when it exceeds maxHistoryBytes.
const (
	maxHistoryBytes   = 64 << 20
	historyEntryBytes = 1 << 10 // estimated size of an entry without its object
	releasedVIPBytes  = 256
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
	e.size += releasedVIPBytes * len(e.sideEffects.ReleasedVIPs)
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

//go:noinline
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

// SideEffects holds a command's changes to anything other than objects, so that [State.AsOf] can undo the
// command.
type SideEffects struct {
	ReleasedVIPs []StoredVIP `json:"releasedVips,omitempty"`
}

// HistoryGap is the revision of the last change that affects a cluster's objects but is not recorded in the
// history. If Cluster is empty, the gap applies to all clusters.
type HistoryGap struct {
	Cluster  intent.Path     `json:"cluster,omitempty"`
	Revision intent.Revision `json:"revision"`
}

// recordHistory adds the changes of a command to the history.
func (tx *Txn) recordHistory(o *Outcome, r Result) {
	deleted := map[intent.Path][]intent.Path{}
	for _, c := range r.Changes {
		if c.New == nil && c.Path.IsEntry() {
			deleted[c.Path.Service()] = append(deleted[c.Path.Service()], c.Path)
		}
	}

	sideEffects := SideEffects{ReleasedVIPs: tx.releasedVIPs}
	for i, c := range r.Documents {
		if c.Path.Kind() == intent.KindGeneratorResult { // users don't edit these, and they would crowd user edits out of the history
			if cluster := c.Path.ResultCluster(); tx.next.Get(cluster) != nil {
				writable(tx, &tx.next.gaps).Set(cluster, tx.next.revision)
			}
			continue
		}
		if c.New == nil && c.Path.Kind() == intent.KindCluster {
			writable(tx, &tx.next.gaps).Delete(c.Path)
		}
		writable(tx, &tx.next.history.entries)
		tx.next.history.append(HistoryEntry{
			Revision: tx.next.revision, Nth: i, At: tx.next.at, By: o.By, Message: o.Message,
			Path: c.Path, Effect: c.Effect(), Before: compactVersion(c), DeletedEntries: deleted[c.Path], sideEffects: sideEffects,
		})
		sideEffects = SideEffects{}
	}
}

// compactVersion returns the version of an object that the history keeps for a change. Each step of a rollout
// replaces the rollout, whose size depends on the fleet, so a few rollouts would otherwise fill the history. The
// result lacks the clusters of the steps that the change keeps, and the data for judging the next wave.
func compactVersion(c Change) *intent.Object {
	if c.Path.Kind() != intent.KindRollout || c.Old == nil {
		return c.Old
	}
	o := *c.Old
	r := *c.Old.RolloutSpec()
	o.Spec = &r
	r.KnownFailures = nil
	r.KnownProblems = nil
	if c.New != nil && slices.EqualFunc(r.Progress.Steps, c.New.RolloutSpec().Progress.Steps, haveSameClusters) {
		r.Progress.Steps = slices.Clone(r.Progress.Steps)
		for i := range r.Progress.Steps {
			r.Progress.Steps[i].Clusters = nil
			r.Progress.Steps[i].Required = nil
		}
	}
	return &o
}

func haveSameClusters(a, b waves.Step) bool {
	return slices.Equal(a.Clusters, b.Clusters) && maps.EqualFunc(a.Required, b.Required, slices.Equal)
}

// before returns the object before the change, given the object after it. It restores the clusters that
// compactVersion has omitted.
func (e *HistoryEntry) before(after *intent.Object) *intent.Object {
	if e.Path.Kind() != intent.KindRollout || e.Before == nil || after == nil {
		return e.Before
	}
	o := *e.Before
	r := *e.Before.RolloutSpec()
	later := after.RolloutSpec().Progress.Steps
	o.Spec = &r
	r.Progress.Steps = slices.Clone(r.Progress.Steps)
	for i := range min(len(r.Progress.Steps), len(later)) {
		if step := &r.Progress.Steps[i]; len(step.Clusters) == 0 {
			step.Clusters = later[i].Clusters
			step.Required = later[i].Required
		}
	}
	return &o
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

// LastDeletion returns the entry that deleted the intent or project at p, or nil if the history has none.
// No object may currently exist at p.
func (s *State) LastDeletion(p intent.Path) *HistoryEntry {
	isIntent := func(other intent.Path) bool {
		return other == p || other.Kind() == intent.KindGroup && other.IsWithin(p)
	}
	for e := range s.History() {
		if e.Effect == intent.Deleted && isIntent(e.Path) {
			return e
		}
		if e.Path == p.Service() && slices.Contains(e.DeletedEntries, p) {
			return e
		}
	}
	return nil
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

// breakHistory records that the history lacks a change that affects all clusters' objects, such as a change to
// the settings.
func (tx *Txn) breakHistory() {
	if tx.next.revision > 0 {
		writable(tx, &tx.next.gaps).Set("", tx.next.revision)
	}
}

// LastGap returns the revision of the cluster's [HistoryGap], or 0 if there is none.
func (s *State) LastGap(cluster intent.Path) intent.Revision {
	revision, _ := open(s.gaps).Get(cluster)
	return revision
}

// ExactSince returns the earliest revision for which [State.AsOf] exactly reproduces everything that the
// cluster's objects depend on or, if cluster is "", all intents. isBeginning is true if the cluster was
// registered at that revision.
func (s *State) ExactSince(cluster intent.Path) (since intent.Revision, isBeginning bool) {
	horizon := s.history.horizon
	gap := max(s.LastGap(""), s.LastGap(cluster), horizon)
	oldest := s.revision
	for e := range s.History() {
		isRegistration := e.Path == cluster && e.Before == nil
		if isRegistration && e.Revision >= gap && e.Revision > horizon {
			return e.Revision, true
		}
		oldest = e.Revision
		if oldest <= gap {
			return gap, false
		}
	}
	return max(oldest, gap), false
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
		for _, v := range e.sideEffects.ReleasedVIPs {
			writable(tx, &tx.next.vips).Set(v.Host, v.VIP)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(objects)) {
		_ = tx.replaceDocument(p, objects[p]) // the document has been decoded before
	}
	return tx.next, tx.Changes()
}
