package intentapi

import (
	"net/http"
	"time"

	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
)

// callerReport says who sends a request, and what the caller may do.
type callerReport struct {
	Name      string       `json:"name,omitempty"` // "" if the server does not authenticate callers
	Roles     []callerRole `json:"roles"`
	ExpiresAt time.Time    `json:"expiresAt,omitzero"` // of the credential
}

// callerRole is a role that the caller has, for a project or a cluster.
type callerRole struct {
	Role    intent.Role `json:"role"`
	Project string      `json:"project,omitempty"`
	Cluster string      `json:"cluster,omitempty"`
}

// getCaller returns the caller's name and roles.
func getCaller(r *request) (*rest.Response, error) {
	out := callerReport{Name: r.Caller.Name, Roles: []callerRole{}, ExpiresAt: r.Caller.ExpiresAt}
	for _, b := range r.Caller.Roles(r.Set) {
		out.Roles = append(out.Roles, callerRole{b.Role, b.Project, b.Cluster})
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}
