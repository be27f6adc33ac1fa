package emco

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// Part is an EMCO resource that is stored as part of a Meshwright object.
type Part struct {
	Collection string      // Labels, AppIntents or KeyValues
	Owner      intent.Path // the cluster or group that it is a part of
	Above      string      // the generic placement intent of an app intent
	Name       string      // "" for the collection
}

// The collections of parts.
const (
	Labels     = "labels"
	KeyValues  = "kv-pairs"
	AppIntents = "app-intents"
)

// ParsePart returns the part at path. For a collection's path, the part has no name. It returns false for any
// other path.
func ParsePart(path string) (Part, bool) {
	s := strings.Split(strings.Trim(path, "/"), "/")
	part, names := Part{}, []string(nil)
	switch {
	case len(s) >= 6 && (s[5] == Labels || s[5] == KeyValues):
		part, names = Part{Collection: s[5]}, s[6:]
		s = s[:5]
	case len(s) >= 11 && s[8] == "generic-placement-intents" && s[10] == AppIntents:
		part, names = Part{Collection: AppIntents, Above: s[9]}, s[11:]
		s = s[:8]
	}
	owner, kind, err := intent.ParsePath(strings.Join(s, "/"))
	ownerKind := intent.KindCluster
	if part.Collection == AppIntents {
		ownerKind = intent.KindGroup
	}
	hasOwner := err == nil && kind == ownerKind
	if part.Collection == "" || !hasOwner || len(names) > 1 {
		return Part{}, false
	}
	part.Owner, part.Name = owner, strings.Join(names, "")
	return part, true
}

// ClusterLabel is a cluster label in EMCO's format, which is a name without a value.
type ClusterLabel struct {
	ClusterLabel string `json:"clusterLabel"`
}

// LabelsOf returns the cluster's labels that have no value, which are the only labels that EMCO can represent,
// in sorted order.
func LabelsOf(cluster *intent.Object) []ClusterLabel {
	out := []ClusterLabel{}
	for _, name := range slices.Sorted(maps.Keys(cluster.Metadata.Labels)) {
		if cluster.Metadata.Labels[name] == "" {
			out = append(out, ClusterLabel{name})
		}
	}
	return out
}

// WithLabel returns a copy of cluster with label added. It is an error if the cluster already has that label
// with a value.
func WithLabel(cluster *intent.Object, label string) (*intent.Object, error) {
	if value := cluster.Metadata.Labels[label]; value != "" {
		return nil, intent.Errorf(intent.Conflict, "the cluster already has the label %s=%s, but EMCO's labels have no value; delete the label first", label, value)
	}
	next := *cluster
	next.Metadata.Labels = maps.Clone(cluster.Metadata.Labels)
	if next.Metadata.Labels == nil {
		next.Metadata.Labels = map[string]string{}
	}
	next.Metadata.Labels[label] = ""
	return &next, nil
}

// WithoutLabel returns a copy of cluster without label.
func WithoutLabel(cluster *intent.Object, label string) *intent.Object {
	next := *cluster
	next.Metadata.Labels = maps.Clone(cluster.Metadata.Labels)
	delete(next.Metadata.Labels, label)
	return &next
}

// MergeGroup returns the result of writing a group in EMCO's format over old. That format does not say where
// the apps run, so the fields that it can't express keep their old values.
func MergeGroup(old, written *intent.Object) *intent.Object {
	next, spec, from := *written, *old.GroupSpec(), written.GroupSpec()
	if from.LogicalCloud != spec.LogicalCloud || from.Namespace != "" {
		spec.LogicalCloud, spec.Namespace = from.LogicalCloud, from.Namespace
	}
	if next.Metadata.Labels == nil {
		next.Metadata.Labels = old.Metadata.Labels
	}
	next.Spec = &spec
	return &next
}
