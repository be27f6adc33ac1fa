package installer

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// contentOf returns the fields of an object that are neither its metadata nor its status.
func contentOf(o *unstructured.Unstructured) map[string]any {
	content := maps.Clone(o.Object)
	for _, field := range []string{"apiVersion", "kind", "metadata", "status"} {
		delete(content, field)
	}
	return content
}

// isSameJSON reports whether a and b encode to the same JSON, regardless of the Go types of their numbers.
func isSameJSON(a, b any) bool {
	first, err := json.Marshal(a)
	second, otherErr := json.Marshal(b)
	return err == nil && otherErr == nil && string(first) == string(second)
}

func isIstioKind(o *unstructured.Unstructured) bool {
	t, isKnown := resource.TypeByGroupKind(o.GroupVersionKind().Group, o.GetKind())
	return isKnown && t.IsXDS()
}

// isAppService reports whether a manifest is applied over an app's own Service, to which the
// app's tools add their fields.
func isAppService(o *unstructured.Unstructured) bool {
	spec, _ := o.Object["spec"].(map[string]any)
	isService := o.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Service"}
	return isService && (spec == nil || spec["selector"] != nil)
}

// addedIstioKeys returns the field paths of the Istio labels and annotations that are on a live Istio object
// but not in its manifest. Such keys change the object's effect: for example, istio.io/dry-run disables a
// policy.
func addedIstioKeys(manifest, live *unstructured.Unstructured) (paths [][]string) {
	if !isIstioKind(manifest) {
		return nil
	}
	for _, field := range []string{"labels", "annotations"} {
		wanted, _, _ := unstructured.NestedStringMap(manifest.Object, "metadata", field)
		present, _, _ := unstructured.NestedStringMap(live.Object, "metadata", field)
		for key := range present {
			domain, _, hasDomain := strings.Cut(key, "/")
			if _, isWanted := wanted[key]; !isWanted && hasDomain && strings.HasSuffix("."+domain, ".istio.io") {
				paths = append(paths, []string{"metadata", field, key})
			}
		}
	}
	return paths
}

// hasAddedEffect reports whether an Istio object has fields that its manifest lacks, and that change
// its effect. A default that is written out does not count.
func hasAddedEffect(manifest, live *unstructured.Unstructured) bool {
	if !isIstioKind(manifest) {
		return false
	}
	wanted, err := resource.ParseManifest(manifest.Object)
	present, otherErr := resource.ParseManifest(live.Object)
	if err != nil || otherErr != nil {
		return true
	}

	changesDryRun := wanted.Annotations[resource.DryRunAnnotation] != present.Annotations[resource.DryRunAnnotation]
	return !proto.Equal(wanted.Spec, present.Spec) || changesDryRun
}

// handleAddedFields deals with the fields that others have added to an object, which server-side
// apply leaves alone. It returns the object that the cluster has afterward.
func (a *application) handleAddedFields(
	ctx context.Context,
	manifest, live *unstructured.Unstructured,
	isOurs bool,
) (*unstructured.Unstructured, error) {
	switch {
	case isNamespace(manifest) || isAppService(manifest):
		return live, nil
	case isOurs:
	case !hasAddedEffect(manifest, live):
		return live, nil
	case !a.ForceConflicts:
		return nil, fmt.Errorf("the object has fields from %s that change its effect: remove them with that tool, or use --force-conflicts",
			joinManagers(otherManagers(live)))
	}
	after, err := a.removeAddedFields(ctx, manifest, live)
	if apierrors.IsInvalid(err) && len(otherManagers(live)) == 0 {
		return live, nil // an admission controller has set an immutable field
	}
	return after, err
}

// removeAddedFields replaces the live object's content with the manifest's. The API server then reapplies its
// defaults and keeps the addresses that it has allocated, so an object with no other additions is unchanged.
func (a *application) removeAddedFields(
	ctx context.Context,
	manifest, live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	type operation = map[string]any
	patch := []operation{{"op": "test", "path": "/metadata/uid", "value": live.GetUID()}}
	wanted := contentOf(manifest)
	for field, value := range contentOf(live) {
		if !isSameJSON(value, wanted[field]) {
			patch = append(patch, operation{"op": "add", "path": "/" + field, "value": wanted[field]})
		}
	}
	keys := addedIstioKeys(manifest, live)
	for _, path := range keys {
		patch = append(patch, operation{"op": "remove", "path": "/metadata/" + path[1] + "/" + strings.ReplaceAll(path[2], "/", "~1")})
	}
	if len(patch) == 1 {
		return live, nil
	}
	var options metav1.PatchOptions
	if a.dryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	after, err := a.api.patch(ctx, manifest, types.JSONPatchType, patch, options)
	if err == nil && a.dryRun { // in a dry run, the API server did not store the metadata from the preceding apply
		after.Object["metadata"] = live.Object["metadata"]
		for _, path := range keys {
			unstructured.RemoveNestedField(after.Object, path...)
		}
	}
	return after, err
}

// isByOther reports whether an entry of managedFields lists fields of an object's content or
// metadata that the installer has not applied.
func isByOther(entry metav1.ManagedFieldsEntry) bool {
	isOurs := entry.Manager == fieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
	return entry.Subresource == "" && !isOurs
}

// otherManagers returns the other tools that have set fields of an object.
func otherManagers(o *unstructured.Unstructured) (managers []string) {
	for _, entry := range o.GetManagedFields() {
		if isByOther(entry) {
			managers = append(managers, entry.Manager)
		}
	}
	return managers
}

// overruledManagers returns the other tools that have lost fields between two states of an object.
func overruledManagers(before, after *unstructured.Unstructured) (managers []string) {
	remaining := after.GetManagedFields()
	for _, entry := range before.GetManagedFields() {
		isIntact := slices.ContainsFunc(remaining, func(e metav1.ManagedFieldsEntry) bool {
			isSameEntry := e.Manager == entry.Manager && e.Operation == entry.Operation
			return isSameEntry && reflect.DeepEqual(e.FieldsV1, entry.FieldsV1)
		})
		if isByOther(entry) && entry.Manager != fieldManager && !isIntact {
			managers = append(managers, entry.Manager)
		}
	}
	return managers
}

// joinManagers formats managers for a message. The list may be empty, because the API server records no manager
// for the removal of a field.
func joinManagers(managers []string) string {
	if len(managers) == 0 {
		return "an unknown tool"
	}
	slices.Sort(managers)
	return strings.Join(slices.Compact(managers), " and ")
}

// repairAge is how long reports list a repair.
const repairAge = 24 * time.Hour

// recordRepairs adds the repairs of a round to the recent ones.
func (i *Installer) recordRepairs(results []Result) {
	now := time.Now()
	for _, r := range results {
		if r.Effect != Repaired {
			continue
		}
		i.Metrics.repairs.Inc()
		i.Logger.Warn("repaired an object that was changed in the cluster", "object", r.String(), "change", r.Message)
		i.repairs = slices.DeleteFunc(i.repairs, func(old intent.Repair) bool {
			return old.Kind == r.Kind && old.Namespace == r.Namespace && old.Name == r.Name
		})
		i.repairs = slices.Insert(i.repairs, 0, intent.Repair{FailedObject: r.Object(), At: now.UTC().Truncate(time.Second)})
		i.repairs = i.repairs[:min(len(i.repairs), intent.MaxRepairs)]
	}
	i.repairs = slices.DeleteFunc(i.repairs, func(r intent.Repair) bool { return now.Sub(r.At) > repairAge })
}
