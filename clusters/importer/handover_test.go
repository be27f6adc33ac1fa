package importer

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/clusters/istiod"
)

const (
	ofMeshwright = "0123456789abcdef01234567" // a resource version in Meshwright's format
	ofKubernetes = "7"
	sameSpec     = `{"host":"reviews.shop.svc.cluster.local"}`
)

// TestHandOver checks when an object is deleted from the API server, and that the object is recreated if istiod
// loses it or a proxy's configuration changes. The tests with a real istiod are in test/kubernetes.
func TestHandOver(t *testing.T) {
	for name, c := range map[string]struct {
		release, version, spec string
		effect                 string   // the effect of the deletion
		want                   []string // the expected mutating requests
		err                    string
	}{
		"Meshwright's copy":     {"1.31.0", ofMeshwright, sameSpec, "", []string{"DELETE"}, ""},
		"a private build":       {"unknown", ofMeshwright, sameSpec, "", []string{"DELETE"}, ""},
		"lost with the other":   {"1.31.0", ofMeshwright, sameSpec, "istiod", []string{"DELETE", "POST"}, "does not have DestinationRule shop/reviews"},
		"a proxy's change":      {"1.31.0", ofMeshwright, sameSpec, "proxy", []string{"DELETE", "POST"}, "the Cluster reviews of proxy web-1.shop has changed"},
		"a proxy that is gone":  {"1.31.0", ofMeshwright, sameSpec, "pod", []string{"DELETE"}, ""},
		"the API server's copy": {"1.31.0", ofKubernetes, sameSpec, "", nil, "uses the API server's copy of DestinationRule shop/reviews"},
		"another version":       {"1.31.0", ofMeshwright, `{"host":"ratings"}`, "", nil, "has a version of DestinationRule shop/reviews that differs from the API server's"},
		"an old release":        {"1.29.6", ofMeshwright, sameSpec, "", nil, "is 1.29.6: releases before 1.30 can lose a service"},
	} {
		t.Run(name, func(t *testing.T) {
			var changes []string
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				switch {
				case r.URL.Path == "/version":
					fmt.Fprintf(w, "%s-abc-Clean", c.release)
				case r.URL.Path == "/debug/syncz":
					fmt.Fprint(w, `[{"proxy":"web-1.shop","proxy_type":"sidecar"}]`)
				case r.URL.Path == "/debug/config_dump" && c.effect == "pod" && len(changes) > 0:
					http.NotFound(w, r)
				case r.URL.Path == "/debug/config_dump":
					fmt.Fprintf(w, `{"configs":[{"@type":"type.googleapis.com/envoy.config.cluster.v3.Cluster","name":"reviews","respectDnsTtl":%t}]}`, c.effect == "proxy" && len(changes) > 0)
				case r.URL.Path == "/debug/configz" && c.effect == "istiod" && len(changes) > 0:
					fmt.Fprint(w, "[]")
				case r.URL.Path == "/debug/configz":
					fmt.Fprintf(w, `[{"kind":"DestinationRule","apiVersion":"networking.istio.io/v1","metadata":{"namespace":"shop","name":"reviews","resourceVersion":%q},"spec":%s}]`, c.version, c.spec)
				case r.Method != http.MethodGet:
					changes = append(changes, r.Method)
					fmt.Fprint(w, `{"apiVersion":"networking.istio.io/v1","kind":"DestinationRule"}`)
				default:
					fmt.Fprint(w, `{"resources":[{"name":"destinationrules","kind":"DestinationRule","namespaced":true}]}`)
				}
			}))
			defer server.Close()

			cluster := testCluster()
			const object = `{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: reviews, namespace: shop%s}, spec: {host: reviews}}`
			cluster.Bundle = parseObjects(t, fmt.Sprintf(object, ", annotations: {meshwright.io/intents: /v2/x}"))
			config := istiod.DefaultConfig()
			config.URLs = []string{server.URL}
			istiods, err := istiod.New(config)
			if err != nil {
				t.Fatal(err)
			}
			kubernetes, err := installer.NewAPIServer(&rest.Config{Host: server.URL})
			if err != nil {
				t.Fatal(err)
			}
			deleted := 0
			h := HandOver{Cluster: cluster, Kubernetes: kubernetes, Istiods: istiods, SettleTime: time.Millisecond, OnDeleted: func(items []Item) { deleted += len(items) }}
			err = h.Run(t.Context(), NewPlan(parseObjects(t, fmt.Sprintf(object, "")), cluster))
			if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("got the error %v, want %q", err, c.err)
			}
			if diff := cmp.Diff(c.want, changes); diff != "" || (deleted == 1) != (err == nil) {
				t.Errorf("%d objects are reported, and the API server got (-want +got):\n%s", deleted, diff)
			}
		})
	}
}
