package state

import (
	"cmp"
	"slices"

	"github.com/tidwall/btree"
)

// A tree holds a copy-on-write B-tree, which [open] returns.
//
// It hides the type of the B-tree from the compiler. Go compiles all methods of a generic
// type again in each package that can reach the type, and for the nine B-trees of a Set
// that takes four CPU seconds. So btree.Map must not appear in the fields of Set or the
// signatures of its methods, not even through [txn], and the methods that call open and are
// small enough to be inlined are marked go:noinline. An interface would hide the type too,
// but each iteration through it would allocate.
type tree[K cmp.Ordered, V any] struct {
	btree any
	reads *treeReads // nil unless a rollout is being staged
}

// newTree returns an empty tree. The degree 0 is the library's default.
func newTree[K cmp.Ordered, V any](degree int) tree[K, V] {
	return tree[K, V]{btree: btree.NewMap[K, V](degree)}
}

// open returns the B-tree. Only a Set that is being built from records may write to it;
// a command uses [writable]. It counts as a read of the whole tree, see staging.go.
func open[K cmp.Ordered, V any](t tree[K, V]) *btree.Map[K, V] { return openPrefix(t, "") }

// openPrefix is like [open] for a caller that reads only the keys with a prefix.
func openPrefix[K cmp.Ordered, V any](t tree[K, V], prefix string) *btree.Map[K, V] {
	t.reads.addPrefix(prefix)
	return t.btree.(*btree.Map[K, V])
}

// get returns the value of one key.
func get[K ~string, V any](t tree[K, V], key K) (V, bool) {
	t.reads.addKey(string(key))
	return t.btree.(*btree.Map[K, V]).Get(key)
}

// treeDegree is half the capacity of a node of the large trees. A write copies a node of
// each level, so small nodes make writes cheap, and large ones save memory.
const treeDegree = 8

// writable returns a copy of a tree that belongs to the txn, and makes it the
// next Set's. Copying also writes a mark to the original, which other Sets may
// share, so it takes a lock.
func writable[K cmp.Ordered, V any](tx *txn, t *tree[K, V]) *btree.Map[K, V] {
	if !slices.Contains(tx.copied, t.btree) {
		tx.base.copying.Lock()
		t.btree = t.btree.(*btree.Map[K, V]).Copy()
		tx.base.copying.Unlock()
		tx.copied = append(tx.copied, t.btree)
	}
	return t.btree.(*btree.Map[K, V])
}

// A treeWriter writes to one of the trees that a rollout can change, and records the keys.
type treeWriter[K ~string, V any] struct {
	btree   *btree.Map[K, V]
	tree    int
	reads   *treeReads
	journal *journal
}

func newTreeWriter[K ~string, V any](tx *txn, t *tree[K, V], number int) treeWriter[K, V] {
	return treeWriter[K, V]{writable(tx, t), number, t.reads, &tx.next.journal}
}

func (w treeWriter[K, V]) Set(key K, value V) {
	w.record(string(key))
	w.btree.Set(key, value)
}

func (w treeWriter[K, V]) Delete(key K) (V, bool) {
	w.record(string(key))
	return w.btree.Delete(key)
}

// setOrDelete deletes the key if the value is nil.
func (w treeWriter[K, V]) setOrDelete(key K, value any) {
	if value == nil {
		w.Delete(key)
	} else {
		w.Set(key, value.(V))
	}
}

func (w treeWriter[K, V]) record(key string) {
	if w.journal.add(treeKey{w.tree, key}); w.reads != nil {
		w.reads.addKey(key)
		w.reads.written = append(w.reads.written, treeKey{w.tree, key})
	}
}
