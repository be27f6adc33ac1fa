package traffic

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestFailedCallKinds makes each of a sidecar's logs report: for outgoing and incoming requests and connections, and for handshakes.
func TestFailedCallKinds(t *testing.T) {
	t.Parallel()
	m := mesh.NewWithFacts(t)
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a", ReportsFailedCalls: true})
	for _, app := range []string{"catalog", "audited", "empty", "deaf"} {
		a.Service(t, app, servicePort("http", 8080, 8080), servicePort("tcp", 9090, 9090))
	}
	catalog := a.Pod(t, mesh.PodConfig{App: "catalog"})
	a.Pod(t, mesh.PodConfig{App: "audited"})
	a.Pod(t, mesh.PodConfig{App: "deaf", Ports: []int{7000}})
	till, intern := a.Pod(t, mesh.PodConfig{App: "till"}), a.Pod(t, mesh.PodConfig{App: "intern"})
	stranger := a.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})
	service := func(name, fields string) string {
		return serviceDoc(name, name, `ports: [{port: 8080, targetPort: 8080, protocol: HTTP}, {port: 9090, targetPort: 9090, protocol: TCP}], `+fields) +
			clientDoc(name, "till")
	}
	m.Apply(t, groupDoc("", "catalog a", "audited a", "empty a", "deaf a", "till a", "intern a", "stranger a")+
		service("catalog", "")+service("audited", "authorization: audit")+service("empty", "")+service("deaf", ""))
	expectCases(t, []callCase{
		{till, "GET http://catalog.${NS}.mesh.internal:8080/", 200},
		{intern, "GET http://catalog.${NS}:8080/", 403},
		{stranger, "GET http://catalog.${NS}:8080/", anyRejection},
	})

	for _, port := range []string{":8080/items", ":9090/"} {
		keepCalling(t, till, "GET", "http://empty.${NS}.mesh.internal"+port)
		keepCalling(t, till, "GET", "http://deaf.${NS}"+port)
		keepCalling(t, intern, "GET", "http://catalog.${NS}"+port)
		keepCalling(t, intern, "GET", "http://audited.${NS}"+port)
		keepCalling(t, stranger, "GET", "http://"+catalog.IP+port)
	}
	keepCalling(t, till, "GET", "http://"+stranger.IP+":7001/") // no listener has this port

	want := []string{
		"Audited at the callee: intern to audited:8080 GET /items",
		"Audited at the callee: intern to audited:9090",
		"Denied at the callee: intern to catalog:8080 GET /items",
		"Denied at the callee: intern to catalog:9090",
		"NoConnection at the callee: till to deaf:8080 GET /items",
		"NoConnection at the callee: till to deaf:9090",
		"NoConnection at the caller: till to :7001",
		"NoEndpoint at the caller: till to empty:8080 GET /items",
		"NoEndpoint at the caller: till to empty:9090",
		"Plaintext at the callee: nobody to catalog:8080",
		"Plaintext at the callee: nobody to catalog:9090",
	}
	s := &evidenceSite{t: t, mesh: m}
	wait.Every(t, time.Second, detectionLimit, "all kinds of failed calls", func() error {
		var got []string
		for _, c := range s.diagnose(a).FailedCalls {
			side, client := "caller", path.Base(cmp.Or(c.Identity, c.Client, "nobody"))
			if c.IsIncoming {
				side = "callee"
			}
			got = append(got, strings.TrimSpace(fmt.Sprintf("%s at the %s: %s to %s:%d %s %s", c.Reason, side, client, c.Service.Name(), c.Port, c.Method, c.Path)))
		}
		// The first calls, which wait for the configuration, may fail in other ways.
		if missing := slices.DeleteFunc(slices.Clone(want), func(call string) bool { return slices.Contains(got, call) }); len(missing) > 0 {
			return fmt.Errorf("%q are missing from %q", missing, got)
		}
		return nil
	})
}
