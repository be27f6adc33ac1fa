package access

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// tenantRoles are the roles that determine a caller's tenant, strongest first.
var tenantRoles = []v1.Role{v1.Editor, v1.Viewer, v1.Installer, v1.ClusterRole}

// Tenant returns the project or cluster whose request limits apply to the identity, or "" if the identity has
// no role. isTenant is false for callers who may edit all projects.
//
// The strongest role determines the tenant, so that an editor can't exhaust the limits of a project that it can
// only view. Ties go to the project or cluster that the request targets, and then to the first path in sort
// order.
func (i *Identity) Tenant(st *state.State, request intent.RoleRequirement) (tenant intent.Path, isTenant bool) {
	if i.HasRole(st, intent.EditAllProjects) {
		return "", false
	}
	best := 2 * len(tenantRoles)
	consider := func(b *v1.RoleBindingSpec) {
		p := intent.ProjectPath(b.Project)
		rank := 2 * slices.Index(tenantRoles, b.Role)
		isRequested := b.Project == request.Project
		if b.Cluster != "" {
			p = intent.ParseClusterName(b.Cluster)
			isRequested = b.Cluster == request.Cluster
		}
		if !isRequested {
			rank++
		}
		if cmp.Or(cmp.Compare(rank, best), cmp.Compare(p, tenant)) < 0 {
			tenant = p
			best = rank
		}
	}
	if i.certifiedCluster != "" {
		consider(&v1.RoleBindingSpec{Role: v1.ClusterRole, Cluster: i.certifiedCluster})
	}
	for b := range st.RoleBindings(i.Name, i.Groups) {
		consider(b)
	}
	return tenant, true
}
