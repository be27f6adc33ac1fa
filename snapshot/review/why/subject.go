package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// A Question is the call that a user asks about, for example with the arguments of `meshwright why`.
type Question struct {
	Client       string      // an app or a client of the service, optionally prefixed with "group/"; or [response.AnyClient]
	Service      intent.Path // a service or external service, which may have been deleted; "" if Host is set
	Host         string      // a service's global name or Kubernetes name, or a host outside the mesh
	Cluster      intent.Path // the client's cluster, or "" for all of its clusters; see also [ListCallers]
	Port         int         // 0 for the service's main port
	Method, Path string      // set both or neither
}

// A subject describes the call in a [Question], after its names have been resolved to a service, an app and a
// cluster.
type subject struct {
	known   *state.State   // the latest State that has the service
	service *intent.Object // the service intent that declares the port, or an external service; nil for an undeclared host
	host    string
	port    v1.ServicePort
	app     workload
	cluster intent.Path
	server  intent.Path // if it is another cluster, only the calls that reach it are followed
	request admit.Request

	kubernetesName *kubernetesName // nil unless host is the service's Kubernetes name
	isInstanceName bool            // host has the form of one of the service's per-cluster names
	names          nameSet         // the names whose calls are followed
}

// A nameSet selects the names of a service that a question is about.
type nameSet int

const (
	askedName       nameSet = iota // the subject's host
	anyName                        // the question is where the app may call the service, by whichever name
	perClusterNames                // all per-cluster names
)

func (s *subject) isExternal() bool {
	return s.service == nil || s.service.Kind() == intent.KindExternalService
}

func (s *subject) servicePath() intent.Path {
	if s.service == nil {
		return ""
	}
	return s.service.Path
}

// A workload holds what the intents say about the pods of a calling app. The zero value stands for an arbitrary app
// in another namespace.
type workload struct {
	group              intent.Path
	name               string
	client             intent.Path // the client intent that the user named, or ""
	namespace, account string      // the account is "" if no intent states it
	appLabel           string      // see [intent.FormatLabels]; "" if no intent states the labels
	hasIdentity        bool        // the workload stands for all pods with namespace and account, as a policy does
	isGateway          bool        // the workload is an ingress gateway, and name is the name of its client
}

// workloadOf returns the app or the ingress gateway that a client declares.
func workloadOf(client *intent.Object) workload {
	if client.ClientSpec().IngressGateway {
		return workload{group: client.Path.Group(), name: client.Path.Name(), isGateway: true}
	}
	return workload{group: intent.ClientGroup(client), name: client.ClientSpec().App}
}

// withIdentity returns those pods of the app that have a namespace and a service account, which is "" for any.
func (w *workload) withIdentity(namespace, account string) workload {
	return workload{group: w.group, name: w.name, namespace: namespace, account: account, hasIdentity: true}
}

// clustersOf returns the clusters from which w calls the subject's service, according to st.
func (s *subject) clustersOf(st *state.State, w *workload) []intent.Path {
	if !w.isGateway {
		return topology.ClustersOfApp(st, w.group, w.name)
	}
	if service := s.serviceIn(st); service != nil {
		return topology.ServerClusters(st, service)
	}
	return nil
}

// String returns the app's name for use in messages.
func (w *workload) String() string { return cmp.Or(w.name, "an app in another namespace") }

func (w *workload) fullName() string {
	if w.name == "" {
		return response.AnyClient
	}
	return document.FullName(w.group) + "/" + w.name
}

func (w *workload) labels() map[string]string {
	if w.appLabel == "" {
		return nil
	}
	return plan.Labels(w.appLabel)
}

func (w *workload) isAppOf(client *intent.Object) bool {
	declared := workloadOf(client)
	return declared.name == w.name && declared.group == w.group && declared.isGateway == w.isGateway
}

