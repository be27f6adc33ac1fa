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

// sharedBytes is a weak reference to an encoded message. Streams that send the same message share its bytes,
// and the message is garbage collected once no stream holds it.
type sharedBytes struct {
	first  weak.Pointer[byte]
	length int
}

func newSharedBytes(b []byte) sharedBytes { return sharedBytes{weak.Make(&b[0]), len(b)} }

// value returns the bytes, or nil if they have been garbage collected.
func (s sharedBytes) value() []byte {
	if first := s.first.Value(); first != nil {
		return unsafe.Slice(first, s.length)
	}
	return nil
}

// messageKey identifies one of a set's encoded messages by the requested type URL and, for a delta, by the
// version it starts from or the hash of its changes.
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

// EncodeStateOfTheWorld returns an encoded envoy.service.discovery.v3.DiscoveryResponse that contains the whole
// set under typeURL. Both the version and the nonce are the set's version, so the bytes are the same for every
// stream. Callers must not modify them.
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

// EncodeDelta returns an encoded envoy.service.discovery.v3.DeltaDiscoveryResponse that transforms old into s.
// A nil old is treated as an empty set. The result is nil if the sets are equal. Callers must not modify the
// bytes.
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

// EncodeDeltaFrom is like EncodeDelta, but for a client that reports its objects in initial_resource_versions.
// have maps each object's namespace/name to its version, and versionOf returns an object's version in the form
// that this client uses. The result is never nil, because a reconnecting client needs a response even if it is
// up to date.
func (s *ResourceSet) EncodeDeltaFrom(have map[string]string, typeURL string, versionOf func(*resource.Resource) string) []byte {
	if len(have) == 0 {
		return s.EncodeDelta(nil, typeURL)
	}
	var changed []*resource.Resource
	missed := sha256.New() // clients that were disconnected at the same time missed the same changes, and share a message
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

// changesSince returns the changes that transform old into s.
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

// differingNames returns the sorted names of the objects that were added, removed or changed between old and s.
func (s *ResourceSet) differingNames(old *ResourceSet) (names []string) {
	if near, ok := s.namesFromDeltas(old); ok {
		slices.Sort(near)
		return slices.DeleteFunc(slices.Compact(near), func(name string) bool { return sameObject(old.Get(name), s.Get(name)) })
	}
	theirs, ours := old.objects.Iter(), s.objects.Iter()
	hasOld, hasNew := theirs.First(), ours.First()
	for hasOld || hasNew {
		switch {
		case !hasNew || (hasOld && theirs.Key() < ours.Key()):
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
	return a == b || (a != nil && b != nil && a.Hash == b.Hash)
}

// namesFromDeltas returns the names of all objects that may differ between old and s, provided that one set was
// derived from the other in a single step, not counting RetainFrom steps. Otherwise ok is false.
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

// message returns the encoded message for key, and calls encode only if no stream still holds that message.
// After encoding, it drops the entries that no stream holds, because clients choose the keys and a set may live
// forever.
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
