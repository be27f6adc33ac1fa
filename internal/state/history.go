package state

import (
	"iter"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// HistoryEntry is one change of one object.
type HistoryEntry struct {
	Revision intent.Revision `json:"revision"`
	Nth      int             `json:"-"` // index among the entries of the revision
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`
	Path     intent.Path     `json:"path"`
	Effect   intent.Effect   `json:"effect"`
	Before   *intent.Object  `json:"-"` // nil for a new object

	sideEffects *SideEffects // of the command, on its first entry
	older       *HistoryEntry
}

// SideEffects holds the changes of a command that are not objects, so that [Set.AsOf] can undo it.
type SideEffects struct {
	ReleasedVIPs []StoredVIP `json:"releasedVips,omitempty"`
}

// HistoryGap is the revision of the last change that the history does not have, although
// the objects of a cluster depend on it. Without a cluster, it is for all of them.
type HistoryGap struct {
	Cluster  intent.Path     `json:"cluster,omitempty"`
	Revision intent.Revision `json:"revision"`
}

// The limits of the history. It always keeps at least the newest half of this.
// The entry of an inbound takes about a kilobyte; the limit in bytes is for the
// few objects that are a thousand times larger.
const (
	maxHistoryEntries = 50_000
	maxHistoryBytes   = 64 << 20
)

// history is the list of the newest entries. It is immutable and consists of two
// lists: when the newer one has half of the maximum, it becomes the older one,
// and the previous older one is dropped. So adding an entry takes the same time
// however many there are, and changes nothing that another Set shares.
//
// Commands depend on the newest entries only (see [txn.checkBasis]), so nodes whose
// releases keep different amounts still have the same objects.
type history struct {
	newer, older  *HistoryEntry // the last entry of each list; older links to the one before
	number, bytes int           // in the newer list
}

// add returns the history with one more entry.
func (h history) add(e HistoryEntry) history {
	if h.number >= maxHistoryEntries/2 || h.bytes >= maxHistoryBytes/2 {
		h = history{older: h.newer}
	}
	e.older = h.newer
	h.newer = &e
	h.number++
	if e.Before != nil {
		h.bytes += sizeOfObject(e.Before)
	}
	return h
}

func sizeOfObject(o *intent.Object) int {
	return sizeOf(reflect.ValueOf(o.Metadata.Labels)) + sizeOf(reflect.ValueOf(o.Spec))
}

// sizeOf estimates how many bytes a value refers to, besides its own.
func sizeOf(v reflect.Value) int {
	n := 0
	switch v.Kind() {
	case reflect.String:
		n = v.Len()
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			n = int(v.Elem().Type().Size()) + sizeOf(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			n += sizeOf(v.Field(i))
		}
	case reflect.Slice:
		n = v.Len() * int(v.Type().Elem().Size())
		if v.Type().Elem().Kind() == reflect.Uint8 {
			break
		}
		for i := range v.Len() {
			n += sizeOf(v.Index(i))
		}
	case reflect.Map:
		n = v.Len() * int(v.Type().Key().Size()+v.Type().Elem().Size())
		for entry := v.MapRange(); entry.Next(); {
			n += sizeOf(entry.Key()) + sizeOf(entry.Value())
		}
	}
	return n
}

// recordHistory adds the changes of a command to the history.
func (tx *txn) recordHistory(by string, changes []Change) {
	sideEffects := tx.sideEffects()
	for i, c := range changes {
		if c.Path.Kind() == intent.KindGeneratorResult { // nobody edits them, and they would displace the edits of others
			if cluster := c.Path.ResultCluster(); tx.next.Get(cluster) != nil {
				tx.historyGaps().Set(cluster, tx.next.revision)
			}
			continue
		}
		if c.New == nil && c.Path.Kind() == intent.KindCluster {
			tx.historyGaps().Delete(c.Path)
		}
		e := HistoryEntry{Revision: tx.next.revision, Nth: i, At: tx.next.at, By: by, Path: c.Path, Effect: c.Effect(), Before: c.Old, sideEffects: sideEffects}
		sideEffects = nil
		tx.next.history = tx.next.history.add(e)
	}
}

// History yields the known entries of all objects, newest first.
func (s *Set) History() iter.Seq[*HistoryEntry] {
	return func(yield func(*HistoryEntry) bool) {
		for _, e := range []*HistoryEntry{s.history.newer, s.history.older} {
			for ; e != nil; e = e.older {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// LastChange returns the newest entry, or nil if there is none.
func (s *Set) LastChange() *HistoryEntry {
	for e := range s.History() {
		return e
	}
	return nil
}

// HistoryOf yields the known entries of one object, newest first, each with the
// object after it, or nil if it was deleted. It includes entries before a
// deletion.
func (s *Set) HistoryOf(p intent.Path) iter.Seq2[*HistoryEntry, *intent.Object] {
	return func(yield func(*HistoryEntry, *intent.Object) bool) {
		after := s.Get(p)
		for e := range s.History() {
			if e.Path != p {
				continue
			}
			if !yield(e, after) {
				return
			}
			after = e.Before
		}
	}
}

// LastDeletion returns the entry with which an intent or a project has ended, or nil if the history has
// none. An intent that only a rollout had ends with that rollout. The path must have no object now.
func (s *Set) LastDeletion(p intent.Path) *HistoryEntry {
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
func (s *Set) Version(p intent.Path, version string) *intent.Object {
	if o := s.Get(p); o != nil && o.Metadata.ResourceVersion == version {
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
func (tx *txn) breakHistory() {
	if tx.next.revision > 0 {
		tx.historyGaps().Set("", tx.next.revision)
	}
}

// ExactSince returns the first revision from which on [Set.AsOf] has all that the objects
// of a cluster depend on, exactly as it was. If the cluster was registered there,
// isBeginning is true.
func (s *Set) ExactSince(cluster intent.Path) (since intent.Revision, isBeginning bool) {
	forAll, _ := open(s.gaps).Get("")
	own, _ := open(s.gaps).Get(cluster)
	gap, oldest := max(forAll, own), s.revision
	for e := range s.History() {
		if e.Path == cluster && e.Before == nil && e.Revision >= gap {
			return e.Revision, true
		}
		if oldest = e.Revision; oldest <= gap {
			return gap, false
		}
	}
	return max(oldest, gap), false // the oldest entries may be the rest of a command's
}

// AsOf returns the Set with the objects of an earlier revision, and the changes that lead
// from s to it. The Set is for reading. Its other content, such as leases, is that of s.
func (s *Set) AsOf(r intent.Revision) (*Set, []Change) {
	tx := begin(s, s.at)
	tx.next.revision, tx.next.history = r, s.history.until(r)
	tx.next.journal = journal{} // its stagings would displace the current ones
	objects := map[intent.Path]*intent.Object{}
	for e := range s.History() {
		if e.Revision <= r {
			break
		}
		objects[e.Path] = e.Before
		if e.sideEffects == nil {
			continue
		}
		for _, v := range e.sideEffects.ReleasedVIPs {
			tx.vips().Set(v.Host, v.VIP)
		}
	}
	// The index of an object depends on its group, so groups come back first and go last.
	paths := slices.Sorted(maps.Keys(objects))
	for _, p := range paths {
		if objects[p] != nil {
			tx.replace(p, tx.next.Get(p), objects[p])
		}
	}
	for _, p := range slices.Backward(paths) {
		if old := tx.next.Get(p); old != nil && objects[p] == nil {
			tx.replace(p, old, nil)
		}
	}
	return tx.next, tx.changes()
}

// until returns the history as it was at a revision, for reading.
func (h history) until(r intent.Revision) history {
	for _, list := range []**HistoryEntry{&h.newer, &h.older} {
		for *list != nil && (*list).Revision > r {
			*list = (*list).older
		}
	}
	return h
}

// oldestFirst returns the entries in the order of the changes.
func (s *Set) oldestFirst() []*HistoryEntry {
	entries := slices.Collect(s.History())
	slices.Reverse(entries)
	return entries
}

// sideEffects returns the side effects of the command, or nil.
func (tx *txn) sideEffects() *SideEffects {
	if len(tx.releasedVIPs) == 0 {
		return nil
	}
	return &SideEffects{ReleasedVIPs: tx.releasedVIPs}
}
