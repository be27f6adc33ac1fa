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

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Diff is what a change does to each cluster.
type Diff struct {
	Revision intent.Revision `json:"revision"` // of the store before the change
	Clusters []ClusterDiff   `json:"clusters"` // in name order; only those that see a change
	Warnings []string        `json:"warnings"` // the caller adds those of [generate.ValidateChanges]
}

// ClusterDiff is what a change does to one cluster.
type ClusterDiff struct {
	Cluster string           `json:"cluster"` // provider/cluster
	Added   []map[string]any `json:"added"`   // manifests
	Changed []ObjectPatch    `json:"changed"`
	Removed []ObjectRef      `json:"removed"`
}

// ObjectRef names an object in a cluster.
type ObjectRef struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// ObjectPatch is an object's change as a JSON merge patch (RFC 7396).
type ObjectPatch struct {
	ObjectRef
	Patch json.RawMessage `json:"patch"`
}

// Preview returns what a change does to each cluster. It compares the objects of all
// affected units together, because an object may move from one unit to another. It leaves
// out an object unless canShow returns true for its cluster and the intents that it comes
// from; a nil canShow means all objects.
func Preview(old, next *intent.Set, changes []intent.Change, canShow func(cluster intent.Path, made ...intent.Path) bool) (*Diff, error) {
	d := &Diff{Revision: old.Revision(), Clusters: []ClusterDiff{}, Warnings: []string{}}
	before, after, err := affectedObjects(transitions(old, next, changes), canShow)
	if err != nil {
		return nil, err
	}
	for _, cluster := range sortedClusters(before, after) {
		c := ClusterDiff{Cluster: cluster.ClusterName(), Added: []map[string]any{}, Changed: []ObjectPatch{}, Removed: []ObjectRef{}}
		if err := c.compare(before[cluster], after[cluster]); err != nil {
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
func ChangedClusters(old, next *intent.Set, changes []intent.Change) ([]intent.Path, error) {
	before, after, err := affectedObjects([]*transition{{old: old, next: next, changes: changes, isDefault: true}}, nil)
	return slices.DeleteFunc(sortedClusters(before, after), func(cluster intent.Path) bool {
		return maps.EqualFunc(before[cluster], after[cluster], sameObject)
	}), err
}

// affectedObjects generates the objects of the units that transitions affect.
func affectedObjects(all []*transition, canShow func(intent.Path, ...intent.Path) bool) (before, after objectsByCluster, err error) {
	before, after = objectsByCluster{}, objectsByCluster{}
	for _, t := range all {
		units, _ := generate.UnitsAffectedBy(t.old, t.next, t.changes)
		for _, path := range units {
			if err := errors.Join(before.add(t, t.old, path, canShow), after.add(t, t.next, path, canShow)); err != nil {
				return nil, nil, err
			}
		}
	}
	return before, after, nil
}

// objectsByCluster holds the objects of each cluster.
type objectsByCluster map[intent.Path]map[ObjectRef]*resource.Resource

// add generates the objects of one unit for its clusters that make a transition.
func (m objectsByCluster) add(t *transition, set *intent.Set, path intent.Path, canShow func(intent.Path, ...intent.Path) bool) error {
	unit := set.Get(path)
	if unit == nil {
		return nil
	}
	for _, cluster := range generate.UnitClusters(set, unit) {
		if !t.includes(cluster) {
			continue
		}
		resources, _ := generate.Configs(set, unit, set.Get(cluster))
		if m[cluster] == nil {
			m[cluster] = map[ObjectRef]*resource.Resource{}
		}
		for i := range resources {
			if canShow != nil && !canShow(cluster, resources[i].Origins...) {
				continue
			}
			o, err := resource.NewResource(&resources[i])
			if err != nil {
				return err
			}
			m[cluster][ObjectRef{o.Type.Kind, o.Namespace, o.Name}] = o
		}
	}
	return nil
}

// sortedClusters lists the clusters that are in a or b.
func sortedClusters[V any](a, b map[intent.Path]V) []intent.Path {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// compare adds what differs between two states of the cluster.
func (c *ClusterDiff) compare(before, after map[ObjectRef]*resource.Resource) error {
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
			c.Changed = append(c.Changed, ObjectPatch{ref, patch})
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
// so that a preview shows that they change, but not what they are.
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
func sortRefs(m map[ObjectRef]*resource.Resource) []ObjectRef {
	return slices.SortedFunc(maps.Keys(m), func(a, b ObjectRef) int {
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
