package emco

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
)

// AppIntent is EMCO's resource that specifies where an app runs. It is stored as a placement in the app's
// group.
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

// ClusterIntent selects every cluster in AllOf, and one cluster from AnyOf.
type ClusterIntent struct {
	AllOf []AllOf             `json:"allOf,omitempty"`
	AnyOf []intent.ClusterRef `json:"anyOf,omitempty"`
}

// AllOf selects a named cluster, all clusters with a label, or one cluster from AnyOf.
type AllOf struct {
	intent.ClusterRef
	AnyOf []intent.ClusterRef `json:"anyOf,omitempty"`
}

// Clusters provides the clusters that an app intent selects from.
type Clusters interface {
	// LabeledClusters returns the clusters of a provider that have a label without a value,
	// in path order.
	LabeledClusters(provider, label string) []intent.Path
}

// placement converts the app intent to a placement. From AnyOf, it selects the first cluster, as EMCO does
// unless one of its controllers prefers another cluster. A warning names the selected cluster.
func (a *AppIntent) placement(group intent.Path, clusters Clusters) (intent.Placement, []warning.Warning, error) {
	out := intent.Placement{App: a.Spec.App}
	var warnings []warning.Warning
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
			message := fmt.Sprintf("anyOf lets EMCO choose a cluster, and Meshwright assumes the first one, %s; if the app runs on another cluster, list that cluster in allOf",
				intent.FormatClusters(r.ClusterProvider+"/"+r.Cluster))
			warnings = append(warnings, warning.New(warning.AnyOfClusterAssumed, group, message).WithSubject("app "+a.Spec.App))
			return
		}
		at.Add("no cluster has any of these labels yet; label a cluster first, or specify a cluster by name")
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
		at.Add("selects no cluster; specify allOf or anyOf")
	}
	if len(v.All()) > 0 {
		return out, nil, &intent.Error{Kind: intent.Invalid, Detail: "the app intent is invalid", Violations: v.All()}
	}
	return out, warnings, nil
}

// withAppIntent returns a copy of group with the placement for app intent a, and any warnings. An app has only
// one placement, so it is a conflict if another app intent already places the app. An existing placement
// without an EMCO name takes the app intent's name.
func withAppIntent(group *intent.Object, part Part, a *AppIntent, clusters Clusters) (*intent.Object, []warning.Warning, error) {
	placement, warnings, err := a.placement(group.Path, clusters)
	if err != nil {
		return nil, nil, err
	}
	placement.PlacementIntent = part.Above + "/" + part.Name
	next := *group
	spec := *group.GroupSpec()
	spec.Placements = slices.DeleteFunc(slices.Clone(spec.Placements), func(p intent.Placement) bool {
		return p.IntentName() == placement.PlacementIntent && p.App != placement.App
	})
	i := slices.IndexFunc(spec.Placements, func(p intent.Placement) bool { return p.App == placement.App })
	switch {
	case i < 0:
		spec.Placements = append(spec.Placements, placement)
	case spec.Placements[i].PlacementIntent != "" && spec.Placements[i].PlacementIntent != placement.PlacementIntent:
		return nil, nil, intent.Errorf(intent.Conflict, "app intent %s already places app %s; delete that app intent first",
			spec.Placements[i].PlacementIntent, placement.App)
	default:
		placement.DataPlane = spec.Placements[i].DataPlane // EMCO's format has no such field
		spec.Placements[i] = placement
	}
	next.Spec = &spec
	return &next, warnings, nil
}

// withoutAppIntent returns a copy of group without the placement for the app intent that part names.
func withoutAppIntent(group *intent.Object, part Part) *intent.Object {
	next := *group
	spec := *group.GroupSpec()
	spec.Placements = slices.DeleteFunc(slices.Clone(spec.Placements), func(p intent.Placement) bool {
		return p.IntentName() == part.Above+"/"+part.Name
	})
	next.Spec = &spec
	return &next
}

// AppIntentsOf returns the group's placements that belong to placementIntent, as EMCO app intents. Selectors
// are expanded to the names of the matching clusters.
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
			a.Spec.Intent.AllOf = append(a.Spec.Intent.AllOf, AllOf{
				ClusterRef: intent.ClusterRef{ClusterProvider: c.Segment(2), Cluster: c.Name()},
			})
		}
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b AppIntent) int { return strings.Compare(a.Metadata.Name, b.Metadata.Name) })
	return out
}
