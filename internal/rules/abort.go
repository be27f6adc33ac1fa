package rules

import (
	"maps"
	"reflect"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// revertChange stores a rollout's held versions again, and holds the reverted versions for the clusters that have
// received them. It validates nothing, so that an abort can't fail.
func (tx *txn) revertChange(r *intent.RolloutSpec, blocksRepetition bool) (err error) {
	previous, reverted := versionsOf(r.Hold), versions{}
	for p, o := range previous {
		reverted[p] = tx.base.Stored(p)
		if o != nil && reverted[p] != nil {
			restored := *o
			restored.Metadata.Generation = reverted[p].Metadata.Generation + 1
			previous[p] = &restored
		}
	}
	if err := tx.putVersions(previous, r.Hold.VIPs); err != nil {
		return err
	}
	if blocksRepetition {
		r.Aborted = abortedChanges(r.Hold, tx.base)
	}
	r.Hold, err = newHold(tx.Snapshot(), reverted, tx.previousVIPs())
	return err
}

// abortedChanges returns the differences between the held versions and the stored versions.
func abortedChanges(hold *intent.Hold, stored *state.State) map[intent.Path]intent.AbortedChange {
	changes := map[intent.Path]intent.AbortedChange{}
	for _, v := range hold.Versions {
		was, is := hashParts(v.Object), hashParts(stored.Stored(v.Path))
		changes[v.Path] = intent.AbortedChange{Added: withoutHashes(is, was), Removed: withoutHashes(was, is)}
	}
	return changes
}

// hashParts returns the sorted hashes of the parts of o's content, or nil if o is nil. One part is o's existence.
//
// Groups and cluster records are edited for unrelated reasons, so each of their fields, list elements and map entries
// is a part. Any other object is one part, so that every edit of it counts as a correction.
func hashParts(o *intent.Object) (hashes []uint64) {
	if o == nil {
		return nil
	}
	add := func(part ...any) {
		encoded, _ := intent.CBOREncoding.Marshal(part) // an object that can't be encoded can't be committed either
		hashes = append(hashes, xxhash.Sum64(encoded))
	}
	add()
	if o.Kind() != intent.KindGroup && o.Kind() != intent.KindCluster {
		add(o.Spec)
		return slices.Sorted(slices.Values(hashes))
	}

	for key, value := range contentLabels(o) {
		add("labels", key, value)
	}
	for field, value := range reflect.ValueOf(o.Spec).Elem().Fields() {
		if kind := value.Kind(); kind != reflect.Slice && kind != reflect.Map {
			add(field.Name, value.Interface())
			continue
		}
		for key, element := range value.Seq2() {
			if value.Kind() == reflect.Map {
				add(field.Name, key.Interface(), element.Interface())
			} else {
				add(field.Name, element.Interface())
			}
		}
	}
	return slices.Sorted(slices.Values(hashes))
}

// withoutHashes returns the elements of hashes that are not in the sorted list others.
func withoutHashes(hashes, others []uint64) (out []uint64) {
	for _, hash := range hashes {
		if _, isFound := slices.BinarySearch(others, hash); !isFound {
			out = append(out, hash)
		}
	}
	return out
}

// checkNotAborted rejects a transaction that completes a repetition of an aborted change. A pipeline applies all of
// its documents for each commit, so the next commit would otherwise deliver the change again.
func (tx *txn) checkNotAborted() error {
	changed := state.ChangedPaths(tx.Changes())
	for _, o := range tx.base.AbortedAt(changed...) {
		aborted := o.RolloutSpec().Aborted
		i := slices.IndexFunc(changed, func(p intent.Path) bool {
			_, isAborted := aborted[p]
			return isAborted
		})
		if i >= 0 && containsChange(tx.next, aborted) && !containsChange(tx.base, aborted) {
			return intent.Errorf(intent.Conflict, "this write repeats the change that rollout %s has rolled back, including %s: see why with `meshwright rollout status %[1]s`, "+
				"and revert or correct the change; if it was not at fault, run `meshwright rollout forget %[1]s`", o.Path.Name(), document.Mention(changed[i]))
		}
	}
	return nil
}

// containsChange reports whether st has all parts that a change has added, and none that it has removed.
func containsChange(st *state.State, change map[intent.Path]intent.AbortedChange) bool {
	return !slices.ContainsFunc(slices.Sorted(maps.Keys(change)), func(p intent.Path) bool {
		_, hasParent := change[p.Parent()]
		if p.Parent() != "" && !hasParent && st.Stored(p.Parent()) == nil { // deleting the parent is another change
			return true
		}
		parts, c := hashParts(st.Stored(p)), change[p]
		return len(withoutHashes(c.Added, parts)) > 0 || len(withoutHashes(c.Removed, parts)) < len(c.Removed)
	})
}
