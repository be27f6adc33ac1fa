package topology

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// ServerAccount returns the service account of a service's pods.
func ServerAccount(s *state.State, service *intent.Object) state.AppAccount {
	app := state.App{Group: service.Path.Group(), Name: service.ServiceSpec().App}
	group := s.Get(app.Group).GroupSpec()
	return state.AppAccount{App: app, Namespace: group.Namespace, Name: group.ServiceAccounts[app.Name]}
}
