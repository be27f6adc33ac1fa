package state

import (
	"github.com/meshwright/meshwright/api/intent"
)

// A draining route keeps routes available at east-west gateways for callers whose clusters have not received a
// write yet; see [intent.DrainingRouteSpec]. It is created by the command that removes the routes, and deleted
// by package clusters/controllers/draining.

func addDrainingRouteKeys(r *intent.DrainingRouteSpec, add func(Index, string)) {
	add(ByDrainingPods, r.Pods.Key())
	if len(r.Servers) > 0 {
		add(ByDrainingServer, "")
	}
	for _, cluster := range r.Servers {
		add(ByDrainingServer, string(cluster))
	}
	for _, service := range r.Services {
		if service.Host != "" {
			add(ByDrainingHost, service.Host)
		}
	}
}
