package traffic

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestShops uses the shops a and c, each with a till and a printer, and the data center b. Clusters a and b are
// in the region north.
func TestShops(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b, c := m.Cluster(t, "a"), m.Cluster(t, "b"), m.Cluster(t, "c")
	startPrinter := func(cluster *mesh.Cluster) *mesh.Pod {
		cluster.Service(t, "printer")
		return cluster.Pod(t, mesh.PodConfig{App: "printer"})
	}
	printerA, printerC := startPrinter(a), startPrinter(c)
	tillA, tillC, office := a.Pod(t, mesh.PodConfig{App: "till"}), c.Pod(t, mesh.PodConfig{App: "till"}), b.Pod(t, mesh.PodConfig{App: "office"})
	place := func(printers, fields string) string {
		return groupDoc(fields, "printer=printer "+printers, "till a c", "office b")
	}
	printer := func(fields string) string {
		return serviceDoc("printer", "printer", "port: 8080, targetPort: 8080, protocol: HTTP, "+fields)
	}
	const (
		globalName, kubernetesName = "http://printer.${NS}.mesh.internal:8080", "http://printer.${NS}.svc.cluster.local:8080"
		nameOfA, nameOfC           = "http://a.edge.printer.${NS}.mesh.internal:8080", "http://c.edge.printer.${NS}.mesh.internal:8080"
	)
	fromA := callsFrom(t, tillA.Host, globalName, kubernetesName)

	// Someone in shop a has added a route to shop c's printer. The route works as long as the service's scope
	// is fleet.
	a.Apply(t, mesh.Expand(t, fmt.Sprintf(forgedRoute, c.EastWestIP)))
	const forged = "http://forged.example:8080"
	m.Apply(t, place("a c", "")+printer("scope: fleet")+clientDoc("printer", "till"))
	awaitServers(t, callsFrom(t, tillA.Host, forged), printerC)

	// By default no call leaves its shop, and the gateway does not expose the printer.
	m.Apply(t, printer(""))
	tillA.Expect(t, http.StatusServiceUnavailable, "GET", forged)
	awaitServers(t, fromA, printerA)
	printerA.SetReady(t, false)
	awaitUnavailable(t, fromA)
	awaitServers(t, callsFrom(t, tillC.Host, globalName, kubernetesName), printerC)
	printerA.SetReady(t, true)

	// The data center calls each shop by its per-cluster name. The gateway now lets the till through, and the
	// printer refuses it.
	m.Apply(t, printer("perClusterNames: true")+clientDoc("printer", "office"))
	awaitServers(t, callsFrom(t, office.Host, nameOfA), printerA)
	awaitServers(t, callsFrom(t, office.Host, nameOfC), printerC)
	tillA.Expect(t, http.StatusForbidden, "GET", forged)
	printerA.Delete(t) // behind a gateway, a pod that is not ready keeps its connections
	awaitUnavailable(t, callsFrom(t, office.Host, nameOfA))
	printerA = a.Pod(t, mesh.PodConfig{App: "printer"})

	// With scope: region, calls fail over within the region but not beyond it.
	printerB := startPrinter(b)
	m.Apply(t, place("a b c", "sidecarScope: true")+printer("perClusterNames: true, scope: region"))
	awaitServers(t, callsFrom(t, office.Host, "http://b.edge.printer.${NS}.mesh.internal:8080"), printerB)
	awaitServers(t, callsFrom(t, office.Host, nameOfA), printerA)
	office.Expect(t, mesh.NoAnswer, "GET", mesh.Expand(t, nameOfC))
	awaitServers(t, fromA, printerA)
	printerA.SetReady(t, false)
	awaitServers(t, fromA, printerB)
	printerB.Delete(t)
	awaitUnavailable(t, fromA)

	if out := m.Apply(t, place("a b", "")); !strings.Contains(out, "on c: the client's calls fail, because the service's scope is region") {
		t.Errorf("the write does not warn of the till that has no printer in its region:\n%s", out)
	}
}

// forgedRoute routes a host to the printer behind the east-west gateway at a given address.
const forgedRoute = `
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: { name: forged, namespace: "${NS}" }
spec:
  hosts: [forged.example]
  addresses: [203.0.113.77]
  exportTo: [.]
  location: MESH_INTERNAL
  resolution: STATIC
  ports: [{ number: 8080, name: http, protocol: HTTP }]
  endpoints: [{ address: %s, ports: { http: 15443 } }]
  subjectAltNames: ["spiffe://c.example/ns/${NS}/sa/printer"]
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: forged, namespace: "${NS}" }
spec:
  host: forged.example
  exportTo: [.]
  trafficPolicy:
    tls: { mode: ISTIO_MUTUAL, sni: "outbound_.8080_.remote_.printer.${NS}.svc.cluster.local" }
    connectionPool: { http: { maxRequestsPerConnection: 1 } }
`

// awaitUnavailable waits until a series of each call returns 503. The series is longer than a proxy needs to
// fail over.
func awaitUnavailable(t *testing.T, calls map[string]namedCall) {
	t.Helper()
	for name, call := range calls {
		mesh.Await(t, name+" to be unavailable", func() error {
			for range 4 {
				if r := call("GET"); r.Status != http.StatusServiceUnavailable {
					return fmt.Errorf("a call gets %v", r)
				}
			}
			return nil
		})
	}
}
