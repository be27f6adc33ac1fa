package intentapi

import (
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// projectObjects returns the objects of a cluster that come only from one project's intents. The response
// has no signature, ETag or position, so that no installer accepts it as a bundle.
func (r *request) projectObjects(cluster intent.Path, project string, q bundle.Query) (*rest.Response, error) {
	if fault := field.CheckName(project); fault != "" {
		return nil, rest.InvalidParameter("project", fault)
	}
	for _, name := range []string{"watch", "etag", "timeline", "revision"} {
		if _, isGiven := r.Gin.GetQuery(name); isGiven {
			return nil, rest.InvalidParameter(name, "cannot be combined with project")
		}
	}
	if q.Format != "application/json" {
		return nil, problem.New(http.StatusNotAcceptable, "a project's objects are available only as application/json")
	}

	if err := r.requireBuild(r.State.Revision()); err != nil {
		return nil, err
	}
	snap, err := r.deliverableSnapshot(cluster)
	if err != nil {
		return nil, err
	}

	out := response.ProjectObjects{Cluster: cluster.ClusterName(), Project: project, Objects: []map[string]any{}}
	isForeign := func(origin intent.Path) bool { return !origin.IsWithin(intent.ProjectPath(project)) }
	summary := snap.Summary()
	for o := range snap.Objects() {
		origins := snap.Origins(o)
		isOwn := len(origins) > 0 && !slices.ContainsFunc(origins, isForeign)
		if !isOwn || o.Type.ID == resource.Secret || !q.Includes(summary, o.Type) {
			continue
		}
		manifest, err := o.Manifest()
		if err != nil {
			return nil, err
		}
		out.Objects = append(out.Objects, manifest)
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}
