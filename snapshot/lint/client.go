package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func clientPlacementWarnings(st *state.State, service *intent.Object) []plan.Problem {
	var out []plan.Problem
	for o := range st.List(intent.KindClient, service.Path) {
		if len(st.ClientClusters(o)) == 0 && !st.IsOutsideClient(o) {
			app := o.ClientSpec().App
			out = append(out, plan.NewProblem(o.Path, "its app %s is placed on no registered cluster, so nothing is generated for it: add it to the placements of its group", app))
		}
	}
	return out
}

// clientIdentityWarnings warns of clients that are recognized only by the namespace of
// their group, so that every workload there is accepted. A client that lists namespaces
// or CIDRs asks for that itself.
func clientIdentityWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if !intent.RestrictsCallers(service) {
		return nil
	}
	var out []plan.Problem
	for o := range st.List(intent.KindClient, service.Path) {
		c := plan.NewClient(st, o)
		if c.ServiceAccount == "" && len(c.Spec.Namespaces) == 0 && len(c.Spec.CIDRs) == 0 && len(c.Namespaces) > 0 {
			out = append(out, plan.NewProblem(c.Path, "it is recognized only by namespace %s, so every workload there may make the same calls: give it a serviceAccount", c.Namespaces[0]))
		}
	}
	return out
}

// clientLabelWarnings warns about routes that name a client whose pod labels are unknown.
func clientLabelWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	for rule := range st.RoutingRules(service.Path) {
		var names []string
		for _, match := range rule.RoutingRuleSpec().Match {
			names = append(names, match.Clients...)
		}
		for _, name := range sorted.Unique(names) {
			if client := st.Get(service.Path + "/clients/" + intent.Path(name)); client != nil && st.PodLabels(client) == "" {
				out = append(out, plan.NewProblem(rule.Path, "it does not apply to client %s, whose pod labels are unknown: set apps.%s.labels in the client's group", name, client.ClientSpec().App))
			}
		}
	}
	return out
}

// sharedAccountWarnings warns of clients whose service account other apps use too. It omits the clients from other
// projects, whose apps the reader may not know.
func sharedAccountWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	for _, shared := range plan.SharedAccounts(st, service) {
		if shared.AdmittedBy == service.Path || shared.App.Group.Project() != service.Path.Project() {
			continue
		}
		var names []string
		for _, app := range shared.Others {
			names = append(names, app.Name)
		}
		out = append(out, plan.NewProblem(shared.AdmittedBy, "proxies can't tell it from other apps with the service account %s/%s (%s), so these may make the same calls: give app %s its own service account",
			shared.Namespace, shared.Name, strings.Join(slices.Compact(names), ", "), shared.App.Name))
	}
	return out
}

// plaintextClientWarnings warns of plaintext clients that an open service refuses.
func plaintextClientWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	if spec.Authorization != intent.AuthorizeOpen || spec.TLSMode() != intent.TLSMutual || !st.HasPlaintextClient(service.Path) {
		return nil
	}
	return []plan.Problem{plan.NewProblem(service.Path, "its plaintext clients are refused, because an open service has no policy that checks addresses: set authorization to clients")}
}

// missingClientWarnings warns of a service that nobody may call, and of clients that may call
// nothing.
func missingClientWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if !intent.RestrictsCallers(service) {
		return nil
	}
	var out []plan.Problem
	for o := range st.List(intent.KindClient, service.Path) {
		c := plan.NewClient(st, o)
		allow, _ := c.SplitByAction()
		if len(allow) == 0 && st.RestrictsClient(o) {
			out = append(out, plan.Problem{Intent: o.Path, Message: "it has no ALLOW access point, so it may call nothing: list its calls in allow, or set its access to all"})
		}
	}
	needsClient := hasNoClient(st, service) && !isForPeersOnly(st, service)
	if isExposed := service.ServiceSpec().ExternalSupport; !isExposed && needsClient && len(st.ServerClusters(service)) > 0 {
		out = append(out, plan.Problem{Intent: service.Path, Message: "no client is declared, so nobody inside the mesh may call it: declare one, or set its authorization to audit or open"})
	} else if isExposed && st.RestrictsAddresses(service) && len(st.ClientsWithCIDRs(service.Path)) == 0 {
		out = append(out, plan.Problem{Intent: service.Path, Message: "no client has cidrs, so with external.clientsOnly nobody outside the mesh may call it: declare one, or remove that field"})
	}
	return out
}

// hasNoClient reports whether no service intent of a service has a client.
func hasNoClient(st *state.State, service *intent.Object) bool {
	for _, in := range st.IntentsOfService(service) {
		for range st.List(intent.KindClient, in.Path) {
			return false
		}
	}
	return true
}

// inheritedClientWarnings warns of deleted clients whose apps can still call, as clients of the group.
func inheritedClientWarnings(next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() == intent.KindClient && next.IsInherited(c.Path) {
			out = append(out, plan.NewProblem(c.Path, "the service now inherits this client from its group: to refuse its calls, declare it with allow: []"))
		}
	}
	return out
}
