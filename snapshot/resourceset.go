package snapshot

import (
	"iter"
	"slices"
	"sync"
	"weak"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// ResourceSet holds all objects of one type that a cluster gets. It is immutable;
// clusters whose sets are equal share one.
type ResourceSet struct {
	Type *resource.Type

	hash    setHash
	version string
	objects *btree.Map[string, *resource.Resource] // by namespace/name
	delta   setDelta                               // from the set that it was derived from
	pool    *resourcePool                          // that the set belongs to

	mu      sync.Mutex // guards encoded
	encoded map[messageKey]sharedBytes

	retaining sync.Mutex                           // guards retained; held while a set is added
	retained  map[string]weak.Pointer[ResourceSet] // results of RetainFrom, by the version of the older set

	comparing         sync.Mutex         // guards hasNewDestination; held while a result is added
	hasNewDestination map[[5]string]bool // results of RoutesToNewDestination, by the versions of the other sets
}

// setDelta is the change that a set was derived by. With it, the common step from one
// set to the next needs no walk over all objects.
type setDelta struct {
	from    string // version of the earlier set
	changed []*resource.Resource
	removed []string
	target  *ResourceSet // the set that RetainFrom derived this one from, else nil
}

// names lists the objects in which the two sets may differ.
func (s *setDelta) names() []string {
	names := slices.Clone(s.removed)
	for _, o := range s.changed {
		names = append(names, o.FullName())
	}
	return names
}

// Version is the hash of the set's objects: equal sets have equal versions, on
// every node and after every restart.
func (s *ResourceSet) Version() string { return s.version }

// Len counts the objects.
func (s *ResourceSet) Len() int { return s.objects.Len() }

// Get returns the object with a namespace/name, or nil.
func (s *ResourceSet) Get(name string) *resource.Resource {
	o, _ := s.objects.Get(name)
	return o
}

// HasExactly reports whether the set has the objects that somebody lists by namespace/name
// and [resource.Resource.Fingerprint], and no others.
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

// All yields the objects in the order of their namespace/name.
func (s *ResourceSet) All() iter.Seq[*resource.Resource] {
	return func(yield func(*resource.Resource) bool) {
		s.objects.Scan(func(_ string, o *resource.Resource) bool { return yield(o) })
	}
}
