package topology

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// canMigrate reports whether two objects are services in groups between which EMCO can migrate: the groups
// belong to the same composite app, and only EMCO places their apps. Both groups are placed during a migration,
// so their services are allowed to conflict.
func canMigrate(s *state.State, a, b *intent.Object) bool {
	if a.Kind() != intent.KindService || b.Kind() != intent.KindService {
		return false
	}
	from, to := a.Path.Group(), b.Path.Group()
	ourApp, _, _ := strings.Cut(from.Qualifier(), "~")
	theirApp, _, _ := strings.Cut(to.Qualifier(), "~")
	isSameApp := from.Project() == to.Project() && ourApp == theirApp
	if from == to || !isSameApp {
		return false
	}
	return s.Get(from).GroupSpec().IsLeftToEMCO() && s.Get(to).GroupSpec().IsLeftToEMCO()
}

// AreVersions reports whether two services are the same Kubernetes Service before and after a migration.
func AreVersions(s *state.State, a, b *intent.Object) bool {
	hasSameName := a.ServiceSpec().ServiceName == b.ServiceSpec().ServiceName && s.Namespace(a.Path) == s.Namespace(b.Path)
	return hasSameName && canMigrate(s, a, b)
}

// migrationRank orders the groups of a migration by how likely their pods are to be running. The lowest rank wins a conflict.
func migrationRank(o *intent.Object) int {
	group := o.GroupSpec()
	switch {
	case slices.ContainsFunc(group.AppContexts, func(c v1.AppContext) bool { return c.Active && !c.Replaced }):
		return 0
	case len(group.Placements) == 0:
		return 3
	case group.IsReplaced():
		return 2
	}
	return 1
}
