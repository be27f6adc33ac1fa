package snapshot

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxPreviewBytes limits the content of objects in a preview. If each cluster lists all others as
// endpoints, that content grows with the square of the fleet.
const maxPreviewBytes = 512 << 10

// Preview returns the effect of a change on each cluster. More than three clusters with the same effect are one
// group. It compares the objects of all affected units together, because an object may move from one unit to
// another. It leaves out an object unless canShow returns true for the intents that it comes from and
// for its cluster, or for the cluster "", which stands for all. A nil canShow means all objects.
// Once it has [maxPreviewBytes], it only names the objects of further clusters, and warns of that.
func Preview(ctx context.Context, old, next *state.Set, changes []state.Change, canShow func(cluster intent.Path, made ...intent.Path) bool) (*response.Preview, error) {
	type effect struct {
		diff     response.ClusterDiff
		clusters []intent.Path
	}
	effects := map[string]*effect{} // by the encoded diff
	shared, err := sharedChanges(ctx, transitions(old, next, changes))
	if err != nil {
		return nil, err
	}
	var parts []*sharedChange
	for _, c := range shared {
		slices.Sort(c.clusters)
		parts = append(parts, c.visibleParts(canShow)...)
	}
	slices.SortFunc(parts, func(a, b *sharedChange) int { return cmp.Compare(a.clusters[0], b.clusters[0]) })
	size, abridged := 0, 0
	for _, part := range parts {
		hasContent := size < maxPreviewBytes && part.size() <= 2*maxPreviewBytes
		diff, err := compareObjects(part.objects, hasContent)
		if err != nil {
			return nil, err
		}
		if !hasContent {
			abridged += len(part.clusters)
		}
		key, err := json.Marshal(diff)
		if err != nil {
			return nil, fmt.Errorf("compare the changes of %s: %w", part.clusters[0].ClusterName(), err)
		}
		if effects[string(key)] == nil {
			effects[string(key)], size = &effect{diff: diff}, size+len(key)
		}
		effects[string(key)].clusters = append(effects[string(key)].clusters, part.clusters...)
	}
	byFirstCluster := map[intent.Path]*effect{}
	for _, e := range effects {
		if slices.Sort(e.clusters); len(e.clusters) > response.MaxNamedClusters {
			byFirstCluster[e.clusters[0]] = e
			continue
		}
		for i, cluster := range e.clusters {
			byFirstCluster[cluster] = &effect{e.diff, e.clusters[i : i+1]}
		}
	}
	p := &response.Preview{Revision: old.Revision(), Clusters: []response.ClusterDiff{}, Warnings: []string{}}
	if abridged > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("so many objects differ that those of %d clusters are listed without their content", abridged))
	}
	for _, first := range slices.SortedFunc(maps.Keys(byFirstCluster), natural.Compare) {
		e, set := byFirstCluster[first], next
		if next.Get(first) == nil {
			set = old
		}
		e.diff.Cluster = set.NameClusters(&p.ClusterGroups, e.clusters)[0]
		p.Clusters = append(p.Clusters, e.diff)
	}
	return p, nil
}

// ChangedClusters lists the clusters whose objects differ between two Sets, in path order. It takes
// the Sets as they are, whatever rollouts they have. It fails only if ctx ends.
func ChangedClusters(ctx context.Context, old, next *state.Set, changes []state.Change) (clusters []intent.Path, err error) {
	shared, err := sharedChanges(ctx, []*transition{{old: old, next: next, changes: changes, isDefault: true}})
	for _, c := range shared {
		clusters = append(clusters, c.clusters...)
	}
	slices.Sort(clusters)
	return clusters, err
}

// A sharedChange has the objects that change alike on some clusters.
type sharedChange struct {
	clusters []intent.Path
	objects  []objectChange // never empty
}

// size returns the bytes of the objects whose content a preview converts.
func (c sharedChange) size() (n int) {
	for _, o := range c.objects {
		if o.new != nil {
			n += max(o.new.Size(), cmp.Or(o.old, o.new).Size())
		}
	}
	return n
}

