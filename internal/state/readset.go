package state

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/meshwright/meshwright/api/intent"
)

// Keys is a sorted list of hashes. Each hash identifies something that a write reads or changes, such as
// an object, a list of objects, or an index entry.
type Keys []uint64

const (
	// wildcardKey matches every key.
	wildcardKey = 0

	// maxKeys is the length beyond which a list of keys is replaced by the wildcard.
	maxKeys = 100_000
)

// intersects reports whether two lists have a key in common.
func (k Keys) intersects(other Keys) bool {
	if len(k) > len(other) {
		k, other = other, k
	}
	if len(k) == 0 {
		return false
	}
	if k[0] == wildcardKey || other[0] == wildcardKey {
		return true
	}
	return slices.ContainsFunc(k, func(key uint64) bool {
		_, found := slices.BinarySearch(other, key)
		return found
	})
}

// hashKey returns the key of a name in a key space. Members that run different releases must agree on
// the keys, or they don't detect conflicts between their writes.
func hashKey[Space, Name ~string](space Space, name Name) uint64 {
	return 31*xxhash.Sum64String(string(space)) + xxhash.Sum64String(string(name))
}

// The key spaces. In addition, each object kind has a key space for its lists, and each index has its own key
// space.
const (
	objectSpace       = "/object"
	addressSpace      = "/address"
	offsetSpace       = "/offset"
	offsetOwnerSpace  = "/offsetowner"
	tombstoneSpace    = "/tombstone"
	registrationSpace = "/registration"
	leaseSpace        = "/lease"
	applySetSpace     = "/applyset"
	receiptSpace      = "/receipt"
	settingsSpace     = "/settings" // written only through the wildcard key
	usageSpace        = "/usage"
)

// listDepths are the numbers of path segments at which lists are tracked: the whole store, a project, a
// group, a service and a client.
var listDepths = []int{0, 3, 5, 7, 9}

// listKeys yields the keys of the lists that contain the objects of the given kind under prefix, from widest to
// narrowest.
func listKeys(kind intent.Kind, prefix string) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		depth := 0
		for i := range len(prefix) {
			if prefix[i] != '/' {
				continue
			}
			if slices.Contains(listDepths, depth) && !yield(hashKey(kind, prefix[:i+1])) {
				return
			}
			depth++
		}
	}
}

// kindKey returns the key of the list of all objects of a kind.
func kindKey(kind intent.Kind) uint64 { return hashKey(kind, "/") }

// prefixKey returns the key for scans of an index by prefix. A value has the same key as the prefixes by which
// [State.LookupPrefix] finds it.
func prefixKey(index Index, value string) uint64 {
	end := strings.IndexAny(value, "/*")
	if index == ByIstioResource {
		end = strings.LastIndexByte(value, '/')
	}
	return ^hashKey(index, value[:end+1])
}

// A keySet collects keys. It is safe for concurrent use. A nil keySet ignores all keys.
type keySet struct {
	mu   sync.Mutex
	keys map[uint64]struct{} // nil after close
}

func newKeySet() *keySet { return &keySet{keys: map[uint64]struct{}{}} }

func (s *keySet) add(key uint64) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.keys) >= maxKeys {
		key = wildcardKey
	}
	if s.keys != nil {
		s.keys[key] = struct{}{}
	}
}

func (s *keySet) contains(key uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, found := s.keys[key]
	return found
}

// close returns the keys. Later additions are ignored.
func (s *keySet) close() Keys {
	s.mu.Lock()
	defer s.mu.Unlock()
	keys := s.keys
	s.keys = nil
	if _, found := keys[wildcardKey]; found {
		return Keys{wildcardKey}
	}
	sorted := slices.AppendSeq(make(Keys, 0, len(keys)), maps.Keys(keys))
	slices.Sort(sorted)
	return sorted
}

// track adds a key to a set. It avoids the cost of the hash if the set is nil.
func track[Space, Name ~string](s *keySet, space Space, name Name) {
	if s != nil {
		s.add(hashKey(space, name))
	}
}

// WithReadSet returns a copy of s that records which parts of the state its queries read. The States that are
// derived from the copy add to the same read set.
func (s *State) WithReadSet() *State {
	out := s.WithoutCaches() // a cached result would hide its reads
	out.reads = newKeySet()
	return out
}

// Untracked returns a State whose reads are not recorded.
func (s *State) Untracked() *State {
	if s.reads == nil {
		return s
	}
	out := *s
	out.reads = nil
	return &out
}

// MayDependOn reports whether the queries made so far might have returned different results with the
// versions that an active rollout holds. It is always true for a State without a read set.
func (s *State) MayDependOn(rollout *intent.Object) bool {
	keys := rollout.RolloutSpec().Hold.Keys
	if s.reads == nil || s.reads.contains(wildcardKey) {
		return true
	}
	return slices.Contains(keys, wildcardKey) || slices.ContainsFunc(keys, s.reads.contains)
}

// maxRecentKeys limits the keys in [recentWrites]. It determines which outcomes are stale, so it is part of the
// store's format.
const maxRecentKeys = 500_000

// recentWrites contains the write sets of the latest outcomes.
type recentWrites struct {
	sequence   uint64 // sequence number of the newest write set
	bySequence tree[uint64, Keys]
	keys       int
}

// append adds a write set, and drops the oldest write sets that no longer fit. The tree must be writable.
func (w *recentWrites) append(keys Keys) {
	w.sequence++
	w.keys += len(keys)
	open(w.bySequence).Set(w.sequence, keys)
	for w.keys > maxRecentKeys {
		_, oldest, _ := open(w.bySequence).PopMin()
		w.keys -= len(oldest)
	}
}

// Precondition requires that nothing that a decision read has been written since.
type Precondition struct {
	Sequence uint64 `json:"sequence,omitempty"` // the number of write sets that the decision has seen
	Reads    Keys   `json:"reads,omitempty"`
}

// meets reports whether a precondition holds.
func (s *State) meets(p Precondition) bool {
	if len(p.Reads) == 0 {
		return true
	}
	checked := p.Sequence
	open(s.recent.bySequence).Ascend(checked+1, func(sequence uint64, written Keys) bool {
		isDropped := sequence != checked+1
		if isDropped || written.intersects(p.Reads) {
			return false
		}
		checked = sequence
		return true
	})
	return checked == s.recent.sequence
}
