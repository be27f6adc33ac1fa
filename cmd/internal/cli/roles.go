package cli

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// FormatRoles describes a caller's roles, as in "admin, editor of project shop".
func FormatRoles(granted []response.CallerRole) string {
	var roles []string
	for _, r := range granted {
		role := string(r.Role)
		switch {
		case r.Project == "*":
			role += " of all projects"
		case r.Project != "":
			role += " of project " + r.Project
		case r.Cluster != "":
			role += " of cluster " + intent.FormatClusters(r.Cluster)
		}
		roles = append(roles, role)
	}
	return strings.Join(roles, ", ")
}
