package snapshot

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Preview returns the effect of a change on each cluster. It compares the objects of all
// affected units together, because an object may move from one unit to another. It leaves
// out an object unless canShow returns true for its cluster and the intents that it comes
// from; a nil canShow means all objects.
func Preview(old, next *state.Set, changes []state.Change, canShow func(cluster intent.Path, made ...intent.Path) bool) (*response.Preview, error) {
	d := &response.Preview{Revision: old.Revision(), Clusters: []response.ClusterDiff{}, Warnings: []string{}}
	before, after, err := affectedObjects(transitions(old, next, changes), canShow)
	if err != nil {
		return nil, err
	}
	for _, cluster := range sortedClusters(before, after) {
		c := response.ClusterDiff{Cluster: cluster.ClusterName(), Added: []map[string]any{}, Changed: []response.ObjectPatch{}, Removed: []response.ObjectRef{}}
		if err := compareObjects(&c, before[cluster], after[cluster]); err != nil {
			return nil, err
		}
		if len(c.Added)+len(c.Changed)+len(c.Removed) > 0 {
			d.Clusters = append(d.Clusters, c)
		}
	}
	return d, nil
}

// ChangedClusters lists the clusters whose objects differ between two Sets, in path order. It takes
// the Sets as they are, whatever rollouts they have.
func ChangedClusters(old, next *state.Set, changes []state.Change) ([]intent.Path, error) {
	before, after, err := affectedObjects([]*transition{{old: old, next: next, changes: changes, isDefault: true}}, nil)
	return slices.DeleteFunc(sortedClusters(before, after), func(cluster intent.Path) bool {
		return maps.EqualFunc(before[cluster], after[cluster], sameObject)
	}), err
}

// affectedObjects generates the objects of the units that transitions affect.
func affectedObjects(all []*transition, canShow func(intent.Path, ...intent.Path) bool) (before, after objectsByCluster, err error) {
	before, after = objectsByCluster{}, objectsByCluster{}
	for _, t := range all {
		units, _ := affected.Units(t.old, t.next, t.changes)
		for _, path := range units {
			if err := errors.Join(before.add(t, t.old, path, canShow), after.add(t, t.next, path, canShow)); err != nil {
				return nil, nil, err
			}
		}
	}
	return before, after, nil
}

// objectsByCluster holds the objects of each cluster.
type objectsByCluster map[intent.Path]map[response.ObjectRef]*resource.Resource

// add generates the objects of one unit for its clusters that make a transition.
func (m objectsByCluster) add(t *transition, set *state.Set, path intent.Path, canShow func(intent.Path, ...intent.Path) bool) error {
	unit := set.Get(path)
	if unit == nil {
		return nil
	}
	for _, cluster := range plan.UnitClusters(set, unit) {
		if !t.includes(cluster) {
			continue
		}
		resources, _ := generate.Configs(plan.Build(set, unit, set.Get(cluster)))
		if m[cluster] == nil {
			m[cluster] = map[response.ObjectRef]*resource.Resource{}
		}
		for i := range resources {
			if canShow != nil && !canShow(cluster, resources[i].Origins...) {
				continue
			}
			o, err := resource.NewResource(&resources[i])
			if err != nil {
				return err
			}
			m[cluster][response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}] = o
		}
	}
	return nil
}

// sortedClusters lists the clusters that are in a or b.
func sortedClusters(a, b objectsByCluster) []intent.Path {
	return sorted.Unique(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))
}

// compareObjects adds the differences between two states of the cluster.
func compareObjects(c *response.ClusterDiff, before, after map[response.ObjectRef]*resource.Resource) error {
	for _, ref := range sortRefs(after) {
		now, was := after[ref], before[ref]
		switch {
		case was == nil:
			manifest, err := redactedManifest(now)
			if err != nil {
				return err
			}
			c.Added = append(c.Added, manifest)
		case was.Hash != now.Hash:
			patch, err := mergePatch(was, now)
			if err != nil {
				return err
			}
			c.Changed = append(c.Changed, response.ObjectPatch{ObjectRef: ref, Patch: patch})
		}
	}
	for _, ref := range sortRefs(before) {
		if after[ref] == nil {
			c.Removed = append(c.Removed, ref)
		}
	}
	return nil
}

// redactedManifest returns an object's manifest with hashes instead of a Secret's values,
// so that a preview shows that they change, but not their content.
func redactedManifest(o *resource.Resource) (map[string]any, error) {
	manifest, err := o.Manifest()
	if err != nil || o.Type.ID != resource.Secret {
		return manifest, err
	}
	for _, field := range []string{"data", "stringData"} {
		values, _ := manifest[field].(map[string]any)
		for k, v := range values {
			sum := sha256.Sum256([]byte(fmt.Sprint(v)))
			values[k] = "sha256:" + hex.EncodeToString(sum[:])
		}
	}
	return manifest, nil
}

// sortRefs lists the objects by kind, namespace and name.
func sortRefs(m map[response.ObjectRef]*resource.Resource) []response.ObjectRef {
	return slices.SortedFunc(maps.Keys(m), func(a, b response.ObjectRef) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
}

// mergePatch returns the difference between two states of an object.
func mergePatch(was, now *resource.Resource) (json.RawMessage, error) {
	var sides [2][]byte
	for i, o := range []*resource.Resource{was, now} {
		manifest, err := redactedManifest(o)
		if err != nil {
			return nil, err
		}
		if sides[i], err = json.Marshal(manifest); err != nil {
			return nil, fmt.Errorf("compare %s %s: %w", o.Type.Kind, o.FullName(), err)
		}
	}
	patch, err := jsonpatch.CreateMergePatch(sides[0], sides[1])
	if err != nil {
		return nil, fmt.Errorf("compare %s %s: %w", was.Type.Kind, was.FullName(), err)
	}
	return bytes.TrimSpace(patch), nil
}
