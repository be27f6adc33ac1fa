package emco

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// AppIntent says where an app runs, as EMCO's clients write it. It is a placement of the
// app's group.
type AppIntent struct {
	Metadata intent.Metadata `json:"metadata"`
	Spec     AppIntentSpec   `json:"spec"`
	Warnings []string        `json:"warnings,omitempty"`
}

// AppIntentSpec is the spec of an [AppIntent].
type AppIntentSpec struct {
	App    string        `json:"app"`
	Intent ClusterIntent `json:"intent"`
}

// ClusterIntent chooses clusters: all those of AllOf, and one of AnyOf.
type ClusterIntent struct {
	AllOf []AllOf             `json:"allOf,omitempty"`
	AnyOf []intent.ClusterRef `json:"anyOf,omitempty"`
}

// AllOf is a cluster, all clusters with a label, or one of AnyOf.
type AllOf struct {
	intent.ClusterRef
	AnyOf []intent.ClusterRef `json:"anyOf,omitempty"`
}

// Clusters are the clusters from which an app intent chooses.
type Clusters interface {
	// LabeledClusters returns the clusters of a provider that have a label without a value,
	// in path order.
	LabeledClusters(provider, label string) []intent.Path
}

// placement returns the placement that an app intent stands for. Of AnyOf, EMCO takes the
// first cluster unless a controller of its own prefers another one, and so does Meshwright.
// A warning says which.
func (a *AppIntent) placement(clusters Clusters) (intent.Placement, []string, error) {
	out := intent.Placement{App: a.Spec.App}
	var warnings []string
	var v field.Violations
	at := v.In("spec").In("intent")
	add := func(refs ...intent.ClusterRef) {
		for _, r := range refs {
			if !slices.Contains(out.Clusters, r) {
				out.Clusters = append(out.Clusters, r)
			}
		}
	}
	choose := func(at *field.Violations, refs []intent.ClusterRef) {
		for _, r := range refs {
			if r.ClusterLabel != "" {
				labeled := clusters.LabeledClusters(r.ClusterProvider, r.ClusterLabel)
				if len(labeled) == 0 {
					continue
				}
				r = intent.ClusterRef{ClusterProvider: r.ClusterProvider, Cluster: labeled[0].Name()}
			}
			add(r)
			warnings = append(warnings, fmt.Sprintf("app %s: anyOf leaves the choice to EMCO. Meshwright takes the first cluster, %s/%s: if the app runs on another one, name that in allOf", a.Spec.App, r.ClusterProvider, r.Cluster))
			return
		}
		at.Add("no cluster has any of the labels yet: label one first, or name a cluster")
	}
	for i, r := range a.Spec.Intent.AllOf {
		if len(r.AnyOf) > 0 {
			choose(at.In("allOf").At(i).In("anyOf"), r.AnyOf)
		} else {
			add(r.ClusterRef)
		}
	}
	if len(a.Spec.Intent.AnyOf) > 0 {
		choose(at.In("anyOf"), a.Spec.Intent.AnyOf)
	}
	if len(v.All()) == 0 && len(out.Clusters) == 0 {
		at.Add("chooses no cluster: give allOf or anyOf")
	}
	if len(v.All()) > 0 {
		return out, nil, &intent.Error{Kind: intent.Invalid, Detail: "the app intent is invalid", Violations: v.All()}
	}
	return out, warnings, nil
}

// WithAppIntent returns a group with the placement that an app intent stands for, and
// any warnings. An app has one placement: it is a conflict if another app intent has it. A
// placement without a name in EMCO's form gets that of the app intent.
func WithAppIntent(group *intent.Object, part Part, a *AppIntent, clusters Clusters) (*intent.Object, []string, error) {
	placement, warnings, err := a.placement(clusters)
	if err != nil {
		return nil, nil, err
	}
	placement.PlacementIntent = part.Above + "/" + part.Name
	next, spec := *group, *group.GroupSpec()
	spec.Placements = slices.DeleteFunc(slices.Clone(spec.Placements), func(p intent.Placement) bool {
		return p.IntentName() == placement.PlacementIntent && p.App != placement.App
	})
	i := slices.IndexFunc(spec.Placements, func(p intent.Placement) bool { return p.App == placement.App })
	switch {
	case i < 0:
		spec.Placements = append(spec.Placements, placement)
	case spec.Placements[i].PlacementIntent != "" && spec.Placements[i].PlacementIntent != placement.PlacementIntent:
		return nil, nil, intent.Errorf(intent.Conflict, "the app intent %s places the app %s already: delete it first", spec.Placements[i].PlacementIntent, placement.App)
	default:
		placement.DataPlane = spec.Placements[i].DataPlane // EMCO's form has no field for it
		spec.Placements[i] = placement
	}
	next.Spec = &spec
	return &next, warnings, nil
}

// WithoutAppIntent returns a group without the placement that an app intent stands for.
func WithoutAppIntent(group *intent.Object, part Part) *intent.Object {
	next, spec := *group, *group.GroupSpec()
	spec.Placements = slices.DeleteFunc(slices.Clone(spec.Placements), func(p intent.Placement) bool { return p.IntentName() == part.Above+"/"+part.Name })
	next.Spec = &spec
	return &next
}

// AppIntentsOf returns the placements of a group in EMCO's form that belong to a generic
// placement intent. Clusters that a selector matches are named.
func AppIntentsOf(st *state.State, group *intent.Object, placementIntent string) []AppIntent {
	out := []AppIntent{}
	for _, p := range group.GroupSpec().Placements {
		above, name := p.SplitIntentName()
		if above != placementIntent {
			continue
		}
		a := AppIntent{Metadata: intent.Metadata{Name: name}, Spec: AppIntentSpec{App: p.App}}
		for _, r := range p.Clusters {
			a.Spec.Intent.AllOf = append(a.Spec.Intent.AllOf, AllOf{ClusterRef: r})
		}
		for _, c := range st.SelectClusters(intent.ClusterSelector{Selector: p.Selector}) {
			a.Spec.Intent.AllOf = append(a.Spec.Intent.AllOf, AllOf{ClusterRef: intent.ClusterRef{ClusterProvider: c.Segment(2), Cluster: c.Name()}})
		}
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b AppIntent) int { return strings.Compare(a.Metadata.Name, b.Metadata.Name) })
	return out
}
