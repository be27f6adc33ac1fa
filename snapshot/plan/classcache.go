package plan

import (
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A classCache caches the clusters' classes for a few classification rules. In a large fleet, most services
// have the same placements and therefore divide the fleet in the same way.
type classCache[Rule any] struct {
	mu      sync.Mutex
	entries []classCacheEntry[Rule]
}

type classCacheEntry[Rule any] struct {
	rule    Rule
	classOf ClassFunc
}

// classCacheKey selects the cache for a type of rule. The caches are separate, because each write adds a rule for
// [sharedClusterClasses], which would evict the services' rules.
type classCacheKey[Rule any] struct{}

// maxCachedRules limits the number of cached rules, because each rule uses memory for every cluster.
const maxCachedRules = 8

// cachedClasses returns a memoized version of classOf, whose result must depend only on rule and the cluster
// record. States with the same clusters share the cache.
func cachedClasses[Rule any](st *state.State, rule Rule, isSame func(a, b Rule) bool, classOf ClassFunc) ClassFunc {
	newCache := func([]*intent.Object) *classCache[Rule] { return &classCache[Rule]{} }
	c := state.SummarizeClusters(st, intent.ClusterSelector{}, classCacheKey[Rule]{}, newCache)

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entry := range c.entries {
		if isSame(entry.rule, rule) {
			return entry.classOf
		}
	}

	if len(c.entries) == maxCachedRules {
		c.entries = nil
	}
	memoized := classOf.Memoize()
	c.entries = append(c.entries, classCacheEntry[Rule]{rule, memoized})
	return memoized
}

// sharedClusterClasses returns a cached [ClusterClasses] function that all groups in st share. Without it, each
// group would read all other groups.
func sharedClusterClasses(st *state.State) ClassFunc {
	classOf := ClusterClasses(st)
	if st.Len(intent.KindGroup) == 1 {
		return classOf
	}
	isSame := func(a, b *state.State) bool { return a == b }
	return cachedClasses(st, st, isSame, classOf)
}

// Memoize returns a function that computes the class of each cluster only once.
func (classOf ClassFunc) Memoize() ClassFunc {
	var mu sync.Mutex
	var last ClusterClass
	known := map[*intent.Object]ClusterClass{}
	return func(cluster *intent.Object) ClusterClass {
		mu.Lock()
		defer mu.Unlock()
		class, isKnown := known[cluster]
		if !isKnown {
			class = classOf(cluster)
			if class != last { // consecutive equal classes share their memory
				last = class
			}
			known[cluster] = last
		}
		return class
	}
}
