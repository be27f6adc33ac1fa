package state

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/timeline"
)

// State is the entire content of a store at one revision. It is immutable: [State.Apply] returns the next
// State, which shares all unchanged data with this one.
type State struct {
	storeID  string
	format   intent.Format
	revision intent.Revision
	at       time.Time // time of the last write; never decreases
	settings intent.Settings

	timeline   timeline.Timeline // zero before the first restore or recovery
	retiredCAs []string          // hashes of the certificates that were removed from the agent CA

	// copying guards tree copies, because copying a tree also writes to the original. States share their trees
	// with earlier and later States, and the log and previews may build on any of them concurrently, so all
	// States share one lock.
	copying *sync.Mutex

	objects       [24]tree[intent.Path, *intent.Object]   // in the order of AllKinds
	index         tree[string, intent.Path]               // see index.go
	vips          tree[string, v1.VIP]                    // by global host
	offsets       tree[string, uint32]                    // see instanceaddress.go
	offsetOwners  tree[uint64, string]                    // the inverse of offsets
	statuses      tree[intent.Path, intent.ClusterStatus] // by cluster
	byID          tree[string, numberedReceipt]           // receipts, by tenant and ID
	bySeq         tree[string, string]                    // their keys in byID, by tenant and age
	usage         tree[intent.Path, Usage]                // by project
	gaps          tree[intent.Path, intent.Revision]      // the last change that the history lacks, by cluster; "" for all clusters
	leases        tree[string, intent.Lease]              // by name
	applySets     tree[string, *ApplySet]                 // by name and project
	tombstones    tree[intent.Path, Tombstone]
	registrations tree[intent.Path, *intent.RegistrationStatus] // by cluster

	selections *selections // cache of the clusters that each selector matches
	derived    *sync.Map   // the results of [Cached]

	history history // the newest changes

	staged   *stagedStates                // the cache of [State.WithHold]
	overlays map[intent.Path]*intent.Hold // by rollout; nil unless the State is from [State.WithHold]

	reservations reservations

	recent recentWrites
	chunks []Chunk // chunks of incomplete outcomes
	reads  *keySet // nil unless the State is from [State.WithReadSet]
}

// Initial returns the State before the first log entry. It uses the oldest format, so that nodes that run
// different releases start from the same State.
func Initial() *State {
	s := New()
	s.format = OldestFormat
	return s
}

// New returns the empty State of a new store, at revision 0 and the newest
// format.
func New() *State {
	s := &State{
		format:        NewestFormat,
		settings:      intent.DefaultSettings(),
		copying:       &sync.Mutex{},
		index:         newTree[string, intent.Path](treeDegree),
		vips:          newTree[string, v1.VIP](0),
		offsets:       newTree[string, uint32](0),
		offsetOwners:  newTree[uint64, string](0),
		statuses:      newTree[intent.Path, intent.ClusterStatus](0),
		byID:          newTree[string, numberedReceipt](0),
		bySeq:         newTree[string, string](0),
		usage:         newTree[intent.Path, Usage](treeDegree),
		history:       history{entries: newTree[uint64, *HistoryEntry](treeDegree)},
		applySets:     newTree[string, *ApplySet](0),
		gaps:          newTree[intent.Path, intent.Revision](0),
		leases:        newTree[string, intent.Lease](0),
		tombstones:    newTree[intent.Path, Tombstone](0),
		registrations: newTree[intent.Path, *intent.RegistrationStatus](0),
		recent:        recentWrites{bySequence: newTree[uint64, Keys](treeDegree)},
		staged:        &stagedStates{},
		derived:       &sync.Map{},
		selections:    &selections{},
	}
	for k := range s.objects {
		s.objects[k] = newTree[intent.Path, *intent.Object](treeDegree)
	}
	return s
}

// Revision returns the revision of the last write that changed something.
func (s *State) Revision() intent.Revision { return s.revision }

// Len returns the number of objects of kind k. The result is added to the read set only if it is 0, which is
// enough for skipping work for unused features. To enforce a limit, use [State.List].
//
//go:noinline // see tree.go
func (s *State) Len(k intent.Kind) int {
	n := open(s.tree(k)).Len()
	if n == 0 && s.reads != nil {
		s.reads.add(kindKey(k))
	}
	return n
}

// Time returns the time of the last write.
func (s *State) Time() time.Time { return s.at }

