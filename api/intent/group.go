package intent

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// GroupSpec describes a group as the planner reads it: a namespace, and the clusters on which each app runs.
type GroupSpec struct {
	Namespace       string                       `json:"namespace"`
	LogicalCloud    string                       `json:"logicalCloud,omitempty"`
	Placements      []Placement                  `json:"placements,omitempty" max:"1000"`
	ServiceAccounts map[string]string            `json:"serviceAccounts,omitempty" max:"1000"` // keyed by app name
	AppLabels       map[string]map[string]string `json:"appLabels,omitempty" max:"1000"`       // pod labels, keyed by app name
	DataPlane       v1.DataPlane                 `json:"dataPlane,omitempty"`                  // defaults to each cluster's data plane

	// Clients are the apps in the group that may call all of the group's services.
	Clients []GroupClient `json:"clients,omitempty" max:"16"`
	// Undeclared says whether the group closes its namespace. See docs/design/authorization.md#closed-namespaces.
	Undeclared v1.UndeclaredMode `json:"undeclared,omitempty"`
	// SidecarScope generates a Sidecar resource for the namespace, so that its proxies receive configuration
	// only for the services that clients in the namespace may call, and for the project's open and audited services.
	SidecarScope bool `json:"sidecarScope,omitempty"`
	// GatewayAPI generates Kubernetes Gateway API objects instead of Istio's Gateway and VirtualService
	// wherever they can express the same configuration.
	GatewayAPI bool `json:"gatewayApi,omitempty"`

	// AppContexts are the EMCO deployments whose pods may be running. See docs/design/emco.md.
	AppContexts []v1.AppContext `json:"appContexts,omitempty" max:"100"`
}

// ClosesNamespace reports whether o is a group that sets `undeclared: deny`. o may be nil.
func (o *Object) ClosesNamespace() bool {
	if o == nil {
		return false
	}
	group, isGroup := o.Spec.(*GroupSpec)
	return isGroup && group.Undeclared == v1.UndeclaredDeny
}

// Placement specifies the clusters on which one app runs: the listed clusters and any that match the selector.
type Placement struct {
	App       string       `json:"app"`
	DataPlane v1.DataPlane `json:"dataPlane,omitempty"` // defaults to the group's data plane

	// PlacementIntent is the placement's name in EMCO's API, in the form GENERIC-PLACEMENT-INTENT/APP-INTENT.
	PlacementIntent string `json:"placementIntent,omitempty"` // default placements/APP

	Clusters []ClusterRef `json:"clusters,omitempty" max:"10000"`
	Selector *v1.Selector `json:"selector,omitempty"`
}

// IntentName returns the placement's name in EMCO's API.
func (p *Placement) IntentName() string {
	if p.PlacementIntent != "" {
		return p.PlacementIntent
	}
	return "placements/" + p.App
}

// SplitIntentName returns the two parts of [Placement.IntentName].
func (p *Placement) SplitIntentName() (placementIntent, appIntent string) {
	placementIntent, appIntent, _ = strings.Cut(p.IntentName(), "/")
	return placementIntent, appIntent
}

// ClusterSelector returns the selector for the placement's clusters.
func (p *Placement) ClusterSelector() ClusterSelector {
	return ClusterSelector{Clusters: p.Clusters, Selector: p.Selector}
}

// IsLeftToEMCO reports whether EMCO's orchestrator has placed the group's apps, or they are not placed yet.
func (g *GroupSpec) IsLeftToEMCO() bool { return len(g.AppContexts) > 0 || len(g.Placements) == 0 }

// IsReplaced reports whether EMCO has replaced all deployments of the group, which then keeps its placements
// only for the sake of its policies.
func (g *GroupSpec) IsReplaced() bool {
	return len(g.AppContexts) > 0 && !slices.ContainsFunc(g.AppContexts, func(c v1.AppContext) bool { return !c.Replaced })
}

// Normalize implements [Spec].
func (g *GroupSpec) Normalize() {}

// Validate implements [Spec].
func (g *GroupSpec) Validate(v *field.Violations) {
	if g.Namespace != "" || g.LogicalCloud == "" { // otherwise the logical cloud's namespace is used
		v.In("namespace").Check(field.CheckDNSLabel(g.Namespace))
	}
	g.DataPlane.Validate(v)
	if g.Undeclared != "" && g.Undeclared != v1.UndeclaredAllow && g.Undeclared != v1.UndeclaredDeny {
		v.In("undeclared").Add("must be allow or deny, not %q", field.Clip(string(g.Undeclared)))
	}
	validateGroupClients(v.In("clients"), g.Clients)
	apps := map[string]int{}
	names := map[string]int{}
	for i := range g.Placements {
		p := &g.Placements[i]
		at := v.In("placements").At(i)
		at.In("app").Check(field.CheckName(p.App))
		if first, ok := apps[p.App]; ok {
			at.In("app").Add("%q already has a placement at index %d: list all of its clusters there", p.App, first)
		} else {
			apps[p.App] = i
		}
		if above, name := p.SplitIntentName(); p.PlacementIntent != "" && (field.CheckName(above) != "" || field.CheckName(name) != "") {
			at.In("placementIntent").Add("%q must have the form GENERIC-PLACEMENT-INTENT/APP-INTENT", field.Clip(p.PlacementIntent))
		}
		if first, ok := names[p.IntentName()]; ok && p.App != g.Placements[first].App {
			at.In("placementIntent").Add("%q is already the name of the placement at index %d", p.IntentName(), first)
		} else {
			names[p.IntentName()] = i
		}
		validateClusterRefs(at.In("clusters"), p.Clusters)
		p.DataPlane.Validate(at)
		p.Selector.Validate(at.In("selector"))
		if len(p.Clusters) == 0 && p.Selector == nil {
			at.Add("selects no clusters: specify clusters, a selector, or both")
		}
	}
	for i, c := range g.AppContexts {
		v.In("appContexts").At(i).In("id").Check(field.CheckName(c.ID))
	}
	for _, app := range slices.Sorted(maps.Keys(g.ServiceAccounts)) {
		at := v.In("serviceAccounts").In(app)
		at.Check(field.CheckName(app))
		at.Check(field.CheckDNSName(g.ServiceAccounts[app]))
	}
	for _, app := range slices.Sorted(maps.Keys(g.AppLabels)) {
		at := v.In("appLabels").In(app)
		at.Check(field.CheckName(app))
		at.CheckPodLabels(g.AppLabels[app])
	}
}
