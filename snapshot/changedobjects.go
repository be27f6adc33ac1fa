package snapshot

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// ChangedObjects is like [ChangedClusters], but also names the objects that each cluster gains, loses, or
// gets with other content. Clusters with the same changes share a map.
func ChangedObjects(old, next *state.Set, changes []state.Change) map[intent.Path]map[response.ObjectRef]bool {
	out := map[intent.Path]map[response.ObjectRef]bool{}
	// Requests share the result, so none of them may cancel the work. There is no other error.
	shared, _ := sharedChanges(context.Background(), []*transition{{old: old, next: next, changes: changes, isDefault: true}})
	for _, c := range shared {
		refs := make(map[response.ObjectRef]bool, len(c.objects))
		for _, o := range c.objects {
			refs[o.ref()] = true
		}
		for _, cluster := range c.clusters {
			out[cluster] = refs
		}
	}
	return out
}
