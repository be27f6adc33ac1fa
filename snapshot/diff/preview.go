package diff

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
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxPreviewBytes limits the total size of object content in a preview. If each cluster lists all other
// clusters as endpoints, the content grows quadratically with the size of the fleet.
const maxPreviewBytes = 512 << 10

// Preview returns the effect of the change on each cluster. If more than three clusters have the same effect,
// they are reported as one group.
//
// An object is included only if canShow returns true for the object's origins and either its cluster or "",
// which means all clusters. A nil canShow includes all objects. Once the preview reaches [maxPreviewBytes], the
// remaining clusters' objects are listed without content, and a warning is added.
func (d *Diff) Preview(ctx context.Context, canShow func(cluster intent.Path, made ...intent.Path) bool) (*response.Preview, error) {
	type entry struct {
		diff     response.ClusterDiff
		clusters []intent.Path
	}
	entries := map[string]*entry{} // by the encoded diff
	var parts []*Effect
	for _, stage := range d.Stages() {
		all, err := stage.Effects(ctx)
		if err != nil {
			return nil, err
		}
		for _, e := range all {
			parts = append(parts, e.visibleParts(canShow)...)
		}
	}
	slices.SortFunc(parts, func(a, b *Effect) int { return cmp.Compare(a.Clusters[0], b.Clusters[0]) })
	size := 0
	abridged := 0
	byOutline := map[string]*entry{} // the entries without content, which many parts share
	var outline []byte
	for _, part := range parts {
		hasContent := size < maxPreviewBytes && part.size() <= 2*maxPreviewBytes
		if !hasContent {
			outline = part.appendOutline(outline[:0])
			if e := byOutline[string(outline)]; e != nil {
				abridged += len(part.Clusters)
				e.clusters = append(e.clusters, part.Clusters...)
				continue
			}
		}

		diff, err := compareObjects(part.Objects, hasContent)
		if err != nil {
			return nil, err
		}
		if len(part.Objects) > 0 && len(diff.Added)+len(diff.Changed)+len(diff.Removed) == 0 && part.Delivery.From == part.Delivery.To {
			continue
		}
		diff.Delivery = part.Delivery
		key, err := json.Marshal(diff)
		if err != nil {
			return nil, fmt.Errorf("compare the changes of %s: %w", part.Clusters[0].ShortClusterName(), err)
		}
		if entries[string(key)] == nil {
			entries[string(key)] = &entry{diff: diff}
			size += len(key)
		}
		entries[string(key)].clusters = append(entries[string(key)].clusters, part.Clusters...)
		if !hasContent {
			abridged += len(part.Clusters)
			byOutline[string(outline)] = entries[string(key)]
		}
	}
	byFirstCluster := map[intent.Path]*entry{}
	for _, e := range entries {
		slices.Sort(e.clusters)
		if len(e.clusters) > response.MaxNamedClusters {
			byFirstCluster[e.clusters[0]] = e
			continue
		}
		for i, cluster := range e.clusters {
			byFirstCluster[cluster] = &entry{e.diff, e.clusters[i : i+1]}
		}
	}
	p := &response.Preview{Revision: d.Old.Revision(), Clusters: []response.ClusterDiff{}, Warnings: []warning.Warning{}}
	if abridged > 0 {
		p.Warnings = append(p.Warnings, warning.New(warning.PreviewOmitsContent, "",
			fmt.Sprintf("the change is too large to show in full; the objects of %d clusters are listed without their content", abridged)))
	}
	for _, first := range slices.SortedFunc(maps.Keys(byFirstCluster), natural.Compare) {
		e := byFirstCluster[first]
		st := d.New
		if d.New.Get(first) == nil {
			st = d.Old
		}
		e.diff.Cluster = topology.NameClusters(st, &p.ClusterGroups, e.clusters)[0]
		p.Clusters = append(p.Clusters, e.diff)
	}
	return p, nil
}

// size returns the total size in bytes of the objects whose content a preview would include.
func (c Effect) size() (n int) {
	for _, o := range c.Objects {
		if o.New != nil {
			n += max(o.New.Size(), cmp.Or(o.Old, o.New).Size())
		}
	}
	return n
}

// appendOutline appends a text that is equal only for effects that a preview without content shows identically.
func (c Effect) appendOutline(text []byte) []byte {
	text = fmt.Appendln(text, c.Delivery)
	for _, change := range c.Objects {
		o := cmp.Or(change.New, change.Old)
		text = strconv.AppendBool(text, change.Old == nil)
		text = strconv.AppendBool(text, change.New == nil)
		for _, word := range []string{o.Type.Group, o.Type.Version, o.Type.Kind, o.Namespace, o.Name} {
			text = append(append(text, word...), 0)
		}
	}
	return text
}

