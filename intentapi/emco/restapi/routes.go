// Package restapi serves EMCO's tree of URLs, in which each object has the form {metadata, spec}. Package emco
// translates the URLs and the bodies, and the writes then pass through the same pipeline as documents.
package restapi

import (
	"net/http"
	"path"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
)

// A Request is one request to the adapter.
type Request struct {
	*rest.Request

	// Latest returns the node's current State, which may be newer than the request's.
	Latest func() *state.State
	// Commit submits a write, with the options in the request's query and headers.
	Commit func(pipeline.Operations, pipeline.Options) (rest.Committed, error)
}

// A Route is one operation of the OpenAPI document, with its handler.
type Route struct {
	rest.Route
	Handler   func(*Request) (*rest.Response, error)
	AcceptsAt bool // the operation has the query parameter at
}

// Routes returns the adapter's routes.
func Routes() (all []Route) {
	add := func(method, template string, kind intent.Kind, handler func(*Request) (*rest.Response, error)) *Route {
		all = append(all, Route{Route: rest.Route{Method: method, Template: template, Kind: kind}, Handler: handler})
		return &all[len(all)-1]
	}
	add(http.MethodPost, "/v2/transactions", "", postTransaction)

	for _, kind := range intent.Kinds {
		if kind == intent.KindRoleBinding || kind == intent.KindGenerator { // EMCO has no such kinds
			continue
		}
		item := emco.Template(kind)
		create := writeResource
		get := getObject
		remove := writeResource
		if kind == intent.KindProject {
			create = createProject
			get = getProject
			remove = deleteProject
		}
		add(http.MethodGet, path.Dir(item), kind, listObjects)
		add(http.MethodPost, path.Dir(item), kind, create).WithFile = kind == intent.KindCluster
		add(http.MethodGet, item, kind, get).AcceptsAt = true
		add(http.MethodPut, item, kind, writeResource)
		add(http.MethodDelete, item, kind, remove)
	}
	// These objects are not EMCO's, but have the same form.
	add(http.MethodGet, intent.KindAgentCA.Template(), intent.KindAgentCA, getObject)
	add(http.MethodPut, intent.KindAgentCA.Template(), intent.KindAgentCA, writeResource)
	add(http.MethodGet, intent.KindAgent.URLTemplate(), intent.KindAgent, getObject)
	add(http.MethodDelete, intent.KindSharedToken.Template(), intent.KindSharedToken, writeResource)

	cluster := emco.Template(intent.KindCluster)
	add(http.MethodPost, cluster+"/kv-pairs", intent.KindCluster, writeResource)
	for _, item := range []string{
		cluster + "/labels/{clusterLabel}",
		emco.Template(intent.KindGroup) + "/generic-placement-intents/{placementIntent}/app-intents/{appIntent}",
	} {
		add(http.MethodGet, path.Dir(item), "", getPart)
		add(http.MethodPost, path.Dir(item), "", writeResource)
		add(http.MethodGet, item, "", getPart)
		add(http.MethodPut, item, "", writeResource)
		add(http.MethodDelete, item, "", writeResource)
	}

	for _, implied := range emco.ImpliedResources {
		add(http.MethodPost, implied.Collection, "", acceptImplied)
		add(http.MethodGet, implied.Collection+implied.Item, "", getImplied)
		add(http.MethodDelete, implied.Collection+implied.Item, "", deleteImplied)
	}
	return all
}

// url returns the path of the request's URL, after validating the names in it.
func (r *Request) url() (string, error) {
	p, err := r.FillPath(r.Route.Template)
	return string(p), err
}
