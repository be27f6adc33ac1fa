package intentcmd

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// A team's files may refer to clusters and groups that exist only on the hub. Offline validation substitutes
// placeholder objects (stand-ins) for them, so that the team's intents still generate objects for Istio to
// validate. A stand-in is as permissive as possible: a cluster has every kind of gateway, and a group places
// each app on its own cluster. An invalid object is also replaced with a stand-in, so that each mistake is
// reported only once.
//
// If the files describe any object of a kind, no stand-ins are created for that kind. Otherwise a misspelled
// name would pass validation.

// unknown is the prefix of every name that is generated for a stand-in.
const unknown = "unknown-"

// assumptions holds the stand-ins needed to apply documents that refer to objects outside the files.
type assumptions struct {
	applicable []parse.Item // excludes the documents that belong to a missing service
	standIns   []parse.Item

	present, refused map[intent.Path]bool
	isComplete       map[intent.Kind]bool // kinds for which the files must describe every referenced object
	assumed          map[intent.Path]bool
	apps             map[intent.Path][]string // app names by assumed group
	namespaces       map[intent.Path]string   // the namespaces that the documents imply for logical clouds and groups
	selectors        map[string]bool          // selectors that already have a stand-in cluster
	clusters         map[intent.Path]bool     // the stand-in clusters
	lacksFleet       bool                     // selectors may match clusters that are not in the store
}

// assume returns the assumptions for docs. refused holds the invalid documents. isUnread means that other
// documents could not be parsed, and so might describe any object.
func assume(docs, refused []parse.Item, isUnread bool) *assumptions {
	a := &assumptions{
		present:    map[intent.Path]bool{},
		refused:    map[intent.Path]bool{},
		isComplete: map[intent.Kind]bool{},
		assumed:    map[intent.Path]bool{},
		apps:       map[intent.Path][]string{},
		namespaces: map[intent.Path]string{},
		selectors:  map[string]bool{},
		clusters:   map[intent.Path]bool{},
	}
	for _, d := range docs {
		if !d.IsPart {
			a.present[d.Path] = true
			a.isComplete[d.Path.Kind()] = !isUnread
		}
	}
	hasInvalidCluster := false
	for _, d := range refused {
		if !d.IsPart {
			a.refused[d.Path] = true
			a.isComplete[d.Path.Kind()] = !isUnread
			hasInvalidCluster = hasInvalidCluster || d.Path.Kind() == intent.KindCluster
		}
	}
	a.lacksFleet = hasInvalidCluster || !a.isComplete[intent.KindCluster]

	for _, d := range docs {
		if a.needOwners(d) {
			a.applicable = append(a.applicable, d)
			a.needReferences(d)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(a.assumed)) {
		a.addStandIn(p)
	}
	return a
}

// need records a reference to p, and reports whether the object is assumed to exist. The store rejects a
// reference to an object that is neither assumed nor present.
func (a *assumptions) need(p intent.Path) bool {
	mayExist := a.refused[p] || !a.isComplete[p.Kind()]
	if p != "" && !a.present[p] && mayExist {
		a.assumed[p] = true
	}
	return a.assumed[p]
}

// needOwners records references to d's ancestors, and reports whether d can be applied. A service can't have a
// stand-in, because its ports and issuers determine whether its child objects are valid.
func (a *assumptions) needOwners(d parse.Item) bool {
	p := d.Path.Parent()
	isApplicable := true
	if d.IsPart {
		p = d.Path
	}
	for ; p != ""; p = p.Parent() {
		if a.need(p) && !hasStandIn(p.Kind()) {
			isApplicable = false
		}
	}
	return isApplicable
}

func hasStandIn(kind intent.Kind) bool {
	return slices.Contains([]intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup}, kind)
}

// missingAbove returns the topmost ancestor of p that is neither present nor assumed, or "".
func (a *assumptions) missingAbove(p intent.Path) (missing intent.Path) {
	for p = p.Parent(); p != ""; p = p.Parent() {
		if !a.present[p] && !a.assumed[p] {
			missing = p
		}
	}
	return missing
}