// visibleParts splits the effect into groups of clusters for which canShow allows the same objects. See
// [Diff.Preview].
func (c Effect) visibleParts(canShow func(intent.Path, ...intent.Path) bool) []*Effect {
	if canShow == nil {
		return []*Effect{&c}
	}
	var restricted []*resource.Resource // the objects that are not visible everywhere
	for _, change := range c.Objects {
		for _, o := range []*resource.Resource{change.Old, change.New} {
			if o != nil && !canShow("", o.Origins...) {
				restricted = append(restricted, o)
			}
		}
	}
	parts := map[string]*Effect{}
	for _, cluster := range c.Clusters {
		if !canShow(cluster) && len(c.Objects) == 0 {
			continue
		}
		var key []byte
		hidden := map[*resource.Resource]bool{}
		for _, o := range restricted {
			hidden[o] = !canShow(cluster, o.Origins...)
			key = strconv.AppendBool(key, hidden[o])
		}
		if parts[string(key)] == nil {
			parts[string(key)] = &Effect{Objects: withoutObjects(c.Objects, hidden), Delivery: c.Delivery}
		}
		parts[string(key)].Clusters = append(parts[string(key)].Clusters, cluster)
	}
	return slices.DeleteFunc(slices.Collect(maps.Values(parts)), func(part *Effect) bool {
		return len(part.Objects) == 0 && part.Delivery.To == ""
	})
}

// withoutObjects returns the changes as they would be if the hidden objects did not exist.
func withoutObjects(changes []resource.Change, hidden map[*resource.Resource]bool) (out []resource.Change) {
	for _, c := range changes {
		if hidden[c.Old] {
			c.Old = nil
		}
		if hidden[c.New] {
			c.New = nil
		}
		if c.Old != nil || c.New != nil {
			out = append(out, c)
		}
	}
	return out
}

// compareObjects describes changes, sorted by kind, namespace and name. If hasContent is false, each manifest
// only identifies its object, and patches are omitted.
func compareObjects(changes []resource.Change, hasContent bool) (response.ClusterDiff, error) {
	diff := response.ClusterDiff{Added: []map[string]any{}, Changed: []response.ObjectPatch{}, Removed: []response.ObjectRef{}}
	slices.SortFunc(changes, func(x, y resource.Change) int {
		a, b := RefOf(x), RefOf(y)
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	for _, c := range changes {
		switch {
		case c.New == nil && c.Old.Type.ID == resource.Namespace: // no installer deletes a namespace
		case c.New == nil:
			diff.Removed = append(diff.Removed, RefOf(c))
		case c.Old == nil && !hasContent:
			metadata := map[string]any{"namespace": c.New.Namespace, "name": c.New.Name}
			diff.Added = append(diff.Added, map[string]any{
				"apiVersion": c.New.Type.APIVersion(),
				"kind":       c.New.Type.Kind,
				"metadata":   metadata,
			})
		case !hasContent:
			diff.Changed = append(diff.Changed, response.ObjectPatch{ObjectRef: RefOf(c)})
		case c.Old == nil:
			manifest, err := redactedManifest(c.New)
			if err != nil {
				return diff, err
			}
			diff.Added = append(diff.Added, manifest)
		default:
			patch, err := mergePatch(c.Old, c.New)
			if err != nil {
				return diff, err
			}
			diff.Changed = append(diff.Changed, response.ObjectPatch{ObjectRef: RefOf(c), Patch: patch})
		}
	}
	return diff, nil
}

// RefOf returns a reference to the object that c changes.
func RefOf(c resource.Change) response.ObjectRef {
	o := cmp.Or(c.New, c.Old)
	return response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}
}

// redactedManifest returns o's manifest. A Secret's values are replaced by their hashes, so that a preview
// shows that they change without revealing them.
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

// mergePatch returns a JSON merge patch from before to now.
func mergePatch(before, now *resource.Resource) (json.RawMessage, error) {
	var sides [2][]byte
	for i, o := range []*resource.Resource{before, now} {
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
		return nil, fmt.Errorf("compare %s %s: %w", before.Type.Kind, before.FullName(), err)
	}
	return bytes.TrimSpace(patch), nil
}
