package installer

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// bundleManagers are the values of the managed-by label on an object from a bundle. Helm overwrites the label.
var bundleManagers = []string{resource.ManagedBy, "Helm"}

// isFromBundle reports whether a live object has the label and the annotation that all objects of a bundle have.
func isFromBundle(live metav1.Object) bool {
	hasLabel := slices.Contains(bundleManagers, live.GetLabels()[resource.ManagedByLabel])
	return hasLabel && live.GetAnnotations()[resource.IntentsAnnotation] != ""
}

var generatedName = regexp.MustCompile(`^` + v1.GeneratedPrefix + `.*-[a-z2-7]{16}$`)

// isGenerated reports whether a live object exists only because of a bundle, whichever tool has applied it. An object
// with another name may have existed before, such as an app's Service or an imported policy. An object with an owner
// reference has received its metadata from a controller.
func isGenerated(kind string, live metav1.Object) bool {
	if kind == "Namespace" {
		return false
	}
	isFailedCallFilter := kind == "EnvoyFilter" && live.GetName() == resource.FailedCallFilterName
	hasGeneratedName := generatedName.MatchString(live.GetName()) || isFailedCallFilter
	return isFromBundle(live) && hasGeneratedName && len(live.GetOwnerReferences()) == 0
}

// foreignSelector selects the objects that another tool may have applied from a bundle.
func (a *application) foreignSelector() string {
	return fmt.Sprintf("%s in (%s),%s!=%s", resource.ManagedByLabel, strings.Join(bundleManagers, ","), appliedByLabel, a.record.id())
}

// isLeftover reports whether another tool has applied a live object from a bundle, and the current bundle lacks it.
func (a *application) isLeftover(t *resource.Type, live metav1.Object) bool {
	key := objectKey{GroupKind: groupKindOf(t), namespace: live.GetNamespace(), name: live.GetName()}
	appliedBy := live.GetLabels()[appliedByLabel]
	isListed := appliedBy == a.record.id() || (appliedBy != "" && a.isOfAgent(live)) // by listApplied
	if isListed || !isFromBundle(live) {
		return false
	}
	if a.wanted[key] != nil || a.bundle.Incomplete[key.GroupKind] != nil {
		return false
	}
	return a.Agent == nil || !a.Agent.IsInFullBundle(t, key.namespace, key.name)
}

func groupKindOf(t *resource.Type) schema.GroupKind {
	return schema.GroupKind{Group: t.Group, Kind: t.Kind}
}

// isPolicyType reports whether the objects of a type decide who may call a pod.
func isPolicyType(t *resource.Type) bool {
	return t.IsSecurityPolicy() || t.ID == resource.NetworkPolicy
}

// protectsPods reports whether deleting o could admit more calls.
func protectsPods(o *unstructured.Unstructured) bool {
	t, isKnown := resource.TypeByGroupKind(o.GroupVersionKind().Group, o.GetKind())
	return (isKnown && isPolicyType(t)) || isPolicyFilter(o)
}

// listLeftovers returns the generated objects that other tools have left behind, and that the installer may delete. It
// searches all kinds until a round finds nothing, and from then on only the policies, which show that another tool is active.
func (a *application) listLeftovers(ctx context.Context) (leftovers []*unstructured.Unstructured, err error) {
	isComplete := !a.isStarting
	for _, t := range resource.Types {
		if a.hasNoLeftovers && !t.IsSecurityPolicy() {
			continue
		}
		for s := range a.scopesOf(map[schema.GroupKind]bool{groupKindOf(t): true}) {
			_, err := a.api.list(ctx, s.WithVersion(t.Version), s.namespace, a.foreignSelector(),
				func(kind schema.GroupVersionKind, live metav1.Object) {
					if isOurs, _ := a.checkOwner(t.Kind, live); isOurs && isGenerated(t.Kind, live) && a.isLeftover(t, live) {
						leftovers = append(leftovers, referenceTo(kind, live))
					}
				})
			if isFatal(err) {
				return nil, err
			}
			isOutOfReach := errors.Is(err, errNoKind) || apierrors.IsForbidden(err)
			isComplete = isComplete && (err == nil || isOutOfReach)
		}
	}
	a.hasNoLeftovers = isComplete && len(leftovers) == 0

	// A project that the bundle lacks altogether may be missing from a rebuilt hub.
	isKnown := map[intent.Path]bool{"": true}
	for _, o := range a.bundle.Objects {
		isKnown[resource.ProjectOf(o.GetAnnotations())] = true
	}
	return slices.DeleteFunc(leftovers, func(o *unstructured.Unstructured) bool {
		// The bundle may be for another cluster, and pods without a policy admit everyone.
		return protectsPods(o) || !isKnown[resource.ProjectOf(o.GetAnnotations())]
	}), nil
}

var errStalePolicy = errors.New("are the cluster's name and the kube context right? " +
	"This object controls access to pods and is not in the bundle, but may belong to another tool. " +
	"If both are right, delete the object, or remove its annotation " + resource.IntentsAnnotation + " to keep it")

// reportStalePolicies adds a failure for each leftover object that protects pods.
func (a *application) reportStalePolicies(ctx context.Context) error {
	for _, t := range resource.Types {
		kind := groupKindOf(t).WithVersion(t.Version)
		mayProtectPods := isPolicyType(t) || t.ID == resource.EnvoyFilter
		if !mayProtectPods || a.unreadable[scope{GroupKind: kind.GroupKind()}] != nil {
			continue
		}
		_, err := a.api.list(ctx, kind, metav1.NamespaceAll, a.foreignSelector(), func(_ schema.GroupVersionKind, live metav1.Object) {
			if o := referenceTo(kind, live); protectsPods(o) && a.isLeftover(t, live) {
				a.addStalePolicy(a.resultOf(o, errStalePolicy))
			}
		})
		if isFatal(err) {
			return err
		} else if err != nil && !errors.Is(err, errNoKind) {
			a.results = append(a.results, a.resultOf(newObject(kind, "", "*"),
				fmt.Errorf("objects from earlier bundles may remain: %w", err)))
		}
	}
	return nil
}

// addStalePolicy adds a result, unless this round has already tried to delete the policy.
func (a *application) addStalePolicy(stale Result) {
	if i := slices.IndexFunc(a.results, func(r Result) bool { return r.String() == stale.String() }); i < 0 {
		a.results = append(a.results, stale)
	} else if a.results[i].Effect == Released {
		a.results[i] = stale
	}
}

// dropOtherManagers makes the installer the only field manager of an object that it has adopted. Otherwise, a field that
// a later bundle omits would stay, and the next update would count as a repair.
func (a *application) dropOtherManagers(ctx context.Context, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if len(otherManagers(live)) == 0 {
		return live, nil
	}
	patch := map[string]any{
		"metadata": map[string]any{"uid": live.GetUID(), "managedFields": slices.DeleteFunc(live.GetManagedFields(), isByOther)},
	}
	return a.api.patch(ctx, live, types.MergePatchType, patch, metav1.PatchOptions{})
}
