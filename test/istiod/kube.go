package istiod

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// startKube starts a read-only stub Kubernetes API server that serves the Istio objects in manifests, and
// returns a kubeconfig for it. All other lists are empty, watches send no events, and writes are rejected. All
// leader locks appear to be held by another process, because as the leader istiod would retry its rejected
// writes forever.
func startKube(t testing.TB, manifests []string) (kubeconfig string) {
	t.Helper()
	stop := make(chan struct{})
	srv := httptest.NewServer(kube{stop, readObjects(t, manifests)})
	t.Cleanup(func() {
		close(stop) // ends the watches, which Close waits for
		srv.Close()
	})
	return fmt.Sprintf(`apiVersion: v1
kind: Config
current-context: stub
clusters: [{name: stub, cluster: {server: %q}}]
contexts: [{name: stub, context: {cluster: stub, user: stub}}]
users: [{name: stub, user: {}}]
`, srv.URL)
}

// kube is the API server of startKube. Its watches end when stop is closed.
type kube struct {
	stop  <-chan struct{}
	lists map[string][]any // the test's objects and their CRDs, by group/resource
}

const definitions = "apiextensions.k8s.io/customresourcedefinitions"

// readObjects groups the objects in manifests into lists. It also adds a CRD for each kind, because istiod
// reads only kinds that have a CRD.
func readObjects(t testing.TB, manifests []string) map[string][]any {
	t.Helper()
	lists := map[string][]any{}
	for i, manifest := range manifests {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(manifest), &object); err != nil {
			t.Fatal(err)
		}
		version := strconv.Itoa(1000 + i)
		object["metadata"].(map[string]any)["resourceVersion"] = version
		group, _, _ := strings.Cut(object["apiVersion"].(string), "/")
		resource := strings.ToLower(object["kind"].(string))
		if stem, ok := strings.CutSuffix(resource, "y"); ok && stem != "gatewa" {
			resource = stem + "ie"
		}
		key := group + "/" + resource + "s"
		if lists[key] == nil {
			lists[definitions] = append(lists[definitions], map[string]any{"metadata": map[string]any{"name": resource + "s." + group, "resourceVersion": version}})
		}
		lists[key] = append(lists[key], object)
	}
	return lists
}

func (k kube) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	switch {
	case r.Method != http.MethodGet:
		status(w, http.StatusForbidden, "Forbidden")
	case r.URL.Path == "/version":
		reply(w, http.StatusOK, `{"major":"1","minor":"36","gitVersion":"v1.36.0"}`)
	case query.Get("sendInitialEvents") == "true":
		status(w, http.StatusUnprocessableEntity, "Invalid") // the client falls back to a list request
	case query.Get("watch") == "true" || query.Get("watch") == "1":
		k.watch(w, r)
	default:
		k.get(w, r)
	}
}

// watch sends nothing until either side closes the connection.
func (k kube) watch(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusOK)
	w.(http.Flusher).Flush()
	select {
	case <-k.stop:
	case <-r.Context().Done():
	}
}

// get handles discovery and list requests. Requests for single objects return NotFound, except for leader
// locks.
func (k kube) get(w http.ResponseWriter, r *http.Request) {
	switch parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/"); {
	case r.URL.Path == "/api":
		reply(w, http.StatusOK, `{"kind":"APIVersions","versions":["v1"]}`)
	case r.URL.Path == "/apis":
		reply(w, http.StatusOK, `{"kind":"APIGroupList","apiVersion":"v1","groups":[]}`)
	case parts[0] == "api" && len(parts) > 2:
		k.collection(w, r, "", parts[2:])
	case parts[0] == "apis" && len(parts) > 3:
		k.collection(w, r, parts[1], parts[3:])
	case parts[0] == "api" || parts[0] == "apis":
		reply(w, http.StatusOK, `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"v1","resources":[]}`)
	default:
		status(w, http.StatusNotFound, "NotFound")
	}
}

// collection handles a request for a resource. path is the part after the API version: resource[/name] or
// namespaces/namespace/resource[/name].
func (k kube) collection(w http.ResponseWriter, r *http.Request, group string, path []string) {
	if path[0] == "namespaces" && len(path) > 2 {
		path = path[2:]
	}
	if len(path) > 1 {
		object(w, path[0], path[1])
		return
	}
	// A typed client assumes that a list without a kind has the requested kind. The metadata client requires an
	// explicit kind.
	kind := ""
	if strings.Contains(r.Header.Get("Accept"), "as=PartialObjectMetadataList") {
		kind = `"kind":"PartialObjectMetadataList","apiVersion":"meta.k8s.io/v1",`
	}
	items := k.lists[group+"/"+path[0]]
	if items == nil {
		items = []any{}
	}
	text, err := json.Marshal(items)
	if err != nil {
		panic(err) // can't happen: the items were read from YAML
	}
	reply(w, http.StatusOK, `{`+kind+`"metadata":{"resourceVersion":"9999"},"items":`+string(text)+`}`)
}

// locks matches the ConfigMaps that istiod uses as leader locks. Others, such as
// istio-sidecar-injector, must not exist.
var locks = regexp.MustCompile("^istio-.*(leader|election|autoallocate)$")

// object handles a request for a leader lock, which istiod stores in Leases and ConfigMaps. No other object
// exists. The lock's renew time is always the current time, because istiod would take over an expired lock.
func object(w http.ResponseWriter, resource, name string) {
	now := time.Now().UTC()
	switch {
	case resource == "leases":
		reply(w, http.StatusOK, fmt.Sprintf(
			`{"metadata":{"name":%q},"spec":{"holderIdentity":"nobody","leaseDurationSeconds":3600,"renewTime":%q}}`,
			name, now.Format("2006-01-02T15:04:05.000000Z07:00")))
	case resource == "configmaps" && locks.MatchString(name):
		record := fmt.Sprintf(`{"holderIdentity":"nobody","leaseDurationSeconds":3600,"renewTime":%q,"leaderTransitions":%d}`,
			now.Format(time.RFC3339), now.UnixMilli())
		reply(w, http.StatusOK, fmt.Sprintf(
			`{"metadata":{"name":%q,"annotations":{"control-plane.alpha.kubernetes.io/leader":%q}}}`, name, record))
	default:
		status(w, http.StatusNotFound, "NotFound")
	}
}

func status(w http.ResponseWriter, code int, reason string) {
	reply(w, code, fmt.Sprintf(
		`{"kind":"Status","apiVersion":"v1","status":"Failure","message":"stub API server: %s","reason":%q,"code":%d}`,
		reason, reason, code))
}

func reply(w http.ResponseWriter, code int, body string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = io.WriteString(w, body) // an error means that the client has disconnected
}
