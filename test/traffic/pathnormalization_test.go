package traffic

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestEncodedPaths checks that no spelling of a path bypasses a client rule, from callers with and without a sidecar.
func TestEncodedPaths(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	a.Service(t, "catalog", mesh.Port{Name: "http", Port: 8080, TargetPort: 8080}, mesh.Port{Name: "tcp-raw", Port: 9090, TargetPort: 9090})
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	frontend, bare := a.Pod(t, mesh.PodConfig{App: "frontend"}), a.Pod(t, mesh.PodConfig{App: "bare", NoSidecar: true})
	intents := groupDoc("", "catalog a", "frontend a") +
		serviceDoc("catalog", "catalog", "ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {port: 9090, targetPort: 9090, protocol: TCP}], tlsMode: DISABLE") +
		intentDoc(servicePath("catalog")+"/clients/pods", "app: frontend, labels: {app: frontend}, cidrs: [10.244.0.0/16]") +
		allowDoc("catalog", "pods", "items", "paths: ['/items/*'], methods: [GET]") +
		denyDoc("catalog", "pods", "private", "paths: ['/items/private/*'], methods: [GET]") +
		allowDoc("catalog", "pods", "raw", "paths: ['*'], methods: ['*'], ports: [9090]")
	m.Apply(t, intents)

	host := mesh.Expand(t, "http://catalog.${NS}.svc.cluster.local")
	for _, caller := range []*mesh.Pod{frontend, bare} {
		for _, path := range []string{"/admin", "/items/private/1", "/items/%2e%2e/admin", "/items//private/1"} {
			caller.Expect(t, http.StatusForbidden, "GET", host+":8080"+path)
		}
		for _, path := range []string{"/items/..%2fadmin", "/items/%2e%2e%2Fadmin", "/items/..%5cadmin", "/items/private%2f1", "/items/x%2F..%2F..%2Fadmin", "/items/a%2Fb"} {
			caller.Expect(t, http.StatusBadRequest, "GET", host+":8080"+path)
		}
		caller.Expect(t, http.StatusOK, "GET", host+":8080/items/a%20b?next=%2F")
		expectUnchangedPath(t, caller.Host, host+":9090", "/items/a%2Fb")
	}
}

func expectUnchangedPath(t *testing.T, from *mesh.Host, origin, path string, headers ...string) {
	t.Helper()
	if got := from.Expect(t, http.StatusOK, "GET", origin+path, headers...); got.Echo.Path != path {
		t.Errorf("at %s the app got %s, want %s", origin, got.Echo.Path, path)
	}
}

// TestUnchangedPaths checks that encoded slashes are rejected only on ports and prefixes that have enforced
// path rules.
func TestUnchangedPaths(t *testing.T) {
	t.Parallel()
	const (
		path = "/api/queues/%2F/a//b"
		rule = "paths: ['/api/*'], methods: [GET]"
	)
	s := newIngressApp(t, 8001, 8002, 8003, 8004)
	s.mesh.Apply(t, groupDoc("", "site a", "frontend a", "unlisted a")+
		s.expose(t, "guarded", "HTTP", 8001, "guarded", "")+clientDoc("guarded", "frontend")+allowDoc("guarded", "frontend", "api", rule)+
		s.expose(t, "audited", "HTTP", 8002, "audited", "authorization: audit")+clientDoc("audited", "frontend")+allowDoc("audited", "frontend", "api", rule)+
		s.expose(t, "broker", "HTTP", 8003, "broker", "")+clientDoc("broker", "frontend")+
		s.exposeWith(t, "prefix", "HTTP", 8004, "prefix", "pathPrefix: /api", "")+clientDoc("prefix", "frontend")+
		serviceDoc("unlisted", "unlisted", "port: 8005, targetPort: 8005, protocol: HTTP, tlsMode: DISABLE")+
		intentDoc(servicePath("unlisted")+"/clients/pods", "app: frontend, labels: {app: frontend}, cidrs: [10.244.0.0/16]")+
		allowDoc("unlisted", "pods", "api", rule+", ports: [8005]"))
	frontend := s.cluster.Pod(t, mesh.PodConfig{App: "frontend"})

	frontend.Expect(t, http.StatusBadRequest, "GET", mesh.Expand(t, "http://guarded.${NS}.svc.cluster.local:8001"+path))
	for service, port := range map[string]string{"audited": "8002", "broker": "8003", "prefix": "8004"} {
		expectUnchangedPath(t, frontend.Host, mesh.Expand(t, "http://"+service+".${NS}.svc.cluster.local:"+port), path)
	}

	// No Kubernetes Service selects this pod, so its port has no filter chain of its own.
	unlisted := "http://" + s.cluster.Pod(t, mesh.PodConfig{App: "unlisted", Ports: []int{8005}}).IP + ":8005"
	frontend.Expect(t, http.StatusOK, "GET", unlisted+"/api/queues")
	frontend.Expect(t, http.StatusBadRequest, "GET", unlisted+path)

	outside, gateway := s.mesh.Outside(t, "", 8001), "http://"+s.cluster.IngressIP
	expectUnchangedPath(t, s.pod.Host, "http://"+outside.IP+":8001", path)
	expectUnchangedPath(t, outside.Host, gateway, path, mesh.Expand(t, "Host: broker.${NS}.example"))
	outside.Expect(t, http.StatusOK, "GET", gateway+"/api/queues?name=%2F", mesh.Expand(t, "Host: prefix.${NS}.example"))
	outside.Expect(t, http.StatusBadRequest, "GET", gateway+"/api/..%2Fadmin", mesh.Expand(t, "Host: prefix.${NS}.example"))
}
