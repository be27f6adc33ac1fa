package plan

import (
	"fmt"
	"runtime"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A variantCache remembers the variants of the clusters for a few rules. Most services of a large fleet have
// the same placements, and so divide it in the same way.
type variantCache struct {
	mu     sync.Mutex
	byRule map[string]VariantFunc
}

// maxCachedRules limits the memory, of which each rule takes some for each cluster.
const maxCachedRules = 8

// cachedVariants returns a function with the results of variantOf, which must depend on the rule and the
// cluster's record alone. Sets with the same clusters share the results.
func cachedVariants(set *state.Set, rule string, variantOf VariantFunc) VariantFunc {
	type key struct{}
	return cacheOf(set, key{}).get(rule, variantOf)
}

func cacheOf(set *state.Set, key any) *variantCache {
	return state.SummarizeClusters(set, intent.ClusterChoice{}, key, func([]*intent.Object) *variantCache { return &variantCache{} })
}

func (c *variantCache) get(rule string, variantOf VariantFunc) VariantFunc {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byRule[rule] == nil {
		if c.byRule == nil || len(c.byRule) == maxCachedRules {
			c.byRule = map[string]VariantFunc{}
		}
		c.byRule[rule] = memoize(variantOf)
	}
	return c.byRule[rule]
}

// sharedClusterVariants is [ClusterVariants] for the groups of one Set. Each group would otherwise read all others.
func sharedClusterVariants(set *state.Set) VariantFunc {
	variantOf := ClusterVariants(set)
	if set.Len(intent.KindGroup) == 1 {
		return variantOf
	}
	type key struct{} // each write has new rules, which would evict those of the services
	return cacheOf(set, key{}).get(fmt.Sprintf("%p", set), func(cluster *intent.Object) Variant {
		runtime.KeepAlive(set) // its address is the rule
		return variantOf(cluster)
	})
}

func memoize(variantOf VariantFunc) VariantFunc {
	var mu sync.Mutex
	var last Variant
	known := map[*intent.Object]Variant{}
	return func(cluster *intent.Object) Variant {
		mu.Lock()
		defer mu.Unlock()
		variant, isKnown := known[cluster]
		if !isKnown {
			if variant = variantOf(cluster); variant != last { // equal neighbors share their memory
				last = variant
			}
			known[cluster] = last
		}
		return variant
	}
}
