package installer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
)

// fieldManager is the name under which the API server records the fields that the
// installer owns.
const fieldManager = "meshwright-installer"

// requestTimeout bounds each request to the API server.
const requestTimeout = 30 * time.Second

// APIServer sends requests about objects of any kind to a Kubernetes API server. It does
// without client-go's own clients: they link the types of every API, and hide whether an
// object was created.
type APIServer struct {
	base   *url.URL
	client *http.Client

	mu        sync.Mutex // guards resources
	resources map[schema.GroupVersionKind]resourcePath
}

// resourcePath says where the objects of a kind are.
type resourcePath struct {
	version      string // of the API
	prefix       string // /apis/networking.istio.io/v1
	plural       string
	isNamespaced bool
}

// NewAPIServer returns a client of an API server. It sends nothing yet.
func NewAPIServer(config *rest.Config) (*APIServer, error) {
	c := rest.CopyConfig(config)
	c.Timeout = requestTimeout
	base, _, err := rest.DefaultServerUrlFor(c)
	if err != nil {
		return nil, err
	}
	client, err := rest.HTTPClientFor(c)
	if err != nil {
		return nil, err
	}
	return &APIServer{base: base, client: client, resources: map[schema.GroupVersionKind]resourcePath{}}, nil
}

// UnavailableError says that the API server can't serve any request now.
type UnavailableError struct{ err error }

func (e *UnavailableError) Error() string { return e.err.Error() }
func (e *UnavailableError) Unwrap() error { return e.err }

// apiRequest is a request to the API server.
type apiRequest struct {
	method      string
	path        string
	query       url.Values
	accept      string // "" for JSON
	contentType string
	body        any // nil for none
}

// send sends a request, and decodes the answer into a value unless that is nil. The error
// is an [UnavailableError], or an [apierrors.StatusError] that says why the server refuses.
func (a *APIServer) send(ctx context.Context, r apiRequest, into any) (status int, err error) {
	var body io.Reader
	if r.body != nil {
		text, err := json.Marshal(r.body)
		if err != nil {
			return 0, err
		}
		body = bytes.NewReader(text)
	}
	target := *a.base
	target.Path = strings.TrimSuffix(target.Path, "/") + r.path
	target.RawQuery = r.query.Encode()
	req, err := http.NewRequestWithContext(ctx, r.method, target.String(), body)
	if err != nil {
		return 0, err
	}
	req.Header.Set("Accept", "application/json")
	if r.accept != "" {
		req.Header.Set("Accept", r.accept)
	}
	if r.contentType != "" {
		req.Header.Set("Content-Type", r.contentType)
	}
	resp, err := a.client.Do(req)
	if err != nil {
		return 0, a.unavailable(ctx, err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, a.unavailable(ctx, err)
	}
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		return resp.StatusCode, a.refusal(resp.StatusCode, answer)
	}
	if into != nil {
		if err := json.Unmarshal(answer, into); err != nil {
			return 0, fmt.Errorf("read the answer to %s %s: %w", r.method, r.path, err)
		}
	}
	return resp.StatusCode, nil
}

func (a *APIServer) unavailable(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var wrapped *url.Error
	if errors.As(err, &wrapped) { // it repeats method and URL
		err = wrapped.Err
	}
	return &UnavailableError{fmt.Errorf("no answer from the Kubernetes API server %s: %w", a.base.Host, err)}
}

// refusal returns the error for an answer that is no success.
func (a *APIServer) refusal(code int, answer []byte) error {
	var status metav1.Status
	if err := json.Unmarshal(answer, &status); err != nil || status.Kind != "Status" {
		status = metav1.Status{Status: metav1.StatusFailure, Message: http.StatusText(code)}
	}
	status.Code = int32(code)
	refused := &apierrors.StatusError{ErrStatus: status}
	switch code {
	case http.StatusUnauthorized, http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return &UnavailableError{fmt.Errorf("the Kubernetes API server %s answers %d: %w", a.base.Host, code, refused)}
	}
	return refused
}

