package snapshot

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"unsafe"
	"weak"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// sharedBytes remembers an encoded message for as long as some stream holds
// it: streams that send the same message share its bytes, and nobody keeps
// an unused message.
type sharedBytes struct {
	first  weak.Pointer[byte]
	length int
}

func newSharedBytes(b []byte) sharedBytes { return sharedBytes{weak.Make(&b[0]), len(b)} }

// value returns the bytes, or nil when they are gone.
func (s sharedBytes) value() []byte {
	if first := s.first.Value(); first != nil {
		return unsafe.Slice(first, s.length)
	}
	return nil
}

// messageKey tells a set's messages apart: the type URL that was asked for,
// and for a delta the version it starts from, or the hash of its changes.
type messageKey struct {
	typeURL string
	delta   bool
	from    string
}

// Field numbers of envoy.service.discovery.v3: DiscoveryResponse,
// DeltaDiscoveryResponse and Resource.
const (
	responseVersion   = 1
	responseResources = 2
	responseTypeURL   = 4
	responseNonce     = 5

	deltaVersion   = 1
	deltaResources = 2
	deltaTypeURL   = 4
	deltaNonce     = 5
	deltaRemoved   = 6

	resourceVersion = 1
	resourceBody    = 2
	resourceName    = 3
)

// EncodeStateOfTheWorld returns the encoded envoy.service.discovery.v3.DiscoveryResponse
// that holds the whole set under the type URL that was asked for. Version and
// nonce are the set's version, so the bytes are the same for every stream.
// Callers must not change them.
func (s *ResourceSet) EncodeStateOfTheWorld(typeURL string) []byte {
	return s.message(messageKey{typeURL: typeURL}, func() []byte {
		size := 256 + len(typeURL)
		for o := range s.All() {
			size += len(o.Encoded) + 6
		}
		b := resource.AppendString(make([]byte, 0, size), responseVersion, s.version)
		for o := range s.All() {
			b = resource.AppendBytes(b, responseResources, o.Encoded)
		}
		b = resource.AppendString(b, responseTypeURL, typeURL)
		return resource.AppendString(b, responseNonce, s.version)
	})
}

// EncodeDelta returns the encoded envoy.service.discovery.v3.DeltaDiscoveryResponse that
// leads from an older set to this one; a nil old means from nothing. It is nil
// when the sets are equal. Callers must not change the bytes.
func (s *ResourceSet) EncodeDelta(old *ResourceSet, typeURL string) []byte {
	if old == s {
		return nil
	}
	key := messageKey{typeURL: typeURL, delta: true}
	if old != nil {
		key.from = old.version
	}
	return s.message(key, func() []byte {
		changed, removed := s.changesSince(old)
		return s.encodeChanges(changed, removed, typeURL)
	})
}

// EncodeDeltaFrom is like EncodeDelta, for a client that says which objects it has, by
// namespace/name and version (initial_resource_versions). versionOf returns the version of
// an object as this client knows it. The result is never nil: a client that reconnects and
// is up to date still has to learn that.
func (s *ResourceSet) EncodeDeltaFrom(have map[string]string, typeURL string, versionOf func(*resource.Resource) string) []byte {
	if len(have) == 0 {
		return s.EncodeDelta(nil, typeURL)
	}
	var changed []*resource.Resource
	missed := sha256.New() // clients that were away together have missed the same
	for name, o := range s.objects.Scan {
		if version, ok := have[name]; !ok || version != versionOf(o) {
			changed = append(changed, o)
			missed.Write(o.Hash[:])
		}
	}
	var removed []string
	for name := range have {
		if s.Get(name) == nil {
			removed = append(removed, name)
		}
	}
	slices.Sort(removed)
	missed.Write(fmt.Appendf(nil, "%q %d", removed, len(changed)))
	key := messageKey{typeURL: typeURL, delta: true, from: hex.EncodeToString(missed.Sum(nil))}
	return s.message(key, func() []byte { return s.encodeChanges(changed, removed, typeURL) })
}

