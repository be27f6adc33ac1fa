package why

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// ListAppCalls explains each call that the intents declare for the app q.Client on q.Cluster. It leaves the
// verdict and the failed calls of the result empty. If q is invalid, it returns an [intent.Error].
func ListAppCalls(ctx context.Context, sources QueryContext, q Question) (out *response.AppCalls, err error) {
	in := newCallQuery(sources)
	caller := &subject{known: in.latest, cluster: q.Cluster}
	if caller.app, err = in.findApp(caller, q.Client); err != nil {
		return nil, err
	}
	others := 0
	if caller.cluster == "" {
		clusters, err := caller.placedClusters()
		if err != nil {
			return nil, err
		}
		caller.cluster = clusters[0]
		others = len(clusters) - 1
	}
	if in.State.Get(caller.cluster) == nil {
		return nil, intent.Errorf(intent.NotFound, "%s not found", document.Name(caller.cluster))
	}

	out = &response.AppCalls{
		App: caller.app.fullName(), Cluster: caller.cluster.ClusterName(), OtherClusters: others,
		Calls: []response.DeclaredCall{}, Clusters: []response.ClusterEvidence{in.evidenceOf(caller.cluster)},
	}
	// An app may still make a call that has been revoked.
	declared := caller.app.calledIn(in.latest)
	called := slices.Concat(declared, caller.app.calledIn(in.acknowledgedState(caller.cluster)))
	for _, service := range sorted.Unique(called) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		in.addDeclaredCalls(out, Question{Client: out.App, Service: service, Cluster: caller.cluster}, !slices.Contains(declared, service))
	}
	slices.SortStableFunc(out.Calls, func(a, b response.DeclaredCall) int { return cmp.Compare(b.Severity(), a.Severity()) })
	return out, nil
}

// calledIn returns the services and external services that st declares the app to call.
func (w *workload) calledIn(st *state.State) (services []intent.Path) {
	clients := slices.Collect(st.List(intent.KindClient, w.group))
	for p := range st.CrossGroupClients(w.group) {
		clients = append(clients, st.Get(p))
	}
	for _, client := range clients {
		if w.isAppOf(client) {
			services = append(services, client.Path.Service())
		}
	}
	for o := range st.List(intent.KindExternalService, w.group) {
		if o.ExternalServiceSpec().App == w.name {
			services = append(services, o.Path)
		}
	}
	return services
}

// addDeclaredCalls adds a call for each port of q.Service. It adds none if the user may not ask about the service.
// isRevoked means that the latest intents don't declare the calls.
func (in *callQuery) addDeclaredCalls(out *response.AppCalls, q Question, isRevoked bool) {
	service, err := in.findService(&q)
	if err != nil {
		return
	}
	ports := []v1.ServicePort{service.port}
	if !service.isExternal() {
		ports = service.service.ServiceSpec().AllPorts()
	}

	for _, port := range ports {
		q.Port = port.Port
		s, err := in.newSubject(&q)
		if err != nil {
			return
		}
		e, intended := in.explain(s)
		if intended.hasOnlyPerClusterNames {
			s.names = perClusterNames
			e, intended = in.explain(s)
			e.Host = response.AnyInstance + e.Host
		}
		if len(ports) > 1 && intended.result.Cause == response.CauseNoMatchingRule { // the client is declared for other ports
			continue
		}
		if in.isForeign(s) {
			e = redactExplanation(e)
		}

		call := response.DeclaredCall{Service: e.Service, Host: e.Host, Port: e.Port, Outcome: e.Outcome}
		if e.Pending != nil && e.Pending.Outcome != e.Outcome {
			call.Pending = &e.Pending.Outcome
		}
		if isRevoked && call.Verdict == response.VerdictRefused && call.Cause != response.CauseOutdated {
			call.Fix = "The call was revoked, so the app must stop making it."
		}
		if isRevoked && call.Pending != nil {
			call.Pending.Fix = ""
		}
		out.Calls = append(out.Calls, call)
		for _, c := range e.Clusters {
			if !slices.ContainsFunc(out.Clusters, func(other response.ClusterEvidence) bool { return other.Cluster == c.Cluster }) {
				out.Clusters = append(out.Clusters, c)
			}
		}
	}
}
