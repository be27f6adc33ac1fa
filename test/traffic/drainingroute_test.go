package traffic

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestOfflineCaller changes a service's version and moves the service while cluster c can reach the service but
// not the hub. No call from c's client may fail, a revocation must take effect immediately, and the draining
// routes must be removed when c reconnects.
//
// Like TestSteadyCalls, it does not run in parallel.
func TestOfflineCaller(t *testing.T) {
	m := mesh.New(t)
	a, b, c := m.Cluster(t, "a"), m.Cluster(t, "b"), m.Cluster(t, "c")
	pod := func(on *mesh.Cluster, version string) *mesh.Pod {
		on.Service(t, "catalog", servicePort("http", 80, 8080))
		return on.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": version}})
	}
	v1, v2, moved := pod(a, "v1"), pod(a, "v2"), pod(b, "v2")
	pod(b, "v1") // c gets the new endpoints a moment before the new routes
	online, offline, batch := a.Pod(t, mesh.PodConfig{App: "frontend"}), c.Pod(t, mesh.PodConfig{App: "frontend"}), c.Pod(t, mesh.PodConfig{App: "batch"})
	placeOn := func(cluster string) string { return groupDoc("", "catalog "+cluster, "frontend a c", "batch c") }
	split := func(v2 int) string { return routeDoc("catalog", "canary", splitByVersion(v2)) }
	m.Apply(t, placeOn("a")+serviceDoc("catalog", "catalog", "port: 80, targetPort: 8080, protocol: HTTP")+
		clientDoc("catalog", "frontend")+clientDoc("catalog", "batch")+split(0))

	const call = "POST http://catalog.${NS}.mesh.internal"
	expectCases(t, []callCase{{online, call, 200}, {offline, call, 200}, {batch, call, 200}})
	mesh.Await(t, "the plan to name the cluster that it waits for", func() error {
		if out := m.Apply(t, split(100), "--dry-run"); !strings.Contains(out, "subset version-v1 until the change is acknowledged by c,") {
			return errors.New(out)
		}
		return nil
	})
	const toHub = "-t mangle -%s POSTROUTING -d %s -p tcp --dport 15010 -j DROP; iptables -t raw -%[1]s PREROUTING -s %[2]s -p tcp --sport 15010 -j DROP"
	c.Run(t, "iptables "+fmt.Sprintf(toHub, "A", m.HubIP))
	load := startSteadyLoad(t, []callCase{{offline, call, 200}})

	// change makes a change, and waits until cluster a has exactly its new configuration.
	change := func(name, documents string, server *mesh.Pod) {
		load.step.Store(name)
		m.Apply(t, documents)
		mesh.Await(t, "cluster a to follow after "+name, func() error {
			var status response.ClusterStatus
			if m.Hub.Get(t, "/v2/clusters/a/status", &status); status.Sync.State != "InSync" {
				return fmt.Errorf("it is %s", status.Sync.State)
			}
			return checkAnswers(t, online, call, 10, server, 10, 10)
		})
		load.awaitAnswers(t, []*mesh.Pod{v1})
	}
	change("changing the version", split(100), v2)
	change("moving the service", placeOn("b"), moved)

	load.step.Store("revoking another client")
	m.Hub.Delete(t, mesh.Expand(t, servicePath("catalog")+"/clients/batch"))
	expectCases(t, []callCase{{offline, call, 200}, {batch, call, http.StatusForbidden}})

	load.step.Store("the return of cluster c")
	c.Run(t, "iptables "+fmt.Sprintf(toHub, "D", m.HubIP))
	load.awaitAnswers(t, []*mesh.Pod{moved})
	mesh.Await(t, "the gateways to drop the old routes", func() error {
		for cluster, route := range map[*mesh.Cluster]string{a: "_.catalog.${NS}.svc.cluster.local", b: "_.version-v1-"} {
			if strings.Contains(cluster.Gateway(t, "eastwest").Admin(t, "config_dump?resource=dynamic_listeners"), mesh.Expand(t, route)) {
				return fmt.Errorf("that of %s has %s", cluster.Name, route)
			}
		}
		return nil
	})
	load.awaitAnswers(t, []*mesh.Pod{moved})
}
