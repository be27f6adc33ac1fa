package traffic

import (
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestIstioResources checks that IstioResources take effect on the clusters that they specify, until they are
// deleted.
func TestIstioResources(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog")
	near, far := a.Pod(t, mesh.PodConfig{App: "catalog"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	const resources = prodPath + "/istio-resources/"
	m.Apply(t, groupDoc("", "catalog a", "frontend b")+
		serviceDoc("catalog", "catalog", "port: 8080, targetPort: 8080, protocol: HTTP")+clientDoc("catalog", "frontend")+clientDoc("catalog", "catalog")+
		intentDoc(resources+"no-admin", `clusters: [a], resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy,
  metadata: {name: no-admin, namespace: "${NS}"}, spec: {action: DENY, rules: [{to: [{operation: {paths: [/admin], ports: ["8080"]}}]}]}}`)+
		intentDoc(resources+"gone", `clusters: [b], resource: {apiVersion: networking.istio.io/v1, kind: VirtualService,
  metadata: {name: gone, namespace: "${NS}"}, spec: {hosts: ["catalog.${NS}.mesh.internal"], exportTo: [.], http: [
  {match: [{uri: {exact: /gone}}], directResponse: {status: 410}}, {route: [{destination: {host: "catalog.${NS}.mesh.internal"}}]}]}}`))

	const get = "GET http://catalog.${NS}.mesh.internal:8080"
	expectCases(t, []callCase{{far, get, 200}, {far, get + "/admin", 403}, {far, get + "/gone", 410}, {near, get + "/gone", 200}})
	m.Hub.Delete(t, mesh.Expand(t, resources+"no-admin"))
	m.Hub.Delete(t, mesh.Expand(t, resources+"gone"))
	expectCases(t, []callCase{{far, get + "/admin", 200}, {far, get + "/gone", 200}})
}