// errNoKind says that the API server does not know a kind.
var errNoKind = errors.New("the cluster does not have this kind: install its custom resource definition")

// resource finds where the objects of a kind are. Without a version it takes the one that
// the API server prefers.
func (a *APIServer) resource(ctx context.Context, kind schema.GroupVersionKind) (resourcePath, error) {
	a.mu.Lock()
	found, ok := a.resources[kind]
	a.mu.Unlock()
	if ok {
		return found, nil
	}
	if kind.Version == "" && kind.Group != "" {
		return a.resourceInAnyVersion(ctx, kind.GroupKind())
	}
	version := cmp.Or(kind.Version, "v1")
	found.version, found.prefix = version, "/api/"+version
	if kind.Group != "" {
		found.prefix = "/apis/" + kind.Group + "/" + version
	}
	var list metav1.APIResourceList
	if _, err := a.send(ctx, apiRequest{method: http.MethodGet, path: found.prefix}, &list); err != nil {
		return found, noKind(err)
	}
	i := slices.IndexFunc(list.APIResources, func(r metav1.APIResource) bool { return r.Kind == kind.Kind && !strings.Contains(r.Name, "/") })
	if i < 0 {
		return found, errNoKind
	}
	found.plural, found.isNamespaced = list.APIResources[i].Name, list.APIResources[i].Namespaced
	a.mu.Lock()
	a.resources[kind] = found
	a.mu.Unlock()
	return found, nil
}

// resourceInAnyVersion tries the versions of a group, the preferred one first: EnvoyFilter, for one, is not in that.
func (a *APIServer) resourceInAnyVersion(ctx context.Context, kind schema.GroupKind) (resourcePath, error) {
	var group metav1.APIGroup
	if _, err := a.send(ctx, apiRequest{method: http.MethodGet, path: "/apis/" + kind.Group}, &group); err != nil {
		return resourcePath{}, noKind(err)
	}
	for _, v := range slices.Compact(slices.Insert(group.Versions, 0, group.PreferredVersion)) {
		if found, err := a.resource(ctx, kind.WithVersion(cmp.Or(v.Version, "v1"))); !errors.Is(err, errNoKind) {
			return found, err
		}
	}
	return resourcePath{}, errNoKind
}

func noKind(err error) error {
	if apierrors.IsNotFound(err) {
		return errNoKind
	}
	return err
}

// objectPath returns the path of an object.
func (a *APIServer) objectPath(ctx context.Context, o *unstructured.Unstructured) (string, error) {
	r, err := a.resource(ctx, o.GroupVersionKind())
	if err != nil {
		return "", err
	}
	path := r.prefix
	if r.isNamespaced {
		path += "/namespaces/" + o.GetNamespace()
	}
	return path + "/" + r.plural + "/" + o.GetName(), nil
}

// metadataOnly asks for the metadata of objects without the rest.
const metadataOnly = "application/json;as=PartialObjectMetadata%s;g=meta.k8s.io;v=v1"

// get returns the object of the cluster that has the kind and name of o, or nil if there
// is none.
func (a *APIServer) get(ctx context.Context, o *unstructured.Unstructured, accept string) (*unstructured.Unstructured, error) {
	path, err := a.objectPath(ctx, o)
	if err != nil {
		return nil, err
	}
	live := &unstructured.Unstructured{}
	if _, err = a.send(ctx, apiRequest{method: http.MethodGet, path: path, accept: accept}, &live.Object); apierrors.IsNotFound(err) {
		return nil, nil
	}
	return live, err
}

// list returns the metadata of the objects of a kind that have a label.
func (a *APIServer) list(ctx context.Context, kind schema.GroupVersionKind, selector string) ([]*unstructured.Unstructured, error) {
	r, err := a.resource(ctx, kind)
	if err != nil {
		return nil, err
	}
	kind.Version = r.version
	var list metav1.PartialObjectMetadataList
	_, err = a.send(ctx, apiRequest{
		method: http.MethodGet, path: r.prefix + "/" + r.plural, accept: fmt.Sprintf(metadataOnly, "List"),
		query: url.Values{"labelSelector": {selector}},
	}, &list)
	var out []*unstructured.Unstructured
	for _, item := range list.Items {
		o := newObject(kind, item.Namespace, item.Name)
		o.SetUID(item.UID)
		o.SetResourceVersion(item.ResourceVersion)
		o.SetLabels(item.Labels)
		out = append(out, o)
	}
	return out, err
}

