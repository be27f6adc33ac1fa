//go:build manual

package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestSites(t *testing.T) {
	part := newPart(t, "one service that runs in every site and in 2 centers, and is called from all of them")
	part.Settings["all"] = "each cluster has its own trust domain, and no agent; CPU and allocations are the node's, until it is idle"

	const http, centers = "port: 8080, targetPort: 8080, protocol: HTTP, ", "centers: {tier: center}"
	for _, c := range []struct {
		name   string
		sites  int
		fields string
	}{
		{"scope fleet", 300, http + "scope: fleet"},
		{"centers", 1000, http + centers},
		{"centers and expose", 1000, http + centers + ", expose: {hosts: [api.example.com]}"},
		{"centers and TCP names", 1000, "port: 2404, targetPort: 2404, protocol: TCP, perClusterNames: true, " + centers},
	} {
		compareBinaries(t, part, fmt.Sprintf("%d sites, %s", c.sites, c.name), func(r row) {
			h := &siteHub{hub: r.startNode()}
			apply := func(documents string, flags ...string) {
				h.node.Run(h, documents, append([]string{"apply", "-f", "-", "--timeout", "30m"}, flags...)...)
			}
			service := func(clients string) string {
				return fleettest.FormatDocument("Service", "name: api, project: grid, group: prod", c.fields, "clients: ["+clients+"]")
			}

			var clusters strings.Builder
			for i := range c.sites {
				clusters.WriteString(treeCluster("site", i))
			}
			apply(clusters.String() + treeCluster("center", 0) + treeCluster("center", 1) + treeGroup)
			h.settle(h.pid)

			h.step("the service's first apply", func() { apply(service("panel, office")) })
			h.step("plan a new site", func() { apply(treeCluster("site", c.sites), "--dry-run") })
			h.step("add the site", func() { apply(treeCluster("site", c.sites)) })
			if strings.Contains(c.fields, "perClusterNames") {
				h.step("admit a vendor at one site", func() { apply(service("panel, office, {name: vendor, admittedBy: {clusters: [site-7]}}")) })
				h.step("revoke the vendor", func() { apply(service("panel, office")) })
			}
		})
	}
}

var treeGroup = fleettest.FormatDocument("Group", "name: prod, project: grid", "apps: {api: {labels: {app: api}}}",
	"placements: [{apps: [api], selector: {runs: api}}, {apps: [panel], selector: {tier: site}}, "+
		"{apps: [office, vendor], selector: {tier: center}}]")

// treeCluster returns the record of a site or a center.
func treeCluster(tier string, i int) string {
	name, network := fmt.Sprint(tier, "-", i), 18
	if tier == "center" {
		network++
	}
	gateway := func(role string, offset int) string {
		return fmt.Sprintf("{name: %s, role: %[1]s, addresses: [198.%d.%d.%d]}", role, network, offset+i/250, 1+i%250)
	}
	return fleettest.FormatDocument("Cluster", "name: "+name+", labels: {tier: "+tier+", runs: api}",
		fmt.Sprintf("network: %s, trustDomain: %[1]s.example, meshCA: hub, region: r%d, zone: %[1]s", name, i%2),
		"gateways: ["+gateway("eastwest", 0)+", "+gateway("ingress", 100)+"]")
}
