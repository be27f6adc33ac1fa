package why

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// clientsIn returns the service's clients that have the identity of [workload.clientIn]. An app has several if clusters give it
// different rights.
func (w *workload) clientsIn(st *state.State, service *intent.Object) (clients []*intent.Object) {
	first := w.clientIn(st, service)
	if first == nil {
		return nil
	}
	clients = append(clients, first)
	for _, other := range topology.ClientsOfApp(st, service.Path, topology.ClientApp(first)) {
		isInNamespace := w.namespace == "" || slices.Contains(st.ClientNamespaces(other), w.namespace)
		if other.Path != first.Path && isInNamespace && plan.ClientAccount(st, other) == plan.ClientAccount(st, first) {
			clients = append(clients, other)
		}
	}
	return clients
}

// clientAt is like [workload.clientIn], but prefers a client that server admits.
func (w *workload) clientAt(st *state.State, service *intent.Object, server intent.Path) *intent.Object {
	first := w.clientIn(st, service)
	if first == nil || first.ClientSpec().AdmittedBy == nil {
		return first
	}
	for _, client := range w.clientsIn(st, service) {
		if topology.IsAdmittedBy(st, client.ClientSpec(), server) {
			return client
		}
	}
	return first
}

// areLimited reports whether there are clients, and all of them have admittedBy.
func areLimited(clients []*intent.Object) bool {
	for _, client := range clients {
		if client.ClientSpec().AdmittedBy == nil {
			return false
		}
	}
	return len(clients) > 0
}

// admitting returns those of servers that admit any of clients.
func admitting(st *state.State, clients []*intent.Object, servers []intent.Path) []intent.Path {
	var lists [][]intent.Path
	for _, client := range clients {
		lists = append(lists, topology.Admitting(st, client, servers))
	}
	return state.UniteClusters(lists...)
}

// isLimitedAt reports whether the app is a client in st, but admittedBy excludes server.
func (t *trace) isLimitedAt(st *state.State, server intent.Path) bool {
	service := t.serviceIn(st)
	if service == nil {
		return false
	}
	client := t.app.clientAt(st, service, server)
	return client != nil && !topology.IsAdmittedBy(st, client.ClientSpec(), server)
}

// serversByName returns the clusters at which a client is judged if the routes of the shared name are no guide: the question is about
// the other names, the client lacks the shared name, or only some clusters admit the client. Otherwise it returns nil.
func (t *trace) serversByName(c *traffic.ServiceCalls, r *plan.CallerRoutes, who plan.Caller, hasSharedName bool) (servers []intent.Path) {
	switch {
	case t.names == askedName, who.Plane.HasZtunnel():
		return nil
	case t.names == anyName && who.Client != "" && areLimited(t.app.clientsIn(c.State, c.Service)):
		servers = c.Visibility.ServersFor(t.cluster) // another policy, or an outdated one, may admit the client on the others
	case t.names == perClusterNames || !hasSharedName:
		_, servers = r.NamedServers(who)
		t.borrowsNames = who.Client == "" && len(servers) > 0
		if t.borrowsNames && sorted.Contains(c.Servers, t.cluster) { // by the Kubernetes name
			servers = state.UniteClusters(servers, []intent.Path{t.cluster})
		}
	}
	if t.server != "" && t.server != t.cluster {
		return state.CommonClusters(servers, []intent.Path{t.server})
	}
	return servers
}

// isExpectedRefusal reports whether a question about several clusters can ignore hop, because its cluster isn't meant to
// admit the app.
func (t *trace) isExpectedRefusal(hop response.Hop) bool {
	if t.names == askedName || hop.Verdict != response.VerdictRefused {
		return false
	}
	server := intent.ParseClusterName(hop.Cluster)
	return t.borrowsNames || t.isLimitedAt(t.graphBuilderOn(server).State, server)
}

// combine is like the function [combine], but prefers the hops that say most about a client that only some clusters admit.
func (t *trace) combine(hops []response.Hop) response.Hop {
	if others := slices.DeleteFunc(slices.Clone(hops), t.isExpectedRefusal); len(others) > 0 {
		hops = others
	}
	result := combine(hops)
	isUnlimited := func(hop response.Hop) bool { return hop.IsPassable() && hop.AdmittedBy == "" }
	if i := slices.IndexFunc(hops, isUnlimited); result.AdmittedBy != "" && i >= 0 {
		return hops[i]
	}
	if result.AdmittedBy != "" { // during a rollout, each server knows only its own version of the grant
		all := topology.DescribeClusters(t.known, t.admitting)
		result.Message = strings.Replace(result.Message, onlyAdmittedBy+result.AdmittedBy, onlyAdmittedBy+all, 1)
		result.AdmittedBy = all
	}
	return result
}

const onlyAdmittedBy = "; the client is admitted only by "

// departToServers is like depart for calls that go straight to each of servers.
func (t *trace) departToServers(c *traffic.ServiceCalls, r *plan.CallerRoutes, from applied.Pods, servers []intent.Path) departure {
	var route plan.CallRoute
	add := func(mode v1.TLSMode, clusters ...intent.Path) {
		if len(clusters) > 0 {
			route.Shares = append(route.Shares, plan.CallShare{Weight: 100, Clusters: [][]intent.Path{clusters}, TLSMode: mode})
		}
	}
	add(r.Service.EffectiveTLSMode(), state.CommonClusters(servers, []intent.Path{t.cluster})...)
	add(v1.TLSIstioMutual, slices.DeleteFunc(slices.Clone(servers), func(server intent.Path) bool { return server == t.cluster })...)

	return departure{
		name:        t.newHop(response.HopName, t.cluster, passes("%s calls the service on each cluster", &t.app)),
		routes:      []plan.CallRoute{route},
		table:       r,
		unevaluated: c.UnevaluatedAtProxy(from, false),
	}
}

// notAdmitted explains the refusal of a client by the clusters that where describes.
func (t *trace) notAdmitted(client *intent.Object, where string) response.Outcome {
	return refused(response.CauseNotAdmitted, client.Path, t.editFix("Add the cluster to the client's admittedBy", client.Path),
		"the admittedBy of %s doesn't include %s", t.name(client.Path), where)
}

// withAdmitting adds the clusters that admit the deciding client to an outcome that doesn't refuse the call.
func (a *arrival) withAdmitting(o response.Outcome) response.Outcome {
	st := a.server.State
	client := st.Get(clientAbove(o.DecidedBy))
	if o.Verdict == response.VerdictRefused || client == nil || client.ClientSpec().AdmittedBy == nil || !a.canRead(client.Path) {
		return o
	}
	clients := a.app.clientsIn(st, st.Get(client.Path.Service()))
	if len(clients) == 0 { // the app only shares the client's identity
		clients = append(clients, client)
	}
	if areLimited(clients) {
		clusters := admitting(st, clients, topology.ServerClusters(st, st.Get(client.Path.Service())))
		a.trace.admitting = state.UniteClusters(a.trace.admitting, clusters)
		o.AdmittedBy = topology.DescribeClusters(st, clusters)
		o.Message += onlyAdmittedBy + o.AdmittedBy
	}
	return o
}
