//go:build manual

package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestB11(t *testing.T) {
	part := newPart(t, "clusters that call each other: each service runs on all clusters, and has two clients")
	part.Settings["all"] = "defaults but for addresses and certificates; each cluster has a gateway and its own trust domain; no edge is connected; CPU is the node's, from the request until it is idle"
	for _, shape := range []meshShape{
		{services: 200, clusters: 5, regions: 1, scope: "fleet"},
		{services: 20, clusters: 100, regions: 5, scope: "region"},
		{services: 3, clusters: 300, regions: 4, scope: "region"},
	} {
		run(t, part, fmt.Sprintf("%s, %d services, %d clusters", ours, shape.services, shape.clusters), func(r row) {
			h := r.startNode()
			apply := func(documents string, flags ...string) {
				h.node.Run(h, documents, append([]string{"apply", "-f", "-", "--timeout", "5m"}, flags...)...)
			}
			h.settle(h.pid)
			h.measure("first apply: CPU, ms", func() { apply(shape.documents(), "--confirm") })

			changes := 0
			steps := []struct {
				name     string
				flags    []string
				document func() string
			}{
				{"an unrelated app", nil, func() string { return shape.group(changes) }},
				{"one path of one client", nil, func() string { return shape.service(0, changes) }},
				{"a new cluster", []string{"--confirm"}, func() string { return shape.cluster(shape.clusters + changes) }},
			}
			for _, step := range steps { // new clusters come last, because they change the shape
				work := func() { changes++; apply(step.document(), step.flags...) }
				h.measure(step.name+": CPU, ms", work)
				named := *h // each step has its own profile
				named.name += ", " + step.name
				named.profile(work)
			}
		})
	}
}

// meshShape describes a fleet in which all services run on all clusters.
type meshShape struct {
	services, clusters, regions int
	scope                       string
}

func (s meshShape) documents() string {
	all := []string{s.group(0)}
	for i := range s.clusters {
		all = append(all, s.cluster(i))
	}
	for i := range s.services {
		all = append(all, s.service(i, 0))
	}
	return strings.Join(all, "")
}

func (s meshShape) cluster(i int) string {
	const spec = "network: site-%d, trustDomain: site-%[1]d.example, region: r%d, gateways: [{name: eastwestgateway, role: eastwest, addresses: [198.18.%d.%d]}]"
	return fleettest.FormatDocument("Cluster", fmt.Sprintf("name: site-%d, labels: {tier: site}", i),
		fmt.Sprintf(spec, i, i%s.regions, i/250, i%250+1))
}

// group places the apps of all services. After the first apply, it also places an app that no service mentions.
func (s meshShape) group(change int) string {
	var apps, labels []string
	for i := range s.services {
		apps = append(apps, fmt.Sprint("svc-", i))
		labels = append(labels, fmt.Sprintf("svc-%d: {labels: {app: svc-%[1]d}}", i))
	}
	if change > 0 {
		apps = append(apps, fmt.Sprint("unrelated-", change))
	}
	return fleettest.FormatDocument("Group", "name: prod, project: retail",
		"apps: {"+strings.Join(labels, ", ")+"}",
		"placements: [{apps: ["+strings.Join(apps, ", ")+"], selector: {tier: site}}]")
}

// service returns a service whose clients are the next two services. One allowed path of the first client
// depends on change.
func (s meshShape) service(i, change int) string {
	const client = "{name: svc-%d, allow: [GET /items/*, POST /orders/%d]}"
	spec := fmt.Sprintf("port: 8080, protocol: HTTP, targetPort: 8080, scope: %s, clients: ["+client+", "+client+"]", s.scope, (i+1)%s.services, change, (i+2)%s.services, 0)
	return fleettest.FormatDocument("Service", fmt.Sprintf("name: svc-%d, project: retail, group: prod", i), spec)
}
