package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// A readSet has the parts of a Set on which a transaction has depended. The transaction has the same
// effect on each Set in which these parts are the same. One goroutine fills it.
type readSet struct {
	keys     map[treeKey]bool // that were read or written
	prefixes map[treeKey]bool // that were scanned
	written  []treeKey

	choices   map[selectionKey]bool
	selecting []intent.ClusterChoice // those of the choices that select by label
}

func newReadSet() *readSet {
	return &readSet{keys: map[treeKey]bool{}, prefixes: map[treeKey]bool{}, choices: map[selectionKey]bool{}}
}

// A treeReads adds the reads of one tree to a readSet. A nil one ignores them.
type treeReads struct {
	*readSet
	tree int
}

func (r *treeReads) addKey(key string) {
	if r != nil {
		r.keys[treeKey{r.tree, key}] = true
	}
}

func (r *treeReads) addPrefix(prefix string) {
	if r != nil {
		r.prefixes[treeKey{r.tree, prefix}] = true
	}
}

// addChoice adds the clusters of a choice. Selections have a cache, so their reads don't reach the trees.
func (r *treeReads) addChoice(choice intent.ClusterChoice, key selectionKey) {
	if r.choices[key] {
		return
	}
	r.choices[key] = true
	for _, ref := range choice.Clusters {
		if ref.ClusterLabel == "" {
			r.addKey(string(ref.Path()))
		}
	}
	if choice.SelectsByLabel() {
		r.selecting = append(r.selecting, choice)
	}
}

// withReadSet returns a copy of s that adds its reads to a readSet, or to none for nil.
func (s *Set) withReadSet(reads *readSet) *Set {
	readsOf := func(tree int) *treeReads {
		if reads == nil {
			return nil
		}
		return &treeReads{reads, tree}
	}
	out := *s
	out.index.reads, out.vips.reads = readsOf(indexTree), readsOf(vipTree)
	for k := range out.objects {
		out.objects[k].reads = readsOf(k)
	}
	return &out
}

// dependsOn reports whether the transaction has depended on a key that has changed from one value to another.
func (r *readSet) dependsOn(k treeKey, was, is any) bool {
	for length := range len(k.key) + 1 {
		if r.prefixes[treeKey{k.tree, k.key[:length]}] {
			return true
		}
	}
	return r.keys[k] || r.hasSelected(was) || r.hasSelected(is)
}

// hasSelected reports whether a value is the record of a cluster that one of the choices selects.
func (r *readSet) hasSelected(value any) bool {
	o, _ := value.(*intent.Object)
	return o != nil && o.Kind() == intent.KindCluster && slices.ContainsFunc(r.selecting, func(c intent.ClusterChoice) bool { return c.Includes(o) })
}
