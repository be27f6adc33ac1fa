package snapshot

import (
	"maps"
	"sync"
	"weak"
)

// weakMap is a map that does not keep its values alive. Its zero value is empty.
type weakMap[K comparable, V any] struct {
	mu    sync.Mutex // guards the rest
	known map[K]weak.Pointer[V]
	sweep int // at this size, dead pointers are removed
}

// get returns the value of a key, or nil.
func (m *weakMap[K, V]) get(key K) *V {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.known[key].Value()
}

// getOrCreate returns the value of a key. Only one call of create runs at a time.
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
