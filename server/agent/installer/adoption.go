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

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// bundleManagers are the values of the managed-by label on an object from a bundle. Helm overwrites the label.
var bundleManagers = []string{resource.ManagedBy, "Helm"}

// isFromBundle reports whether a live object has the label and the annotation that all objects of a bundle have.
func isFromBundle(live metav1.Object) bool {
	return slices.Contains(bundleManagers, live.GetLabels()[resource.ManagedByLabel]) && live.GetAnnotations()[resource.IntentsAnnotation] != ""
}

var hashSuffix = regexp.MustCompile(`-[a-z2-7]{16}$`)

// isGenerated reports whether a live object exists only because of a bundle, whichever tool has applied it. An object
// with another name may have existed before, such as an app's Service or an imported policy. An object with an owner
// reference has received its metadata from a controller.
func isGenerated(kind string, live metav1.Object) bool {
	name := live.GetName()
	mayBeUserName := kind == "Namespace" || kind == "Service" && !hashSuffix.MatchString(name) // the prefix is not reserved for these
	return isFromBundle(live) && strings.HasPrefix(name, v1.GeneratedPrefix) && !mayBeUserName && len(live.GetOwnerReferences()) == 0
}

// foreignSelector selects the objects that another tool may have applied from a bundle.
func (a *application) foreignSelector() string {
	return fmt.Sprintf("%s in (%s),%s!=%s", resource.ManagedByLabel, strings.Join(bundleManagers, ","), appliedByLabel, a.record.id())
}

// isLeftover reports whether another tool has applied a live object from a bundle, and the current bundle lacks it.
func (a *application) isLeftover(t *resource.Type, live metav1.Object) bool {
	key := objectKey{groupKindOf(t), live.GetNamespace(), live.GetName()}
	isListed := live.GetLabels()[appliedByLabel] == a.record.id() || a.isOfAgent(live) // by listApplied
	if isListed || !isFromBundle(live) || a.wanted[key] != nil || a.bundle.Incomplete[key.GroupKind] != nil {
		return false
	}
	return a.Agent == nil || !a.Agent.IsInFullBundle(t, key.namespace, key.name)
}

func groupKindOf(t *resource.Type) schema.GroupKind {
	return schema.GroupKind{Group: t.Group, Kind: t.Kind}
}

// listLeftovers returns the generated objects that other tools have left behind. It searches all kinds until a round
// finds nothing, and from then on only the policies.
func (a *application) listLeftovers(ctx context.Context) (leftovers []*unstructured.Unstructured, err error) {
	hasIntent := func(o *unstructured.Unstructured) bool { return resource.ProjectOf(o.GetAnnotations()) != "" }
	if !slices.ContainsFunc(a.bundle.Objects, hasIntent) {
		return nil, nil // the hub may have lost its intents, and pods without a policy admit everyone
	}

	isComplete := !a.isStarting
	for _, t := range resource.Types {
		if a.hasNoLeftovers && t.ID != resource.AuthorizationPolicy {
			continue
		}
		for s := range a.scopesOf(map[schema.GroupKind]bool{groupKindOf(t): true}) {
			_, err := a.api.list(ctx, s.WithVersion(t.Version), s.namespace, a.foreignSelector(), func(kind schema.GroupVersionKind, live metav1.Object) {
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
	return leftovers, nil
}

var errStalePolicy = errors.New("the policy is no longer in the bundle, but still admits callers, and may belong to another tool: " +
	"delete it, or remove its annotation " + resource.IntentsAnnotation + " to keep it")

// reportStalePolicies adds a failure for each leftover ALLOW policy that the installer may not delete.
func (a *application) reportStalePolicies(ctx context.Context) error {
	t := resource.Types[resource.AuthorizationPolicy]
	kind := groupKindOf(t).WithVersion(t.Version)
	policies, err := a.api.listSelected(ctx, kind, metav1.NamespaceAll, a.foreignSelector())
	if err != nil && a.unreadable[scope{GroupKind: kind.GroupKind()}] == nil {
		return a.add(newObject(kind, "", "*"), Result{}, fmt.Errorf("objects from earlier bundles may remain: %w", err))
	}
	for _, o := range policies {
		if !a.isLeftover(t, &o) || !admitsCallers(&o) {
			continue
		}
		stale := a.resultOf(&o, errStalePolicy)
		if i := slices.IndexFunc(a.results, func(r Result) bool { return r.String() == stale.String() }); i < 0 {
			a.results = append(a.results, stale)
		} else if a.results[i].Effect == Released {
			a.results[i] = stale
		}
	}
	return nil
}

// admitsCallers reports whether an AuthorizationPolicy is an enforced ALLOW policy with rules.
func admitsCallers(policy *unstructured.Unstructured) bool {
	action, _, _ := unstructured.NestedString(policy.Object, "spec", "action")
	rules, _, _ := unstructured.NestedSlice(policy.Object, "spec", "rules")
	return (action == "" || action == "ALLOW") && len(rules) > 0 && policy.GetAnnotations()[resource.DryRunAnnotation] != "true"
}

// dropOtherManagers makes the installer the only field manager of an object that it has adopted. Otherwise, a field that
// a later bundle omits would stay, and the next update would count as a repair.
func (a *application) dropOtherManagers(ctx context.Context, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if len(otherManagers(live)) == 0 {
		return live, nil
	}
	patch := map[string]any{"metadata": map[string]any{"uid": live.GetUID(), "managedFields": slices.DeleteFunc(live.GetManagedFields(), isByOther)}}
	return a.api.patch(ctx, live, types.MergePatchType, patch, metav1.PatchOptions{})
}
