package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func clientPlacementWarnings(st *state.State, service *intent.Object) []plan.Problem {
	var out []plan.Problem
	for o := range st.List(intent.KindClient, service.Path) {
		switch app := o.ClientSpec().App; {
		case len(topology.ClientClusters(st, o)) > 0 || topology.IsOutsideClient(st, o) || o.ClientSpec().IngressGateway:
		case topology.HasPlacement(st, intent.ClientGroup(o), app):
			out = append(out, plan.NewProblem(warning.NoClusterSelected, o.Path,
				"the placement of app %s selects no cluster, so no configuration is generated for this client: check the placement's selector, and whether its clusters are quarantined or retired",
				app))
		default:
			out = append(out, unplacedClientProblem(o))
		}
	}
	return out
}

func unplacedClientProblem(client *intent.Object) plan.Problem {
	return plan.NewProblem(warning.AppNotPlaced, client.Path,
		"app %s is not placed on any registered cluster, so no configuration is generated for this client: add the app to its group's placements, or set the client's project and group",
		client.ClientSpec().App)
}

// unplacedClients finds the clients of a placed service whose apps have no entry in the same group's placements. Another
// group may be written later, or by another team, and so may a group whose apps EMCO places.
func unplacedClients(st *state.State, service *intent.Object) (out []fault) {
	group := service.Path.Group()
	if !topology.HasPlacement(st, group, service.ServiceSpec().App) || st.Get(group).GroupSpec().IsLeftToEMCO() {
		return nil
	}
	for o := range st.List(intent.KindClient, service.Path) {
		spec := o.ClientSpec()
		if intent.ClientGroup(o) == group && !spec.IngressGateway && len(spec.CIDRs) == 0 {
			isPlaced := topology.HasPlacement(st, group, spec.App)
			out = append(out, fault{Problem: unplacedClientProblem(o), subject: spec.App, isExcused: isPlaced})
		}
	}
	return out
}

// clientIdentityWarnings warns about clients that are identified only by their group's namespace, which admits
// every workload in that namespace. Clients that list namespaces or CIDRs are skipped, because they ask for
// broad access explicitly.
func clientIdentityWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if !intent.RestrictsCallers(service) {
		return nil
	}
	var out []plan.Problem
	for o := range st.List(intent.KindClient, service.Path) {
		c := plan.NewClient(st, o)
		isPlaced := topology.HasPlacement(st, intent.ClientGroup(o), c.Spec.App)
		if !isPlaced && !topology.IsOutsideClient(st, o) && !c.Spec.IngressGateway {
			continue // nothing is generated for the client
		}
		asksForBroadAccess := len(c.Spec.Namespaces) > 0 || len(c.Spec.CIDRs) > 0
		if c.ServiceAccount == "" && !asksForBroadAccess && len(c.Namespaces) > 0 {
			out = append(out, plan.NewProblem(warning.ClientIdentifiedByNamespace, c.Path,
				"the client is identified only by namespace %s, so every workload in that namespace can make the same calls: set a serviceAccount",
				c.Namespaces[0]))
		}
	}
	return out
}

// clientLabelWarnings warns about routes that name a client whose pod labels are unknown.
func clientLabelWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	for rule := range topology.RoutingRules(st, service.Path) {
		var names []string
		for _, match := range rule.RouteSpec().Match {
			names = append(names, match.Clients...)
		}
		for _, name := range sorted.Unique(names) {
			switch client := st.Get(service.Path + "/clients/" + intent.Path(name)); {
			case client == nil:
			case client.ClientSpec().IngressGateway:
				out = append(out, plan.NewProblem(warning.RouteClientIgnored, rule.Path,
					"this route does not apply to client %s, because the gateways follow your own VirtualService: add the route there",
					name))
			case st.PodLabels(client) == "":
				out = append(out, plan.NewProblem(warning.ClientLabelsUnknown, rule.Path,
					"this route does not apply to client %s, whose pod labels are unknown: set apps.%s.labels in the client's group",
					name, client.ClientSpec().App))
			}
		}
	}
	return out
}

// sharedAccountWarnings warns about clients that share a service account with other apps. It omits clients from
// other projects, whose apps the user may not be allowed to see.
func sharedAccountWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	for _, shared := range plan.SharedAccounts(st, service) {
		if shared.AdmittedBy == service.Path || shared.App.Group.Project() != service.Path.Project() {
			continue
		}
		var names []string
		for _, app := range shared.Others {
			names = append(names, app.Name)
		}
		out = append(out, plan.NewProblem(warning.ServiceAccountShared, shared.AdmittedBy,
			"the client shares service account %s/%s with other apps (%s), so those apps can make the same calls: use a dedicated service account for app %s",
			shared.Namespace, shared.Name, strings.Join(slices.Compact(names), ", "), shared.App.Name))
	}
	return out
}

// plaintextClientWarnings warns of plaintext clients that an open service refuses.
func plaintextClientWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	refusesPlaintext := spec.Authorization == v1.AuthorizeOpen && spec.EffectiveTLSMode() == v1.TLSIstioMutual
	if !refusesPlaintext || !topology.HasPlaintextClient(st, service.Path) {
		return nil
	}
	return []plan.Problem{plan.NewProblem(warning.PlaintextClientsRefused, service.Path,
		"plaintext clients are refused, because a service with authorization: open has no policy that checks addresses: set authorization to clients")}
}

// missingClientWarnings warns about a service that has no allowed callers.
func missingClientWarnings(st *state.State, service *intent.Object) []plan.Problem {
	if !intent.RestrictsCallers(service) || service.ServiceSpec().IsExposed() {
		return nil
	}
	keepsAllowPolicy := slices.ContainsFunc(service.ServiceSpec().KeptPolicies, v1.KeptPolicy.Allows)
	needsClient := hasNoClient(st, service) && !isForPeersOnly(st, service) && !keepsAllowPolicy
	if !needsClient || len(topology.ServerClusters(st, service)) == 0 {
		return nil
	}
	return []plan.Problem{{Name: warning.NoClients, Intent: service.Path, Message: "the service has no clients, so all calls from inside the mesh are refused: declare a client, or set authorization to audit or open"}}
}

// hasNoClient reports whether none of the intents that describe service has a client.
func hasNoClient(st *state.State, service *intent.Object) bool {
	for _, in := range topology.IntentsOfService(st, service) {
		for range st.List(intent.KindClient, in.Path) {
			return false
		}
	}
	return true
}

// inheritedClientWarnings warns about deleted clients whose apps can still call the service, because the
// service inherits the client from its group.
func inheritedClientWarnings(next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() == intent.KindClient && next.IsInherited(c.Path) {
			out = append(out, plan.NewProblem(warning.ClientInherited, c.Path,
				"the service now inherits this client from its group: to refuse its calls, declare it with allow: []"))
		}
	}
	return out
}

// endedClientWarnings warns of a newly written time that has passed, which may be mistyped. It skips new services, because a validation
// sees all files as new, and must not begin to fail on a day when nobody has changed them.
func endedClientWarnings(old, next *state.State, changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindClient || !topology.HasEnded(next, c.New) || old.Get(c.Path.Service()) == nil {
			continue
		}
		if until := c.New.ClientSpec().Until; c.Old == nil || c.Old.ClientSpec().Until != until {
			out = append(out, plan.NewProblem(warning.ClientEnded, c.Path, "%s has already passed, so the client may make no calls", until))
		}
	}
	return out
}
