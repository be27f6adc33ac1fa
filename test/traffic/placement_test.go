package traffic

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestPlacement makes what is deployed in a cluster differ from the intents, in both directions. Each
// difference must change a real call, be named by `meshwright doctor`, and disappear after the repair.
func TestPlacement(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a"})
	s := &healthCluster{t: t, mesh: m, cluster: a}
	catalog := func(fields string) string {
		return serviceDoc("catalog", "catalog", "port: 80, targetPort: 8080, protocol: HTTP, "+fields) + clientDoc("catalog", "frontend")
	}

	t.Log("the catalog is deployed, but nothing is placed on its cluster")
	a.Service(t, "catalog", servicePort("http", 80, 8080))
	s.catalog = a.Pod(t, mesh.PodConfig{App: "catalog"})
	s.frontend = a.Pod(t, mesh.PodConfig{App: "frontend"})
	stranger := a.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})
	url := mesh.Expand(t, "http://catalog.${NS}.svc.cluster.local")
	// Cluster b does not run.
	m.Apply(t, clusterDoc("b", "trustDomain: b.example")+groupDoc("", "catalog b", "frontend b")+catalog(""))
	s.expectFinding(response.LevelError, "Placement", "Add a to the clusters in the placement of app catalog")
	s.expectHealth(response.StateDegraded, "Placement")
	stranger.Expect(t, http.StatusOK, "DELETE", url)

	m.Apply(t, groupDoc("", "catalog a", "frontend a"))
	s.expectHealthy()
	stranger.Expect(t, mesh.NoAnswer, "DELETE", url)

	t.Log("the Service has a webhook's port")
	a.Service(t, "catalog", servicePort("http", 80, 8080), servicePort("http-webhook", 443, 9090))
	s.expectFinding(response.LevelWarning, "ClosedPort", "add 9090 to openPorts")
	s.expectHealthy()
	stranger.Expect(t, mesh.NoAnswer, "POST", url+":443")

	m.Apply(t, catalog("openPorts: [443]"))
	s.expectFinding(response.LevelError, "ClosedPort", "Replace 443 with 9090 in openPorts")
	s.expectHealth(response.StateDegraded, "ClosedPort")
	stranger.Expect(t, mesh.NoAnswer, "POST", url+":443")

	m.Apply(t, catalog("openPorts: [9090]"))
	s.expectHealthy()
	stranger.Expect(t, http.StatusOK, "POST", url+":443")

	t.Log("the catalog is placed, but not deployed")
	s.catalog.Delete(t)
	a.Kubectl(t, "delete service catalog --namespace "+mesh.Namespace(t))
	s.expectFinding(response.LevelError, "Placement", "Deploy the app")
	s.expectHealth(response.StateDegraded, "Placement")
	m.Hub.Run(t, "", "wait", "project", mesh.Namespace(t), "--skip-offline", "--timeout", "1m") // a pipeline deploys the app only after this
	s.frontend.Expect(t, http.StatusServiceUnavailable, "GET", mesh.Expand(t, "http://catalog.${NS}.mesh.internal/"))

	a.Service(t, "catalog", servicePort("http", 80, 8080))
	a.Pod(t, mesh.PodConfig{App: "catalog"})
	s.expectHealthy()
}

// expectFinding waits until `meshwright doctor` reports a finding whose fix contains the given text.
func (s *healthCluster) expectFinding(level response.Level, check, fix string) {
	s.t.Helper()
	mesh.Await(s.t, fmt.Sprint("doctor to find ", level, " ", check), func() error {
		var d response.Diagnosis
		s.mesh.Hub.Get(s.t, "/v2/clusters/a/diagnosis", &d)
		if !slices.ContainsFunc(d.Findings, func(f response.ClusterFinding) bool {
			return f.Level == level && f.Check == check && strings.Contains(f.Fix, fix)
		}) {
			return fmt.Errorf("it finds %+v", d.Findings)
		}
		return nil
	})
}
