package state

import (
	"cmp"
	"slices"

	"github.com/tidwall/btree"
)

// A tree holds a copy-on-write B-tree, which [open] returns.
//
// It hides the type of the B-tree from the compiler. Go compiles all methods of a generic
// type again in each package that can reach the type, and for the B-trees of a State
// that takes four CPU seconds. So btree.Map must not appear in the fields of State or the
// signatures of its methods, not even through [Txn], and the methods that call open and are
// small enough to be inlined are marked go:noinline. An interface would hide the type too,
// but each iteration through it would allocate.
type tree[K cmp.Ordered, V any] struct {
	btree any
}

// newTree returns an empty tree. The degree 0 is the library's default.
func newTree[K cmp.Ordered, V any](degree int) tree[K, V] {
	return tree[K, V]{btree: btree.NewMap[K, V](degree)}
}

// open returns the B-tree. Only a State that is being built from records may write to it. A Txn uses [writable].
func open[K cmp.Ordered, V any](t tree[K, V]) *btree.Map[K, V] { return t.btree.(*btree.Map[K, V]) }

// get returns the value of one key.
//
//go:noinline
func get[K cmp.Ordered, V any](t tree[K, V], key K) (V, bool) { return open(t).Get(key) }

// treeDegree is half the node capacity of the large trees. A write copies one node per level, so small nodes
// make writes cheap, while large nodes save memory.
const treeDegree = 8

// writable returns the Txn's own copy of *t, and stores that copy in *t. Copying also marks the original, which
// other States may share, so it takes a lock.
func writable[K cmp.Ordered, V any](tx *Txn, t *tree[K, V]) *btree.Map[K, V] {
	if !slices.Contains(tx.copied, t.btree) {
		tx.base.copying.Lock()
		t.btree = t.btree.(*btree.Map[K, V]).Copy()
		tx.base.copying.Unlock()
		tx.copied = append(tx.copied, t.btree)
	}
	return t.btree.(*btree.Map[K, V])
}
