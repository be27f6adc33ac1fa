package intent

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// GroupSpec is a deployment intent group: a namespace, and the clusters on
// which its apps run.
type GroupSpec struct {
	Namespace       string            `json:"namespace"`
	LogicalCloud    string            `json:"logicalCloud,omitempty"`
	Placements      []Placement       `json:"placements,omitempty" max:"1000"`
	ServiceAccounts map[string]string `json:"serviceAccounts,omitempty" max:"1000"` // by app
	DataPlane       DataPlane         `json:"dataPlane,omitempty"`                  // default: that of each cluster

	// SidecarScope generates a Sidecar for the namespace, so that its proxies
	// receive only the configuration of services that clients there may call.
	SidecarScope bool `json:"sidecarScope,omitempty"`
	// GatewayAPI generates objects of the Kubernetes Gateway API instead of
	// Istio's Gateway and VirtualService where they can express the same.
	GatewayAPI bool `json:"gatewayApi,omitempty"`
}

// Placement names the clusters on which one app runs: the listed ones and those
// that match the selector.
type Placement struct {
	App       string    `json:"app"`
	DataPlane DataPlane `json:"dataPlane,omitempty"` // default: that of the group

	// PlacementIntent is the name that the placement has in EMCO's form, as
	// GENERIC-PLACEMENT-INTENT/APP-INTENT.
	PlacementIntent string `json:"placementIntent,omitempty"` // default placements/APP

	Clusters []ClusterRef `json:"clusters,omitempty" max:"10000"`
	Selector *Selector    `json:"selector,omitempty"`
}

// IntentName returns the name that the placement has in EMCO's form.
func (p *Placement) IntentName() string {
	if p.PlacementIntent != "" {
		return p.PlacementIntent
	}
	return "placements/" + p.App
}

// SplitIntentName returns the two parts of the name that the placement has in EMCO's form.
func (p *Placement) SplitIntentName() (placementIntent, appIntent string) {
	placementIntent, appIntent, _ = strings.Cut(p.IntentName(), "/")
	return placementIntent, appIntent
}

// Choice returns the clusters of the placement.
func (p *Placement) Choice() ClusterChoice {
	return ClusterChoice{Clusters: p.Clusters, Selector: p.Selector}
}

// ClusterRef names a cluster, or all clusters of a provider that have a label. Such a
// label has no value: that is how EMCO labels clusters.
type ClusterRef struct {
	ClusterProvider string `json:"clusterProvider"`
	Cluster         string `json:"cluster,omitempty"`
	ClusterLabel    string `json:"clusterLabel,omitempty"` // instead of Cluster
}

// Path returns the path of the cluster. There is none for a label.
func (r ClusterRef) Path() Path { return ClusterPath(r.ClusterProvider, r.Cluster) }

// ClusterPath returns the path of a cluster.
func ClusterPath(provider, cluster string) Path {
	return Path("/v2/cluster-providers/" + provider + "/clusters/" + cluster)
}

// ClusterName returns the name of the cluster at p as users write it,
// provider/cluster, or "" if p is not the path of a cluster.
func (p Path) ClusterName() string {
	if p.Kind() != KindCluster {
		return ""
	}
	return p.Segment(2) + "/" + p.Segment(4)
}

// ParseClusterName returns the path of a cluster that is written
// provider/cluster, or "" if s has another form.
func ParseClusterName(s string) Path {
	provider, cluster, ok := strings.Cut(s, "/")
	if !ok || field.CheckName(provider) != "" || field.CheckName(cluster) != "" {
		return ""
	}
	return ClusterPath(provider, cluster)
}

// Selector matches the clusters whose metadata.labels have all of MatchLabels.
type Selector struct {
	MatchLabels map[string]string `json:"matchLabels"`
}

// Matches reports whether labels has all labels of the selector. An empty
// selector matches nothing.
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

// TrafficGroupSpec is a named set of traffic intents. It has no fields.
type TrafficGroupSpec struct{}

