package plan

import (
	"fmt"
	"runtime"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A classCache caches the clusters' classes for a few classification rules. In a large fleet, most services
// have the same placements and therefore divide the fleet in the same way.
type classCache struct {
	mu     sync.Mutex
	byRule map[string]ClassFunc
}

// maxCachedRules limits the number of cached rules, because each rule uses memory for every cluster.
const maxCachedRules = 8

// cachedClasses returns a memoized version of classOf, whose result must depend only on rule and the cluster
// record. States with the same clusters share the cache.
func cachedClasses(st *state.State, rule string, classOf ClassFunc) ClassFunc {
	type key struct{}
	return cacheOf(st, key{}).get(rule, classOf)
}

func cacheOf(st *state.State, key any) *classCache {
	return state.SummarizeClusters(st, intent.ClusterSelector{}, key, func([]*intent.Object) *classCache { return &classCache{} })
}

func (c *classCache) get(rule string, classOf ClassFunc) ClassFunc {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byRule[rule] == nil {
		if c.byRule == nil || len(c.byRule) == maxCachedRules {
			c.byRule = map[string]ClassFunc{}
		}
		c.byRule[rule] = classOf.Memoize()
	}
	return c.byRule[rule]
}

// sharedClusterClasses returns a cached [ClusterClasses] function that all groups in st share. Without it, each
// group would read all other groups.
func sharedClusterClasses(st *state.State) ClassFunc {
	classOf := ClusterClasses(st)
	if st.Len(intent.KindGroup) == 1 {
		return classOf
	}
	type key struct{} // a separate cache, because each write adds a rule that would evict the services' rules
	return cacheOf(st, key{}).get(fmt.Sprintf("%p", st), func(cluster *intent.Object) ClusterClass {
		runtime.KeepAlive(st) // the cache key is st's address
		return classOf(cluster)
	})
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
