package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// impliedResource is a resource of EMCO that needs no object in Meshwright.
type impliedResource struct {
	Metadata any      `json:"metadata"`
	Warnings []string `json:"warnings,omitempty"`
}

// acceptImplied accepts a resource that needs no object, so that EMCO's clients go on.
func acceptImplied(r *request) (*rest.Response, error) {
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	body, err := r.ReadForm("ImpliedResource")
	if err != nil {
		return nil, err
	}
	return impliedResponse(body), nil
}

func impliedResponse(body map[string]any) *rest.Response {
	return &rest.Response{Status: http.StatusCreated, Body: impliedResource{
		Metadata: body["metadata"], Warnings: []string{"nothing was stored: Meshwright needs no object for this. It exists as long as something below it does"},
	}}
}

// getImplied returns a resource that needs no object if there is anything below it.
func getImplied(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	if !isInUse(r.State, p) {
		return nil, intent.Errorf(intent.NotFound, "there is nothing below %s", p)
	}
	name := p.Name()
	if version := r.Gin.Param("version"); version == name && p.Group() == "" {
		name = r.Gin.Param("compositeApp")
	}
	return &rest.Response{Status: http.StatusOK, Body: impliedResource{Metadata: intent.Metadata{Name: name}}}, nil
}

// deleteImplied refuses to delete a resource that needs no object while there is anything
// below it. Otherwise there is nothing to do.
func deleteImplied(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if isInUse(r.Store.State(), p) {
		return nil, intent.Errorf(intent.Conflict, "there is still something below %s: delete that first", p)
	}
	return &rest.Response{Status: http.StatusNoContent}, nil
}

// isInUse reports whether there is anything below a resource that needs no object.
func isInUse(st *state.State, p intent.Path) bool {
	if group := st.Get(p.Group()); group != nil { // a generic placement intent, or one of the group's intents
		return p.Collection() == string(group.Path)+"/generic-placement-intents" && len(emco.AppIntentsOf(st, group, p.Name())) > 0
	}
	for _, k := range []intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup} {
		for range st.List(k, p) {
			return true
		}
	}
	return false
}
