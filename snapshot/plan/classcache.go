package plan

import (
	"fmt"
	"runtime"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A classCache remembers the classes of the clusters for a few rules. Most services of a large fleet have
// the same placements, and so divide it in the same way.
type classCache struct {
	mu     sync.Mutex
	byRule map[string]ClassFunc
}

// maxCachedRules limits the memory, of which each rule takes some for each cluster.
const maxCachedRules = 8

// cachedClasses returns a function with the results of classOf, which must depend on the rule and the
// cluster's record alone. States with the same clusters share the results.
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

// sharedClusterClasses is [ClusterClasses] for the groups of one State. Each group would otherwise read all others.
func sharedClusterClasses(st *state.State) ClassFunc {
	classOf := ClusterClasses(st)
	if st.Len(intent.KindGroup) == 1 {
		return classOf
	}
	type key struct{} // each write has new rules, which would evict those of the services
	return cacheOf(st, key{}).get(fmt.Sprintf("%p", st), func(cluster *intent.Object) ClusterClass {
		runtime.KeepAlive(st) // its address is the rule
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
			if class = classOf(cluster); class != last { // equal neighbors share their memory
				last = class
			}
			known[cluster] = last
		}
		return class
	}
}
