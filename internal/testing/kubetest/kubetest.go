// Package kubetest provides a fake Kubernetes API server whose requests a test can make fail. It has no field
// managers and no validation, and its watches report nothing. Package kubernetes in the test folder runs a real one.
package kubetest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// resources lists the kinds that the server offers in every API group.
var resources = []metav1.APIResource{
	{Name: "namespaces", Kind: "Namespace"},
	{Name: "configmaps", Kind: "ConfigMap", Namespaced: true},
	{Name: "services", Kind: "Service", Namespaced: true},
	{Name: "endpointslices", Kind: "EndpointSlice", Namespaced: true},
	{Name: "gateways", Kind: "Gateway", Namespaced: true},
	{Name: "authorizationpolicies", Kind: "AuthorizationPolicy", Namespaced: true},
	{Name: "peerauthentications", Kind: "PeerAuthentication", Namespaced: true},
	{Name: "destinationrules", Kind: "DestinationRule", Namespaced: true},
	{Name: "envoyfilters", Kind: "EnvoyFilter", Namespaced: true},
	{Name: "serviceentries", Kind: "ServiceEntry", Namespaced: true},
	{Name: "virtualservices", Kind: "VirtualService", Namespaced: true},
}

// Server is a fake API server. It names an object by its resource and name, as in "services/web".
type Server struct {
	URL string

	mu      sync.Mutex // guards the rest
	objects map[string]*unstructured.Unstructured
	version int
	faults  []Fault
	writes  []string
}

// A Fault makes the requests fail that have the given method, and whose URL contains the given text.
type Fault struct {
	Method, URL string
	Err         *apierrors.StatusError
}

// WebhookDown returns the fault of an admission webhook that intercepts a URL, but can't be called.
func WebhookDown(url, cause string) Fault {
	return Fault{
		Method: http.MethodPatch,
		URL:    url,
		Err:    apierrors.NewInternalError(fmt.Errorf(`failed calling webhook "validation.istio.io": failed to call webhook: %s`, cause)),
	}
}

// Status returns the error for a response that has only a status code and a message.
func Status(code int32, message string) *apierrors.StatusError {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Message: message}}
}

// Start starts a server that runs until the test ends.
func Start(t testing.TB) *Server {
	s := &Server{objects: map[string]*unstructured.Unstructured{}}
	server := httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// SetFaults replaces the server's faults.
func (s *Server) SetFaults(faults ...Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = faults
}

// Writes returns the objects that clients have tried to write since the last call, sorted by name.
func (s *Server) Writes() (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	names = s.writes
	s.writes = nil
	slices.Sort(names)
	return slices.Compact(names)
}

// Get returns a copy of an object, or nil.
func (s *Server) Get(name string) *unstructured.Unstructured {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.objects[name].DeepCopy()
}

// Set stores an object as another tool would, or deletes it if o is nil.
func (s *Server) Set(name string, o *unstructured.Unstructured) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.store(name, o)
}

func (s *Server) store(name string, o *unstructured.Unstructured) {
	if o == nil {
		delete(s.objects, name)
		return
	}
	s.version++
	o.SetResourceVersion(fmt.Sprint(s.version))
	if o.GetUID() == "" {
		o.SetUID(types.UID(o.GetResourceVersion()))
	}
	s.objects[name] = o
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Has("watch") {
		<-r.Context().Done()
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	code, body := s.respond(r)
	if err, isError := body.(*apierrors.StatusError); isError {
		status := err.Status()
		status.APIVersion = "v1"
		status.Kind = "Status"
		body = status
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // the client reports a broken response
}

func (s *Server) respond(r *http.Request) (code int, body any) {
	last := path.Base(r.URL.Path)
	name := path.Base(path.Dir(r.URL.Path)) + "/" + last
	if r.Method != http.MethodGet {
		s.writes = append(s.writes, name)
	}
	for _, f := range s.faults {
		if f.Method == r.Method && strings.Contains(r.URL.String(), f.URL) {
			return int(f.Err.ErrStatus.Code), f.Err
		}
	}

	live := s.objects[name]
	switch {
	case last == "readyz":
		return http.StatusOK, "ok"
	case strings.HasPrefix(name, "apis/"):
		return http.StatusOK, metav1.APIGroup{}
	case strings.HasPrefix(last, "v1"):
		return http.StatusOK, metav1.APIResourceList{APIResources: resources}
	case r.URL.Query().Has("labelSelector"): // the selector is ignored
		items := []any{}
		for _, name := range slices.Sorted(maps.Keys(s.objects)) {
			if path.Dir(name) == last {
				items = append(items, s.objects[name].Object)
			}
		}
		return http.StatusOK, map[string]any{"apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadataList", "items": items}
	case r.Header.Get("Content-Type") == string(types.ApplyYAMLPatchType):
		return s.apply(r, name)
	case live == nil:
		return http.StatusNotFound, Status(http.StatusNotFound, name+" not found")
	case r.Method == http.MethodDelete:
		s.store(name, nil)
	}
	return http.StatusOK, live // other patches have no effect
}

// apply replaces an object, but keeps its spec if the request has none. Like a real API server, it adds a default
// to the spec of a Service.
func (s *Server) apply(r *http.Request, name string) (code int, body any) {
	o := &unstructured.Unstructured{}
	if err := json.NewDecoder(r.Body).Decode(o); err != nil {
		return http.StatusBadRequest, Status(http.StatusBadRequest, err.Error())
	}
	if namespace := o.GetNamespace(); namespace != "" && namespace != metav1.NamespaceDefault && s.objects["namespaces/"+namespace] == nil {
		return http.StatusNotFound, Status(http.StatusNotFound, fmt.Sprintf("namespaces %q not found", namespace))
	}
	code = http.StatusCreated
	if live := s.objects[name]; live != nil {
		code = http.StatusOK
		o.SetUID(live.GetUID())
		if o.Object["spec"] == nil && live.Object["spec"] != nil {
			o.Object["spec"] = live.Object["spec"]
		}
	}
	if spec, hasSpec := o.Object["spec"].(map[string]any); o.GetKind() == "Service" && hasSpec {
		spec["sessionAffinity"] = "None"
	} else if o.GetKind() == "Service" {
		return http.StatusUnprocessableEntity, Status(http.StatusUnprocessableEntity, "spec.ports: Required value")
	}
	if !r.URL.Query().Has("dryRun") {
		s.store(name, o)
	}
	return code, o
}
