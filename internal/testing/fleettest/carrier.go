package fleettest

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A Carrier has sites that all differ. Each site is a cluster with its own group, trust domain and eight services, f0 to
// f7. It calls the four services of its region's core, which calls it back. Clusters and groups are named like site-7 and
// core-0, and the project is net.
//
// The methods return YAML documents, which can be concatenated.
type Carrier struct {
	Sites, Regions int
}

var (
	coreApps = []string{"amf", "smf", "nrf", "oam"}
	siteApps = []string{"f0", "f1", "f2", "f3", "f4", "f5", "f6", "f7"}
)

// Documents returns the whole carrier.
func (c Carrier) Documents() string {
	var all strings.Builder
	for region := range c.Regions {
		all.WriteString(c.CoreCluster(region, fmt.Sprint("192.0.2.", region+1)))
		all.WriteString(carrierGroup(fmt.Sprint("core-", region), coreApps))
		all.WriteString(c.coreServices(region))
	}
	for site := range c.Sites {
		all.WriteString(c.site(site))
	}
	return all.String()
}

// Locality returns the region and the zone of a site.
func (c Carrier) Locality(site int) intent.Locality {
	return intent.Locality{Region: fmt.Sprint("r", site%c.Regions), Zone: "z1"}
}

// NextSite returns one more site, and the services of its core with their new clients.
func (c Carrier) NextSite() string {
	grown := Carrier{Sites: c.Sites + 1, Regions: c.Regions}
	return grown.site(c.Sites) + grown.coreServices(c.Sites%c.Regions)
}

// CoreCluster returns the cluster of a region's core, whose gateway has the given address.
func (c Carrier) CoreCluster(region int, address string) string {
	return carrierCluster(fmt.Sprint("core-", region), region, address)
}

// CoreService returns one of the four services of a core, with additional fields in its spec. Service 0 is amf, and has
// clients such as site-7-f0.
func (c Carrier) CoreService(region, service int, fields ...string) string {
	var clients []string
	for site := region; site < c.Sites; site += c.Regions {
		const client = "{name: site-%d-f%d, app: f%[2]d, group: site-%[1]d, allow: [GET /sites/*, POST /events]}"
		clients = append(clients, fmt.Sprintf(client, site, service))
	}
	return carrierService(coreApps[service], fmt.Sprint("core-", region), clients, fields...)
}

func (c Carrier) coreServices(region int) (documents string) {
	for service := range coreApps {
		documents += c.CoreService(region, service)
	}
	return documents
}

func (c Carrier) site(i int) string {
	name := fmt.Sprint("site-", i)
	region := i % c.Regions
	documents := carrierCluster(name, region, fmt.Sprintf("198.18.%d.%d", i/250, i%250+1)) + carrierGroup(name, siteApps)
	for n, app := range siteApps {
		var clients []string
		for _, offset := range []int{1, 2} {
			clients = append(clients, fmt.Sprintf("{name: %s, allow: [GET /state/*]}", siteApps[(n+offset)%len(siteApps)]))
		}
		if n == 0 {
			clients = append(clients, fmt.Sprintf("{name: oam, group: core-%d, allow: [GET /metrics, PUT /config]}", region))
		}
		documents += carrierService(app, name, clients)
	}
	return documents
}

func carrierCluster(name string, region int, address string) string {
	return FormatDocument("Cluster", fmt.Sprintf("name: %s, labels: {region: r%d}", name, region),
		fmt.Sprintf("network: %s, region: r%d, zone: z1, trustDomain: %[1]s.example", name, region),
		"gateways: [{name: eastwestgateway, role: eastwest, addresses: ["+address+"]}]")
}

func carrierGroup(name string, apps []string) string {
	var labels []string
	for _, app := range apps {
		labels = append(labels, fmt.Sprintf("%s: {labels: {app: %[1]s}}", app))
	}
	return FormatDocument("Group", "name: "+name+", project: net", "namespace: "+name,
		"apps: {"+strings.Join(labels, ", ")+"}",
		fmt.Sprintf("placements: [{apps: [%s], clusters: [%s]}]", strings.Join(apps, ", "), name))
}

func carrierService(name, group string, clients []string, fields ...string) string {
	spec := []string{"port: 8080, targetPort: 8080, protocol: HTTP", "clients: [" + strings.Join(clients, ", ") + "]"}
	return FormatDocument("Service", "name: "+name+", project: net, group: "+group, append(spec, fields...)...)
}

// A Step is a command line of the meshwright program, with its standard input.
type Step struct {
	Name, Command, Input string
}

// DailySteps returns the main operations on a carrier whose Documents are stored. They must run in order.
func (c Carrier) DailySteps() []Step {
	const apply = "apply -f -"
	grown := Carrier{Sites: c.Sites + 1, Regions: c.Regions}
	return []Step{
		{"plan a site", apply + " --dry-run", c.NextSite()},
		{"add a site", apply, c.NextSite()},
		{"a route in the core", apply, grown.CoreService(0, 0, "routes: [{name: slow, timeout: 9s}]")},
		{"the core's address", apply, c.CoreCluster(0, "203.0.113.2")},
		{"revoke a client", "delete client net/core-0/amf/site-0-f0", ""},
		{"why --callers", "why --callers net/core-0/amf", ""},
		{"quarantine a site", "cluster quarantine site-4", ""},
	}
}
