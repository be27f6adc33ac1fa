package intentcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/documents"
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
	applicable []documents.Document // excludes the documents that belong to a missing service
	standIns   []documents.Document

	present, refused map[intent.Path]bool
	isComplete       map[intent.Kind]bool // kinds for which the files must describe every referenced object
	assumed          map[intent.Path]bool
	apps             map[intent.Path][]string // app names by assumed group
	namespaces       map[intent.Path]string   // logical clouds' namespaces, taken from the groups that refer to them
	selectors        map[string]bool          // selectors that already have a stand-in cluster
	clusters         map[intent.Path]bool     // the stand-in clusters
	lacksFleet       bool                     // selectors may match clusters that are not in the store
}

// assume returns the assumptions for docs. refused holds the invalid documents. isUnread means that other
// documents could not be parsed, and so might describe any object.
func assume(docs, refused []documents.Document, isUnread bool) *assumptions {
	a := &assumptions{
		present: map[intent.Path]bool{}, refused: map[intent.Path]bool{}, isComplete: map[intent.Kind]bool{}, assumed: map[intent.Path]bool{},
		apps: map[intent.Path][]string{}, namespaces: map[intent.Path]string{}, selectors: map[string]bool{}, clusters: map[intent.Path]bool{},
	}
	for i, d := range slices.Concat(docs, refused) {
		if d.IsPart {
			continue
		}
		if kind := d.Path.Kind(); !isUnread {
			a.isComplete[kind] = true
		}
		if i < len(docs) {
			a.present[d.Path] = true
		} else {
			a.refused[d.Path], a.lacksFleet = true, a.lacksFleet || d.Path.Kind() == intent.KindCluster
		}
	}
	a.lacksFleet = a.lacksFleet || !a.isComplete[intent.KindCluster]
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
	if p != "" && !a.present[p] && (a.refused[p] || !a.isComplete[p.Kind()]) {
		a.assumed[p] = true
	}
	return a.assumed[p]
}

// needOwners records references to d's ancestors, and reports whether d can be applied. A service can't have a
// stand-in, because its ports and issuers determine whether its child objects are valid.
func (a *assumptions) needOwners(d documents.Document) bool {
	p, isApplicable := d.Path.Parent(), true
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
func (a *assumptions) needReferences(d documents.Document) {
	var body struct {
		Spec struct {
			App                     string
			Namespace, LogicalCloud string
			Group                   *intent.GroupRef
			Split                   []struct{ Cluster string }
			Placements, Clusters    any
			Intent                  any // a placement in EMCO's format
		}
	}
	text, _ := json.Marshal(d.Object) //nolint:errchkjson // The object was decoded from JSON.
	if d.EMCO != nil && d.EMCO.AppIntent != nil {
		text, _ = json.Marshal(d.EMCO.AppIntent) //nolint:errchkjson // So was the app intent.
	}
	_ = json.Unmarshal(text, &body) // another kind may use one of these names for a different type
	spec, group := body.Spec, d.Path.Group()
	switch d.Path.Kind() {
	case intent.KindGroup:
		a.needClusters([]any{spec.Placements, spec.Intent})
		if cloud := d.Path.Project() + "/logical-clouds/" + intent.Path(spec.LogicalCloud); spec.LogicalCloud != "" && spec.Namespace == "" {
			a.need(cloud)
		} else if spec.LogicalCloud != "" {
			a.namespaces[cloud] = spec.Namespace
		}
		return
	case intent.KindIstioResource:
		a.needClusters(spec.Clusters)
	case intent.KindGeneratorResult:
		a.need(d.Path.ResultCluster())
	case intent.KindRoute:
		for _, entry := range spec.Split {
			a.need(intent.ParseClusterName(entry.Cluster))
		}
	case intent.KindClient:
		if spec.Group != nil {
			group = spec.Group.Path()
			if !a.need(group) && !a.present[group] && group.Project() != d.Path.Project() { // the hub does not require this group to exist either
				a.assumed[group] = true
			}
		}
	}
	if app := spec.App; app != "" && a.assumed[group] && !slices.Contains(a.apps[group], app) {
		a.apps[group] = append(a.apps[group], app)
	}
}

// needClusters records the clusters that a JSON value selects, by name or by labels, at any depth.
func (a *assumptions) needClusters(value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			a.needClusters(item)
		}
	case map[string]any:
		provider, _ := value["clusterProvider"].(string)
		name, _ := value["cluster"].(string)
		label, _ := value["clusterLabel"].(string)
		labels, _ := value["matchLabels"].(map[string]any)
		if label != "" {
			labels = map[string]any{label: ""}
		}
		if key := fmt.Sprint(provider, labels); len(labels) > 0 && a.lacksFleet && !a.selectors[key] {
			a.selectors[key] = true
			a.addCluster(a.newClusterPath(cmp.Or(provider, intent.DefaultProvider)), labels)
		}
		if provider != "" && name != "" {
			a.need(intent.ClusterPath(provider, name))
		}
		for _, key := range slices.Sorted(maps.Keys(value)) {
			a.needClusters(value[key])
		}
	}
}

func (a *assumptions) newClusterPath(provider string) intent.Path {
	return intent.ClusterPath(provider, fmt.Sprint(unknown, "cluster-", len(a.clusters)+1))
}

