package console

import (
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestGenerationProblems checks that a cluster needs attention when it has acknowledged all that it
// was sent, and much could not be generated.
func TestGenerationProblems(t *testing.T) {
	node := startExample(t)
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("All 2 edges are in sync")

	// The frontend on shop-2 calls 600 services on a cluster that has no gateway for such calls.
	var documents strings.Builder
	for i := range 599 {
		fmt.Fprintf(&documents, "---\n{anchor: %s/s%d, spec: {app: catalog, appLabel: app=s%[2]d, serviceName: s%[2]d, port: 80, protocol: HTTP}}\n", path.Dir(catalog), i)
		fmt.Fprintf(&documents, "---\n{anchor: %s/s%d/clients/frontend, spec: {app: frontend, appLabel: app=frontend, namespaces: [], cidrs: []}}\n", path.Dir(catalog), i)
	}
	node.Put(t, "/v2/cluster-providers/edge/clusters/shop-1", "{metadata: {name: shop-1}, spec: {network: shop-1, authorities: [shop-1.edge.example]}}")
	node.Run(t, documents.String(), "apply", "-f", "-")
	p.see("2 of 2 edges need attention")
	p.see("2 have generation problems")
	p.see("it has 600 generation problems")
	p.checkAccessibility("fleet with problems")
	p.setColors("dark")
	p.checkAccessibility("fleet with problems in the dark")
	if status := node.Run(t, "", "status"); !strings.Contains(status, "edge/shop-2       Incomplete") {
		t.Errorf("the status of the fleet is\n%s", status)
	}
	p.click("edge/shop-2")
	p.see("An intent could not be carried out")
	p.see("Incomplete")
}

// TestUnverifiedEdge checks that an agent without an istiod needs attention, and that no page calls
// its objects accepted.
func TestUnverifiedEdge(t *testing.T) {
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	connectEdge(t, node.XDSAddr(1), "shop-2.edge.example")
	meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", node.JoinToken(t, "edge/shop-1")).Launch(t)

	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("1 is unverified")
	p.see("no istiod is connected to the agent")
	p.checkAccessibility("fleet with an unverified edge")
	p.click("edge/shop-1")
	p.see("No istiod is connected to the agent")
	p.do("only unverified kinds", "document.querySelector('td .badge.Unverified') && !document.querySelector('main .badge.InSync') && document.body", "")
	p.setColors("dark")
	p.checkAccessibility("an unverified edge in the dark")
	p.open(node.URL() + "/ui/service?path=" + catalog)
	p.see("Unverified")
}

// TestDegradedEdge checks that an edge needs attention if its istiod has the configuration, and
// a setting that makes calls fail.
func TestDegradedEdge(t *testing.T) {
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	debugAddr := process.FreeAddr(t)
	agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", node.JoinToken(t, "edge/shop-1"), "--istiod", "http://"+debugAddr)
	agent.Launch(t)
	agent.WaitReady(t)
	istiod.Start(t, istiod.Config{ConfigSource: agent.XDSAddr(), HTTPAddr: debugAddr, MeshConfig: "defaultConfig: {}"})

	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("1 is degraded")
	p.see("DNS capture is off")
	p.checkAccessibility("fleet with a degraded edge")
	p.click("edge/shop-1")
	p.see("DNS capture is off")
	p.see("Then restart the pods.")
	p.see("Unknown: Facts")
	p.setColors("dark")
	p.checkAccessibility("a degraded edge in the dark")
	p.do("both conditions", "document.querySelector('h1 .InSync + .Degraded')", "")
	p.open(node.URL() + "/ui/service?path=" + catalog)
	p.see("Error: DNSCapture")
	p.do("both conditions", "document.querySelector('.delivery .InSync + .Degraded')", "")
	p.checkAccessibility("a degraded service")
}

func TestQuarantinedEdge(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("2 were never seen")
	node.Run(t, "", "cluster", "quarantine", "edge/shop-1")
	p.see("1 is quarantined")
	p.checkAccessibility("fleet with a quarantined edge")
	p.click("edge/shop-1")
	p.see("An admin shut it out at")
	p.setColors("dark")
	p.checkAccessibility("a quarantined edge in the dark")
}

// TestDeletionOnOfflineEdge deletes a client while the service's edge is away. The pages have to show that
// the edge still has it, until it returns.
func TestDeletionOnOfflineEdge(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	connectEdge(t, node.XDSAddr(1), "shop-2.edge.example")
	disconnect := connectEdge(t, node.XDSAddr(1), "shop-1.edge.example")
	node.Run(t, "", "wait", "--for=in-sync", catalog)
	wait.Until(t, "the edge to confirm its whole configuration", func() error {
		var status response.ClusterStatus
		if node.Get(t, "/v2/status/clusters/edge/shop-1", &status); status.Pending != nil || status.Lag.Types > 0 {
			return fmt.Errorf("it is %s", status.Sync.State)
		}
		return nil
	})
	disconnect()

	p := newPage(t, browser(t), 1400, 900)
	node.Run(t, "", "delete", catalog+"/clients/frontend", "--cascade")
	p.open(node.URL() + "/ui/deletion?path=" + catalog + "/clients/frontend")
	p.see("is still in force on these clusters")
	p.see("the cluster is disconnected")
	p.checkAccessibility("a deletion")
	wait.Until(t, "the store to have the edge's confirmation", func() error {
		var status response.ClusterStatus
		if node.Get(t, "/v2/status/clusters/edge/shop-1", &status); status.Pending == nil || status.Pending.ConfirmedRevision == 0 {
			return fmt.Errorf("its pending changes are %+v", status.Pending)
		}
		return nil
	})
	p.click("edge/shop-1")
	p.see("the last one that the edge has confirmed")
	p.see("Pending changes")
	p.see("can no longer call catalog.shop.mesh.internal:8080")
	p.do("an object that only the edge has", "[...document.querySelectorAll('.objects summary')].find((e) => e.textContent.includes('frontend-allow'))", "")
	p.checkAccessibility("an edge that is behind")
	p.open(node.URL() + "/ui/services?cluster=edge/shop-1")
	p.see("the last one that edge/shop-1 has confirmed")
	p.see("frontend calls catalog.shop.mesh.internal:8080")

	p.click("Activity")
	p.click("client frontend")
	p.see("is still in force on these clusters")
	connectEdge(t, node.XDSAddr(1), "shop-1.edge.example")
	p.see("is in force on no registered cluster")
}
