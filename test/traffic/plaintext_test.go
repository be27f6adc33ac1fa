package traffic

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestPlaintextClient allows a scraper without a sidecar to call the same port that mesh clients call.
func TestPlaintextClient(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog")
	catalog := a.Pod(t, mesh.PodConfig{App: "catalog"})
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "frontend"})
	scraper, stranger := a.Pod(t, mesh.PodConfig{App: "scraper", NoSidecar: true}), a.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})
	service := func(authorization string) string {
		return serviceDoc("catalog", "catalog", "port: 8080, targetPort: 8080, protocol: HTTP, authorization: "+authorization)
	}
	scraperFrom := func(cidr string) string {
		return intentDoc(servicePath("catalog")+"/clients/scraper", fmt.Sprintf("app: scraper, labels: {app: scraper}, cidrs: [%s], plaintext: true", cidr))
	}
	const byName = "GET http://catalog.${NS}.mesh.internal:8080"
	byAddress := "GET http://" + catalog.IP
	common := []callCase{
		{near, byName + "/items", 200},
		{far, byName + "/items", 200},
		{near, byName + "/metrics", 403},
		{far, byName + "/metrics", 403},
		{scraper, byAddress + ":8080/metrics", 200},
		{scraper, byAddress + ":8080/items", 403},
		{scraper, byAddress + ":9090/metrics", mesh.NoAnswer},
	}

	m.Apply(t, groupDoc("", "catalog a", "frontend a b")+service("clients")+
		clientDoc("catalog", "frontend")+allowDoc("catalog", "frontend", "read", "paths: [/items], methods: [GET]")+
		scraperFrom(scraper.IP+"/32")+allowDoc("catalog", "scraper", "read", "paths: [/metrics], methods: [GET]"))
	expectCases(t, append(common, callCase{stranger, byAddress + ":8080/metrics", 403}))

	// The CIDR range now includes the mesh pods and the east-west gateway, but gives them no additional access.
	m.Apply(t, scraperFrom("0.0.0.0/0"))
	expectCases(t, append(common, callCase{stranger, byAddress + ":8080/metrics", 200}))

	m.Apply(t, service("open"))
	expectCases(t, []callCase{{near, byName + "/metrics", 200}, {stranger, byAddress + ":8080/metrics", mesh.NoAnswer}})
}
