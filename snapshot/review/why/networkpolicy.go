package why

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// passNetworkPolicy returns the outcome at a port of pods without a proxy, which only a NetworkPolicy protects.
func (a *arrival) passNetworkPolicy(port v1.ServicePort) response.Outcome {
	st := a.server.State
	if a.service == nil || st.Get(a.cluster) == nil {
		return allowed(response.CauseOpen, "", "no policy restricts who may call the pods")
	}
	c := a.callsOf(a.server, a.service)
	admits := func(from plan.Caller) admit.Truth { return c.NetworkAdmits(from, a.cluster, a.pods.Cluster, port) }
	if admits(plan.Caller{}) == admit.Always {
		return allowed(response.CauseOpen, a.service.Path, "%s does not restrict these callers", a.name(a.service.Path))
	}

	caller := plan.Caller{Namespace: a.app.namespace, Labels: a.app.labels()}
	if a.client != nil {
		caller.Client = a.client.Path
	}
	verdict := admits(caller)
	clients := a.networkClients(c.From(a.cluster))
	if verdict == admit.Always {
		return a.explainNetworkAdmission(c.From(a.cluster), clients)
	}

	for _, client := range clients {
		caller.Client = client.Path
		switch {
		case verdict == admit.Maybe && len(client.ClientSpec().CIDRs) > 0:
			return unknown(response.CauseCondition, client.Path, "", "the NetworkPolicy admits the addresses of %s", a.name(client.Path))
		case a.app.isAppOf(client) && admits(caller) == admit.Always:
			return unknown(response.CauseCondition, client.Path, "", "the NetworkPolicy admits only the pods of %s with %s",
				&a.app, st.PodLabels(client))
		}
	}
	if verdict == admit.Maybe {
		return unknown(response.CauseCondition, "", "", "the NetworkPolicy of another service on these pods admits some addresses")
	}
	return a.explainNetworkRefusal()
}

// networkClients returns the clients whose rules open the called port, so that an answer can name one.
func (a *arrival) networkClients(r *plan.CallerRoutes) (clients []*intent.Object) {
	isCalled := func(p v1.ServicePort) bool { return p.Port == a.port.Port }
	for _, client := range traffic.ClientsOfService(a.server.State, a.service) {
		if slices.ContainsFunc(r.NetworkPorts(client.Path), isCalled) {
			clients = append(clients, client)
		}
	}
	return clients
}

// explainNetworkAdmission says why the NetworkPolicy admits the app. clients is the result of [arrival.networkClients].
func (a *arrival) explainNetworkAdmission(r *plan.CallerRoutes, clients []*intent.Object) response.Outcome {
	if slices.Contains(clients, a.client) {
		return allowed(response.CauseClient, a.client.Path, "the NetworkPolicy admits %s", a.name(a.client.Path))
	}
	if a.client != nil && !a.app.isGateway && a.server.State.PodLabels(a.client) == "" {
		// The app's labels come from other intents, which may describe other pods.
		return unknown(response.CauseCondition, a.client.Path, a.editFix("Set apps."+a.app.name+".labels", a.app.group),
			"the NetworkPolicy admits pods with %s, but the pod labels of %s are unknown",
			a.app.appLabel, a.name(a.client.Path))
	}

	pods := plan.Caller{Namespace: a.app.namespace, Labels: a.app.labels()}
	if r.IsNetworkPeer(pods) {
		return a.explainPeer(a.service.Path)
	}
	selecting := r.NetworkClientsSelecting(pods)
	for _, client := range clients {
		switch {
		case !slices.Contains(selecting, client.Path):
		case a.app.isAppOf(client): // the app has several clients
			return allowed(response.CauseClient, client.Path, "the NetworkPolicy admits %s", a.name(client.Path))
		default:
			return allowed(response.CauseSharedIdentity, client.Path,
				"the NetworkPolicy admits %s, and %s has the same pod labels", a.name(client.Path), &a.app)
		}
	}
	return allowed(response.CauseSharedIdentity, a.service.Path,
		"the NetworkPolicy admits %s by a rule for other callers of these pods", &a.app)
}

// explainNetworkRefusal says why the NetworkPolicy doesn't admit the app.
func (a *arrival) explainNetworkRefusal() response.Outcome {
	st := a.server.State
	a.addNote("Only a NetworkPolicy refuses the call, and some network plugins don't enforce NetworkPolicies.")
	switch {
	case a.client == nil:
		return a.explainUndeclared(st, a.service)
	case a.cluster != a.pods.Cluster && len(a.client.ClientSpec().CIDRs) == 0:
		return refused(response.CauseIdentity, a.client.Path, a.editFix("Add cidrs to the client", a.client.Path),
			"the NetworkPolicy can recognize callers from other clusters only by IP address")
	case st.PodLabels(a.client) == "" && !a.app.isGateway:
		return refused(response.CauseNotAClient, a.client.Path, a.editFix("Set apps."+a.app.name+".labels", a.app.group),
			"the NetworkPolicy does not admit %s, whose pod labels are unknown",
			a.name(a.client.Path))
	}
	return refused(response.CauseNoMatchingRule, a.client.Path,
		a.editFix("Change the client's allow or deny list", a.client.Path), "the NetworkPolicy does not admit %s to this port",
		a.name(a.client.Path))
}

// unevaluatedNetworkPolicies returns the raw NetworkPolicies that may apply to either end of the call.
func (a *arrival) unevaluatedNetworkPolicies() []response.Unevaluated {
	from := applied.Pods{Cluster: a.cluster, Namespace: a.app.namespace, Labels: a.app.labels()}
	return append(a.server.UnevaluatedNetworkPolicies(a.pods, networkingv1.PolicyTypeIngress),
		a.graphBuilderOn(from.Cluster).UnevaluatedNetworkPolicies(from, networkingv1.PolicyTypeEgress)...)
}
