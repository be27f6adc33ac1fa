package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

const enforceInstead = ": list the clients of the services that it selects, and set `authorization: clients`"

// defeatedServiceWarnings warns about an open or audited service whose calls an allow-nothing policy refuses.
func defeatedServiceWarnings(st *state.State, service *intent.Object) clusterWarner {
	if !plan.AdmitsAnyIdentity(service) || st.Len(intent.KindIstioResource) == 0 {
		return nil
	}
	return func(cluster *intent.Object) []clusterWarning {
		if len(defeatingPolicies(st, service, cluster)) == 0 {
			return nil
		}
		return []clusterWarning{
			{warning.OpenServiceClosed, "an allow-nothing policy in an IstioResource refuses the service's calls" + enforceInstead},
		}
	}
}

// allowNothingWarnings is like defeatedServiceWarnings, for the author of the policy.
func allowNothingWarnings(st *state.State, unit *intent.Object) clusterWarner {
	if policy, isAllow := plan.IstioResource(st, unit).AsAllowPolicy(); !isAllow || policy.HasRules {
		return nil
	}
	return func(cluster *intent.Object) []clusterWarning {
		isDefeated := func(p intent.Path) bool {
			return p.Kind() == intent.KindService && slices.Contains(defeatingPolicies(st, st.Get(p), cluster), unit.Path)
		}
		if !slices.ContainsFunc(plan.ClusterUnits(st, cluster.Path), isDefeated) {
			return nil
		}
		return []clusterWarning{
			{warning.OpenServiceClosed, "this policy also refuses the calls to open and audited services" + enforceInstead},
		}
	}
}

// defeatingPolicies returns the authors of the policies without rules that select an open or audited service on a cluster. It
// returns nil if another policy may allow the calls.
func defeatingPolicies(st *state.State, service, cluster *intent.Object) (authors []intent.Path) {
	spec := service.ServiceSpec()
	if spec.RestrictsCallers() || !spec.HasSidecar() || !topology.IsAppOnCluster(st, service.Path.Group(), spec.App, cluster) {
		return nil
	}
	for _, policy := range plan.RawAllowPolicies(st, service, cluster) {
		switch {
		case !policy.SelectsAll(st.PodLabels(service)):
		case policy.HasRules:
			return nil
		default:
			authors = append(authors, policy.Author)
		}
	}
	return authors
}