// clientIn returns the client that declares the app as a caller of a service, or nil.
func (w *workload) clientIn(st *state.State, service *intent.Object) (found *intent.Object) {
	clients := topology.ClientsOfApp(st, service.Path, state.App{Group: w.group, Name: w.name})
	if w.isGateway {
		clients = slices.Collect(st.List(intent.KindClient, service.Path))
	}
	for _, client := range clients {
		isInNamespace := w.namespace == "" || w.isGateway || slices.Contains(st.ClientNamespaces(client), w.namespace)
		hasAccount := func(o *intent.Object) bool { return w.hasIdentity && plan.ClientAccount(st, o) == w.account }
		isPreferred := found == nil || client.Path == w.client || (hasAccount(client) && !hasAccount(found))
		if w.isAppOf(client) && isInNamespace && isPreferred {
			found = client
		}
	}
	return found
}

// clientElsewhere returns a client of the app if the app stands for pods in another namespace, and otherwise nil. Such an app runs
// no service, and all of its group's clients for it name only other namespaces.
func (w *workload) clientElsewhere(st *state.State) (found *intent.Object) {
	for service := range st.List(intent.KindService, w.group) {
		if service.ServiceSpec().App == w.name {
			return nil
		}
	}
	for client := range st.List(intent.KindClient, w.group) {
		if !w.isAppOf(client) {
			continue
		}
		namespaces := st.ClientNamespaces(client)
		if len(namespaces) == 0 || slices.Contains(namespaces, st.Namespace(w.group)) {
			return nil
		}
		found = cmp.Or(found, client)
	}
	return found
}

// lastStateWith returns the latest State that contains the object at p. It also finds a deleted object, because
// clusters that haven't received the deletion still use the object.
func (in *callQuery) lastStateWith(p intent.Path) *state.State {
	if in.latest.Get(p) != nil {
		return in.graphBuilderOf(in.latest).State
	}
	if e := in.State.LastDeletion(p); e != nil && in.State.Get(p) == nil {
		return in.graphBuilderOf(in.stateAt(e.Revision - 1)).State
	}
	return in.State
}

// findApp returns the app that word names. word has the form "name" or "group/name". findApp searches the service's
// clients first, then the apps in the service's group, then the apps in any group. An app that is not placed
// anywhere is assumed to belong to the group in word or, if word has no group, to the service's group.
func (in *callQuery) findApp(s *subject, word string) (workload, error) {
	spelling := ""
	name := word
	if i := strings.LastIndexByte(word, '/'); i >= 0 {
		spelling = word[:i]
		name = word[i+1:]
	}
	if fault := field.CheckName(name); fault != "" {
		return workload{}, intent.Errorf(intent.Malformed, "invalid client name: %s", fault)
	}

	const (
		asClient = iota
		asClientName
		inServiceGroup
		inOtherGroup
		unplaced
	)
	var ranks [unplaced + 1][]workload
	add := func(rank int, w workload) {
		isListed := slices.ContainsFunc(ranks[rank], func(other workload) bool { return other.group == w.group })
		if !isListed && (spelling == "" || slices.Contains(document.Spellings(w.group), spelling)) {
			ranks[rank] = append(ranks[rank], w)
		}
	}

	if !s.isExternal() {
		for _, client := range traffic.ClientsOfService(s.known, s.service) {
			w := workloadOf(client)
			if in.isForeign(s) && !in.canRead(w.group) {
				continue
			}
			if w.name == name {
				add(asClient, w)
			} else if client.Path.Name() == name {
				w.client = client.Path
				add(asClientName, w)
			}
		}
	}

	for g := range s.known.List(intent.KindGroup, "") {
		isPlaced := topology.HasPlacement(s.known, g.Path, name)
		w := workload{group: g.Path, name: name}
		isOfService := g.Path == s.servicePath().Group()
		isCandidate := isPlaced || isOfService || spelling != ""
		switch {
		case !isCandidate || !in.canRead(g.Path):
		case !isPlaced:
			add(unplaced, w)
		case isOfService:
			add(inServiceGroup, w)
		default:
			add(inOtherGroup, w)
		}
	}

	for _, found := range ranks {
		if len(found) == 1 {
			return found[0], nil
		}
		if len(found) > 1 {
			var names []string
			for _, w := range found {
				names = append(names, w.fullName())
			}
			return workload{}, intent.Errorf(intent.Malformed, "app %s exists in several groups: specify %s", name, listSome(names))
		}
	}
	return workload{}, intent.Errorf(intent.NotFound,
		"app %s not found in any group's placements: run `meshwright get groups` to list the groups",
		field.Clip(word))
}