// needReferences records the clusters, groups, logical clouds and apps that d refers to.
func (a *assumptions) needReferences(d parse.Item) {
	if d.EMCO != nil && d.EMCO.AppIntent != nil {
		a.needAppIntent(d.EMCO.AppIntent.Spec.Intent)
	}
	if d.Object == nil {
		return
	}

	switch spec := d.Object.Spec.(type) {
	case *intent.GroupSpec:
		for _, p := range spec.Placements {
			a.needClusters(p.Clusters...)
			a.needSelector(p.Selector)
		}
		a.needLogicalCloud(d.Path.Project(), spec)
	case *intent.IstioResourceSpec:
		a.needClusters(spec.Clusters.Clusters...)
		a.needSelector(spec.Clusters.Selector)
	case *v1.GeneratorResultSpec:
		a.need(d.Path.ResultCluster())
	case *v1.RouteSpec:
		for _, entry := range spec.Split {
			a.need(intent.ParseClusterName(entry.Cluster))
		}
	case *v1.ServiceSpec:
		a.needApp(d.Path.Group(), spec.App)
		// A service may use its Kubernetes name as its global name, but only in that name's namespace.
		if words := strings.Split(spec.GlobalName, "."); len(words) > 2 && words[2] == "svc" {
			a.namespaces[d.Path.Group()] = words[1]
		}
	case *v1.ExternalServiceSpec:
		a.needApp(d.Path.Group(), spec.App)
	case *intent.ClientSpec:
		a.needClient(d.Path, spec)
	}
}

func (a *assumptions) needClient(client intent.Path, spec *intent.ClientSpec) {
	group := client.Group()
	if spec.Group != nil {
		group = spec.Group.Path()
	}
	a.need(group)
	if group.Project() != client.Project() && !a.present[group] { // the hub does not require this group to exist either
		a.assumed[group] = true
	}
	a.needApp(group, spec.App)
	if spec.AdmittedBy != nil {
		a.needClusters(spec.AdmittedBy.Clusters...)
	}
}

// needApp records that the group's stand-in, if there is one, must place the app.
func (a *assumptions) needApp(group intent.Path, app string) {
	if app != "" && a.assumed[group] && !slices.Contains(a.apps[group], app) {
		a.apps[group] = append(a.apps[group], app)
	}
}

// needLogicalCloud records a group's logical cloud, which must exist only if it supplies the group's namespace.
func (a *assumptions) needLogicalCloud(project intent.Path, group *intent.GroupSpec) {
	if group.LogicalCloud == "" {
		return
	}
	cloud := project + "/logical-clouds/" + intent.Path(group.LogicalCloud)
	if group.Namespace == "" {
		a.need(cloud)
	} else {
		a.namespaces[cloud] = group.Namespace
	}
}

func (a *assumptions) needAppIntent(clusters emco.ClusterIntent) {
	for _, entry := range clusters.AllOf {
		a.needClusters(entry.ClusterRef)
		a.needClusters(entry.AnyOf...)
	}
	a.needClusters(clusters.AnyOf...)
}

func (a *assumptions) needClusters(refs ...intent.ClusterRef) {
	for _, ref := range refs {
		switch {
		case ref.ClusterLabel != "":
			a.needLabels(cmp.Or(ref.ClusterProvider, intent.DefaultProvider), map[string]string{ref.ClusterLabel: ""})
		case ref.ClusterProvider != "" && ref.Cluster != "":
			a.need(ref.Path())
		}
	}
}

func (a *assumptions) needSelector(selector *v1.Selector) {
	if selector != nil && len(selector.MatchLabels) > 0 {
		a.needLabels(intent.DefaultProvider, selector.MatchLabels)
	}
}

// needLabels adds a stand-in cluster with the labels, unless the files describe the whole fleet.
func (a *assumptions) needLabels(provider string, labels map[string]string) {
	if key := fmt.Sprint(provider, labels); a.lacksFleet && !a.selectors[key] {
		a.selectors[key] = true
		a.addCluster(a.newClusterPath(provider), labels)
	}
}

func (a *assumptions) newClusterPath(provider string) intent.Path {
	return intent.ClusterPath(provider, fmt.Sprint(unknown, "cluster-", len(a.clusters)+1))
}

