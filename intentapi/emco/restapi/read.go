package restapi

import (
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// getObject returns one object.
func getObject(r *Request) (*rest.Response, error) {
	url, err := r.FillPath(emco.Template(r.Route.Kind))
	if err != nil {
		return nil, err
	}
	p, err := emco.ParseURL(string(url))
	if err != nil {
		return nil, err
	}
	o := emco.Get(r.State, p)
	if o == nil {
		return nil, rest.NotFound(p)
	}
	version := o.Metadata.ResourceVersion
	if rest.MatchesETag(r.Gin.GetHeader("If-None-Match"), version) {
		return &rest.Response{Status: http.StatusNotModified, ETag: version}, nil
	}
	return &rest.Response{Status: http.StatusOK, Body: emco.ObjectOf(o), ETag: version}, nil
}

// listObjects returns the objects of a collection, ordered by name.
func listObjects(r *Request) (*rest.Response, error) {
	url, err := r.url()
	if err != nil {
		return nil, err
	}
	member, err := emco.ParseCollection(url)
	if err != nil {
		return nil, err
	}
	if parent := emco.ParentOf(member); parent != "" && emco.Get(r.State, parent) == nil {
		return nil, rest.NotFound(parent)
	}
	selector, err := r.LabelSelector()
	if err != nil {
		return nil, err
	}
	limit, err := r.PageLimit(0)
	if err != nil {
		return nil, err
	}
	after, isValid := rest.DecodePageToken(r.Gin.Query("continue"))
	if !isValid && r.Gin.Query("continue") != "" {
		return nil, rest.InvalidPageToken()
	}

	objects := slices.DeleteFunc(emco.List(r.State, member), func(o *intent.Object) bool {
		return o.Path.BaseName() <= after || !r.CanRead(o.Path) || !selector.Matches(labels.Set(o.Metadata.Labels))
	})
	resp := &rest.Response{Status: http.StatusOK}
	if limit > 0 && len(objects) > limit {
		objects = objects[:limit]
		resp.Link = r.NextPageLink(objects[limit-1].Path.BaseName())
	}
	page := make([]*emco.Object, len(objects))
	for i, o := range objects {
		page[i] = emco.ObjectOf(o)
	}
	resp.Body = page
	return resp, nil
}

// getPart returns a part of an object, or all parts in a collection.
func getPart(r *Request) (*rest.Response, error) {
	url, err := r.url()
	if err != nil {
		return nil, err
	}
	part, _ := emco.ParsePart(url)
	owner := r.State.Get(part.Owner)
	if owner == nil {
		return nil, rest.NotFound(part.Owner)
	}
	body := part.Find(r.State, owner, nil)
	if body == nil {
		return nil, part.NotFound()
	}
	return &rest.Response{Status: http.StatusOK, Body: body, ETag: owner.Metadata.ResourceVersion}, nil
}