// listSome joins the first five names with commas and "or", and adds a count of any remaining names.
func listSome(names []string) string {
	const most = 5
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("one of %d others", len(names)-most))
	}
	return wording.JoinOr(names)
}

// isAppPlaced reports whether the app's group places it on the cluster, even if the cluster is quarantined.
func (s *subject) isAppPlaced() bool {
	return sorted.Contains(topology.ClustersOfApp(s.known, s.app.group, s.app.name), s.cluster) ||
		sorted.Contains(shutOutClusters(s.known, topology.Placement(s.known, s.app.group, s.app.name)), s.cluster)
}

// onlyCluster returns the cluster that the app is placed on. It returns an error unless there is exactly one.
func (s *subject) onlyCluster() (intent.Path, error) {
	clusters, err := s.placedClusters()
	if err != nil {
		return "", err
	}
	if len(clusters) > 1 {
		return "", intent.Errorf(intent.Malformed, "%s runs on several clusters: specify %s as its cluster",
			s.app.name, listSome(natural.Sorted(clusterNames(clusters))))
	}
	return clusters[0], nil
}

// placedClusters returns the clusters that the app is placed on. It returns an error if there is none.
func (s *subject) placedClusters() ([]intent.Path, error) {
	if s.app.name == "" {
		return nil, intent.Errorf(intent.Malformed,
			"%s stands for an app on any cluster: specify a cluster, or list the service's callers instead", response.AnyClient)
	}
	clusters := s.clustersOf(s.known, &s.app)
	if len(clusters) == 0 {
		clusters = shutOutClusters(s.known, topology.Placement(s.known, s.app.group, s.app.name))
	}
	if len(clusters) == 0 && !s.isExternal() {
		if client := s.app.clientIn(s.known, s.service); client != nil && len(client.ClientSpec().CIDRs) > 0 {
			return nil, intent.Errorf(intent.Malformed, "client %s calls from its cidrs, and not from a cluster: run `meshwright why --callers %s`",
				client.Path.Name(), document.FullName(s.service.Path))
		}
	}
	if len(clusters) == 0 {
		return nil, intent.Errorf(intent.Malformed, "app %s is not placed on any cluster: check its name, or specify its cluster",
			s.app.fullName())
	}
	return clusters, nil
}

func clusterNames(clusters []intent.Path) (names []string) {
	for _, cluster := range clusters {
		names = append(names, cluster.ShortClusterName())
	}
	return names
}

// shutOutClusters returns the quarantined or retired clusters that selector would otherwise include.
func shutOutClusters(st *state.State, selector intent.ClusterSelector) (out []intent.Path) {
	for record := range st.List(intent.KindCluster, "") {
		if !record.IsShutOut() {
			continue
		}
		released := intent.Object{Path: record.Path, Metadata: intent.Metadata{Labels: record.Metadata.Labels}}
		if selector.Includes(&released) {
			out = append(out, record.Path)
		}
	}
	return out
}