func (a *assumptions) addStandIn(p intent.Path) {
	namespace := cmp.Or(a.namespaces[p], fmt.Sprint(unknown, "namespace-", len(a.standIns)))
	switch p.Kind() {
	case intent.KindCluster:
		a.addCluster(p, nil)
	case intent.KindLogicalCloud:
		a.add(p, nil, &v1.LogicalCloudSpec{Namespace: namespace})
	case intent.KindGroup:
		spec := intent.GroupSpec{Namespace: namespace, ServiceAccounts: map[string]string{}, AppLabels: map[string]map[string]string{}}
		for i, app := range a.apps[p] {
			cluster := a.newClusterPath(intent.DefaultProvider)
			a.addCluster(cluster, nil)
			ref := intent.ClusterRef{ClusterProvider: intent.DefaultProvider, Cluster: cluster.Name()}
			spec.Placements = append(spec.Placements, intent.Placement{App: app, Clusters: []intent.ClusterRef{ref}})
			spec.ServiceAccounts[app] = fmt.Sprint(unknown, i)
			spec.AppLabels[app] = map[string]string{unknown + "app": app}
		}
		a.add(p, nil, &spec)
	}
}

func (a *assumptions) addCluster(p intent.Path, labels map[string]string) {
	a.clusters[p] = true
	n := len(a.clusters)
	spec := v1.ClusterSpec{Network: new(fmt.Sprint(unknown, n)), TrustDomain: fmt.Sprint(unknown, n, ".invalid")}
	address := netip.AddrFrom4([4]byte{198, 18, byte(n >> 8), byte(n)}) // RFC 2544 reserves the range for tests
	for _, role := range []v1.GatewayRole{"eastwest", "ingress", "egress"} {
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: unknown + string(role), Role: role, Addresses: []string{address.String()}})
	}
	a.add(p, labels, &spec)
}

func (a *assumptions) add(p intent.Path, labels map[string]string, spec intent.Spec) {
	o := intent.PutOp(p, spec).Object
	for key, value := range labels {
		o.Metadata.AddLabel(key, value)
	}
	o.Normalize()
	a.standIns = append(a.standIns, parse.Item{Path: p, Object: o})
}

// realClusters returns clusters without the stand-ins.
func (a *assumptions) realClusters(clusters []intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(clusters), func(p intent.Path) bool { return a.clusters[p] })
}

// mayCauseProblem reports whether an intent's problem might be an artifact of a stand-in cluster.
func (a *assumptions) mayCauseProblem(w lint.Warning) bool {
	affectsOnlyStandIns := len(w.Clusters) > 0 && len(a.realClusters(w.Clusters)) == 0
	needsFleet := w.Name == warning.NoClusterSelected && a.lacksFleet // stand-ins don't have the labels of real clusters
	return affectsOnlyStandIns || needsFleet || a.clusters[w.Cluster]
}

// mayCauseWarning reports whether a warning from the write pipeline might be an artifact of a stand-in.
func (a *assumptions) mayCauseWarning(w warning.Warning) bool {
	switch w.Name {
	case warning.GrantExceeded: // no project has grants for the stand-ins' names
		return len(a.standIns) > 0
	case warning.AnyOfClusterAssumed:
		return a.lacksFleet
	}
	return false
}

// describe names the objects that are assumed to exist on the hub, with one sorted item for each kind.
func (a *assumptions) describe() (items []string) {
	names := map[intent.Kind][]string{}
	for p := range a.assumed {
		if !a.refused[p] {
			name := document.FullName(p)
			if p.Kind() == intent.KindCluster {
				name = p.ShortClusterName()
			}
			names[p.Kind()] = append(names[p.Kind()], name)
		}
	}
	for kind, list := range names {
		slices.SortFunc(list, natural.Compare)
		const maxNamed = 10
		list = abbrev.List(list, maxNamed, "")
		noun := document.NounOf(kind).Singular
		if len(list) > 1 {
			noun = document.NounOf(kind).Plural
		}
		item := noun + " " + strings.Join(list, ", ")
		if kind == intent.KindGroup {
			item += " (including the spelling of apps)"
		}
		items = append(items, item)
	}
	slices.Sort(items)
	if len(a.selectors) > 0 && !a.isComplete[intent.KindCluster] {
		items = append(items, "the clusters that selectors match")
	}
	return items
}
