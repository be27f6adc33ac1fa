//go:build manual

package ambient

import (
	"net/http"
	"testing"
	"time"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// awaitOutput waits until a meshwright command prints text, whatever its exit code is.
func awaitOutput(t *testing.T, m *mesh.Mesh, text string, args ...string) {
	t.Helper()
	wait.ForText(t, 3*time.Minute, text, func() string { out, _ := m.Hub.TryRun(t, "", args...); return out })
}

// TestDeployedGateway makes a gateway that istiod deploys a client of ambient pods, first without and then with a path rule.
func TestDeployedGateway(t *testing.T) {
	m, a := sharedCluster(t)
	a.Service(t, "web", httpPort)
	ambientPod(t, a, "web")
	a.Apply(t, `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: door, namespace: "${NS}"},
  spec: {gatewayClassName: istio, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web, namespace: "${NS}"},
  spec: {parentRefs: [{name: door}], rules: [{backendRefs: [{name: web, port: 80}]}]}}`)
	door := a.StartDeployedGateway(t, mesh.Namespace(t))
	browser := a.Pod(t, mesh.PodConfig{App: "browser", NoSidecar: true})
	check := func(path string, status int, verdict string) {
		t.Helper()
		browser.Expect(t, status, "GET", "http://"+door.IP+path)
		awaitOutput(t, m, "\n"+verdict, "why", "door", "web", "GET", path, "--project", mesh.Namespace(t))
		awaitOutput(t, m, "Healthy", "get", "services", "--project", mesh.Namespace(t))
	}

	m.Apply(t, document("Group", "prod", `dataPlane: ambient, placements: [{apps: [web, door], clusters: [a]}],
  apps: {web: {labels: {app: web}}, door: {labels: {gateway.networking.k8s.io/gateway-name: door}, serviceAccount: door-istio}}`)+
		serviceDoc("web", "clients: [door]"))
	waitForSync(t, m)
	check("/admin", http.StatusOK, "allowed")

	m.Apply(t, serviceDoc("web", "clients: [{name: door, allow: [GET /items]}]"))
	a.StartWaypoint(t)
	waitForSync(t, m)
	check("/admin", http.StatusForbidden, "refused")
	check("/items", http.StatusOK, "allowed")
}

// TestOwnWaypoint describes a service whose namespace already has a waypoint.
func TestOwnWaypoint(t *testing.T) {
	m, a := sharedCluster(t)
	a.Service(t, "web", httpPort)
	ambientPod(t, a, "web")
	till := ambientPod(t, a, "till")
	a.Apply(t, `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: own, namespace: "${NS}"},
  spec: {gatewayClassName: istio-waypoint, listeners: [{name: mesh, port: 15008, protocol: HBONE}]}}`)
	a.StartWaypoint(t)
	a.Kubectl(t, "label namespace ${NS} istio.io/use-waypoint=own")
	expectError := func() {
		t.Helper()
		waitForSync(t, m)
		awaitOutput(t, m, "ForeignWaypoint", "doctor", "a")
		awaitOutput(t, m, "Degraded", "get", "services", "--project", mesh.Namespace(t))
		for _, caller := range []string{"till", "thief"} {
			awaitOutput(t, m, "\nunknown", "why", caller, "http://web."+mesh.Namespace(t)+".svc.cluster.local/items", "--project", mesh.Namespace(t))
		}
	}

	m.Apply(t, groupDoc("ambient", "web", "till", "thief")+serviceDoc("web", "clients: [till]"))
	expectError()
	m.Apply(t, serviceDoc("web", "clients: [{name: till, allow: [GET /items]}]"))
	a.StartWaypoint(t, v1.GatewayNameLabel+"!=own")
	expectError()

	a.Kubectl(t, "label namespace ${NS} istio.io/use-waypoint-")
	expect(t, m, call{till, "GET web/items", 200}, call{till, "GET web/admin", 403})
}
