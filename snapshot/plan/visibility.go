package plan

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// callersOf lists the clusters from which a client may reach the service on this one. There may be
// thousands, and few plans need them.
func (p *service) callersOf(c *Client) []intent.Path {
	return p.visibility.CallersOf(p.state.Get(c.Path), p.cluster.Path)
}

// isOutOfScope reports whether a client runs on clusters, and may reach the service on this one from none of them.
func (p *service) isOutOfScope(c *Client) bool {
	return p.IsLocal && !c.runsHere && len(p.state.ClientClusters(p.state.Get(c.Path))) > 0 && len(p.callersOf(c)) == 0
}

// runsOn reports whether the service runs on a cluster, in scope or not.
func (p *service) runsOn(cluster intent.Path) bool {
	_, ok := slices.BinarySearch(p.state.ServerClusters(p.intent), cluster)
	return ok
}

// reportEmptyScope tells the clients on this cluster that the service runs only outside their scope.
func reportEmptyScope(p *service, out *report) {
	scope := p.visibility.Scope()
	reason, remedy := "the service does not run on this cluster", fmt.Sprintf("place app %s here", p.spec.App)
	if _, ok := scope.ValueOf(p.cluster); ok {
		reason = "the service runs on no cluster that has the same value as this one"
		remedy = fmt.Sprintf("place app %s on one", p.spec.App)
	} else if scope.IsShared() {
		reason, remedy = reason+", which has no value for it", "give the cluster one"
	}
	for _, c := range p.clients {
		if c.runsHere {
			out.problem(c.Path, "its calls fail, because the scope is %s and %s: %s, or widen the scope", scope, reason, remedy)
		}
	}
}
