//go:build manual

package ambient

import (
	"errors"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestFirstAndLastPathRule adds and removes a service's only path rule, which also adds and removes the
// waypoint. Other clients must be unaffected, and a revocation must not wait for the waypoint.
//
// It does not run in parallel, because `meshwright why` has no verdict for a cluster that is waiting for a
// waypoint.
func TestFirstAndLastPathRule(t *testing.T) {
	m, a := sharedCluster(t)
	a.Service(t, "web", httpPort)
	ambientPod(t, a, "web")
	till, desk, former, thief := ambientPod(t, a, "till"), ambientPod(t, a, "desk"), ambientPod(t, a, "former"), ambientPod(t, a, "thief")
	m.Apply(t, groupDoc("ambient", "web", "till", "desk", "former", "thief")+serviceDoc("web", "clients: [till, desk, former]"))
	unchanged := []call{{till, "GET web/", 200}, {thief, "GET web/", reset}}
	expect(t, m, append(unchanged, call{desk, "GET web/admin", 200}, call{former, "GET web/", 200})...)
	allowed, forbidden := startSteadyCalls(t, probes(unchanged[0])), startSteadyCalls(t, probes(unchanged[1]))

	t.Log("adding the first path rule")
	m.Apply(t, serviceDoc("web", "clients: [till, {name: desk, allow: [GET /items]}]"))
	waiting := append(unchanged, call{former, "GET web/", reset}, call{desk, "GET web/admin", reset}, call{desk, "GET web/items", reset})
	awaitStatus(t, waiting...)
	for _, c := range waiting {
		expectWhyOrUnknown(t, m, c)
	}
	if status := m.Hub.Run(t, "", "get", "services", "--project", mesh.Namespace(t)); !strings.Contains(status, "Pending") {
		t.Errorf("the service is not Pending while its waypoint has no pod:\n%s", status)
	}

	// istiod switches a waypoint and its callers at the same time, so an allowed call can fail at that moment.
	allowed.awaitRounds(t)
	allowed.stop()

	t.Log("starting the waypoint")
	a.StartWaypoint(t)
	waitForSync(t, m)
	expect(t, m, call{desk, "GET web/items", 200}, call{desk, "GET web/admin", 403}, call{former, "GET web/", 403})
	allowed = startSteadyCalls(t, probes(unchanged[0], call{desk, "GET web/items", 200}))
	allowed.awaitRounds(t)
	allowed.stop()

	t.Log("removing the last path rule")
	m.Apply(t, serviceDoc("web", "clients: [till, desk]"))
	expect(t, m, append(unchanged, call{desk, "GET web/admin", 200})...)
	awaitNoWaypoint(t, a)
	forbidden.awaitRounds(t)
}

// awaitNoWaypoint waits until the test's namespace has no waypoint, and no Service that refers to one.
func awaitNoWaypoint(t *testing.T, c *mesh.Cluster) {
	t.Helper()
	mesh.Await(t, "the waypoint to be deleted", func() error {
		if objects := c.Kubectl(t, "get services,deployments --namespace ${NS} --show-labels"); strings.Contains(objects, "waypoint") {
			return errors.New(objects)
		}
		return nil
	})
}

// TestOtherProject checks that another project's writes do not affect a waypoint or its calls.
func TestOtherProject(t *testing.T) {
	t.Parallel()
	m, a := sharedCluster(t)
	a.Service(t, "web", httpPort)
	ambientPod(t, a, "web")
	till := ambientPod(t, a, "till")
	group := groupDoc("ambient", "web", "till")
	m.Apply(t, group+serviceDoc("web", "clients: [{name: till, allow: [GET /items]}]"))
	a.StartWaypoint(t)
	calls := []call{{till, "GET web/items", 200}, {till, "DELETE web/items", 403}}
	expect(t, m, calls...)
	const listServices = "get services --namespace ${NS} -o custom-columns=NAME:.metadata.name,UID:.metadata.uid"
	before := a.Kubectl(t, listServices)

	steady := startSteadyCalls(t, probes(calls...))
	for _, write := range []string{
		group + serviceDoc("web", "clients: [till]"),
		document("ExternalService", "api", "app: till, host: api.busy.example, port: 443"),
		serviceDoc("web", "clients: []"),
	} {
		m.Apply(t, strings.ReplaceAll(write, "${NS}", "busy"))
		m.Hub.Run(t, "", "wait", "project", "busy", "--for=in-sync", "--timeout=2m")
		steady.awaitRounds(t)
	}

	expect(t, m, calls...)
	if after := a.Kubectl(t, listServices); after != before {
		t.Errorf("the Services have changed from\n%s\nto\n%s", before, after)
	}
}
