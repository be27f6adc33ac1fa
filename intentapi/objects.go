package intentapi

import (
	"cmp"
	"net/http"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// getObject returns one object.
func getObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	o := r.State.Get(p)
	if o == nil {
		return nil, objectNotFound(p)
	}
	version := o.Metadata.ResourceVersion
	if matchesETag(r.Gin.GetHeader("If-None-Match"), version) {
		return &rest.Response{Status: http.StatusNotModified, ETag: version}, nil
	}
	return &rest.Response{Status: http.StatusOK, Body: objectBody(o), ETag: version}, nil
}

// listObjects returns the objects of a collection, ordered by name.
func listObjects(r *request) (*rest.Response, error) {
	collection, err := r.Collection()
	if err != nil {
		return nil, err
	}
	if parent := (collection + "/" + codec.PlaceholderName).Parent(); parent != "" && r.State.Get(parent) == nil {
		return nil, objectNotFound(parent)
	}
	page, err := r.pageQuery(collection)
	if err != nil {
		return nil, err
	}
	objects, hasMore := []*intent.Object{}, false
	for o := range r.State.ListAfter(r.Route.Kind, collection, page.after) {
		if !page.selector.Matches(labels.Set(o.Metadata.Labels)) {
			continue
		}
		if page.limit > 0 && len(objects) == page.limit {
			hasMore = true
			break
		}
		objects = append(objects, codec.RedactKeys(o))
	}
	resp := &rest.Response{Status: http.StatusOK, Body: objects}
	if hasMore {
		resp.Link = r.nextPageLink(objects[len(objects)-1].Path.Name())
	}
	return resp, nil
}

// createObject creates an object in a collection.
func createObject(r *request) (*rest.Response, error) {
	collection, err := r.Collection()
	if err != nil {
		return nil, err
	}
	return r.writeObject(intent.Create, collection, true)
}

// putObject creates or replaces an object.
func putObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	return r.writeObject(intent.Put, p, false)
}

// deleteObject deletes an object, and with cascade=true everything below it.
func deleteObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	op := intent.Op{Method: intent.Delete, Path: p}
	if op.Cascade, err = r.BoolParameter("cascade"); err != nil {
		return nil, err
	}
	done, err := r.commitOperation(op)
	if err != nil || !done.isComplete() {
		return done.pendingResponse(), err
	}
	return &rest.Response{Status: http.StatusNoContent, Warnings: done.Warnings, Revision: done.Revision}, nil
}

func (r *request) writeObject(method intent.Method, p intent.Path, isCollection bool) (*rest.Response, error) {
	body, err := r.ReadBody()
	if err != nil {
		return nil, err
	}
	return r.writeBody(method, p, isCollection, body)
}

func (r *request) writeBody(method intent.Method, p intent.Path, isCollection bool, body any) (*rest.Response, error) {
	if !isCollection {
		codec.RestoreKey(r.State.Get(p), body)
		if u, err := newGroupUpdate(r.decoder, method, string(p), body); u != nil || err != nil {
			return r.writeGroupPart(u, body, err)
		}
	}
	o, err := r.decoder.DecodeObject(r.Route.Kind, p, isCollection, body)
	if err != nil {
		return nil, err
	}
	// A cluster that EMCO registers brings its own Istio installation, even if the hub issues CAs.
	if spec, ok := o.Spec.(*v1.ClusterSpec); ok && isCollection && spec.MeshCA == "" {
		spec.TrustDomain = cmp.Or(spec.TrustDomain, intent.IstioTrustDomain)
	}
	done, err := r.commitOperation(intent.Op{Method: method, Path: o.Path, Object: o})
	if err != nil || !done.isComplete() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// writeGroupPart writes only the group fields that exist in EMCO's format.
func (r *request) writeGroupPart(u *update, body any, err error) (*rest.Response, error) {
	if err != nil {
		return nil, err
	}
	done, _, err := r.commitUpdate(u, []any{"group", u.part.Owner, body})
	if err != nil || !done.isComplete() {
		return done.pendingResponse(), err
	}
	return objectResponse(done)
}

// objectResponse returns the response to a write of one object.
func objectResponse(done commitResult) (*rest.Response, error) {
	o := done.Objects[0]
	if o == nil {
		return nil, problem.New(http.StatusGone, "this write was already applied at revision "+done.Revision.String()+", and the object has since been deleted")
	}
	body := objectBody(o)
	body.Warnings = done.Warnings
	resp := &rest.Response{
		Status: http.StatusOK, Body: body,
		ETag: o.Metadata.ResourceVersion, Revision: done.Revision,
	}
	if version, _ := strconv.ParseUint(resp.ETag, 10, 64); intent.Revision(version) > done.Revision {
		// The write was retried after someone else changed the object. Return the original ETag, so that the
		// client can't overwrite that change.
		resp.ETag = done.Revision.String()
	}
	if done.Effects[0] == intent.Created {
		resp.Status, resp.Location = http.StatusCreated, string(o.Path)
	}
	return resp, nil
}

func objectNotFound(p intent.Path) error {
	return intent.Errorf(intent.NotFound, "%s does not exist", document.Name(p))
}

// objectBody returns an object as responses show it, without private keys. It returns nil for nil.
func objectBody(o *intent.Object) *response.Object {
	if o == nil {
		return nil
	}
	return &response.Object{Metadata: o.Metadata, Spec: codec.RedactKeys(o).Spec}
}
