package console

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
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
