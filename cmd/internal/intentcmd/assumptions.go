package intentcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/documents"
	"github.com/meshwright/meshwright/snapshot/lint"
)

// A team's files may name clusters and groups that only the server has. Stand-ins take their place, so that the team's
// intents still generate objects for Istio's validation. A stand-in is as permissive as its object could be: a cluster has all
// gateways, and a group places each app on a cluster of its own. An object with an error gets a stand-in, too, so that
// one mistake is reported once.
//
// Files that describe any object of a kind get no stand-ins of that kind. Otherwise a misspelled name would pass.

// unknown begins each name that a stand-in makes up.
const unknown = "unknown-"

// assumptions says how to apply documents that refer to objects which they don't describe.
type assumptions struct {
	applicable []documents.Document // the others are within a service that is absent
	standIns   []documents.Document

	present, refused map[intent.Path]bool
	isComplete       map[intent.Kind]bool // the files describe all objects of the kind that they refer to
	assumed          map[intent.Path]bool
	apps             map[intent.Path][]string // of the assumed groups
	namespaces       map[intent.Path]string   // of logical clouds, by the groups that name them
	selectors        map[string]bool          // that have a cluster
	clusters         map[intent.Path]bool     // the stand-ins
	lacksFleet       bool                     // selectors may match clusters that are not in the store
}

// assume returns the assumptions for some documents. With isUnread, there are more documents that may describe anything.
func assume(docs, refused []documents.Document, isUnread bool) *assumptions {
	a := &assumptions{
		present: map[intent.Path]bool{}, refused: map[intent.Path]bool{}, isComplete: map[intent.Kind]bool{}, assumed: map[intent.Path]bool{},
		apps: map[intent.Path][]string{}, namespaces: map[intent.Path]string{}, selectors: map[string]bool{}, clusters: map[intent.Path]bool{},
	}
	for i, d := range slices.Concat(docs, refused) {
		if d.Part != "" {
			continue
		}
		if kind := d.Path.Kind(); !d.IsImplied && !isUnread {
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

// need notes a reference, and reports whether the object is assumed. If it is neither assumed nor present, the store refuses the reference.
func (a *assumptions) need(p intent.Path) bool {
	if p != "" && !a.present[p] && (a.refused[p] || !a.isComplete[p.Kind()]) {
		a.assumed[p] = true
	}
	return a.assumed[p]
}

// needOwners notes the objects above a document, and reports whether it can be applied. A service has no stand-in,
// because its ports and issuers decide whether the objects within it are valid.
func (a *assumptions) needOwners(d documents.Document) bool {
	p, isApplicable := d.Path.Parent(), true
	if d.Part != "" {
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
	return slices.Contains([]intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup, intent.KindTrafficGroup}, kind)
}

// missingAbove returns the topmost object above a path that is neither present nor assumed, or "".
func (a *assumptions) missingAbove(p intent.Path) (missing intent.Path) {
	for p = p.Parent(); p != ""; p = p.Parent() {
		if !a.present[p] && !a.assumed[p] {
			missing = p
		}
	}
	return missing
}

// needReferences notes the clusters, groups, logical clouds and apps that a document names.
func (a *assumptions) needReferences(d documents.Document) {
	var body struct {
		Spec struct {
			App, Application, AppName string
			Namespace, LogicalCloud   string
			Group                     *intent.GroupRef
			Split                     []struct{ Cluster string }
			Placements, Clusters      any
			Intent                    any // of a placement in EMCO's form
		}
	}
	_ = json.Unmarshal(d.Body, &body) // the fields that a kind uses have passed the check of its form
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
	case intent.KindRoutingRule:
		for _, entry := range spec.Split {
			a.need(intent.ParseClusterName(entry.Cluster))
		}
	case intent.KindClient:
		if spec.Group != nil {
			group = spec.Group.Path()
			if !a.need(group) && !a.present[group] && group.Project() != d.Path.Project() { // a server does not require this group either
				a.assumed[group] = true
			}
		}
	}
	if app := cmp.Or(spec.App, spec.Application, spec.AppName); app != "" && a.assumed[group] && !slices.Contains(a.apps[group], app) {
		a.apps[group] = append(a.apps[group], app)
	}
}

// needClusters notes the clusters that a JSON value chooses at any depth, by name or by labels.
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
			a.addCluster(a.newClusterPath(cmp.Or(provider, document.DefaultProvider)), labels)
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
	case intent.KindTrafficGroup:
		a.add(p, nil, intent.TrafficGroupSpec{})
	case intent.KindLogicalCloud:
		a.add(p, nil, intent.LogicalCloudSpec{Namespace: cmp.Or(a.namespaces[p], namespace)})
	case intent.KindGroup:
		spec := intent.GroupSpec{Namespace: namespace, ServiceAccounts: map[string]string{}, AppLabels: map[string]map[string]string{}}
		for i, app := range a.apps[p] {
			cluster := a.newClusterPath(document.DefaultProvider)
			a.addCluster(cluster, nil)
			ref := intent.ClusterRef{ClusterProvider: document.DefaultProvider, Cluster: cluster.Name()}
			spec.Placements, spec.ServiceAccounts[app] = append(spec.Placements, intent.Placement{App: app, Clusters: []intent.ClusterRef{ref}}), fmt.Sprint(unknown, i)
			spec.AppLabels[app] = map[string]string{unknown + "app": app}
		}
		a.add(p, nil, spec)
	}
}

