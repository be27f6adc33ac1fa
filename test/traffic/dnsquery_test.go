package traffic

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestLocalGlobalNames checks that sidecars resolve no name for the services in their own cluster, and that a user's own
// routes can still lead to the global names.
func TestLocalGlobalNames(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a := m.Cluster(t, "a")
	gateway := a.Gateway(t, "ingress")
	for _, app := range []string{"catalog", "frontend"} {
		a.Service(t, app, servicePort("http", 80, 8080))
	}
	a.Service(t, "stock", servicePort("http", 80, 8080), servicePort("tcp", 5432, 9090))
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	a.Pod(t, mesh.PodConfig{App: "stock", Labels: map[string]string{"version": "v1"}})
	frontend := a.Pod(t, mesh.PodConfig{App: "frontend"})

	const port = "port: 80, targetPort: 8080, protocol: HTTP, "
	m.Apply(t, groupDoc("", "catalog a", "stock a", "frontend a", "ingress a")+
		serviceDoc("catalog", "catalog", port+"clients: [{name: ingress, namespaces: [istio-system], serviceAccount: istio-ingressgateway}]")+
		serviceDoc("stock", "stock", `ports: [{port: 80, targetPort: 8080, protocol: HTTP}, {port: 5432, targetPort: 9090, protocol: TCP}],
  trafficPolicy: {loadBalancing: {consistentHash: {httpHeader: x-user, minimumRingSize: 64}}, circuitBreaking: {consecutive5xxErrors: 3}}`)+
		routeDoc("stock", "canary", splitByVersion(0))+clientDoc("catalog", "frontend")+clientDoc("stock", "frontend"))
	a.Apply(t, strings.NewReplacer("ROW}", "istio-system}", "ROW", "${NS}").Replace(ownIngress(`host: "catalog.${NS}.mesh.internal"`)))
	a.Apply(t, `{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: to-global-name, namespace: "${NS}"},
  spec: {hosts: [frontend], http: [{route: [{destination: {host: "stock.${NS}.mesh.internal", port: {number: 80}}}]}]}}`)
	expectCases(t, byBothNames([]callCase{
		{frontend, "GET http://catalog${DOMAIN}", 200},
		{frontend, "GET http://stock${DOMAIN}", 200},
		{frontend, "GET http://stock${DOMAIN}:5432", 200},
	}))

	m.Outside(t, "").Expect(t, http.StatusOK, "GET", "http://"+a.IngressIP, mesh.Expand(t, "Host: ${NS}.example"))
	mesh.Await(t, "the user's route to reach stock", func() error {
		if got := makeCall(t, frontend, "GET http://frontend.${NS}.svc.cluster.local"); !strings.Contains(got.Echo.Server, "stock") {
			return fmt.Errorf("the call got %v", got)
		}
		return nil
	})

	// A gateway resolves the catalog's name whenever its record expires, so it serves as the clock.
	before := sentDatagrams(t, frontend)
	for range 3 {
		last := sentDatagrams(t, gateway)
		mesh.Await(t, "the gateway's next query", func() error {
			if sentDatagrams(t, gateway) == last {
				return errors.New("it has sent none")
			}
			return nil
		})
	}
	if queries := sentDatagrams(t, frontend) - before; queries > 0 {
		t.Errorf("an idle sidecar has sent %d DNS queries, want 0", queries)
	}
}

// sentDatagrams returns the number of UDP datagrams that a pod has sent. An idle pod sends only DNS queries.
func sentDatagrams(t *testing.T, p *mesh.Pod) int {
	t.Helper()
	n, err := strconv.Atoi(strings.TrimSpace(p.Run(t, `awk '/^Udp: [0-9]/ {print $5}' /proc/net/snmp`)))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
