package installer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
)

// fieldManager is the name under which the API server records the fields that the
// installer owns.
const fieldManager = "meshwright-installer"

// requestTimeout bounds each request to the API server.
const requestTimeout = 30 * time.Second

// APIServer reads and writes objects of any kind in a Kubernetes API server. Its methods return either an
// [UnavailableError] or the API server's reason for rejecting the request.
type APIServer struct {
	host     string
	rest     rest.Interface // for discovery: client-go's discovery client links the types of every API
	objects  dynamic.Interface
	metadata metadata.Interface
	watches  metadata.Interface // has no timeout

	mu        sync.Mutex // guards resources
	resources map[schema.GroupVersionKind]apiResource
}

// NewAPIServer returns a client for the API server in config. It makes no requests.
func NewAPIServer(config *rest.Config) (*APIServer, error) {
	c := dynamic.ConfigFor(config)
	c.Timeout = requestTimeout
	c.WarningHandlerWithContext = rest.NoWarnings{}
	c.QPS = -1 // maxRequests limits the load
	c.Wrap(func(next http.RoundTripper) http.RoundTripper { return creationRecorder{next} })
	client, err := rest.UnversionedRESTClientFor(c)
	if err != nil {
		return nil, err
	}
	metadataClient, err := metadata.NewForConfigAndClient(c, client.Client)
	if err != nil {
		return nil, err
	}
	c.Timeout = 0
	watches, err := metadata.NewForConfigAndClient(c, &http.Client{Transport: client.Client.Transport})
	if err != nil {
		return nil, err
	}
	return &APIServer{
		host: client.Get().URL().Host, rest: client, objects: dynamic.New(client), metadata: metadataClient, watches: watches,
		resources: map[schema.GroupVersionKind]apiResource{},
	}, nil
}

// creationRecorder detects whether server-side apply created an object, which the dynamic client does not
// report. It stores the result in the *bool that the request's context holds under the key isNewKey{}.
type creationRecorder struct{ next http.RoundTripper }

type isNewKey struct{}

func (c creationRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := c.next.RoundTrip(r)
	if isNew, ok := r.Context().Value(isNewKey{}).(*bool); ok && err == nil {
		*isNew = resp.StatusCode == http.StatusCreated
	}
	return resp, err
}

// UnavailableError indicates that the API server has not decided on a request, so a later attempt may succeed.
type UnavailableError struct {
	err error

	// reason is set if the API server may still serve other requests. It is the message for reports. Unlike the
	// text of err, it does not vary between attempts, because the hub stores each new report.
	reason string
}

// IsUnavailable marks the error for the command line, whose shared code must not depend on this package.
func (*UnavailableError) IsUnavailable() {}

func (e *UnavailableError) Error() string { return e.err.Error() }

func (e *UnavailableError) Unwrap() error { return e.err }

var (
	denial         = regexp.MustCompile(`^admission webhook |ValidatingAdmissionPolicy '.*' denied request`)
	webhookFailure = regexp.MustCompile(`failed calling webhook ("[^"]*")`)

	// invalidObject matches the refusals that the API server returns with status 500.
	invalidObject = regexp.MustCompile(`failed to create typed patch object|request is too large|message larger than max`)
)

// isDenial reports whether an admission webhook or policy has refused a request. Both choose their own status code.
func isDenial(err error) bool {
	refused, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && denial.MatchString(refused.ErrStatus.Message)
}

// classify wraps a client-go error in an [UnavailableError], unless the API server has refused the request.
func (a *APIServer) classify(ctx context.Context, err error) error {
	response, hasResponse := errors.AsType[*apierrors.StatusError](err)
	switch {
	case err == nil, isDenial(err):
		return err
	case hasResponse:
		return a.classifyStatus(response)
	case ctx.Err() != nil:
		return ctx.Err()
	}
	if wrapped, ok := errors.AsType[*url.Error](err); ok { // url.Error repeats the method and URL
		err = wrapped.Err
	}
	return &UnavailableError{err: fmt.Errorf("no response from the Kubernetes API server %s: %w", a.host, err)}
}

func (a *APIServer) classifyStatus(err *apierrors.StatusError) error {
	code := err.ErrStatus.Code
	unavailable := &UnavailableError{err: fmt.Errorf("the Kubernetes API server %s returned status %d: %w", a.host, code, err)}
	switch code {
	case http.StatusUnauthorized, http.StatusTooManyRequests,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return unavailable
	}

	hasLostRace := apierrors.IsConflict(err) && !apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
	isServerError := code >= http.StatusInternalServerError && !invalidObject.MatchString(err.Error())
	if !hasLostRace && !isServerError {
		return err
	}
	unavailable.reason = fmt.Sprintf("the API server returned status %d: if this persists, read the log of the agent or installer", code)
	if match := webhookFailure.FindStringSubmatch(err.Error()); match != nil {
		unavailable.reason = "the API server can't reach the webhook " + match[1] + ": if this persists, check the webhook's pods and certificate"
	}
	return unavailable
}

// isStarting reports whether the API server says that it is not ready.
func (a *APIServer) isStarting(ctx context.Context) bool {
	var code int
	a.rest.Get().AbsPath("/readyz").MaxRetries(0).Do(ctx).StatusCode(&code)
	return code >= http.StatusInternalServerError
}

