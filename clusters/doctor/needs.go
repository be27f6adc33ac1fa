package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// needs has everything that the intents expect of one cluster.
type needs struct {
	cluster  intent.Path
	record   *intent.ClusterSpec
	apps     []placedApp
	gateways []*intent.Gateway // that calls pass

	// The other clusters that call this one with mutual TLS, and those that it calls. Like clusters
	// share the lists, which may therefore include the cluster itself.
	callers, callees [][]intent.Path
}

type placedApp struct {
	*app
	dataPlane intent.DataPlane
}

// app has the needs of an app that are the same on all its clusters.
type app struct {
	workloads            []workload
	incoming, outgoing   []call
	isExposed, hasEgress bool
}

// workload is a service or a client.
type workload struct {
	intent.Workload
	path     intent.Path
	account  string               // "" if any will do
	ports    []intent.ServicePort // of a service
	isInMesh bool
}

// call stands for all calls of one app to the services of another that have the same scope.
type call struct {
	key        callKey
	visibility state.Visibility
	client     *intent.Object
}

type callKey struct {
	serverGroup, clientGroup intent.Path
	serverApp, clientApp     string
	scope                    intent.Scope
}

// appCache lets clusters share the needs of their apps. Rollouts give some clusters another State.
type appCache map[appKey]*app

type appKey struct {
	state *state.State
	group intent.Path
	name  string
}

// Workloads returns the workloads whose facts the agent of a cluster should report, in a fixed order.
func Workloads(st *state.State, cluster intent.Path) []intent.Workload {
	out, n := []intent.Workload{}, appCache{}.needsOf(st, cluster)
	for _, g := range n.gateways {
		out = append(out, gatewayWorkload(g))
	}
	for _, a := range n.apps {
		for _, w := range a.workloads {
			out = append(out, w.Workload)
		}
	}
	slices.SortStableFunc(out, func(a, b intent.Workload) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Service, b.Service), cmp.Compare(a.Selector, b.Selector))
	})
	out = slices.Compact(out)
	return out[:min(len(out), intent.MaxFactWorkloads)]
}

func gatewayWorkload(g *intent.Gateway) intent.Workload {
	var labels []string
	for _, key := range slices.Sorted(maps.Keys(g.Selector)) {
		labels = append(labels, key+"="+g.Selector[key])
	}
	return intent.Workload{Namespace: g.Namespace, Selector: strings.Join(labels, ","), Service: g.Name, IsGateway: true}
}

// needsOf returns the needs of a cluster. Its cost does not depend on the size of the fleet.
func (c appCache) needsOf(st *state.State, cluster intent.Path) *needs {
	st = st.ForCluster(cluster)
	n, object := &needs{cluster: cluster, record: &intent.ClusterSpec{}}, st.Get(cluster)
	if object == nil {
		return n
	}
	n.record = object.ClusterSpec()
	isExposed, hasEgress, isSeen := false, false, map[intent.Path]bool{}
	for o := range st.SelectingCluster(cluster) {
		group, isGroup := o.Spec.(*intent.GroupSpec)
		if !isGroup || isSeen[o.Path] {
			continue
		}
		isSeen[o.Path] = true
		for _, p := range group.Placements {
			if !st.Includes(p.ClusterSelector(), object) {
				continue
			}
			key := appKey{st, o.Path, p.App}
			if c[key] == nil {
				c[key] = newApp(st, o, p.App)
			}
			a := c[key]
			plane := st.DataPlane(o.Path, p.App, object)
			n.apps = append(n.apps, placedApp{a, plane})
			isExposed, hasEgress = isExposed || a.isExposed, hasEgress || a.hasEgress
			if !plane.HasSidecars() {
				continue // ambient calls stay within the cluster
			}
			for _, in := range a.incoming {
				n.callers = n.addPeers(n.callers, in.visibility.RemoteCallersOf(in.client, cluster))
			}
			for _, out := range a.outgoing {
				n.callees = n.addPeers(n.callees, out.visibility.ServersFor(cluster))
			}
		}
	}
	if len(n.callers) > 0 {
		n.gateways = n.record.GatewaysOf(intent.EastWest)
	}
	if isExposed {
		n.gateways = append(n.gateways, n.record.GatewaysOf(intent.Ingress)...)
	}
	if g := n.record.Gateway(intent.Egress); g != nil && hasEgress {
		n.gateways = append(n.gateways, g)
	}
	return n
}

// addPeers adds a list of clusters to others, if it is new and has another cluster than this one.
func (n *needs) addPeers(lists [][]intent.Path, list []intent.Path) [][]intent.Path {
	if len(list) == 0 || len(list) == 1 && list[0] == n.cluster ||
		slices.ContainsFunc(lists, func(other []intent.Path) bool { return keyOf(other) == keyOf(list) }) {
		return lists
	}
	return append(lists, list)
}

// listKey identifies a shared list of clusters by its address.
type listKey struct {
	first  *intent.Path
	length int
}

func keyOf(list []intent.Path) listKey { return listKey{&list[0], len(list)} }

func newApp(st *state.State, group *intent.Object, name string) *app {
	a := &app{}
	for in := range st.List(intent.KindService, group.Path) {
		spec := in.ServiceSpec()
		if spec.App != name {
			continue
		}
		a.isExposed = a.isExposed || spec.ExternalSupport
		a.workloads = append(a.workloads, serviceWorkload(st, group, in))
		for client := range st.List(intent.KindClient, in.Path) {
			a.incoming = addCall(a.incoming, st, in, client)
		}
	}
	clients := slices.Collect(st.List(intent.KindClient, group.Path))
	for p := range st.CrossGroupClients(group.Path) {
		clients = append(clients, st.Get(p))
	}
	for _, client := range clients {
		spec := client.ClientSpec()
		if spec.App != name || intent.ClientGroup(client) != group.Path {
			continue
		}
		in := st.Get(client.Path.Service())
		a.outgoing = addCall(a.outgoing, st, in, client)
		labels := st.PodLabels(client)
		if labels == "" { // the pods can't be found
			continue
		}
		account := cmp.Or(spec.ServiceAccount, group.GroupSpec().ServiceAccounts[name])
		for _, namespace := range st.ClientNamespaces(client) {
			a.workloads = append(a.workloads, workload{
				Workload: intent.Workload{Namespace: namespace, Selector: labels},
				path:     client.Path, account: account, isInMesh: in.ServiceSpec().HasSidecar(),
			})
		}
	}
	for o := range st.List(intent.KindExternalService, group.Path) {
		spec := o.ExternalServiceSpec()
		a.hasEgress = a.hasEgress || spec.App == name && spec.EgressGateway
	}
	return a
}

func serviceWorkload(st *state.State, group, service *intent.Object) workload {
	spec := service.ServiceSpec()
	return workload{
		Workload: intent.Workload{Namespace: st.Namespace(service.Path), Selector: st.PodLabels(service), Service: spec.ServiceName},
		path:     service.Path, account: group.GroupSpec().ServiceAccounts[spec.App], ports: spec.AllPorts(), isInMesh: spec.HasSidecar(),
	}
}

// addCall adds the call of a client, unless a like one is there or it can't use mutual TLS.
func addCall(calls []call, st *state.State, in, client *intent.Object) []call {
	spec, visibility := in.ServiceSpec(), st.Visibility(in)
	key := callKey{in.Path.Group(), intent.ClientGroup(client), spec.App, client.ClientSpec().App, visibility.Scope()}
	if !spec.HasSidecar() || slices.ContainsFunc(calls, func(c call) bool { return c.key == key }) {
		return calls
	}
	return append(calls, call{key, visibility, client})
}
