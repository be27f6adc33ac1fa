package restapi

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// EMCO's clients create, read and delete projects that have only a name. Such a project needs no
// object, so these handlers treat a project without grants as an implied resource.

// createProject creates a project if the body has a spec.
func createProject(r *Request) (*rest.Response, error) {
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	members, _ := body.(map[string]any)
	if members["spec"] != nil {
		if err := r.RequireAdmin(); err != nil {
			return nil, err
		}
		return r.writeBody(body)
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if err := emco.CheckSchema("ImpliedResource", body); err != nil {
		return nil, err
	}
	return impliedResponse(members["metadata"]), nil
}

func getProject(r *Request) (*rest.Response, error) {
	if r.State.Project(intent.ProjectPath(r.Gin.Param("project"))) == nil {
		return getImplied(r)
	}
	return getObject(r)
}

func deleteProject(r *Request) (*rest.Response, error) {
	if err := r.Barrier(); err != nil { // a node that is behind might miss the grants and report the project as deleted
		return nil, err
	}
	if r.Latest().Project(intent.ProjectPath(r.Gin.Param("project"))) == nil {
		return deleteImplied(r)
	}
	if err := r.RequireAdmin(); err != nil {
		return nil, err
	}
	return writeResource(r)
}