func (*TrafficGroupSpec) normalize() {}

func (*TrafficGroupSpec) validate(*field.Violations) {}

func (g *GroupSpec) normalize() {}

func (g *GroupSpec) validate(v *field.Violations) {
	if g.Namespace != "" || g.LogicalCloud == "" { // else it is that of the logical cloud
		v.In("namespace").Check(field.CheckDNSLabel(g.Namespace))
	}
	g.DataPlane.validate(v)
	apps, names := map[string]int{}, map[string]int{}
	for i := range g.Placements {
		p, at := &g.Placements[i], v.In("placements").At(i)
		at.In("app").Check(field.CheckName(p.App))
		if first, ok := apps[p.App]; ok {
			at.In("app").Add("%q is placed at index %d already: name its clusters there", p.App, first)
		} else {
			apps[p.App] = i
		}
		if above, name := p.SplitIntentName(); p.PlacementIntent != "" && (field.CheckName(above) != "" || field.CheckName(name) != "") {
			at.In("placementIntent").Add("%q must be written GENERIC-PLACEMENT-INTENT/APP-INTENT", field.Clip(p.PlacementIntent))
		}
		if first, ok := names[p.IntentName()]; ok && p.App != g.Placements[first].App {
			at.In("placementIntent").Add("%q is the name of the placement at index %d already", p.IntentName(), first)
		} else {
			names[p.IntentName()] = i
		}
		validateClusterRefs(at.In("clusters"), p.Clusters)
		p.DataPlane.validate(at)
		p.Selector.validate(at.In("selector"))
		if len(p.Clusters) == 0 && p.Selector == nil {
			at.Add("has no cluster: give clusters, a selector, or both")
		}
	}
	for _, app := range sortedKeys(g.ServiceAccounts) {
		at := v.In("serviceAccounts").In(app)
		at.Check(field.CheckName(app))
		at.Check(field.CheckDNSName(g.ServiceAccounts[app]))
	}
}

func validateClusterRefs(v *field.Violations, refs []ClusterRef) {
	seen := map[ClusterRef]int{}
	for i, r := range refs {
		v.At(i).In("clusterProvider").Check(field.CheckName(r.ClusterProvider))
		switch {
		case r.ClusterLabel == "":
			v.At(i).In("cluster").Check(field.CheckName(r.Cluster))
		case r.Cluster != "":
			v.At(i).Add("give either cluster or clusterLabel, not both")
		default:
			v.At(i).In("clusterLabel").Check(field.CheckLabelKey(r.ClusterLabel))
		}
		if first, ok := seen[r]; ok {
			v.At(i).Add("%s/%s is already at index %d", r.ClusterProvider, r.Cluster+r.ClusterLabel, first)
		} else {
			seen[r] = i
		}
	}
}

func (s *Selector) validate(v *field.Violations) {
	if s == nil {
		return
	}
	if len(s.MatchLabels) == 0 {
		v.In("matchLabels").Add("must hold at least one label: an empty selector would mean every cluster")
	}
	v.In("matchLabels").CheckLabels(s.MatchLabels)
}

// ClustersOfApp returns the clusters on which a group's app runs, in path
// order.
func (s *Set) ClustersOfApp(group Path, app string) []Path {
	return s.SelectClusters(s.Placement(group, app))
}

// IsAppOnCluster reports whether a group's app is placed on a cluster. It does
// not look at the other clusters, of which there may be thousands.
func (s *Set) IsAppOnCluster(group Path, app string, cluster *Object) bool {
	return s.Placement(group, app).Includes(cluster)
}

// Placement returns the clusters that a group chooses for an app. It is empty
// if the app has no placement.
func (s *Set) Placement(group Path, app string) ClusterChoice {
	if g := s.Get(group); g != nil {
		for _, p := range g.Spec.(*GroupSpec).Placements {
			if p.App == app {
				return p.Choice()
			}
		}
	}
	return ClusterChoice{}
}

