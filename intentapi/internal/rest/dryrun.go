package rest

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// A viewer may send a dry run of any write that an editor of the same project may send. The dry run is
// evaluated as a tenant's write, because a viewer never has [intent.EditAllProjects]. Both roles can read the
// same objects, so a response that is safe to show to an editor is also safe to show to a viewer.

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
