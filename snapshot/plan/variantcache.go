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
	cache := state.SummarizeClusters(set, intent.ClusterChoice{}, key{}, func([]*intent.Object) *variantCache { return &variantCache{} })
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.byRule[rule] == nil {
		if cache.byRule == nil || len(cache.byRule) == maxCachedRules {
			cache.byRule = map[string]VariantFunc{}
		}
		cache.byRule[rule] = memoize(variantOf)
	}
	return cache.byRule[rule]
}

// minCachedGroups is the number of groups from which on the variants of the clusters are worth remembering.
const minCachedGroups = 32

// sharedClusterVariants is [ClusterVariants] for the groups of one Set. Each group would otherwise read all others.
func sharedClusterVariants(set *state.Set) VariantFunc {
	variantOf := ClusterVariants(set)
	if set.Len(intent.KindGroup) < minCachedGroups {
		return variantOf
	}
	return cachedVariants(set, fmt.Sprintf("%p", set), func(cluster *intent.Object) Variant {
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
