package traffic

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestEndpointWithoutSidecar adds an address outside the mesh to a Kubernetes Service. It receives plain text unless
// the callers insist on mutual TLS, and `why` must say so.
func TestEndpointWithoutSidecar(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	s := &chartMesh{T: t, mesh: m, a: m.Cluster(t, "a"), b: m.Cluster(t, "b")}
	s.a.Service(t, "catalog")
	catalog, frontend := s.a.Pod(t, mesh.PodConfig{App: "catalog"}), s.a.Pod(t, mesh.PodConfig{App: "frontend"})
	machine := s.a.Pod(t, mesh.PodConfig{App: "machine", NoSidecar: true})
	s.a.Apply(t, `{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4,
  metadata: {name: machine, namespace: "${NS}", labels: {kubernetes.io/service-name: catalog}},
  ports: [{name: http, port: 8080}], endpoints: [{addresses: [`+machine.IP+`]}]}`)

	for _, step := range []struct {
		fields  string
		insists bool
	}{
		{"", false},
		{"tlsMode: ISTIO_MUTUAL", true},
		{"trafficPolicy: {idleTimeout: 5m, loadBalancing: {type: ROUND_ROBIN}}", false},
		{"trafficPolicy: {idleTimeout: 5m}, tlsMode: ISTIO_MUTUAL", true},
	} {
		s.declare("clients: [frontend], " + step.fields)
		for _, host := range []string{"svc.cluster.local", "mesh.internal"} {
			mesh.Await(t, "the calls to "+host+" with "+step.fields, func() error {
				isReached := map[string]bool{}
				for range 30 {
					if r := frontend.Call("GET", mesh.Expand(t, "http://catalog.${NS}."+host+":8080")); r.Status == http.StatusOK {
						isReached[r.Echo.Server] = true
					}
				}
				if !isReached[catalog.Name] || isReached[machine.Name] == step.insists {
					return fmt.Errorf("they reach %v", isReached)
				}
				return nil
			})
		}
		mesh.Await(t, "why to agree with "+step.fields, func() error {
			answer, err := m.Hub.TryRun(t, "", strings.Fields(mesh.Expand(t, "why ${NS}/prod/frontend ${NS}/prod/catalog --cluster a"))...)
			if err == nil && strings.Contains(answer, "but plain text to any endpoint that is not in the mesh") == step.insists {
				return fmt.Errorf("it says %s", answer)
			}
			return err
		})
	}
}