// WithoutCaches returns a copy of s without the caches that depend on intents.
func (s *State) WithoutCaches() *State {
	out := *s
	out.staged = &stagedStates{}
	out.derived = &sync.Map{}
	return &out
}

// tree returns the tree of objects of kind k, which must be a valid kind.
func (s *State) tree(k intent.Kind) tree[intent.Path, *intent.Object] {
	return s.objects[slices.Index(intent.AllKinds, k)]
}

// Get returns the object at a canonical path, or nil. It includes the clients and client rules that a service
// inherits from its group.
func (s *State) Get(p intent.Path) *intent.Object {
	if o := s.Stored(p); o != nil {
		return o
	}
	return s.getInherited(p)
}

// Stored is like Get, without inherited objects.
func (s *State) Stored(p intent.Path) *intent.Object {
	k := p.Kind()
	if k == "" {
		return nil
	}
	return s.storedOfKind(k, p)
}

// Group is like Get for the path of a group, which it doesn't have to parse. Planning one service reads groups dozens of times.
func (s *State) Group(p intent.Path) *intent.Object { return s.storedOfKind(intent.KindGroup, p) }

func (s *State) storedOfKind(k intent.Kind, p intent.Path) *intent.Object {
	o, _ := get(s.tree(k), p)
	if s.reads == nil {
		return o
	}
	// A tracked cluster list already covers all existing clusters, so the read set need not grow with the
	// fleet.
	if isListed := o != nil && k == intent.KindCluster && s.reads.contains(kindKey(k)); !isListed {
		track(s.reads, objectSpace, p)
	}
	return o
}

// List yields the objects of kind k below prefix, in path order, including inherited objects. prefix is an
// object or collection path, or "" for all objects of the kind.
func (s *State) List(k intent.Kind, prefix intent.Path) iter.Seq[*intent.Object] {
	return s.ListAfter(k, prefix, "")
}

// ListAfter is like List, but starts with the first object after the path after.
func (s *State) ListAfter(k intent.Kind, prefix, after intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) { s.listWithInherited(k, prefix, after, yield) }
}

// ListStored is like List, without inherited objects.
func (s *State) ListStored(k intent.Kind, prefix intent.Path) iter.Seq[*intent.Object] {
	return func(yield func(*intent.Object) bool) { s.listAfter(k, prefix, "", yield) }
}

//go:noinline // see tree.go
func (s *State) listAfter(k intent.Kind, prefix, after intent.Path, yield func(*intent.Object) bool) {
	start := strings.TrimSuffix(string(prefix), "/") + "/"
	if s.reads != nil {
		var narrowest uint64
		for key := range listKeys(k, start) {
			narrowest = key
		}
		s.reads.add(narrowest)
	}
	open(s.tree(k)).Ascend(max(intent.Path(start), after), func(p intent.Path, o *intent.Object) bool {
		return strings.HasPrefix(string(p), start) && (p == after || yield(o))
	})
}

// Children yields all descendants of the object at p, parents before their children. It omits inherited
// objects, unless the object itself is inherited.
func (s *State) Children(p intent.Path) iter.Seq[*intent.Object] {
	if s.IsInherited(p) {
		return s.List(intent.KindClientRule, p)
	}
	return func(yield func(*intent.Object) bool) {
		if p.Kind() == intent.KindCluster || p.Kind() == intent.KindProject {
			return
		}
		for _, k := range intent.AllKinds {
			if depthOf(k) <= depthOf(p.Kind()) || k == intent.KindCluster {
				continue
			}
			for o := range s.ListStored(k, p) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// depthOf returns the number of ancestor kinds of k.
func depthOf(k intent.Kind) int {
	n := 0
	for k = k.Parent(); k != ""; k = k.Parent() {
		n++
	}
	return n
}

// StoreID returns the random ID that uniquely identifies this store. It is the same on all nodes and in all
// snapshots and backups, and it never changes. It is empty until a new store's first leader has chosen it.
func (s *State) StoreID() string { return s.storeID }

// withIdentity returns s with storeID, if s has no ID yet, and with format, if that is newer than the current
// format.
func (s *State) withIdentity(storeID string, format intent.Format) *State {
	storeID = cmp.Or(s.storeID, storeID)
	format = max(s.format, format)
	if storeID == s.storeID && format == s.format {
		return s
	}
	next := s.WithoutCaches()
	next.storeID = storeID
	next.format = format
	return next
}
