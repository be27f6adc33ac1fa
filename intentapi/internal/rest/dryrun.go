package rest

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A viewer may send a dry run of any write that an editor of the same project may send. The dry run is
// evaluated as a tenant's write, because a viewer never has [intent.EditAllProjects]. Both roles can read the
// same objects, so a response that is safe to show to an editor is also safe to show to a viewer.
//
// Documents that describe clusters, projects or role bindings can be applied only by an admin. A viewer of all
// projects may send a dry run of such documents, which is evaluated as an admin's write. That viewer can already
// read everything that the response contains, except for the role bindings, whose stored content it omits.

// platformKinds are the kinds that only an admin may write, and that a viewer of all projects may plan.
var platformKinds = []intent.Kind{intent.KindCluster, intent.KindProject, intent.KindRoleBinding}

// PlanAsAdmin evaluates the request as an admin's write if it is a dry run by a viewer of all projects, and if
// the written paths include one of the platformKinds. The request must supply each role binding as a whole,
// because the result of a patch or a rollback would reveal the stored role binding.
func (r *Request) PlanAsAdmin(written []intent.Path) {
	isAdmin := r.Caller.HasRole(r.State, intent.RoleRequirement{Roles: []v1.Role{v1.Admin}})
	isViewersDryRun := !isAdmin && r.IsDryRun() && r.Caller.HasRole(r.State, intent.ViewAllProjects)
	r.isAdminPlan = isViewersDryRun && slices.ContainsFunc(written, isPlatformObject)
}

// IsAdminPlan reports whether [Request.PlanAsAdmin] has taken effect.
func (r *Request) IsAdminPlan() bool { return r.isAdminPlan }

// PlansAsAdmin reports whether [Request.PlanAsAdmin] lets the caller plan a write to the object at p.
func (r *Request) PlansAsAdmin(p intent.Path) bool {
	if !r.isAdminPlan {
		return false
	}
	return isPlatformObject(p) || (p.Group() != "" && r.CanRead(p))
}

func isPlatformObject(p intent.Path) bool { return slices.Contains(platformKinds, p.Kind()) }

// IsDryRun reports whether the request has dryRun=true, and its route takes that parameter.
func (r *Request) IsDryRun() bool {
	return r.query.Get("dryRun") == "true" && slices.Contains(r.server.document.Operation(r.Route.Method, r.Route.Template).Query, "dryRun")
}

// withDryRunViewers adds viewers to the roles for a write if the request is a dry run that an editor may send.
func (r *Request) withDryRunViewers(roles []v1.Role) []v1.Role {
	if slices.Contains(roles, v1.Editor) && !slices.Contains(roles, v1.Viewer) && r.IsDryRun() {
		return append([]v1.Role{v1.Viewer}, roles...)
	}
	return roles
}