// ClusterChoice chooses clusters by name, by label, or both.
type ClusterChoice struct {
	Clusters []ClusterRef `json:"clusters,omitempty" max:"10000"`
	Selector *Selector    `json:"selector,omitempty"`
}

// Includes reports whether the choice names a cluster or selects it by label.
func (c ClusterChoice) Includes(cluster *Object) bool {
	if len(c.Clusters) == 0 {
		return c.Selector.Matches(cluster.Metadata.Labels)
	}
	ref := ClusterRef{ClusterProvider: cluster.Path.Segment(2), Cluster: cluster.Path.Segment(4)}
	return slices.Contains(c.Clusters, ref) || c.matches(cluster.Metadata.Labels, ref.ClusterProvider)
}

// selectsByLabel reports whether the clusters of the choice depend on their labels.
func (c ClusterChoice) selectsByLabel() bool {
	return c.Selector != nil || slices.ContainsFunc(c.Clusters, func(r ClusterRef) bool { return r.ClusterLabel != "" })
}

// matches reports whether the labels of a provider's cluster are chosen. The provider ""
// stands for any.
func (c ClusterChoice) matches(labels map[string]string, provider string) bool {
	return c.Selector.Matches(labels) || slices.ContainsFunc(c.Clusters, func(r ClusterRef) bool {
		value, isLabeled := labels[r.ClusterLabel]
		return r.ClusterLabel != "" && isLabeled && value == "" && (provider == "" || provider == r.ClusterProvider)
	})
}

// SelectClusters returns the existing clusters that a choice names or selects,
// in path order.
func (s *Set) SelectClusters(choice ClusterChoice) []Path {
	var out []Path
	for _, r := range choice.Clusters {
		if r.ClusterLabel != "" {
			out = append(out, s.LabeledClusters(r.ClusterProvider, r.ClusterLabel)...)
		} else if p := r.Path(); s.Get(p) != nil {
			out = append(out, p)
		}
	}
	out = append(out, s.clustersByLabel(choice.Selector)...)
	slices.Sort(out)
	return slices.Compact(out)
}

// clustersByLabel returns the clusters that match a selector. It looks up the
// clusters with one of the labels, then filters them by the others.
func (s *Set) clustersByLabel(sel *Selector) []Path {
	if sel == nil || len(sel.MatchLabels) == 0 {
		return nil
	}
	first := sortedKeys(sel.MatchLabels)[0]
	var out []Path
	for p := range s.lookup(byLabel, first+"="+sel.MatchLabels[first]) {
		if len(sel.MatchLabels) == 1 || sel.Matches(s.Get(p).Metadata.Labels) {
			out = append(out, p)
		}
	}
	return out
}

// GroupsInNamespace returns the groups with a namespace whose apps run on a
// cluster, in path order.
func (s *Set) GroupsInNamespace(namespace string, cluster Path) []*Object {
	c := s.Get(cluster)
	if c == nil {
		return nil
	}
	var paths []Path
	for p := range s.lookup(byNamespace, namespace+string(cluster)) {
		paths = append(paths, p)
	}
	for p := range s.lookup(byNamespace, namespace) {
		if s.Get(p).choosesByLabel(c) {
			paths = append(paths, p)
		}
	}
	slices.Sort(paths)
	var out []*Object
	for _, p := range slices.Compact(paths) {
		out = append(out, s.Get(p))
	}
	return out
}

// HasSidecarScope reports whether any group with a namespace has sidecarScope.
func (s *Set) HasSidecarScope(namespace string) bool { return s.has(bySidecarScope, namespace) }

// SidecarScopeGroup returns the group for which the Sidecar of a namespace on a
// cluster is generated: the first group there with sidecarScope, or nil.
func (s *Set) SidecarScopeGroup(namespace string, cluster Path) *Object {
	if !s.HasSidecarScope(namespace) {
		return nil
	}
	for _, g := range s.GroupsInNamespace(namespace, cluster) {
		if g.Spec.(*GroupSpec).SidecarScope {
			return g
		}
	}
	return nil
}