// describeApp fills in the namespace, service account and labels of the app's pods. These values can come from the
// app's group, or from client and service intents. The intent that declares the app as a client of the called
// service takes precedence, even if that intent was deleted and the app's cluster hasn't acknowledged the deletion
// yet.
func (in *callQuery) describeApp(s *subject) {
	w := &s.app
	if w.name == "" {
		return
	}
	if w.isGateway {
		record := in.latest.Get(s.cluster).ClusterSpec()
		s.host = s.service.ServiceSpec().ServiceName + "." + s.known.Namespace(s.service.Path) + ".svc." + record.ClusterDomain
		if g := record.Gateway(v1.Ingress); g != nil {
			w.namespace = g.Namespace
			w.account = g.ServiceAccount
			w.appLabel = intent.FormatLabels(g.Selector)
		}
		return
	}
	if account := w.account; w.hasIdentity {
		defer func() { w.account = account }()
	}

	learn := func(st *state.State, client *intent.Object) {
		c := plan.NewClient(st, client)
		if w.namespace == "" && len(c.Namespaces) > 0 && !slices.Contains(c.Namespaces, st.Namespace(w.group)) {
			w.namespace = c.Namespaces[0]
		}
		w.namespace = cmp.Or(w.namespace, st.Namespace(w.group))
		w.account = cmp.Or(w.account, c.ServiceAccount)
		w.appLabel = cmp.Or(w.appLabel, c.PodLabels)
	}
	for _, st := range []*state.State{s.known, in.acknowledgedState(s.cluster)} {
		if !s.isExternal() {
			if client := w.clientIn(st, s.service); client != nil {
				learn(st, client)
			}
		}
	}
	group := s.known.Get(w.group)
	if group == nil {
		return
	}
	if w.namespace == "" && !s.isExternal() && in.canRead(w.group) {
		if client := w.clientElsewhere(s.known); client != nil {
			learn(s.known, client)
		}
	}
	spec := group.GroupSpec()
	w.namespace = cmp.Or(w.namespace, spec.Namespace)
	w.account = cmp.Or(w.account, spec.ServiceAccounts[w.name])
	w.appLabel = cmp.Or(w.appLabel, s.known.AppLabels(w.group, w.name))
	if !in.canRead(w.group) || (w.account != "" && w.appLabel != "") {
		return
	}
	for client := range s.known.List(intent.KindClient, w.group) {
		if w.isAppOf(client) && slices.Contains(s.known.ClientNamespaces(client), w.namespace) {
			learn(s.known, client)
		}
	}
	for service := range s.known.List(intent.KindService, w.group) {
		if spec := service.ServiceSpec(); spec.App == w.name {
			w.appLabel = cmp.Or(w.appLabel, intent.FormatLabels(spec.Labels))
		}
	}
}

// A kubernetesName is a host of the form SERVICE.NAMESPACE, SERVICE.NAMESPACE.svc or SERVICE.NAMESPACE.svc.DOMAIN.
type kubernetesName struct {
	service, namespace string
	domain             string // "" if the caller's DNS search path supplies it
}

// wasAppPlaced reports whether the configuration that a cluster has acknowledged places the subject's app on it.
func (in *callQuery) wasAppPlaced(s *subject, cluster intent.Path) bool {
	return sorted.Contains(s.clustersOf(in.acknowledgedState(cluster), &s.app), cluster)
}

// serviceIn returns the service in st that describes the called port, or nil.
func (s *subject) serviceIn(st *state.State) *intent.Object {
	spec := s.service.ServiceSpec()
	if same := st.Get(s.service.Path); same != nil {
		if _, hasPort := portOf(same.ServiceSpec(), s.port.Port); hasPort {
			return same
		}
	}

	for o := range topology.ServicesSelecting(st, s.known.Namespace(s.service.Path), s.known.PodLabels(s.service)) {
		other := o.ServiceSpec()
		hasMoved := o.Path.Project() == s.service.Path.Project() && st.Host(o) == s.known.Host(s.service)
		hasSameName := o.Path.Group() == s.service.Path.Group() && other.ServiceName == spec.ServiceName
		isSame := hasMoved || hasSameName
		if _, hasPort := portOf(other, s.port.Port); isSame && hasPort {
			return o
		}
	}
	return nil
}

func portOf(spec *v1.ServiceSpec, number int) (port v1.ServicePort, isFound bool) {
	for _, port := range spec.AllPorts() {
		if port.Port == number {
			return port, true
		}
	}
	return port, false
}

// parseKubernetesName returns nil if host doesn't have the form of a Kubernetes name.
func parseKubernetesName(host string) *kubernetesName {
	labels := strings.SplitN(host, ".", 4)
	if len(labels) < 2 || (len(labels) > 2 && labels[2] != "svc") {
		return nil
	}
	name := &kubernetesName{service: labels[0], namespace: labels[1]}
	if len(labels) == 4 {
		name.domain = labels[3]
	}
	return name
}
