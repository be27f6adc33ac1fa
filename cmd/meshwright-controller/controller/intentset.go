// Package controller applies IntentSets, which are Kubernetes objects that carry a directory of documents, to the hub,
// and reports their status in Kubernetes. See docs/design/apply-sets.md.
package controller

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/api/response"
)

// groupVersion is the API group of [IntentSet].
var groupVersion = schema.GroupVersion{Group: "meshwright.io", Version: "v1"}

// An IntentSet is a directory of documents that is applied in one transaction. Its CustomResourceDefinition is in
// deploy/helm/meshwright-controller, and describes each field for users.
type IntentSet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   Spec   `json:"spec"`
	Status Status `json:"status,omitzero"`
}

// Spec is the spec of an [IntentSet].
type Spec struct {
	ServiceAccountName string                `json:"serviceAccountName"` // in the IntentSet's namespace
	Files              map[string]string     `json:"files,omitempty"`    // by name
	Confirm            []string              `json:"confirm,omitempty"`  // entries of the form NAMES@CHANGE, which the hub checks
	Rollout            *runtime.RawExtension `json:"rollout,omitempty"`  // a rollout strategy, which the hub validates
	Message            string                `json:"message,omitempty"`  // for the history
}

// Status is the status of an [IntentSet].
type Status struct {
	ObservedGeneration int64              `json:"observedGeneration"`
	Conditions         []metav1.Condition `json:"conditions,omitempty"`

	Synced string         `json:"synced,omitempty"` // the clusters that are in sync, as in "288/301"
	Health response.State `json:"health,omitempty"`

	WaitingSince metav1.Time `json:"waitingSince,omitzero"` // when this generation began to wait for a rollout

	AppliedKey string `json:"appliedKey,omitempty"` // of the last successful apply; see [IntentSet.idempotencyKey]
}

// IntentSetList is a list of IntentSets.
type IntentSetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []IntentSet `json:"items"`
}

func newScheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(groupVersion, &IntentSet{}, &IntentSetList{})
	metav1.AddToGroupVersion(scheme, groupVersion)
	return scheme
}

// DeepCopy returns a copy that shares no memory with s.
func (s *IntentSet) DeepCopy() *IntentSet {
	out := *s
	s.DeepCopyInto(&out.ObjectMeta)
	out.Spec.Files = maps.Clone(s.Spec.Files)
	out.Spec.Confirm = slices.Clone(s.Spec.Confirm)
	out.Spec.Rollout = s.Spec.Rollout.DeepCopy()
	out.Status.Conditions = slices.Clone(s.Status.Conditions)
	return &out
}

// DeepCopyObject implements [runtime.Object].
func (s *IntentSet) DeepCopyObject() runtime.Object { return s.DeepCopy() }

// DeepCopyObject implements [runtime.Object].
func (l *IntentSetList) DeepCopyObject() runtime.Object {
	out := &IntentSetList{TypeMeta: l.TypeMeta, ListMeta: *l.DeepCopy()}
	for i := range l.Items {
		out.Items = append(out.Items, *l.Items[i].DeepCopy())
	}
	return out
}
