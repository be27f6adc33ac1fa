package console

import (
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestJoin adds a cluster, makes a shared token, and decides on two sites. Real agents use the
// tokens that the page shows.
func TestJoin(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	p := newPage(t, browser(t), 1400, 900)
	launch := func(pattern, site string) *meshwright.Agent {
		token := strings.Replace(regexp.MustCompile(pattern+`/\w+:\w+`).FindString(p.text()), "${CLUSTER}", site, 1)
		agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token)
		agent.Launch(t)
		return agent
	}
	p.open(node.URL() + "/ui/join")
	p.fill("Name", "edge/depot")
	p.fill("Trust domain", "no domain")
	p.click("Add the cluster")
	p.see("/spec/trustDomain")
	p.fill("Trust domain", "")
	p.fill("Labels", "tier=depot")
	p.click("Add the cluster")
	p.see("edge/depot is registered.")
	launch("edge/depot", "").WaitReady(t)

	p.fill("Provider", "edge")
	p.fill("Site labels", "tier=shop")
	p.click("Create a shared token")
	p.see("The shared token has the ID")
	const shared = `edge/\$\{CLUSTER\}`
	shop := launch(shared, "shop-7")
	p.click("Approve")
	shop.WaitReady(t)
	if record := node.Run(t, "", "get", "/v2/cluster-providers/edge/clusters/shop-7"); !strings.Contains(record, "tier: shop") {
		t.Errorf("the record of the site is\n%s", record)
	}
	launch(shared, "depot")
	p.see("Replace the agent of this cluster")
	p.checkAccessibility("the page Join")
	p.click("Deny")
	p.see("Denied")
	p.open(node.URL() + "/ui/edges/edge/depot")
	p.see("An admin has denied it.")
	p.open(node.URL() + "/ui/join")
	p.click("Revoke")
	p.see("No agent waits for approval.")
}
