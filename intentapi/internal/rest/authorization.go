package rest

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Authorize returns an error unless the caller's roles in st allow the request.
func (r *Request) Authorize(st *state.State) error {
	if r.Route.Public {
		return nil
	}
	return r.require(st, r.routeRequirement())
}

// roleState returns the State whose role bindings apply. A role that the caller had in the past grants nothing.
func (r *Request) roleState() *state.State { return cmp.Or(r.Present, r.State) }

func (r *Request) require(st *state.State, needed intent.RoleRequirement) error {
	r.required = []intent.RoleRequirement{needed}
	if r.Caller.HasRole(st, needed) {
		return nil
	}
	rejection := r.MissingRole(st, needed)
	if slices.Contains(needed.Roles, v1.Installer) && st.IsShutOut(intent.ParseClusterName(needed.Cluster)) {
		rejection.Detail += ", and the roles of a quarantined or retired cluster are not in effect"
	}
	if r.Caller.Warning != "" {
		rejection.Detail += "; " + r.Caller.Warning
	}
	return rejection
}

// MissingRole returns the rejection of the caller for lack of a role. An approver may think that approving needs none.
func (r *Request) MissingRole(st *state.State, needed intent.RoleRequirement) *intent.Error {
	rejection := intent.MissingRole(r.Caller.Name, needed)
	isForWriting := slices.Contains(needed.Roles, v1.Editor) && !slices.Contains(needed.Roles, v1.Viewer)
	for project := range st.List(intent.KindProject, "") {
		if isForWriting && project.ProjectSpec().HasApprover(r.Caller.Name, r.Caller.Groups) {
			rejection.Detail += "; an approver applies the change, and so needs the editor role too"
			break
		}
	}
	return rejection
}

// RequireAdmin returns an error unless the caller is an admin, regardless of what the route allows.
func (r *Request) RequireAdmin() error {
	return r.require(r.roleState(), intent.RoleRequirement{Roles: []v1.Role{v1.Admin}})
}

// routeRequirement returns the roles that allow the request, for the project or cluster
// in its path.
func (r *Request) routeRequirement() intent.RoleRequirement {
	if project, ok := r.ViewedProject(); ok {
		return intent.RoleRequirement{Roles: []v1.Role{v1.Viewer, v1.Editor, v1.Admin}, Project: project}
	}
	operation := r.server.document.Operation(r.Route.Method, r.Route.Template)
	needed := intent.RoleRequirement{Roles: r.withDryRunViewers(operation.Roles), Project: r.params.ByName("project")}
	if cluster := r.params.ByName("cluster"); cluster != "" {
		needed.Cluster = r.params.ByName("provider") + "/" + cluster
	}
	return needed
}

// ViewedProject returns the project to which the handler of a [Route.ProjectView] must limit its response.
// The name is not validated.
func (r *Request) ViewedProject() (name string, ok bool) {
	return r.query.Get("project"), r.Route.ProjectView && r.query.Has("project")
}

// needsStoredRole reports whether the request depends on a role binding in the store, rather than being allowed
// by the credential or the node's configuration alone.
func (r *Request) needsStoredRole() bool {
	return !r.Route.Public && r.Caller.Authorization(r.routeRequirement()) != nil
}

// AuthorizeLatest is like Authorize, but first catches up with the leader. It is for writes that are not store
// commands, because the store does not check their authors' roles.
func (r *Request) AuthorizeLatest() error {
	if !r.needsStoredRole() {
		return nil
	}
	if err := r.Barrier(); err != nil {
		return err
	}
	return r.Authorize(r.server.Store.State())
}

// checkRoleAge ensures that this node has seen every role revocation that is older than MaxRoleAge. It rejects
// the request if the leader is unreachable, because a partitioned node must not keep serving callers that have
// lost their role.
func (r *Request) checkRoleAge() error {
	if !r.needsStoredRole() {
		return nil
	}
	if last := r.server.caughtUpAt.Load(); last != nil && r.server.Now().Sub(*last) < r.server.MaxRoleAge {
		return nil
	}
	if err := r.Barrier(); err != nil {
		r.server.Logger.WarnContext(r.Context, "cannot check roles because the leader is unreachable",
			"request_id", r.ID, "error", err.Error())
		return problem.Unavailable(5,
			"this node cannot reach the store's leader, so it cannot check whether "+r.Caller.Name+" still has the required roles; use another node, or try again")
	}
	return nil
}

// roleToRead returns the roles that allow reading the object at p.
func roleToRead(p intent.Path) intent.RoleRequirement {
	return intent.RequireRole(p.Kind().Roles().Get, p)
}

// RoleFor returns the roles that allow an operation.
func (r *Request) RoleFor(op intent.Op) intent.RoleRequirement {
	if r.PlansAsAdmin(op.Path) {
		return intent.ViewAllProjects
	}
	needed := intent.RequireRole(r.withDryRunViewers(op.Path.Kind().Roles().ForWrite(op.Method)), op.Path)
	// Only an admin may import exported state, which can make an object appear older than other users' objects. Such an
	// import is also the only way to write a generator result.
	if op.State != nil {
		needed.Roles = []v1.Role{v1.Admin}
	}
	return needed
}

// AuthorizeObject rejects the request unless the caller may use a method on an object. A write that follows
// requires the same roles.
func (r *Request) AuthorizeObject(method string, p intent.Path) error {
	needed := roleToRead(p)
	if method != http.MethodGet {
		needed = r.RoleFor(intent.Op{Method: intent.Method(method), Path: p})
	}
	return r.require(r.roleState(), needed)
}

// AuthorizeOps rejects a transaction unless the caller would be allowed to send each operation as a separate
// request.
func (r *Request) AuthorizeOps(ops []intent.Op) error {
	var violations []field.Violation
	r.required = nil
	for i, op := range ops {
		needed := r.RoleFor(op)
		r.required = append(r.required, needed)
		if !r.Caller.HasRole(r.roleState(), needed) {
			violations = append(violations, field.Violation{
				Field:   "/operations/" + strconv.Itoa(i) + "/path",
				Message: r.Caller.Name + " is not allowed to " + string(op.Method) + " " + document.Name(op.Path),
			})
		}
	}
	if len(violations) > 0 {
		return problem.New(http.StatusForbidden,
			r.Caller.Name+" is not allowed to perform all of these operations, so nothing was changed", violations...)
	}
	return nil
}

// CanRead reports whether the caller may read the object at p. No caller may read a rollout in its stored form,
// because its operations contain private keys; rollouts have their own routes.
func (r *Request) CanRead(p intent.Path) bool {
	return p.Kind() != intent.KindRollout && r.Caller.HasRole(r.roleState(), roleToRead(p))
}

// CanReadAllProjects reports whether the caller may read every project. If not, an answer that sums up several projects must
// say that it is filtered.
func (r *Request) CanReadAllProjects() bool {
	return r.Caller.HasRole(r.roleState(), intent.ViewAllProjects)
}

// CanSee reports whether the caller may see the objects that intents generate for cluster. That requires
// permission to read either all of the intents or the cluster's whole bundle.
func (r *Request) CanSee(cluster intent.Path, intents ...intent.Path) bool {
	return r.Caller.HasRole(r.roleState(), intent.RequireRole(r.server.bundleRoles, cluster)) ||
		!slices.ContainsFunc(intents, func(p intent.Path) bool { return !r.CanRead(p) })
}
