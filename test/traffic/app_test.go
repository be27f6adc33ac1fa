package traffic

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestAppLabels checks that policies select the pods that have all labels of the app, and follow a change of the group.
func TestAppLabels(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	for _, release := range []string{"one", "two"} {
		a.Service(t, release)
		a.Pod(t, mesh.PodConfig{App: release, ServiceAccount: "payment", Labels: map[string]string{"name": "payment", "release": release}})
	}
	frontend, stranger := a.Pod(t, mesh.PodConfig{App: "frontend"}), a.Pod(t, mesh.PodConfig{App: "stranger"})
	group := func(labels string) string {
		return `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {payment: {labels: {` + labels + `}}}
  placements: [{apps: [payment, frontend], clusters: [a]}]
`
	}
	m.Apply(t, group("name: payment, release: one")+`---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: one, project: "${NS}", group: prod}
spec: {app: payment, port: 8080, protocol: HTTP, targetPort: 8080, clients: [{name: frontend, allow: [POST /pay]}]}
`)

	one, two := mesh.Expand(t, "http://one.${NS}.svc.cluster.local:8080/pay"), mesh.Expand(t, "http://two.${NS}.svc.cluster.local:8080/pay")
	stranger.Expect(t, http.StatusForbidden, "POST", one)
	frontend.Expect(t, http.StatusOK, "POST", one)
	frontend.Expect(t, http.StatusForbidden, "DELETE", one)
	stranger.Expect(t, http.StatusOK, "POST", two)

	m.Apply(t, group("name: payment"))
	stranger.Expect(t, http.StatusForbidden, "POST", two)
}

// TestOmittedProtocol calls a database in another cluster and an external host. Neither speaks HTTP, and their
// documents specify no protocol.
func TestOmittedProtocol(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "orders-db", servicePort("tcp", 5432, 5432))
	serveGreeting(a.Pod(t, mesh.PodConfig{App: "orders-db", Ports: []int{}}).Listen(t, 5432))
	proxy := m.Outside(t, "")
	serveGreeting(proxy.Listen(t, 3128))
	m.AddName(t, mesh.Expand(t, "proxy.${NS}.example"), proxy.IP)
	frontend := b.Pod(t, mesh.PodConfig{App: "frontend"})
	m.Apply(t, `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {orders-db: {labels: {app: orders-db}}}
  placements: [{apps: [orders-db], clusters: [a]}, {apps: [frontend], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders-db, project: "${NS}", group: prod}
spec: {port: 5432, targetPort: 5432, clients: [frontend]}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: proxy, project: "${NS}", group: prod}
spec: {app: frontend, host: "proxy.${NS}.example", port: 3128}
`)
	for _, address := range []string{"orders-db.${NS}.mesh.internal:5432", "proxy.${NS}.example:3128"} {
		wait.Until(t, "a session with "+address, func() error { return greetAndAsk(t, frontend, address) })
	}
}
