package intentapi

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// EMCO's clients create, read and delete projects that have only a name. Such a project needs no
// object, so these handlers treat a project without grants as an implied resource.

// createProject creates a project if the body has a spec.
func createProject(r *request) (*rest.Response, error) {
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	if members, _ := body.(map[string]any); members["spec"] != nil {
		if err := r.RequireAdmin(); err != nil {
			return nil, err
		}
		return r.writeBody(intent.Create, "/v2/projects", true, body)
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if violations := r.decoder.Document.Check("ImpliedResource", body); len(violations) > 0 {
		return nil, problem.Malformed(violations...)
	}
	return impliedResponse(body.(map[string]any)), nil
}

func getProject(r *request) (*rest.Response, error) {
	if r.State.Project(intent.ProjectPath(r.Gin.Param("project"))) == nil {
		return getImplied(r)
	}
	return getObject(r)
}

func deleteProject(r *request) (*rest.Response, error) {
	if err := r.Barrier(); err != nil { // a node that is behind might miss the grants and report the project as deleted
		return nil, err
	}
	if r.Store.State().Project(intent.ProjectPath(r.Gin.Param("project"))) == nil {
		return deleteImplied(r)
	}
	if err := r.RequireAdmin(); err != nil {
		return nil, err
	}
	return deleteObject(r)
}
