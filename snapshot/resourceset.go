package snapshot

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"encoding/hex"
	"iter"
	"math/bits"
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

	hash          setHash
	version       string
	istioRevision func() string
	objects       *btree.Map[string, *resource.Resource] // by namespace/name
	delta         setDelta                               // from the set that it was derived from
	pool          *resourcePool                          // that the set belongs to

	mu      sync.Mutex // guards encoded
	encoded map[messageKey]sharedBytes

	retaining sync.Mutex                           // guards retained; held while a set is added
	retained  map[string]weak.Pointer[ResourceSet] // results of RetainFrom, by the version of the older set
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

// setHash is the sum of the hashes of a set's members modulo 2^512, after
// Bellare and Micciancio, "A New Paradigm for Collision-Free Hashing:
// Incrementality at Reduced Cost" (1997). It makes the version of a set after
// one change cost one change, whatever the size of the set. At 512 bits the
// generalized birthday attack stays out of reach of any number of objects that
// a store can hold.
type setHash [8]uint64

// hashOf returns the hash of a set with one member.
func hashOf(member []byte) setHash {
	var s setHash
	wide := sha512.Sum512(member)
	for i := range s {
		s[i] = binary.LittleEndian.Uint64(wide[i*8:])
	}
	return s
}

func (s setHash) add(other setHash) setHash {
	var carry uint64
	for i, x := range other {
		s[i], carry = bits.Add64(s[i], x, carry)
	}
	return s
}

func (s setHash) subtract(other setHash) setHash {
	var borrow uint64
	for i, x := range other {
		s[i], borrow = bits.Sub64(s[i], x, borrow)
	}
	return s
}

// after returns the hash of a set of objects after some have changed.
func (s setHash) after(changes []objectChange) setHash {
	for _, c := range changes {
		if c.old != nil {
			s = s.subtract(hashOf(c.old.Hash[:]))
		}
		if c.new != nil {
			s = s.add(hashOf(c.new.Hash[:]))
		}
	}
	return s
}

func (s setHash) version(t *resource.Type) string {
	h := sha256.New()
	h.Write([]byte(t.Group + "/" + t.Kind + "\x00"))
	for _, word := range s {
		h.Write(binary.LittleEndian.AppendUint64(nil, word))
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}

// Version is the hash of the set's objects: equal sets have equal versions, on
// every node and after every restart.
func (s *ResourceSet) Version() string { return s.version }

// IstioRevision returns the revision of istiod that the objects are for, or "" if none says it.
func (s *ResourceSet) IstioRevision() string { return s.istioRevision() }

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

// objectChange is one object's change in a set: old is nil for a new object,
// new for a removed one.
type objectChange struct{ old, new *resource.Resource }