// LogicalCloudSpec is a logical cloud, as EMCO calls the namespace that the groups of a
// project share. A group that names one needs no namespace of its own.
type LogicalCloudSpec struct {
	Namespace string `json:"namespace,omitempty"` // default: default, like EMCO's clouds of level 0
}

func (l *LogicalCloudSpec) normalize() {
	if l.Namespace == "" {
		l.Namespace = "default"
	}
}

func (l *LogicalCloudSpec) validate(v *field.Violations) {
	v.In("namespace").Check(field.CheckDNSLabel(l.Namespace))
}

// logicalCloud returns the path of the logical cloud that a group names, or "". The name
// may be any text, and the cloud need not exist.
func (o *Object) logicalCloud() Path {
	name := o.Spec.(*GroupSpec).LogicalCloud
	if field.CheckName(name) != "" {
		return ""
	}
	return o.Path.firstSegments(3) + "/logical-clouds/" + Path(name)
}

// takeNamespace gives a group that has no namespace that of its logical cloud.
func (tx *txn) takeNamespace(o *Object) (*Object, error) {
	spec, ok := o.Spec.(*GroupSpec)
	if !ok || spec.Namespace != "" {
		return o, nil
	}
	cloud := tx.next.Get(o.logicalCloud())
	if cloud == nil {
		var v field.Violations
		v.In("spec").In("logicalCloud").Add("the logical cloud %q does not exist in the project", field.Clip(spec.LogicalCloud))
		return nil, conflictError(&v, "the group has no namespace: create its logical cloud first, or give spec.namespace")
	}
	next, taken := *o, *spec
	taken.Namespace = cloud.Spec.(*LogicalCloudSpec).Namespace
	next.Spec = &taken
	return &next, nil
}

// checkLogicalCloud requires that a group has the namespace of its logical cloud.
func (tx *txn) checkLogicalCloud(group *Object, v *field.Violations) {
	cloud := tx.next.Get(group.logicalCloud())
	if cloud == nil {
		return
	}
	if namespace := cloud.Spec.(*LogicalCloudSpec).Namespace; namespace != group.Spec.(*GroupSpec).Namespace {
		v.In("spec").In("namespace").Add("the group's logical cloud, %s, has the namespace %s: give the same, or leave it out", cloud.Path, namespace)
	}
}

// checkGroupsOfCloud requires that the groups of a logical cloud have its namespace.
func (tx *txn) checkGroupsOfCloud(cloud *Object, spec *LogicalCloudSpec) error {
	var v field.Violations
	for group := range tx.next.lookup(byLogicalCloud, string(cloud.Path)) {
		if namespace := tx.next.Namespace(group); namespace != spec.Namespace {
			v.In("spec").In("namespace").Add("the group %s names this logical cloud, and has the namespace %s", group, namespace)
		}
	}
	return conflictError(&v, "a group of the logical cloud has another namespace")
}

// LabeledClusters returns the clusters of a provider that have a label without a value,
// in path order.
func (s *Set) LabeledClusters(provider, label string) []Path {
	return slices.DeleteFunc(slices.Collect(s.lookup(byLabel, label+"=")), func(p Path) bool { return p.Segment(2) != provider })
}

// hasEMCOFields reports whether an object has anything that only EMCO's form of groups and
// placements needs.
func (o *Object) hasEMCOFields() bool {
	if group, ok := o.Spec.(*GroupSpec); ok && group != nil {
		if group.Namespace == "" || slices.ContainsFunc(group.Placements, func(p Placement) bool { return p.PlacementIntent != "" }) {
			return true
		}
	}
	return slices.ContainsFunc(o.clusterChoices(), func(c ClusterChoice) bool {
		return slices.ContainsFunc(c.Clusters, func(r ClusterRef) bool { return r.ClusterLabel != "" })
	})
}
