package emco

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// Part is a resource of EMCO that is a part of an object of Meshwright.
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

// ParsePart returns the part at a path, or the collection there, without a name. It returns
// false for any other path.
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
	isOwner := kind == intent.KindCluster && part.Collection != AppIntents || kind == intent.KindGroup && part.Collection == AppIntents
	if part.Collection == "" || err != nil || !isOwner || len(names) > 1 {
		return Part{}, false
	}
	part.Owner, part.Name = owner, strings.Join(names, "")
	return part, true
}

// ClusterLabel is a label of a cluster as EMCO has it: a word without a value.
type ClusterLabel struct {
	ClusterLabel string `json:"clusterLabel"`
}

// LabelsOf returns the labels of a cluster that EMCO can have, in order.
func LabelsOf(cluster *intent.Object) []ClusterLabel {
	out := []ClusterLabel{}
	for _, name := range slices.Sorted(maps.Keys(cluster.Metadata.Labels)) {
		if cluster.Metadata.Labels[name] == "" {
			out = append(out, ClusterLabel{name})
		}
	}
	return out
}

// WithLabel returns a cluster with a label. It is an error if the label has a value.
func WithLabel(cluster *intent.Object, label string) (*intent.Object, error) {
	if value := cluster.Metadata.Labels[label]; value != "" {
		return nil, intent.Errorf(intent.Conflict, "the cluster has the label %s=%s: EMCO's labels have no value, so delete it first", label, value)
	}
	next := *cluster
	next.Metadata.Labels = maps.Clone(cluster.Metadata.Labels)
	if next.Metadata.Labels == nil {
		next.Metadata.Labels = map[string]string{}
	}
	next.Metadata.Labels[label] = ""
	return &next, nil
}

// WithoutLabel returns a cluster without a label.
func WithoutLabel(cluster *intent.Object, label string) *intent.Object {
	next := *cluster
	next.Metadata.Labels = maps.Clone(cluster.Metadata.Labels)
	delete(next.Metadata.Labels, label)
	return &next
}

// MergeGroup returns a group after a write in EMCO's form. That form says nothing of where
// the apps run, so the group keeps all that only other writes can say.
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
