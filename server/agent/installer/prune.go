package installer

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// prune deletes or releases the extraneous objects, and reports the policies that remain. Such a policy must not delay
// the deletion of another policy, which may be a revocation, but it may still depend on a filter.
func (a *application) prune(ctx context.Context, extraneous []*unstructured.Unstructured) error {
	if err := a.deleteObjects(ctx, slices.DeleteFunc(slices.Clone(extraneous), isPolicyFilter)); err != nil {
		return err
	}
	if err := a.reportStalePolicies(ctx); err != nil {
		return err
	}
	filters := slices.DeleteFunc(slices.Clone(extraneous), func(o *unstructured.Unstructured) bool { return !isPolicyFilter(o) })
	return a.deleteObjects(ctx, filters)
}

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
			if policy, isKept := incomplete[place{"AuthorizationPolicy", o.GetNamespace()}]; isKept && isPolicyFilter(o) {
				err = policy.keep("the namespace's policies match the bundle")
			} else if obstacle, isKept := incomplete[place{o.GetKind(), o.GetNamespace()}]; isKept {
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

// deleteObject deletes o if the installer owns it. Otherwise it releases o.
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
	return Released, a.release(ctx, o)
}

// release removes the installer's fields from o, unless that would change the object's content or effect. For example,
// an AuthorizationPolicy without a spec denies all calls in its namespace.
func (a *application) release(ctx context.Context, o *unstructured.Unstructured) error {
	before, err := a.api.get(ctx, o)
	if before == nil || err != nil {
		return err
	}
	empty := newObject(o.GroupVersionKind(), o.GetNamespace(), o.GetName())
	empty.SetUID(o.GetUID())
	after, _, err := a.api.apply(ctx, empty, applyOptions{dryRun: true})
	switch {
	case apierrors.IsInvalid(err), isDenial(err): // the object requires one of the installer's fields
		return a.removeOwnership(ctx, o)
	case err != nil:
		return err
	case !isSameJSON(contentOf(before), contentOf(after)), len(addedIstioKeys(after, before)) > 0:
		return a.removeOwnership(ctx, o)
	}
	_, _, err = a.api.apply(ctx, empty, applyOptions{})
	return err
}

// removeOwnership removes only the labels and annotations by which installers recognize o.
func (a *application) removeOwnership(ctx context.Context, o *unstructured.Unstructured) error {
	labels := map[string]any{appliedByLabel: nil, partOfLabel: nil}
	annotations := map[string]any{objectAnnotation: nil, agentAnnotation: nil}

	// A generated object is released only at a user's request. Any other policy may still grant what a deleted intent
	// has added to it, so it keeps the metadata by which reportStalePolicies finds it.
	if isStale := protectsPods(o) && !isGenerated(o.GetKind(), o); !isStale {
		annotations[resource.IntentsAnnotation] = nil
		if o.GetLabels()[resource.ManagedByLabel] == resource.ManagedBy {
			labels[resource.ManagedByLabel] = nil
		}
	}
	patch := map[string]any{"metadata": map[string]any{"uid": o.GetUID(), "labels": labels, "annotations": annotations}}
	_, err := a.api.patch(ctx, o, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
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
		if !r.isUnapplied() {
			continue
		}
		for _, o := range extraneous {
			if r.Kind == o.GetKind() && r.Namespace == o.GetNamespace() && r.Name == o.GetName() {
				remaining = append(remaining, o)
			}
		}
	}

	kinds := map[schema.GroupKind]bool{}
	namespaces := map[string]bool{}
	for _, o := range remaining {
		kinds[o.GroupVersionKind().GroupKind()] = true
		namespaces[o.GetNamespace()] = true
	}
	for s := range a.unreadable {
		kinds[s.GroupKind] = true
	}
	for kind := range a.bundle.Incomplete {
		kinds[kind] = true
	}
	a.record.kinds = kinds
	a.record.namespaces = namespaces
}
