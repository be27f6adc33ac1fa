package bundle

import (
	"math"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// entryOverhead is about the size of an entry's key, list element and map slot, in bytes.
const entryOverhead = 300

// sizedLRU is a cache that evicts the least recently used values when their total size exceeds a limit.
type sizedLRU[K comparable, V any] struct {
	limit  int // in bytes
	sizeOf func(V) int

	mu     sync.Mutex // guards the fields below
	values *simplelru.LRU[K, V]
	size   int
}

func newSizedLRU[K comparable, V any](limit int, sizeOf func(V) int) *sizedLRU[K, V] {
	c := &sizedLRU[K, V]{limit: limit, sizeOf: sizeOf}
	onEvict := func(_ K, value V) { c.size -= sizeOf(value) + entryOverhead }
	c.values, _ = simplelru.NewLRU(math.MaxInt, onEvict) // fails only for a count below 1
	return c
}

func (c *sizedLRU[K, V]) get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.Get(key)
}

// put replaces the value for key. A value that exceeds the limit on its own is not kept, and evicts no other key.
func (c *sizedLRU[K, V]) put(key K, value V) {
	size := c.sizeOf(value) + entryOverhead
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.Remove(key)
	if size > c.limit {
		return
	}

	c.values.Add(key, value)
	c.size += size
	for c.size > c.limit {
		c.values.RemoveOldest()
	}
}
