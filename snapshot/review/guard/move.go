package guard

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/effect"
)

// callsLostByMove returns the calls that a service's clients lose because another group takes over its host. [effect.LostCalls] omits them,
// because they are no longer declared: a client without a project and a group now names an app of the other group.
func callsLostByMove(old, next *state.State, c state.Change) (out []effect.LostCall) {
	if c.Path.Kind() != intent.KindService || c.Old == nil {
		return nil
	}
	host := old.Host(c.Old)
	if c.New != nil && next.Host(c.New) == host {
		return nil
	}
	var heirs []*intent.Object
	for p := range topology.ServicesOwningHost(next, host) {
		isNewOwner := old.Get(p) == nil || old.Host(old.Get(p)) != host
		if isNewOwner && p.Group() != c.Path.Group() {
			heirs = append(heirs, next.Get(p))
		}
	}
	if len(heirs) == 0 {
		return nil
	}

	for client := range old.List(intent.KindClient, c.Path) {
		group, app := intent.ClientGroup(client), client.ClientSpec().App
		clusters := state.CommonClusters(topology.ClientClusters(old, client), topology.ClustersOfApp(next, group, app))
		for _, heir := range heirs {
			for successor := range next.List(intent.KindClient, heir.Path) {
				if includesClient(plan.NewClient(next, successor), plan.NewClient(old, client)) {
					clusters = sorted.Without(clusters, topology.ClientClusters(next, successor))
				}
			}
		}
		if len(clusters) > 0 {
			outcome := fmt.Sprintf(" to %s would fail, because the service moves to another group: declare the client there with `project: %s, group: %s`",
				host, group.Project().Name(), group.Name())
			out = append(out, effect.LostCall{Declaration: client.Path, Caller: app, Outcome: outcome, Clusters: clusters})
		}
	}
	return out
}

// includesClient reports whether the identity of c also matches the pods of other.
func includesClient(c, other plan.Client) bool {
	hasAccount := c.ServiceAccount == "" || c.ServiceAccount == other.ServiceAccount
	return hasAccount && !slices.ContainsFunc(other.Namespaces, func(namespace string) bool {
		return !slices.Contains(c.Namespaces, namespace)
	})
}
