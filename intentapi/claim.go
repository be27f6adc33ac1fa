package intentapi

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// beginClaim prepares the write of a cluster on a route for installers. internal/state/claim.go decides which
// fields are written. A claim without news is not proposed, so it must be compared with the latest Set.
func (r *request) beginClaim() error {
	if r.isClaim = !r.Caller.HasRole(r.Set, intent.RoleRequirement{Roles: []intent.Role{intent.Admin}}); !r.isClaim {
		return nil
	}
	return r.catchUp()
}

// claimWarnings tells the author of a claim which fields were ignored.
func claimWarnings(set *state.Set, cluster intent.Path) []string {
	fields := set.IgnoredFields(cluster)
	if len(fields) == 0 {
		return nil
	}
	remedy := "an admin can update the cluster's record, or allow the change in the installer's role binding"
	if len(set.RolloutsAt(cluster)) > 0 {
		remedy = "a rollout is changing the cluster's record, so try again when it has ended"
	}
	return []string{"ignored the installer's change to " + strings.Join(fields, ", ") + ": " + remedy}
}
