package console

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestOversizedGraph narrows a graph that is too large to draw, and lists the calls of a group that is still too large.
func TestOversizedGraph(t *testing.T) {
	node := startExample(t)
	node.Run(t, fleettest.RingDocuments("bank", "shop-1", 3)+fleettest.RingDocuments("mall", "shop-1", 151), "apply", "-f", "-")
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/graph")
	p.see("The graph is too large to draw: it has 156 boxes and 155 arrows.")
	p.seeRows("Groups", "bank/prod|3|3", "mall/prod|151|151", "shop/prod|2|1")
	p.checkAccessibility("oversized graph")

	p.click("mall/prod")
	p.see("it has 151 boxes and 151 arrows.")
	p.click("List the calls")
	p.see("app-150 → app-149")

	p.fill("Group", "bank/prod")
	p.see("Point at an app to highlight its calls")
}

// TestRefusedCallInGraph checks that a refused call's row doesn't list the rules that would allow it. The service's cluster is
// offline, and lacks the change that adds the client.
func TestRefusedCallInGraph(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", "../../deploy/example/fleet.yaml")
	connectCluster(t, node.XDSAddr(1), "shop-2.edge.example")
	disconnect := connectCluster(t, node.XDSAddr(1), "shop-1.edge.example")
	grant := func(client string) {
		spec := "port: 8080, protocol: HTTP, targetPort: 8080, clients: [" + client + "]"
		node.Run(t, document("Service", "name: catalog, project: shop, group: prod", spec), "apply", "--confirm", "-f", "-")
	}
	grant("{name: frontend, until: '2020-03-01T18:00:00Z'}")
	node.Run(t, "", "wait", "--for=in-sync", "service/catalog")
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/graph")
	p.see("has ended")

	disconnect()
	grant("frontend")
	p.see("they have not been acknowledged by")
	p.seeRows("Calls", "frontend → catalog.shop.mesh.internal:8080|shop-2as shop/frontend|Refused|"+
		"shop-1 is still at revision 2, where the access of client shop/prod/catalog/frontend has ended, "+
		"because 2020-03-01T18:00:00Z has passed.")
}

// TestEndOfAccessInGraph reads the graph before and after the time at which a client's access ends.
func TestEndOfAccessInGraph(t *testing.T) {
	node := startExample(t)
	grant := func(until string) {
		spec := fmt.Sprintf("port: 8080, protocol: HTTP, targetPort: 8080, clients: [{name: frontend, until: %q}]", until)
		node.Run(t, document("Service", "name: catalog, project: shop, group: prod", spec), "apply", "--confirm", "-f", "-")
	}
	const call = "frontend → catalog.shop.mesh.internal:8080|shop-2as shop/frontend|"
	p := newPage(t, browser(t), 1400, 900)

	grant("2099-03-01T18:00:00Z")
	p.open(node.URL() + "/ui/graph")
	p.seeRows("Calls", call+"Allowed|The access ends at 2099-03-01T18:00:00Z."+
		"all calls are allowed, goes to shop-1, uses mutual TLS, passes through an east-west gateway")
	p.expectValue("[...document.querySelectorAll('.arrow text')].map((e) => e.textContent).join('|')",
		"catalog:8080|until 2099-03-01T18:00:00Z|through east-west gateway")

	grant("2020-03-01T18:00:00Z")
	p.seeRows("Calls", call+"Refused|The access of client shop/prod/catalog/frontend has ended, because 2020-03-01T18:00:00Z has passed."+
		"the service allows no calls from this caller")
}