// ListAll returns all objects of a kind, or none if the cluster does not have the kind. An
// older cluster may serve the kind only in another version than the given one.
func (a *APIServer) ListAll(ctx context.Context, kind schema.GroupVersionKind) ([]unstructured.Unstructured, error) {
	r, err := a.resource(ctx, kind)
	if errors.Is(err, errNoKind) {
		r, err = a.resource(ctx, kind.GroupKind().WithVersion(""))
	}
	if errors.Is(err, errNoKind) {
		return nil, nil
	}
	var list unstructured.UnstructuredList
	if err == nil {
		_, err = a.send(ctx, apiRequest{method: http.MethodGet, path: r.prefix + "/" + r.plural}, &list)
	}
	return list.Items, err
}

// Create creates an object, unless there is one of its name. It reports whether it did.
func (a *APIServer) Create(ctx context.Context, o *unstructured.Unstructured) (isNew bool, err error) {
	objectPath, err := a.objectPath(ctx, o)
	if err != nil {
		return false, err
	}
	_, err = a.send(ctx, apiRequest{method: http.MethodPost, path: path.Dir(objectPath), contentType: "application/json", body: o.Object}, nil)
	if apierrors.IsAlreadyExists(err) {
		return false, nil
	}
	return err == nil, err
}

// newObject returns an object without content.
func newObject(kind schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{}}
	o.SetGroupVersionKind(kind)
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

// applyOptions say how to apply an object.
type applyOptions struct {
	force  bool // take fields from other managers
	dryRun bool
}

// apply applies an object with server-side apply. It returns the object that the cluster
// has afterwards, and whether it is new.
func (a *APIServer) apply(ctx context.Context, o *unstructured.Unstructured, options applyOptions) (after *unstructured.Unstructured, isNew bool, err error) {
	path, err := a.objectPath(ctx, o)
	if err != nil {
		return nil, false, err
	}
	query := url.Values{"fieldManager": {fieldManager}, "force": {strconv.FormatBool(options.force)}, "fieldValidation": {"Strict"}}
	if options.dryRun {
		query.Set("dryRun", metav1.DryRunAll)
	}
	after = &unstructured.Unstructured{}
	status, err := a.send(ctx, apiRequest{method: http.MethodPatch, path: path, query: query, contentType: "application/apply-patch+yaml", body: o.Object}, &after.Object)
	return after, status == http.StatusCreated, err
}

// removeLabel removes a label from an object, whoever owns it.
func (a *APIServer) removeLabel(ctx context.Context, o *unstructured.Unstructured, label string) error {
	path, err := a.objectPath(ctx, o)
	if err != nil {
		return err
	}
	patch := map[string]any{"metadata": map[string]any{"uid": o.GetUID(), "labels": map[string]any{label: nil}}}
	_, err = a.send(ctx, apiRequest{method: http.MethodPatch, path: path, query: url.Values{"fieldManager": {fieldManager}}, contentType: "application/merge-patch+json", body: patch}, nil)
	return err
}

// Delete deletes an object, unless it has changed since it was listed.
func (a *APIServer) Delete(ctx context.Context, o *unstructured.Unstructured) error {
	path, err := a.objectPath(ctx, o)
	if err != nil {
		return err
	}
	uid, version, policy := o.GetUID(), o.GetResourceVersion(), metav1.DeletePropagationBackground
	_, err = a.send(ctx, apiRequest{method: http.MethodDelete, path: path, contentType: "application/json", body: metav1.DeleteOptions{
		TypeMeta:      metav1.TypeMeta{APIVersion: "v1", Kind: "DeleteOptions"},
		Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version}, PropagationPolicy: &policy,
	}}, nil)
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