func (a *assumptions) addCluster(p intent.Path, labels map[string]any) {
	a.clusters[p] = true
	n := len(a.clusters)
	spec := intent.ClusterSpec{Network: fmt.Sprint(unknown, n), TrustDomain: fmt.Sprint(unknown, n, ".invalid")}
	address := netip.AddrFrom4([4]byte{198, 18, byte(n >> 8), byte(n)}) // RFC 2544 reserves the range for tests
	for _, role := range []intent.GatewayRole{"eastwest", "ingress", "egress"} {
		spec.Gateways = append(spec.Gateways, intent.Gateway{Name: unknown + string(role), Role: role, Addresses: []string{address.String()}})
	}
	a.add(p, labels, spec)
}

func (a *assumptions) add(p intent.Path, labels map[string]any, spec any) {
	metadata := map[string]any{"name": p.Name()}
	if labels != nil {
		metadata["labels"] = labels
	}
	body, _ := json.Marshal(map[string]any{"metadata": metadata, "spec": spec}) // the values come from JSON
	a.standIns = append(a.standIns, documents.Document{Action: documents.Put, Path: p, Body: body})
}

// mayCause reports whether a warning may follow from the made-up content of a stand-in. It removes the stand-ins from the warning's clusters.
func (a *assumptions) mayCause(w *lint.Warning) bool {
	dependsOnClusters := len(w.Clusters) > 0 || a.lacksFleet && strings.HasPrefix(w.Message, "on ")
	w.Clusters = slices.DeleteFunc(w.Clusters, func(p intent.Path) bool { return a.clusters[p] })
	return dependsOnClusters && len(w.Clusters) == 0 || a.isMentionedIn(w.Message)
}

// isMentionedIn reports whether a message names a cluster that is a stand-in, or has a name that a stand-in has made up.
func (a *assumptions) isMentionedIn(message string) bool {
	if len(a.standIns) == 0 {
		return false
	}
	return strings.Contains(message, unknown) || slices.ContainsFunc(strings.Fields(message), func(word string) bool {
		return a.clusters[intent.ParseClusterName(strings.Trim(word, "(),:;"))]
	})
}

// uncheckedByKind says which checks need an object of a kind.
var uncheckedByKind = map[intent.Kind]string{
	intent.KindCluster:      "gateways, labels, Istio release and other objects",
	intent.KindLogicalCloud: "namespace",
	intent.KindGroup:        "namespace, labels and placements, including the spelling of apps",
	intent.KindTrafficGroup: "other intents",
}

// describe returns a sentence for each kind of object that the server must have.
func (a *assumptions) describe() (lines []string) {
	names := map[intent.Kind][]string{}
	for p := range a.assumed {
		if !a.refused[p] {
			names[p.Kind()] = append(names[p.Kind()], document.FullName(p))
		}
	}
	for kind, list := range names {
		slices.SortFunc(list, natural.Compare)
		const maxNamed = 10
		if len(list) > maxNamed {
			list = append(list[:maxNamed], fmt.Sprint("and ", len(list)-maxNamed, " more"))
		}
		subject := document.NounOf(kind).Singular + " " + list[0] + " is in no file: whether it"
		if len(list) > 1 {
			subject = document.NounOf(kind).Plural + " " + strings.Join(list, ", ") + " are in no file: whether each"
		}
		if parts, ok := uncheckedByKind[kind]; ok {
			lines = append(lines, subject+" exists, and all that depends on its "+parts)
		} else {
			lines = append(lines, subject+" exists, and all but the fields of the objects within it")
		}
	}
	if len(a.selectors) > 0 && !a.isComplete[intent.KindCluster] {
		lines = append(lines, "the files have no cluster: whether the selectors match any, and all that depends on these clusters")
	}
	return lines
}

// withoutFingerprint returns the body of a document without the certificates of a private key that is given as a fingerprint,
// as an export has it. The name of a secret takes their place. The body is nil for a kind that has no such field.
func withoutFingerprint(d documents.Document) (body json.RawMessage, hasFingerprint bool) {
	var object map[string]any
	decoder := json.NewDecoder(strings.NewReader(string(d.Body)))
	decoder.UseNumber()
	if !strings.Contains(string(d.Body), `"sha256:`) || decoder.Decode(&object) != nil {
		return nil, false
	}
	place := codec.KeyField(d.Path.Kind())
	if place == nil {
		return nil, false
	}
	fields := object
	for _, name := range place[:len(place)-1] {
		fields, _ = fields[name].(map[string]any)
	}
	if key, _ := fields[place[len(place)-1]].(string); !strings.HasPrefix(key, "sha256:") {
		return nil, false
	}
	if d.Path.Kind() == intent.KindAgentCA {
		return nil, true
	}
	maps.DeleteFunc(fields, func(name string, _ any) bool {
		return strings.HasSuffix(name, "Certificate") || strings.HasSuffix(name, "PrivateKey")
	})
	if d.Path.Kind() != intent.KindGenerator {
		fields["credentialName"] = unknown + "secret"
	}
	body, _ = json.Marshal(object) // the values come from JSON
	return body, true
}
