package snapshot

import (
	"maps"
	"sync"
	"weak"
)

// weakMap is a map that does not keep its values alive. Its zero value is empty.
type weakMap[K comparable, V any] struct {
	mu    sync.Mutex // guards the fields below
	known map[K]weak.Pointer[V]
	sweep int // the size at which dead pointers are next removed
}

// get returns the value for key, or nil.
func (m *weakMap[K, V]) get(key K) *V {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.known[key].Value()
}

// getOrCreate returns the value for key, and calls create if there is none. Calls to create are serialized.
func (m *weakMap[K, V]) getOrCreate(key K, create func() *V) *V {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.known[key].Value(); known != nil {
		return known
	}
	if m.known == nil {
		m.known = map[K]weak.Pointer[V]{}
	}
	if len(m.known) >= m.sweep {
		maps.DeleteFunc(m.known, func(_ K, pointer weak.Pointer[V]) bool { return pointer.Value() == nil })
		m.sweep = max(1024, 2*len(m.known))
	}
	value := create()
	m.known[key] = weak.Make(value)
	return value
}
