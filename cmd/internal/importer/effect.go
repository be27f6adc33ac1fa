package importer

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/analysis"
)

// Workload is a pod, or a machine with a WorkloadEntry.
type Workload struct {
	Namespace string
	Labels    map[string]string
}

// selectorFields returns the path of the workload selector in objects of type t.
func selectorFields(t *resource.Type) []string {
	switch t.ID {
	case resource.Gateway:
		return []string{"spec", "selector"}
	case resource.Sidecar:
		return []string{"spec", "workloadSelector", "labels"}
	}
	return []string{"spec", "selector", "matchLabels"}
}

// findNoWorkload says why an object has no effect on any workload of the cluster, or returns "".
// Gateways and the objects of the root namespace select workloads of all namespaces.
func (c *Cluster) findNoWorkload(o *unstructured.Unstructured) string {
	t, _ := typeOf(o)
	selector, _, err := unstructured.NestedStringMap(o.Object, selectorFields(t)...)
	if err != nil || len(selector) == 0 || c.Workloads == nil {
		return ""
	}
	var elsewhere []string
	for _, w := range c.Workloads {
		isSelected := true
		for k, v := range selector {
			value, isSet := w.Labels[k]
			isSelected = isSelected && isSet && value == v
		}
		if !isSelected {
			continue
		}
		if t.ID == resource.Gateway || w.Namespace == o.GetNamespace() || o.GetNamespace() == c.RootNamespace() {
			return ""
		}
		elsewhere = append(elsewhere, w.Namespace)
	}
	if len(elsewhere) == 0 {
		return "it currently has no effect: no pod matches its selector"
	}
	slices.Sort(elsewhere)
	return fmt.Sprintf("it has no effect: the pods that it selects are in namespace %s", strings.Join(slices.Compact(elsewhere), ", "))
}

// objectID identifies an object in the findings of Istio's analyzers.
type objectID struct{ kind, namespace, name string }

// findMissingHosts returns the findings of Istio's analyzers for objects that refer to a Service that does not
// exist in the cluster. The hub can't detect this, because it has no list of the cluster's Services.
func (c *Cluster) findMissingHosts(objects []unstructured.Unstructured) map[objectID]string {
	if c.Services == nil {
		return nil
	}
	var known []resource.Config
	add := func(manifests []unstructured.Unstructured) {
		for i := range manifests {
			// The hub reports the errors in objects that don't parse.
			if o, err := resource.ParseManifest(manifests[i].Object); err == nil && o != nil {
				known = append(known, *o)
			}
		}
	}
	add(objects)
	add(c.Bundle)

	type findingKey struct {
		object  objectID
		message string
	}
	isReported := map[findingKey]bool{}
	for _, f := range analysis.Analyze(known, false) {
		id := objectID{kind: f.Kind, namespace: f.Namespace, name: f.Name}
		isReported[findingKey{id, f.Message}] = true
	}

	add(c.Services)
	out := map[objectID]string{}
	for _, f := range analysis.Analyze(known, true) {
		id := objectID{kind: f.Kind, namespace: f.Namespace, name: f.Name}
		if f.Code == missingReference && !isReported[findingKey{id, f.Message}] && out[id] == "" {
			out[id] = f.Code + ": " + f.Message
		}
	}
	return out
}

// missingReference is Istio's message code for a reference to a resource that does not exist.
const missingReference = "IST0101"
