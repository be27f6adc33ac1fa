package v1

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// ClusterSelector selects clusters by name, by labels, or both.
type ClusterSelector struct {
	// The clusters, each as NAME or PROVIDER/NAME. Each listed cluster must exist.
	Clusters []string `json:"clusters,omitempty"`
	// Selects every cluster that has all of these labels, including clusters that are added later.
	Selector map[string]string `json:"selector,omitempty" jsonschema_extras:"minProperties=1"`
}

// Selector matches the clusters whose metadata.labels include all of MatchLabels.
type Selector struct {
	// The labels that a cluster must have to be selected, such as `region: eu`. All labels must match, and at least one
	// is required.
	MatchLabels map[string]string `json:"matchLabels"`
}

// Matches reports whether labels includes all of the selector's labels. A nil or empty selector matches
// nothing.
func (s *Selector) Matches(labels map[string]string) bool {
	if s == nil || len(s.MatchLabels) == 0 {
		return false
	}
	for k, want := range s.MatchLabels {
		if got, ok := labels[k]; !ok || got != want {
			return false
		}
	}
	return true
}

// Validate adds the violations that can be detected without other documents to v.
func (s *Selector) Validate(v *field.Violations) {
	if s != nil {
		validateMatchLabels(v.In("matchLabels"), s.MatchLabels)
	}
}

func validateMatchLabels(v *field.Violations, labels map[string]string) {
	if len(labels) == 0 {
		v.Add("must contain at least one label: an empty selector would match every cluster")
	}
	v.CheckLabels(labels)
}
