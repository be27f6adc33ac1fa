package traffic

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestEncodedPaths calls without a sidecar too, because the caller's would decode the path first.
func TestEncodedPaths(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	a.Service(t, "catalog", mesh.Port{Name: "http", Port: 8080, TargetPort: 8080}, mesh.Port{Name: "tcp-raw", Port: 9090, TargetPort: 9090})
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend, bare := a.Pod(t, mesh.PodConfig{App: "frontend"}), a.Pod(t, mesh.PodConfig{App: "bare", NoSidecar: true})
	intents := groupDoc("", "catalog a", "frontend a") +
		serviceDoc("catalog", "catalog", "port: 8080, targetPort: 8080, protocol: HTTP, ports: [{port: 9090, targetPort: 9090, protocol: TCP}], management: {tlsType: NONE}") +
		intentDoc(servicePath("catalog")+"/clients/pods", "app: frontend, appLabel: app=frontend, namespaces: [], cidrs: [10.244.0.0/16]") +
		accessPointDoc("catalog", "pods", "items", "action: ALLOW, url: ['/items/*'], access: [GET]") +
		accessPointDoc("catalog", "pods", "private", "action: DENY, url: ['/items/private/*'], access: [GET]") +
		accessPointDoc("catalog", "pods", "raw", "action: ALLOW, url: ['*'], access: ['*'], ports: [9090]")
	m.Apply(t, intents)

	host := mesh.Expand(t, "http://catalog.${NS}.svc.cluster.local")
	for _, caller := range []*mesh.Pod{frontend, bare} {
		for _, path := range []string{"/admin", "/items/private/1", "/items/..%2fadmin", "/items/%2e%2e%2Fadmin", "/items/..%5cadmin", "/items/private%2f1", "/items//private/1"} {
			caller.Expect(t, http.StatusForbidden, "GET", host+":8080"+path)
		}
		for port, want := range map[string]string{":8080": "/items/a/b", ":9090": "/items/a%2Fb"} {
			if got := caller.Expect(t, http.StatusOK, "GET", host+port+"/items/a%2Fb"); got.Echo.Path != want {
				t.Errorf("from %s at %s the app got %s, want %s", caller.Name, port, got.Echo.Path, want)
			}
		}
	}
}
