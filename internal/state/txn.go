package state

import (
	"slices"
	"sync"
	"time"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent"
)

// A txn builds the next Set while a command is applied. It copies a tree before
// it first writes to it, and never changes the base.
type txn struct {
	base, next   *Set
	copied       []any         // trees that belong to next
	changedPaths []intent.Path // in the order of the first write
	seen         map[intent.Path]bool
	diverted     map[int]intent.Effect // see [divertedOps]

	knownMatchKeys map[*intent.Object][]string // by routing rule, because each is compared with all others

	wantedVIPs    map[intent.Path]intent.VIP // of new intents, which had them in another store
	reservedVIPs  map[string]intent.VIP      // of the rollout that is being applied
	allocatedVIPs map[string]intent.VIP      // by host
	releasedVIPs  []StoredVIP
}

// begin starts a txn on s. The time of a Set never goes back, whatever time the
// command has.
func begin(s *Set, at time.Time) *txn {
	next := *s
	next.revision++
	next.staged, next.conflicts = &stagedSets{}, &sync.Map{}
	next.renewJournal()
	next.at = normalizeTime(at)
	if next.at.Before(s.at) {
		next.at = s.at
	}
	if next.pendingRestore != nil && next.at.Sub(next.pendingRestore.At) > restorePause {
		next.pendingRestore = nil
	}
	return &txn{base: s, next: &next, seen: map[intent.Path]bool{}, wantedVIPs: map[intent.Path]intent.VIP{}}
}

// normalizeTime returns a time as the Set stores it: in UTC and without a
// monotonic clock reading, so that it is the same after a restart. A time that
// JSON can't represent becomes the zero time.
func normalizeTime(at time.Time) time.Time {
	at = at.Round(0).UTC()
	if at.Year() < 1 || at.Year() > 9999 {
		return time.Time{}
	}
	return at
}

func (tx *txn) tree(k intent.Kind) treeWriter[intent.Path, *intent.Object] {
	if k == intent.KindCluster {
		tx.next.selections = &selections{}
	}
	i := slices.Index(intent.AllKinds, k)
	return newTreeWriter(tx, &tx.next.objects[i], i)
}

func (tx *txn) index() treeWriter[string, intent.Path] {
	return newTreeWriter(tx, &tx.next.index, indexTree)
}

func (tx *txn) vips() treeWriter[string, intent.VIP] {
	return newTreeWriter(tx, &tx.next.vips, vipTree)
}

func (tx *txn) acknowledged() *btree.Map[string, intent.Acknowledgment] {
	return writable(tx, &tx.next.acknowledged)
}

func (tx *txn) leases() *btree.Map[string, intent.Lease] { return writable(tx, &tx.next.leases) }

func (tx *txn) historyGaps() *btree.Map[intent.Path, intent.Revision] {
	return writable(tx, &tx.next.gaps)
}

// changes returns the difference between the base and the next Set, in the
// order of the first write to each object. Objects that were created and
// deleted again are left out.
func (tx *txn) changes() []Change {
	var out []Change
	for _, p := range tx.changedPaths {
		c := Change{Path: p, Old: tx.base.Get(p), New: tx.next.Get(p)}
		if c.Old != c.New {
			out = append(out, c)
		}
	}
	return out
}

// replace puts o in the place of old; either may be nil. It updates the data that derives from
// the object: its index keys, and the acknowledgments of a cluster. When a group's
// namespace changes, the index keys of the objects in it change too.
func (tx *txn) replace(p intent.Path, old, o *intent.Object) {
	var moved []*intent.Object
	if old != nil && o != nil && p.Kind() == intent.KindGroup && old.Spec.(*intent.GroupSpec).Namespace != o.Spec.(*intent.GroupSpec).Namespace {
		moved = tx.next.namespacedObjects(p)
	}
	was := tx.next.keysOfAll(append(moved, old))
	isFirstCluster := p.Kind() == intent.KindCluster && tx.next.selections == tx.base.selections
	if o == nil {
		tx.tree(p.Kind()).Delete(p)
		if p.Kind() == intent.KindCluster {
			tx.forgetAcknowledgments(p)
		}
	} else {
		tx.tree(p.Kind()).Set(p, o)
	}
	if isFirstCluster {
		tx.next.selections = tx.base.selections.after(p)
	}
	tx.reindex(was, tx.next.keysOfAll(append(moved, o)))
	if !tx.seen[p] {
		tx.seen[p] = true
		tx.changedPaths = append(tx.changedPaths, p)
	}
}
