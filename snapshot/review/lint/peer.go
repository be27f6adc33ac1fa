package lint

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// peerWarnings warns of a service whose pods may not call each other, although no intent asks for that.
func peerWarnings(st *state.State, service *intent.Object) []plan.Problem {
	obstacle := topology.PeerAccessOf(st, service).Obstacle
	if obstacle == "" || !intent.RestrictsCallers(service) {
		return nil
	}

	spec := service.ServiceSpec()
	fix := "use a dedicated service account for the app"
	switch {
	case !spec.HasSidecar():
		fix = "set callsBetweenReplicas: allow"
	case topology.ServerAccount(st, service).Name != "":
		fix += ", or set callsBetweenReplicas: allow to admit every pod with this account"
	case spec.CallsBetweenReplicas == v1.ReplicasAllow:
		obstacle += ", and callsBetweenReplicas: allow requires it"
	}
	return []plan.Problem{
		plan.NewProblem(warning.PeersRefused, service.Path,
			"the service's pods can't call each other, because %s. If they need to, %s. Otherwise set callsBetweenReplicas: deny",
			obstacle, fix),
	}
}
