package state

import (
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Set is the whole content of a store at one revision. It is immutable:
// [Set.Apply] returns the next one, which shares with it all that did not
// change.
type Set struct {
	storeID  string
	format   intent.Format
	revision intent.Revision
	at       time.Time // time of the last command; it never goes back
	settings intent.Settings
	nextVIP  uint32 // offset at which the search for a free address starts

	timeline           timeline.Timeline // zero before the first restore or recovery
	retiredAuthorities []string          // hashes of the certificates that were removed from the agent authority

	// copying guards the copying of trees, which writes to the original. Sets share
	// their trees with earlier and later ones, and the log and previews may build
	// on any of them at the same time, so all of them share one lock.
	copying *sync.Mutex

	objects      [21]tree[intent.Path, *intent.Object] // in the order of AllKinds
	index        tree[string, intent.Path]             // see index.go
	vips         tree[string, intent.VIP]              // by global host
	acknowledged tree[string, intent.Acknowledgment]   // by cluster and type
	byID         tree[string, appliedCommand]          // commands with an idempotency key, by tenant and ID
	bySeq        tree[string, string]                  // their keys in byID, by tenant and age
	usage        tree[intent.Path, usage]              // by project
	gaps         tree[intent.Path, intent.Revision]    // the last change that the history lacks, by cluster; "" for all clusters
	leases       tree[string, intent.Lease]            // by name

	selections *selections // of the clusters in objects
	conflicts  *sync.Map   // the cache of [Set.Conflicts]

	history        history         // the newest changes
	pendingRestore *PendingRestore // nil unless a restore is in progress

	staged  *stagedSets // see rollout.go
	patches []*Patch    // nil unless the Set has changes of rollouts
	journal journal
}

// InitialSet returns the Set before the first log entry. It is at the oldest
// format, so that the nodes of different releases start alike.
func InitialSet() *Set {
	s := NewSet()
	s.format = OldestFormat
	return s
}

// NewSet returns the empty Set of a new store, at revision 0 and the newest
// format.
func NewSet() *Set {
	s := &Set{
		format:       NewestFormat,
		settings:     intent.DefaultSettings(),
		copying:      &sync.Mutex{},
		index:        newTree[string, intent.Path](treeDegree),
		vips:         newTree[string, intent.VIP](0),
		acknowledged: newTree[string, intent.Acknowledgment](0),
		byID:         newTree[string, appliedCommand](0),
		bySeq:        newTree[string, string](0),
		usage:        newTree[intent.Path, usage](treeDegree),
		history:      history{entries: newTree[uint64, *HistoryEntry](treeDegree)},
		gaps:         newTree[intent.Path, intent.Revision](0),
		leases:       newTree[string, intent.Lease](0),
		staged:       &stagedSets{},
		conflicts:    &sync.Map{},
		selections:   &selections{},
	}
	for k := range s.objects {
		s.objects[k] = newTree[intent.Path, *intent.Object](treeDegree)
	}
	return s
}

// Revision returns the revision of the last command that changed something.
func (s *Set) Revision() intent.Revision { return s.revision }

// Len returns the number of objects of one kind.
//
//go:noinline
func (s *Set) Len(k intent.Kind) int { return open(s.tree(k)).Len() }

// tree returns the objects of a kind, which must exist.
func (s *Set) tree(k intent.Kind) tree[intent.Path, *intent.Object] {
	return s.objects[slices.Index(intent.AllKinds, k)]
}

// Get returns the object at a canonical path, or nil.
func (s *Set) Get(p intent.Path) *intent.Object {
	k := p.Kind()
	if k == "" {
		return nil
	}
	o, _ := get(s.tree(k), p)
	return o
}

// List yields the objects of a kind below a path, in path order. The path is
// that of an object or a collection; "" means all objects of the kind.
func (s *Set) List(k intent.Kind, prefix intent.Path) iter.Seq[*intent.Object] {
	return s.ListAfter(k, prefix, "")
}

// ListAfter is like List, but starts with the first object after the path after.
func (s *Set) ListAfter(k intent.Kind, prefix, after intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) { s.listAfter(k, prefix, after, yield) }
}

//go:noinline
func (s *Set) listAfter(k intent.Kind, prefix, after intent.Path, yield func(*intent.Object) bool) {
	start := strings.TrimSuffix(string(prefix), "/") + "/"
	openPrefix(s.tree(k), start).Ascend(max(intent.Path(start), after), func(p intent.Path, o *intent.Object) bool {
		return strings.HasPrefix(string(p), start) && (p == after || yield(o))
	})
}

// Children yields all objects below an object, parents before their children.
func (s *Set) Children(p intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) {
		for _, k := range intent.AllKinds {
			if depthOf(k) <= depthOf(p.Kind()) || p.Kind() == intent.KindCluster || p.Kind() == intent.KindProject || k == intent.KindCluster {
				continue
			}
			for o := range s.List(k, p) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// depthOf returns how many kinds k has above it.
func depthOf(k intent.Kind) int {
	n := 0
	for k = k.Parent(); k != ""; k = k.Parent() {
		n++
	}
	return n
}

// StoreID returns the random id that tells this store from all others. It is
// the same on all nodes and in all snapshots and backups, and it never
// changes. It is empty until the first leader of a new store has chosen it.
func (s *Set) StoreID() string { return s.storeID }

// setStoreID returns s with its store id, at the same revision. A store that
// has an id keeps it.
func (s *Set) setStoreID(c Command) (*Set, Result, error) {
	if c.StoreID == "" {
		return s, Result{Revision: s.revision}, intent.Errorf(intent.Malformed, "a store id must not be empty")
	}
	if s.storeID != "" {
		return s, Result{Revision: s.revision}, nil
	}
	next := *s // keeps its time, too, because no object changes
	next.storeID = c.StoreID
	return &next, Result{Revision: s.revision}, nil
}
