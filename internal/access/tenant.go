package access

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// tenantRoles are the roles that decide a caller's tenant, the strongest first.
var tenantRoles = []intent.Role{intent.Editor, intent.Viewer, intent.Installer, intent.Edge}

// Tenant returns the project or cluster whose request limits apply to the identity, or "" if it
// has no role. isTenant is false for those who may edit all projects.
//
// The strongest role decides, so that an editor can't use up the limits of a project that it only views.
// Among equal roles it is the one for the project or cluster of the request, or else the first.
func (i *Identity) Tenant(st *state.State, request intent.RoleRequirement) (tenant intent.Path, isTenant bool) {
	if i.HasRole(st, intent.EditAllProjects) {
		return "", false
	}
	best := 2 * len(tenantRoles)
	consider := func(b *intent.RoleBindingSpec) {
		p, rank := intent.ProjectPath(b.Project), 2*slices.Index(tenantRoles, b.Role)
		isRequested := b.Project == request.Project
		if b.Cluster != "" {
			p, isRequested = intent.ParseClusterName(b.Cluster), b.Cluster == request.Cluster
		}
		if !isRequested {
			rank++
		}
		if cmp.Or(cmp.Compare(rank, best), cmp.Compare(p, tenant)) < 0 {
			tenant, best = p, rank
		}
	}
	if i.edgeCluster != "" {
		consider(&intent.RoleBindingSpec{Role: intent.Edge, Cluster: i.edgeCluster})
	}
	for b := range st.RoleBindings(i.Name, i.Groups) {
		consider(b)
	}
	return tenant, true
}
