package installer

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// deleteObjects deletes or releases objects, in the reverse order of a bundle.
func (a *application) deleteObjects(ctx context.Context, extraneous []*unstructured.Unstructured) error {
	type place struct{ kind, namespace string }
	incomplete := map[place]Result{} // an object that is not applied, if possible a failed one
	for _, group := range slices.Backward(byOrder(extraneous)) {
		for _, r := range a.results {
			if p := (place{r.Kind, r.Namespace}); r.isUnapplied() && incomplete[p].Effect != Failed {
				incomplete[p] = r
			}
		}
		if a.Agent != nil && slices.ContainsFunc(group, isSecret) {
			a.Agent.AwaitIstiods(ctx)
		}
		a.drainBackends(ctx, group)
		err := a.forEach(ctx, group, func(ctx context.Context, o *unstructured.Unstructured) error {
			var effect Effect
			var err error
			obstacle, isKept := incomplete[place{o.GetKind(), o.GetNamespace()}]
			if !isKept && isPolicyFilter(o) { // the filter may protect the policies
				obstacle, isKept = incomplete[place{"AuthorizationPolicy", o.GetNamespace()}]
			}
			if isKept {
				err = obstacle.keep("any replacements have been applied")
			} else if err = a.checkDetached(ctx, o); err == nil {
				effect, err = a.deleteObject(ctx, o)
			}
			return a.add(o, Result{Effect: effect}, err)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// deleteObject deletes o if the installer owns it. Otherwise it only removes the installer's fields from o.
func (a *application) deleteObject(ctx context.Context, o *unstructured.Unstructured) (Effect, error) {
	isOurs := o.GetLabels()[partOfLabel] == o.GetLabels()[appliedByLabel]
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
	if apierrors.IsInvalid(err) { // the object requires a field that was taken over with ForceConflicts
		err = a.api.removeLabel(ctx, o, appliedByLabel)
	}
	return Released, err
}

// deleteOwn deletes o unless someone has taken it over since it was read. Other changes are ignored, because
// istiod updates an object's status when a related object is deleted.
func (a *application) deleteOwn(ctx context.Context, o *unstructured.Unstructured) error {
	const maxAttempts = 5
	for attempt := 1; ; attempt++ {
		rejection := a.api.delete(ctx, o)
		if !apierrors.IsConflict(rejection) || attempt == maxAttempts {
			return rejection
		}
		live, err := a.api.get(ctx, o)
		if live == nil || err != nil {
			return err
		}
		if live.GetUID() != o.GetUID() || live.GetLabels()[partOfLabel] != o.GetLabels()[partOfLabel] {
			return rejection
		}
		o = live
	}
}

// forgetKinds drops from the record the kinds that are neither in the bundle nor left over.
func (a *application) forgetKinds(extraneous []*unstructured.Unstructured) {
	remaining := slices.Clone(a.bundle.Objects)
	for _, r := range a.results {
		for _, o := range extraneous {
			if r.isUnapplied() && r.Kind == o.GetKind() && r.Namespace == o.GetNamespace() && r.Name == o.GetName() {
				remaining = append(remaining, o)
			}
		}
	}
	kinds, namespaces := map[schema.GroupKind]bool{}, map[string]bool{}
	for _, o := range remaining {
		kinds[o.GroupVersionKind().GroupKind()], namespaces[o.GetNamespace()] = true, true
	}
	for s := range a.unreadable {
		kinds[s.GroupKind] = true
	}
	for kind := range a.bundle.Incomplete {
		kinds[kind] = true
	}
	a.record.kinds, a.record.namespaces = kinds, namespaces
}
