package intentapi

import (
	"github.com/gin-gonic/gin"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// request is one request, together with the parts of the API that handlers need.
type request struct {
	*rest.Request
	*API
}

// handler serves one request. A returned error is converted to a problem response.
type handler func(*request) (*rest.Response, error)

// serve returns the gin handler for rt.
func (a *API) serve(rt route) gin.HandlerFunc {
	return a.server.Serve(rt.Route, func(r *rest.Request) (*rest.Response, error) { return rt.handler(&request{Request: r, API: a}) })
}

// catchUp advances r.State to include all committed writes, and checks the caller's roles again.
func (r *request) catchUp() error {
	if err := r.Barrier(); err != nil {
		return err
	}
	r.State = r.Store.State()
	return r.Authorize(r.State)
}

// clusterParameter returns the cluster that the query names, or "".
func (r *request) clusterParameter() (intent.Path, error) {
	name := r.Gin.Query("cluster")
	cluster := intent.ParseClusterName(intent.FullClusterName(name))
	switch {
	case name == "":
	case cluster == "":
		return "", rest.InvalidParameter("cluster", "must be a cluster such as shop-1")
	case r.State.Get(cluster) == nil:
		return "", r.notFound(referenceTo(cluster), response.WithoutDeleted)
	}
	return cluster, nil
}

// existingPath returns the path of the request's object, or a 404 if there is no such object.
func (r *request) existingPath() (intent.Path, error) {
	p, err := r.Path()
	if err == nil && r.State.Get(p) == nil {
		err = r.notFound(referenceTo(p), response.WithoutDeleted)
	}
	return p, err
}
