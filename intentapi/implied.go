package intentapi

import (
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// impliedResource is an EMCO resource for which Meshwright stores no object.
type impliedResource struct {
	Metadata any      `json:"metadata"`
	Warnings []string `json:"warnings,omitempty"`
}

// acceptImplied accepts the creation of an implied resource without storing anything, so that EMCO's clients
// can continue.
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
		Metadata: body["metadata"], Warnings: []string{"nothing was stored, because Meshwright needs no object for this resource; it exists implicitly while it contains other objects"},
	}}
}

// getImplied returns an implied resource if it contains any object, and a 404 otherwise.
func getImplied(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	if !isInUse(r.State, p) {
		return nil, intent.Errorf(intent.NotFound, "%s not found: it contains no objects", p)
	}
	name := p.Name()
	if version := r.Gin.Param("version"); version == name && p.Group() == "" {
		name = r.Gin.Param("compositeApp")
	}
	return &rest.Response{Status: http.StatusOK, Body: impliedResource{Metadata: intent.Metadata{Name: name}}}, nil
}

// deleteImplied rejects the deletion of an implied resource that still contains objects. Otherwise it succeeds
// without doing anything.
func deleteImplied(r *request) (*rest.Response, error) {
	p, err := r.FillPath(r.Route.Template)
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if isInUse(r.Store.State(), p) {
		return nil, intent.Errorf(intent.Conflict, "%s still contains objects; delete them first", p)
	}
	return &rest.Response{Status: http.StatusNoContent}, nil
}

// isInUse reports whether the implied resource at p contains any object, or any version that a rollout holds.
func isInUse(st *state.State, p intent.Path) bool {
	if group := st.Get(p.Group()); group != nil { // a generic placement intent, or one of the group's intents
		return p.Collection() == string(group.Path)+"/generic-placement-intents" && len(emco.AppIntentsOf(st, group, p.Name())) > 0
	}
	for _, k := range []intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup} {
		for range st.List(k, p) {
			return true
		}
	}
	return len(st.RolloutsHolding(p)) > 0
}