// changesSince lists the changes that lead from an older set to this one.
func (s *ResourceSet) changesSince(old *ResourceSet) (changed []*resource.Resource, removed []string) {
	if old == nil {
		return slices.Collect(s.All()), nil
	}
	if s.delta.from == old.version {
		return s.delta.changed, s.delta.removed
	}
	for _, name := range s.differingNames(old) {
		if o := s.Get(name); o != nil {
			changed = append(changed, o)
		} else {
			removed = append(removed, name)
		}
	}
	return changed, removed
}

// differingNames lists the names of the objects that only one of two sets has, or
// that are not the same in both, in order.
func (s *ResourceSet) differingNames(old *ResourceSet) (names []string) {
	if near, ok := s.namesFromDeltas(old); ok {
		slices.Sort(near)
		return slices.DeleteFunc(slices.Compact(near), func(name string) bool { return sameObject(old.Get(name), s.Get(name)) })
	}
	theirs, ours := old.objects.Iter(), s.objects.Iter()
	hasOld, hasNew := theirs.First(), ours.First()
	for hasOld || hasNew {
		switch {
		case !hasNew || hasOld && theirs.Key() < ours.Key():
			names = append(names, theirs.Key())
			hasOld = theirs.Next()
		case !hasOld || ours.Key() < theirs.Key():
			names = append(names, ours.Key())
			hasNew = ours.Next()
		default:
			if !sameObject(ours.Value(), theirs.Value()) {
				names = append(names, ours.Key())
			}
			hasOld, hasNew = theirs.Next(), ours.Next()
		}
	}
	return names
}

func sameObject(a, b *resource.Resource) bool {
	return a == b || a != nil && b != nil && a.Hash == b.Hash
}

// namesFromDeltas lists all names in which two sets may differ when one came from the
// other in one step, results of RetainFrom aside. It is false when they are further apart.
func (s *ResourceSet) namesFromDeltas(old *ResourceSet) (names []string, ok bool) {
	if s.delta.from != old.version && old.delta.from != s.version {
		if s.delta.target != nil {
			names = append(names, s.delta.names()...)
			s = s.delta.target
		}
		if old.delta.target != nil {
			names = append(names, old.delta.names()...)
			old = old.delta.target
		}
	}
	switch {
	case s == old:
		return names, true
	case s.delta.from == old.version:
		return append(names, s.delta.names()...), true
	case old.delta.from == s.version:
		return append(names, old.delta.names()...), true
	}
	return nil, false
}

func (s *ResourceSet) encodeChanges(changed []*resource.Resource, removed []string, typeURL string) []byte {
	size := 256 + len(typeURL)
	for _, o := range changed {
		size += len(o.Encoded) + len(o.FullName()) + 48
	}
	b := resource.AppendString(make([]byte, 0, size), deltaVersion, s.version)
	for _, o := range changed {
		var encoded []byte
		encoded = resource.AppendString(encoded, resourceVersion, o.Version)
		encoded = resource.AppendBytes(encoded, resourceBody, o.Encoded)
		encoded = resource.AppendString(encoded, resourceName, o.FullName())
		b = resource.AppendBytes(b, deltaResources, encoded)
	}
	b = resource.AppendString(b, deltaTypeURL, typeURL)
	b = resource.AppendString(b, deltaNonce, s.version)
	for _, name := range removed {
		b = resource.AppendString(b, deltaRemoved, name)
	}
	return b
}

// message returns an encoded message. It encodes the message unless some stream still holds
// it, and then forgets the messages that no stream holds: clients choose the keys, and a set
// may live forever.
func (s *ResourceSet) message(key messageKey, encode func() []byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b := s.encoded[key].value(); b != nil {
		return b
	}
	b := encode()
	maps.DeleteFunc(s.encoded, func(_ messageKey, old sharedBytes) bool { return old.value() == nil })
	s.encoded[key] = newSharedBytes(b)
	return b
}