// sharedChanges generates the units that transitions affect, once for each variant, and compares their objects.
func sharedChanges(ctx context.Context, all []*transition) (out []sharedChange, err error) {
	pool := newResourcePool()
	for _, t := range all {
		from, to := t.old, t.next
		old, next := newBuilder(from, pool, nil), newBuilder(to, pool, nil)
		next.shared = old.shared
		units, _, clustersOf := affected.ChangedClusters(from, to, t.changes)
		deltas := map[intent.Path]clusterDelta{}
		for _, unit := range units {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			before, after := old.unitBuild(from, unit, clustersOf), next.unitBuild(to, unit, clustersOf)
			for _, cluster := range clustersOfBoth(before, after) {
				if !t.includes(cluster) {
					continue
				}
				was, _ := before.forCluster(cluster, nil, false)
				if is, _ := after.forCluster(cluster, nil, false); was.orNothing().hash != is.orNothing().hash {
					deltas[cluster] = append(deltas[cluster], unitChange{unit, was, is})
				}
			}
		}
		byHash := map[setHash][]intent.Path{}
		for cluster, d := range deltas {
			hash := d.hashAfter(setHash{})
			byHash[hash] = append(byHash[hash], cluster)
		}
		for _, clusters := range byHash {
			types := deltas[clusters[0]].objectChanges()
			if objects := slices.Concat(types[:]...); len(objects) > 0 {
				out = append(out, sharedChange{clusters, objects})
			}
		}
	}
	return out, nil
}

// visibleParts divides the clusters by the objects that canShow accepts there. See [Preview].
func (c sharedChange) visibleParts(canShow func(intent.Path, ...intent.Path) bool) []*sharedChange {
	if canShow == nil {
		return []*sharedChange{&c}
	}
	var restricted []*resource.Resource // the objects that are not visible everywhere
	for _, change := range c.objects {
		for _, o := range []*resource.Resource{change.old, change.new} {
			if o != nil && !canShow("", o.Origins...) {
				restricted = append(restricted, o)
			}
		}
	}
	parts := map[string]*sharedChange{}
	for _, cluster := range c.clusters {
		var key []byte
		hidden := map[*resource.Resource]bool{}
		for _, o := range restricted {
			hidden[o] = !canShow(cluster, o.Origins...)
			key = strconv.AppendBool(key, hidden[o])
		}
		if parts[string(key)] == nil {
			parts[string(key)] = &sharedChange{objects: withoutObjects(c.objects, hidden)}
		}
		parts[string(key)].clusters = append(parts[string(key)].clusters, cluster)
	}
	return slices.DeleteFunc(slices.Collect(maps.Values(parts)), func(part *sharedChange) bool { return len(part.objects) == 0 })
}

// withoutObjects returns the changes as they would be if some objects did not exist.
func withoutObjects(changes []objectChange, hidden map[*resource.Resource]bool) (out []objectChange) {
	for _, c := range changes {
		if hidden[c.old] {
			c.old = nil
		}
		if hidden[c.new] {
			c.new = nil
		}
		if c.old != nil || c.new != nil {
			out = append(out, c)
		}
	}
	return out
}

// compareObjects describes changes in the order of the objects' kinds, namespaces and names. Without
// content, a manifest only names its object, and there are no patches.
func compareObjects(changes []objectChange, hasContent bool) (response.ClusterDiff, error) {
	diff := response.ClusterDiff{Added: []map[string]any{}, Changed: []response.ObjectPatch{}, Removed: []response.ObjectRef{}}
	slices.SortFunc(changes, func(x, y objectChange) int {
		a, b := x.ref(), y.ref()
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, c := range changes {
		switch {
		case c.new == nil:
			diff.Removed = append(diff.Removed, c.ref())
		case c.old == nil && !hasContent:
			metadata := map[string]any{"namespace": c.new.Namespace, "name": c.new.Name}
			diff.Added = append(diff.Added, map[string]any{"apiVersion": c.new.Type.APIVersion(), "kind": c.new.Type.Kind, "metadata": metadata})
		case !hasContent:
			diff.Changed = append(diff.Changed, response.ObjectPatch{ObjectRef: c.ref()})
		case c.old == nil:
			manifest, err := redactedManifest(c.new)
			if err != nil {
				return diff, err
			}
			diff.Added = append(diff.Added, manifest)
		default:
			patch, err := mergePatch(c.old, c.new)
			if err != nil {
				return diff, err
			}
			diff.Changed = append(diff.Changed, response.ObjectPatch{ObjectRef: c.ref(), Patch: patch})
		}
	}
	return diff, nil
}

func (c objectChange) ref() response.ObjectRef {
	o := cmp.Or(c.new, c.old)
	return response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}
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