// call invokes request with the client for o's kind and namespace.
func (a *APIServer) call(
	ctx context.Context,
	o *unstructured.Unstructured,
	request func(dynamic.ResourceInterface) (*unstructured.Unstructured, error),
) (*unstructured.Unstructured, error) {
	r, err := a.resource(ctx, o.GroupVersionKind())
	if err != nil {
		return nil, err
	}
	namespace := ""
	if r.isNamespaced {
		namespace = o.GetNamespace()
	}
	answer, err := request(a.objects.Resource(r.GroupVersionResource).Namespace(namespace))
	return answer, a.classify(ctx, err)
}

// get returns the live object that has the kind and name of o, or nil if there is none.
func (a *APIServer) get(ctx context.Context, o *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	live, err := a.call(ctx, o, func(c dynamic.ResourceInterface) (*unstructured.Unstructured, error) {
		return c.Get(ctx, o.GetName(), metav1.GetOptions{})
	})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return live, err
}

// pageSize limits the number of objects per response, and therefore the memory that a list uses.
const pageSize = 100

// list calls visit with the metadata of each object of kind that matches selector. If kind has no version, the
// API server's preferred version is used.
func (a *APIServer) list(
	ctx context.Context,
	kind schema.GroupVersionKind,
	namespace, selector string,
	visit func(schema.GroupVersionKind, metav1.Object),
) (listing, error) {
	r, err := a.resource(ctx, kind)
	if err != nil {
		return listing{}, err
	}
	kind.Version = r.Version
	options := metav1.ListOptions{LabelSelector: selector, Limit: pageSize}
	for {
		page, err := a.metadata.Resource(r.GroupVersionResource).Namespace(namespace).List(ctx, options)
		if err != nil {
			return listing{}, a.classify(ctx, err)
		}
		for i := range page.Items {
			visit(kind, &page.Items[i])
		}
		options.Continue = page.Continue
		if page.Continue == "" {
			return listing{kind: kind, namespace: namespace, resourceVersion: page.ResourceVersion}, nil
		}
	}
}

// watch starts a watch at resourceVersion, where a list ended.
func (a *APIServer) watch(
	ctx context.Context,
	kind schema.GroupVersionKind,
	namespace, selector, resourceVersion string,
) (watch.Interface, error) {
	r, err := a.resource(ctx, kind)
	if err != nil {
		return nil, err
	}
	return a.watches.Resource(r.GroupVersionResource).Namespace(namespace).Watch(ctx, metav1.ListOptions{
		LabelSelector:   selector,
		ResourceVersion: resourceVersion,
	})
}

// listSelected returns the objects of a namespace that match a label selector, or nil if the cluster does not serve the kind. It falls
// back to another API version, because an older cluster may not serve the requested version.
func (a *APIServer) listSelected(
	ctx context.Context,
	kind schema.GroupVersionKind,
	namespace, selector string,
) ([]unstructured.Unstructured, error) {
	r, err := a.resource(ctx, kind)
	if errors.Is(err, errNoKind) {
		r, err = a.resource(ctx, kind.GroupKind().WithVersion(""))
	}
	if errors.Is(err, errNoKind) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	list, err := a.objects.Resource(r.GroupVersionResource).Namespace(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, a.classify(ctx, err)
	}
	return list.Items, nil
}

// newObject returns an object without content.
func newObject(kind schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{}}
	o.SetGroupVersionKind(kind)
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

// applyOptions controls how an object is applied.
type applyOptions struct {
	force  bool // take fields from other managers
	dryRun bool
}

// apply applies o with server-side apply. It returns the resulting object, and whether the object was created.
func (a *APIServer) apply(
	ctx context.Context,
	o *unstructured.Unstructured,
	options applyOptions,
) (after *unstructured.Unstructured, isNew bool, err error) {
	patch := metav1.PatchOptions{Force: &options.force, FieldValidation: metav1.FieldValidationStrict}
	if options.dryRun {
		patch.DryRun = []string{metav1.DryRunAll}
	}
	after, err = a.patch(context.WithValue(ctx, isNewKey{}, &isNew), o, types.ApplyYAMLPatchType, o.Object, patch)
	return after, isNew, err
}

// removeLabel removes label from o, regardless of which field manager owns the label.
func (a *APIServer) removeLabel(ctx context.Context, o *unstructured.Unstructured, label string) error {
	patch := map[string]any{"metadata": map[string]any{"uid": o.GetUID(), "labels": map[string]any{label: nil}}}
	_, err := a.patch(ctx, o, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}

func (a *APIServer) patch(
	ctx context.Context,
	o *unstructured.Unstructured,
	kind types.PatchType,
	patch any,
	options metav1.PatchOptions,
) (*unstructured.Unstructured, error) {
	text, err := json.Marshal(patch)
	if err != nil {
		return nil, err
	}
	options.FieldManager = fieldManager
	return a.call(ctx, o, func(c dynamic.ResourceInterface) (*unstructured.Unstructured, error) {
		return c.Patch(ctx, o.GetName(), kind, text, options)
	})
}

// delete deletes an object, unless it has changed since it was listed.
func (a *APIServer) delete(ctx context.Context, o *unstructured.Unstructured) error {
	_, err := a.call(ctx, o, func(c dynamic.ResourceInterface) (*unstructured.Unstructured, error) {
		return nil, c.Delete(ctx, o.GetName(), metav1.DeleteOptions{
			Preconditions:     &metav1.Preconditions{UID: new(o.GetUID()), ResourceVersion: new(o.GetResourceVersion())},
			PropagationPolicy: new(metav1.DeletePropagationBackground),
		})
	})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
