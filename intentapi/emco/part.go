package emco

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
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
	var part Part
	var names []string
	switch {
	case len(s) >= 6 && (s[5] == Labels || s[5] == KeyValues):
		part = Part{Collection: s[5]}
		names = s[6:]
		s = s[:5]
	case len(s) >= 11 && s[8] == "generic-placement-intents" && s[10] == AppIntents:
		part = Part{Collection: AppIntents, Above: s[9]}
		names = s[11:]
		s = s[:8]
	default:
		return Part{}, false
	}
	owner, err := ParseURL(strings.Join(s, "/"))
	ownerKind := intent.KindCluster
	if part.Collection == AppIntents {
		ownerKind = intent.KindGroup
	}
	hasOwner := err == nil && owner.Kind() == ownerKind
	if !hasOwner || len(names) > 1 {
		return Part{}, false
	}
	part.Owner = owner
	part.Name = strings.Join(names, "")
	return part, true
}

// IsIn reports whether owner, which may be nil, contains the part.
func (p Part) IsIn(owner *intent.Object) bool {
	switch {
	case owner == nil:
		return false
	case p.Collection == AppIntents:
		return slices.ContainsFunc(owner.GroupSpec().Placements, func(placement intent.Placement) bool {
			return placement.IntentName() == p.Above+"/"+p.Name
		})
	}
	return p.Collection == Labels && slices.Contains(labelsOf(owner), ClusterLabel{p.Name})
}

// removeFrom returns a copy of owner without the part.
func (p Part) removeFrom(owner *intent.Object) *intent.Object {
	if p.Collection == AppIntents {
		return withoutAppIntent(owner, p)
	}
	return withoutLabel(owner, p.Name)
}

// Find returns the part of owner in EMCO's format, or all parts if p names a collection. It returns nil if the part
// does not exist. warnings are added to an app intent.
func (p Part) Find(st *state.State, owner *intent.Object, warnings []string) any {
	switch {
	case p.Name != "" && !p.IsIn(owner):
		return nil
	case p.Collection == Labels && p.Name == "":
		return labelsOf(owner)
	case p.Collection == Labels:
		return ClusterLabel{p.Name}
	}
	apps := AppIntentsOf(st, owner, p.Above)
	if i := slices.IndexFunc(apps, func(a AppIntent) bool { return a.Metadata.Name == p.Name }); i >= 0 {
		apps[i].Warnings = warnings
		return apps[i]
	}
	return apps
}

// NotFound returns the error for a part that does not exist.
func (p Part) NotFound() error {
	return intent.Errorf(intent.NotFound, "%s does not exist in the %s of %s", p.Name, p.Collection, document.Name(p.Owner))
}

// ClusterLabel is a cluster label in EMCO's format, which is a name without a value.
type ClusterLabel struct {
	ClusterLabel string `json:"clusterLabel"`
}

// labelsOf returns the cluster's labels that have no value, which are the only labels that EMCO can represent,
// in sorted order.
func labelsOf(cluster *intent.Object) []ClusterLabel {
	out := []ClusterLabel{}
	for _, name := range slices.Sorted(maps.Keys(cluster.Metadata.Labels)) {
		if cluster.Metadata.Labels[name] == "" {
			out = append(out, ClusterLabel{name})
		}
	}
	return out
}

// withLabel returns a copy of cluster with label added. It is an error if the cluster already has that label
// with a value.
func withLabel(cluster *intent.Object, label string) (*intent.Object, error) {
	if value := cluster.Metadata.Labels[label]; value != "" {
		return nil, intent.Errorf(intent.Conflict,
			"the cluster already has the label %s=%s, but EMCO's labels have no value; delete the label first",
			label, value)
	}
	next := *cluster
	next.Metadata.Labels = withEntry(cluster.Metadata.Labels, label, "")
	return &next, nil
}

// withoutLabel returns a copy of cluster without label.
func withoutLabel(cluster *intent.Object, label string) *intent.Object {
	next := *cluster
	next.Metadata.Labels = maps.Clone(cluster.Metadata.Labels)
	delete(next.Metadata.Labels, label)
	return &next
}

// mergeGroup returns the result of writing a group in EMCO's format over old. That format does not say where
// the apps run, so the fields that it can't express keep their old values.
func mergeGroup(old, written *intent.Object) *intent.Object {
	if old == nil {
		return written
	}
	next := *written
	spec := *old.GroupSpec()
	from := written.GroupSpec()
	if from.LogicalCloud != spec.LogicalCloud || from.Namespace != "" {
		spec.LogicalCloud = from.LogicalCloud
		spec.Namespace = from.Namespace
	}
	if next.Metadata.Labels == nil {
		next.Metadata.Labels = old.Metadata.Labels
	}
	next.Spec = &spec
	return &next
}