func (a *assumptions) addStandIn(p intent.Path) {
	namespace := fmt.Sprint(unknown, "namespace-", len(a.standIns))
	switch p.Kind() {
	case intent.KindCluster:
		a.addCluster(p, nil)
	case intent.KindLogicalCloud:
		a.add(p, nil, &v1.LogicalCloudSpec{Namespace: cmp.Or(a.namespaces[p], namespace)})
	case intent.KindGroup:
		spec := intent.GroupSpec{Namespace: namespace, ServiceAccounts: map[string]string{}, AppLabels: map[string]map[string]string{}}
		for i, app := range a.apps[p] {
			cluster := a.newClusterPath(intent.DefaultProvider)
			a.addCluster(cluster, nil)
			ref := intent.ClusterRef{ClusterProvider: intent.DefaultProvider, Cluster: cluster.Name()}
			spec.Placements, spec.ServiceAccounts[app] = append(spec.Placements, intent.Placement{App: app, Clusters: []intent.ClusterRef{ref}}), fmt.Sprint(unknown, i)
			spec.AppLabels[app] = map[string]string{unknown + "app": app}
		}
		a.add(p, nil, &spec)
	}
}

func (a *assumptions) addCluster(p intent.Path, labels map[string]any) {
	a.clusters[p] = true
	n := len(a.clusters)
	spec := v1.ClusterSpec{Network: new(fmt.Sprint(unknown, n)), TrustDomain: fmt.Sprint(unknown, n, ".invalid")}
	address := netip.AddrFrom4([4]byte{198, 18, byte(n >> 8), byte(n)}) // RFC 2544 reserves the range for tests
	for _, role := range []v1.GatewayRole{"eastwest", "ingress", "egress"} {
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: unknown + string(role), Role: role, Addresses: []string{address.String()}})
	}
	a.add(p, labels, &spec)
}

func (a *assumptions) add(p intent.Path, labels map[string]any, spec intent.Spec) {
	o := intent.PutOp(p, spec).Object
	for key, value := range labels {
		o.Metadata.AddLabel(key, fmt.Sprint(value))
	}
	o.Normalize()
	a.standIns = append(a.standIns, documents.Document{Path: p, Object: o})
}

// mayCause reports whether w might be an artifact of a stand-in. It also removes the stand-in clusters from
// w.Clusters.
func (a *assumptions) mayCause(w *lint.Warning) bool {
	dependsOnClusters := len(w.Clusters) > 0 || a.lacksFleet && strings.HasPrefix(w.Message, "on ")
	w.Clusters = slices.DeleteFunc(w.Clusters, func(p intent.Path) bool { return a.clusters[p] })
	affectsOnlyStandIns := dependsOnClusters && len(w.Clusters) == 0
	return affectsOnlyStandIns || a.isMentionedIn(w.Message)
}

// isMentionedIn reports whether message mentions a stand-in cluster or a name that was generated for a
// stand-in.
func (a *assumptions) isMentionedIn(message string) bool {
	if len(a.standIns) == 0 {
		return false
	}
	if strings.Contains(message, unknown) {
		return true
	}
	for _, match := range clusterMention.FindAllStringSubmatch(message, -1) {
		for name := range strings.SplitSeq(match[1], ", ") {
			if a.clusters[intent.ParseClusterName(intent.FullClusterName(strings.TrimSuffix(name, ".")))] {
				return true
			}
		}
	}
	return false
}

// clusterMention matches the places in a warning where it lists clusters. A cluster may be named like an ordinary word,
// so its name alone is not enough.
var clusterMention = regexp.MustCompile(`\b(?:(?:on|from|by|of)(?: cluster)?|cluster) ([\w./-]+(?:, [\w./-]+)*)`)

// uncheckedByKind lists, for each kind, the properties that can't be checked without the real object.
var uncheckedByKind = map[intent.Kind]string{
	intent.KindCluster:      "gateways, labels, Istio release and other objects",
	intent.KindLogicalCloud: "namespace",
	intent.KindGroup:        "namespace, labels and placements, including the spelling of apps",
}

// describe returns one line for each kind of object that is assumed to exist on the hub, saying what was not
// checked.
func (a *assumptions) describe() (lines []string) {
	names := map[intent.Kind][]string{}
	for p := range a.assumed {
		if !a.refused[p] {
			_, name, _ := strings.Cut(document.Name(p), " ")
			names[p.Kind()] = append(names[p.Kind()], name)
		}
	}
	for kind, list := range names {
		slices.SortFunc(list, natural.Compare)
		const maxNamed = 10
		if len(list) > maxNamed {
			list = append(list[:maxNamed], fmt.Sprint("and ", len(list)-maxNamed, " more"))
		}
		subject := document.NounOf(kind).Singular + " " + list[0] + " is not in the files: whether it"
		if len(list) > 1 {
			subject = document.NounOf(kind).Plural + " " + strings.Join(list, ", ") + " are not in the files: whether each"
		}
		if parts, ok := uncheckedByKind[kind]; ok {
			lines = append(lines, subject+" exists, and anything that depends on its "+parts)
		} else {
			lines = append(lines, subject+" exists, and anything about its child objects except their fields")
		}
	}
	if len(a.selectors) > 0 && !a.isComplete[intent.KindCluster] {
		lines = append(lines, "the files describe no clusters: whether the selectors match any cluster, and anything that depends on the matching clusters")
	}
	return lines
}
