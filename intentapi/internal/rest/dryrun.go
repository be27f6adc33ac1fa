package rest

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// A viewer may send the dry run of each write that an editor of its project may send. The dry run is judged
// as that of a tenant, because a viewer never has [intent.EditAllProjects]. Both roles read the same objects,
// so an answer that hides enough from an editor hides enough from a viewer.

// IsDryRun reports whether the request has dryRun=true, and its route takes that parameter.
func (r *Request) IsDryRun() bool {
	return r.query.Get("dryRun") == "true" && slices.Contains(r.server.document.Operation(r.Route.Method, r.Route.Template).Query, "dryRun")
}

// allowedRoles returns the roles that allow an operation of the OpenAPI document in this request.
func (r *Request) allowedRoles(method, template string) []intent.Role {
	roles := r.server.document.Operation(method, template).Roles
	if slices.Contains(roles, intent.Editor) && !slices.Contains(roles, intent.Viewer) && r.IsDryRun() {
		return append([]intent.Role{intent.Viewer}, roles...)
	}
	return roles
}
