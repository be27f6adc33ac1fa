package snapshot

import (
	"iter"
	"slices"
	"sync"
	"weak"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// ResourceSet holds all of a cluster's objects of one type. It is immutable, and clusters with equal sets share
// one ResourceSet.
type ResourceSet struct {
	Type *resource.Type

	hash    setHash
	version string
	objects *btree.Map[string, *resource.Resource] // by namespace/name
	delta   setDelta                               // the changes since the set that this set was derived from
	pool    *resourcePool                          // the pool that the set belongs to

	mu      sync.Mutex // guards encoded
	encoded map[messageKey]sharedBytes

	retaining sync.Mutex                           // guards retained; held while a set is added
	retained  map[string]weak.Pointer[ResourceSet] // results of RetainFrom, by the version of the older set

	comparing   sync.Mutex // guards comparisons; held while a result is added
	comparisons map[comparisonKey]bool
}

// comparisonKey holds the versions of the sets that a set was compared with. It doesn't name the comparison,
// because each type has only one: [Snapshot.RoutesToNewDestination] for VirtualServices, and
// [ResourceSet.SwitchesToDNS] for ServiceEntries.
type comparisonKey struct {
	oldRoutes, oldHosts, oldRules string
	nextHosts, nextRules          string
}

// cachedComparison returns the result of compare, and caches it for all other clients that have the same sets.
func (s *ResourceSet) cachedComparison(key comparisonKey, compare func() bool) bool {
	s.comparing.Lock()
	defer s.comparing.Unlock()
	if result, isKnown := s.comparisons[key]; isKnown {
		return result
	}
	if s.comparisons == nil || len(s.comparisons) == maxCachedResults {
		s.comparisons = map[comparisonKey]bool{}
	}
	s.comparisons[key] = compare()
	return s.comparisons[key]
}

// setDelta records the changes by which a set was derived from an earlier set. It lets consecutive sets be
// compared without iterating over all objects.
type setDelta struct {
	from    string // version of the earlier set
	changed []*resource.Resource
	removed []string
	target  *ResourceSet // the set on which RetainFrom was called to produce this set, or nil
}

// names returns the names of the objects that may differ between the two sets.
func (s *setDelta) names() []string {
	names := slices.Clone(s.removed)
	for _, o := range s.changed {
		names = append(names, o.FullName())
	}
	return names
}

// Version returns the hash of the set's objects. Equal sets have equal versions on every node and across
// restarts.
func (s *ResourceSet) Version() string { return s.version }

// Len returns the number of objects.
func (s *ResourceSet) Len() int { return s.objects.Len() }

// Get returns the object with the given namespace/name, or nil.
func (s *ResourceSet) Get(name string) *resource.Resource {
	o, _ := s.objects.Get(name)
	return o
}

// HasExactly reports whether the set contains exactly the objects in fingerprints, which maps each object's
// namespace/name to its [resource.Resource.Fingerprint].
func (s *ResourceSet) HasExactly(fingerprints map[string]string) bool {
	if s.Len() != len(fingerprints) {
		return false
	}
	for o := range s.All() {
		if fingerprints[o.FullName()] != o.Fingerprint() {
			return false
		}
	}
	return true
}

// All yields the objects, sorted by namespace/name.
func (s *ResourceSet) All() iter.Seq[*resource.Resource] {
	return func(yield func(*resource.Resource) bool) {
		s.objects.Scan(func(_ string, o *resource.Resource) bool { return yield(o) })
	}
}
