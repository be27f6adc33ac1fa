package restapi

import (
	"net/http"
	"path"
	"slices"
	"strings"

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
func acceptImplied(r *Request) (*rest.Response, error) {
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	var body struct {
		Metadata any `json:"metadata"`
	}
	if err := r.ReadForm("ImpliedResource", &body); err != nil {
		return nil, err
	}
	return impliedResponse(body.Metadata), nil
}

func impliedResponse(metadata any) *rest.Response {
	return &rest.Response{Status: http.StatusCreated, Body: impliedResource{
		Metadata: metadata, Warnings: []string{"nothing was stored, because Meshwright needs no object for this resource; it exists implicitly while it contains other objects"},
	}}
}

// getImplied returns an implied resource if it contains any object, and a 404 otherwise.
func getImplied(r *Request) (*rest.Response, error) {
	url, err := r.url()
	if err != nil {
		return nil, err
	}
	if !isInUse(r.State, url) {
		return nil, intent.Errorf(intent.NotFound, "%s not found: it contains no objects", url)
	}
	name := path.Base(url)
	if strings.HasSuffix(r.Route.Template, "{version}") {
		name = r.Gin.Param("compositeApp")
	}
	return &rest.Response{Status: http.StatusOK, Body: impliedResource{Metadata: intent.Metadata{Name: name}}}, nil
}

// deleteImplied rejects the deletion of an implied resource that still contains objects. Otherwise it succeeds
// without doing anything.
func deleteImplied(r *Request) (*rest.Response, error) {
	url, err := r.url()
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeLatest(); err != nil {
		return nil, err
	}
	if isInUse(r.Latest(), url) {
		return nil, intent.Errorf(intent.Conflict, "%s still contains objects; delete them first", url)
	}
	return &rest.Response{Status: http.StatusNoContent}, nil
}

// isInUse reports whether the implied resource at url contains any object, or any version that a rollout holds.
func isInUse(st *state.State, url string) bool {
	if part, isPart := emco.ParsePart(url + "/" + emco.AppIntents); isPart { // a generic placement intent
		group := st.Get(part.Owner)
		return group != nil && len(emco.AppIntentsOf(st, group, part.Above)) > 0
	}
	member, err := emco.ParseCollection(url + "/deployment-intent-groups")
	if err != nil { // not a composite app
		return st.HasObjectsIn(intent.Path(url))
	}
	isHeld := func(rollout *intent.Object) bool { return len(emco.List(st.WithHold(rollout), member)) > 0 }
	return len(emco.List(st, member)) > 0 || slices.ContainsFunc(st.RolloutsHolding(member.Project()), isHeld)
}
