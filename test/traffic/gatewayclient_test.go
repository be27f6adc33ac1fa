package traffic

import (
	"maps"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// centralIngress follows "Publish a shop's service at a central ingress" in docs/tasks/expose.md.
const centralIngress = `
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: "${NS}", namespace: istio-system}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["own.${NS}.example"]}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: "${NS}", namespace: istio-system}
spec:
  hosts: ["own.${NS}.example"]
  gateways: ["${NS}"]
  http: [{route: [{destination: {host: "catalog.${NS}.mesh.internal", port: {number: 80}}}]}]
`

// catalogWithGatewayClient lacks the end of the Service's spec.
const catalogWithGatewayClient = `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  namespace: "${NS}"
  apps: {catalog: {labels: {app: catalog}}, web: {}, ingress: {}}
  placements:
  - {apps: [catalog], clusters: [a, b]}
  - {apps: [web, ingress], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: "${NS}", group: prod}
spec:
  port: 80
  targetPort: 8080
  protocol: HTTP
  scope: fleet
  clients:
  - web
  - {name: ingress, namespaces: [istio-system], serviceAccount: istio-ingressgateway}
`

// TestGatewayAsClient checks that a gateway with the user's own route to a global name fails over like a sidecar, also beside the
// generated ingress for the same service. The service's routes don't apply to that route, and the write and `why` say so.
func TestGatewayAsClient(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	start := func(c *mesh.Cluster, version string) *mesh.Pod {
		c.Service(t, "catalog", servicePort("http", 80, 8080))
		return c.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": version}})
	}
	local, remote := start(a, "v1"), start(b, "v1")
	web, outside := a.Pod(t, mesh.PodConfig{App: "web"}), m.Outside(t, "")
	gateway := a.Gateway(t, "ingress")
	m.AddName(t, mesh.Expand(t, "own.${NS}.example"), a.IngressIP)
	m.AddName(t, mesh.Expand(t, "generated.${NS}.example"), a.IngressIP)
	a.Apply(t, centralIngress)

	m.Apply(t, catalogWithGatewayClient)
	throughOwnRoute := callsFrom(t, outside.Host, "http://own.${NS}.example")
	others := callsFrom(t, web.Host, "http://catalog.${NS}.mesh.internal")
	awaitServers(t, throughOwnRoute, local)
	awaitServers(t, others, local)
	clusters := gateway.Admin(t, mesh.Expand(t, "config_dump?resource=dynamic_active_clusters&name_regex=outbound.*catalog.${NS}.mesh.internal"))
	if !strings.Contains(clusters, "TCP_USER_TIMEOUT") {
		t.Errorf("the gateway's connections have no TCP_USER_TIMEOUT:\n%s", clusters)
	}

	const exposure = "  expose: {hosts: [\"generated.${NS}.example\"]}\n"
	m.Apply(t, catalogWithGatewayClient+exposure)
	maps.Copy(others, callsFrom(t, outside.Host, "http://generated.${NS}.example"))
	all := maps.Clone(others)
	maps.Copy(all, throughOwnRoute)
	awaitServers(t, all, local)
	local.SetReady(t, false)
	awaitServers(t, all, remote)
	local.SetReady(t, true)
	awaitServers(t, all, local)

	canary := start(a, "v2")
	const route = "  routes: [{name: stable, split: [{weight: 100, version: {labels: {version: v1}}}]}]\n"
	if out := m.Apply(t, catalogWithGatewayClient+exposure+route); !strings.Contains(out, "routes don't apply to client ingress") {
		t.Errorf("the write does not warn that the gateway skips the route:\n%s", out)
	}
	awaitServers(t, others, local)
	awaitServers(t, throughOwnRoute, local, canary)
}
