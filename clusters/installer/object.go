package installer

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// applyObjects applies the bundle, one kind after the other.
func (a *application) applyObjects(ctx context.Context) error {
	for _, group := range byOrder(a.bundle.Objects) {
		err := a.forEach(ctx, group, func(ctx context.Context, o *unstructured.Unstructured) error {
			effect, patch, err := a.applyObject(ctx, o)
			return a.add(o, effect, patch, err)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// applyObject applies one object of the bundle.
func (a *application) applyObject(ctx context.Context, o *unstructured.Unstructured) (Effect, []byte, error) {
	if err := a.unreadable[o.GroupVersionKind().GroupKind()]; err != nil {
		return "", nil, err
	}
	live, isKnown := a.applied[keyOf(o)]
	if !isKnown || a.dryRun {
		var err error
		if live, err = a.api.get(ctx, o); err != nil {
			return "", nil, err
		}
	}
	isOurs := live == nil || live.GetLabels()[partOfLabel] == a.record.id()
	if live != nil && !isOurs && live.GetLabels()[partOfLabel] != "" {
		return "", nil, errors.New("belongs to another ApplySet: remove it there first, or install with the --namespace of the installer that has created it")
	}
	after, isNew, err := a.api.apply(ctx, a.withLabels(o, live, isOurs), applyOptions{force: a.ForceConflicts, dryRun: a.dryRun})
	if a.dryRun && live == nil && apierrors.IsNotFound(err) && a.createsNamespace(o.GetNamespace()) {
		return Created, nil, nil // the API server can't check it yet
	}
	if apierrors.IsInvalid(err) && live != nil && isOurs {
		return a.replaceObject(ctx, o, live, err)
	}
	if err != nil {
		return "", nil, err
	}
	if live == nil && !isNew { // somebody else has created it since
		_, _, err = a.api.apply(ctx, a.withLabels(o, after, false), applyOptions{force: a.ForceConflicts})
		return Updated, nil, err
	}
	switch {
	case live == nil:
		return Created, nil, nil
	case a.dryRun:
		patch, err := diff(live, after)
		if err != nil || patch == nil {
			return Unchanged, nil, err
		}
		return Updated, patch, nil
	case live.GetResourceVersion() == after.GetResourceVersion():
		return Unchanged, nil, nil
	}
	return Updated, nil, nil
}

// replaceObject deletes an object that the installer has created, and creates it again. That
// is for fields that can't change, such as the clusterIP of a Service. It does so only if the
// API server would take the new object.
func (a *application) replaceObject(ctx context.Context, o, live *unstructured.Unstructured, refusal error) (Effect, []byte, error) {
	sample := o.DeepCopy()
	sample.SetName(sampleName)
	if _, _, err := a.api.apply(ctx, sample, applyOptions{dryRun: true}); err != nil {
		return "", nil, refusal
	}
	if a.dryRun {
		return Replaced, nil, nil
	}
	if err := a.api.Delete(ctx, live); err != nil {
		return "", nil, err
	}
	_, isNew, err := a.api.apply(ctx, a.withLabels(o, nil, true), applyOptions{force: a.ForceConflicts})
	if err == nil && !isNew {
		err = errors.New("has to be created again, and is still being deleted")
	}
	return Replaced, nil, err
}

// sampleName is the name of an object that is never created, but only checked.
const sampleName = "meshwright-installer-check"

// withLabels returns an object of the bundle with the labels that mark it. Only what the
// installer has created may be deleted later. That never holds for a Namespace, because
// apps of others live in it.
func (a *application) withLabels(o, live *unstructured.Unstructured, isOurs bool) *unstructured.Unstructured {
	o = o.DeepCopy()
	labels := o.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	labels[appliedByLabel] = a.record.id()
	delete(labels, partOfLabel) // bundles have it to keep kubectl from owning an object
	if isOurs && !isNamespace(o) {
		labels[partOfLabel] = a.record.id()
	}
	o.SetLabels(labels)
	if live != nil {
		o.SetUID(live.GetUID()) // so that it is not created again with the wrong labels if it is deleted meanwhile
	}
	return o
}

func isNamespace(o *unstructured.Unstructured) bool {
	return o.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Namespace"}
}

func isSecret(o *unstructured.Unstructured) bool {
	return o.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Secret"}
}

// createsNamespace reports whether the bundle has a namespace.
func (a *application) createsNamespace(name string) bool {
	return slices.ContainsFunc(a.bundle.Objects, func(o *unstructured.Unstructured) bool { return isNamespace(o) && o.GetName() == name })
}

// surplus returns what the installer has applied before and is not in the bundle any more.
func (a *application) surplus() []*unstructured.Unstructured {
	wanted := map[objectKey]bool{}
	for _, o := range a.bundle.Objects {
		wanted[keyOf(o)] = true
	}
	var out []*unstructured.Unstructured
	for key, o := range a.applied {
		if !wanted[key] {
			out = append(out, o)
		}
	}
	return out
}

// deleteObjects deletes or releases objects, in the reverse order of a bundle.
func (a *application) deleteObjects(ctx context.Context, surplus []*unstructured.Unstructured, mayDelete bool) error {
	type place struct{ kind, namespace string }
	incomplete := map[place]bool{}
	for _, r := range a.results {
		if r.Effect == Failed {
			incomplete[place{r.Kind, r.Namespace}] = true
		}
	}
	for _, group := range slices.Backward(byOrder(surplus)) {
		err := a.forEach(ctx, group, func(ctx context.Context, o *unstructured.Unstructured) error {
			var effect Effect
			var err error
			switch {
			case !mayDelete:
				err = errors.New("stays, although the bundle lacks it: the bundle is from another store than the last one. Restore that store, or install once with --accept-new-source")
			case incomplete[place{o.GetKind(), o.GetNamespace()}]:
				err = errors.New("stays, although the bundle lacks it, until what may replace it has been applied")
			default:
				effect, err = a.deleteObject(ctx, o)
			}
			return a.add(o, effect, nil, err)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// deleteObject deletes an object that the installer has created. Another one gets rid of
// what the installer has set.
func (a *application) deleteObject(ctx context.Context, o *unstructured.Unstructured) (Effect, error) {
	isOurs := o.GetLabels()[partOfLabel] == a.record.id()
	switch {
	case isOurs && a.dryRun:
		return Deleted, nil
	case isOurs:
		return Deleted, a.deleteOwn(ctx, o)
	case a.dryRun:
		return Released, nil
	}
	empty := newObject(o.GroupVersionKind(), o.GetNamespace(), o.GetName())
	empty.SetUID(o.GetUID())
	_, _, err := a.api.apply(ctx, empty, applyOptions{})
	if apierrors.IsInvalid(err) { // it needs a field that was taken with ForceConflicts
		err = a.api.removeLabel(ctx, o, appliedByLabel)
	}
	return Released, err
}

// forgetKinds drops from the record what is neither in the bundle nor left over.
func (a *application) forgetKinds(surplus []*unstructured.Unstructured) {
	remaining := slices.Clone(a.bundle.Objects)
	for _, r := range a.results {
		for _, o := range surplus {
			if r.Effect == Failed && r.Kind == o.GetKind() && r.Namespace == o.GetNamespace() && r.Name == o.GetName() {
				remaining = append(remaining, o)
			}
		}
	}
	kinds, namespaces := map[schema.GroupKind]bool{}, map[string]bool{}
	for _, o := range remaining {
		kinds[o.GroupVersionKind().GroupKind()], namespaces[o.GetNamespace()] = true, true
	}
	for kind := range a.unreadable {
		kinds[kind] = true
	}
	a.record.kinds, a.record.namespaces = kinds, namespaces
}

// diff returns the JSON merge patch between two states of an object, or nil if they are the
// same. It leaves out what the API server sets, and the values of a Secret.
func diff(before, after *unstructured.Unstructured) ([]byte, error) {
	var texts [2][]byte
	for i, o := range []*unstructured.Unstructured{before, after} {
		o = o.DeepCopy()
		for _, field := range []string{"managedFields", "resourceVersion", "generation", "uid", "creationTimestamp"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		text, err := json.Marshal(o.Object)
		if err != nil {
			return nil, err
		}
		texts[i] = text
	}
	patch, err := jsonpatch.CreateMergePatch(texts[0], texts[1])
	if err != nil || string(patch) == "{}" {
		return nil, err
	}
	if !isSecret(before) {
		return patch, nil
	}
	var changes map[string]any
	if err := json.Unmarshal(patch, &changes); err != nil {
		return nil, err
	}
	for _, field := range []string{"data", "stringData"} {
		values, _ := changes[field].(map[string]any)
		for name, value := range values {
			if value != nil { // nil means that it is removed
				values[name] = "(changed)"
			}
		}
	}
	return json.Marshal(changes)
}

// deleteOwn deletes an object unless somebody has taken it over since it was read. Other changes don't
// count: istiod writes the status of an object when a related one is deleted.
func (a *application) deleteOwn(ctx context.Context, o *unstructured.Unstructured) error {
	const maxAttempts = 5
	for attempt := 1; ; attempt++ {
		refusal := a.api.Delete(ctx, o)
		if !apierrors.IsConflict(refusal) || attempt == maxAttempts {
			return refusal
		}
		live, err := a.api.get(ctx, o)
		if live == nil || err != nil {
			return err
		}
		if live.GetUID() != o.GetUID() || live.GetLabels()[partOfLabel] != a.record.id() {
			return refusal
		}
		o = live
	}
}
