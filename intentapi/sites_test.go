package intentapi_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A grid is a hub with the center dc-1 and the substations sub-1 to sub-10, which each have a trust domain and run the service rtu.
type grid struct {
	*server
	out      *transcript
	clusters []string
	istiods  map[string]*clusters.Connection
}

const (
	rtuURL     = "/v2/projects/scada/groups/prod/services/rtu"
	byCenters  = "centers: {tier: center}, "
	bySiteName = byCenters + "perClusterNames: true, "
	onlyAtSub7 = "{name: vendor, admittedBy: {clusters: [acme/sub-7]}, allow: [{ports: [8081]}], until: '2099-03-01T18:00:00Z'}"
)

func gridCluster(name, labels string) string {
	return yamlDocument("Cluster", "name: acme/"+name+", labels: {"+labels+"}", fmt.Sprintf("network: %s, trustDomain: %[1]s.example, meshCA: hub, "+
		"gateways: [{name: ew, role: eastwest, addresses: [%[1]s.example.com]}, {name: in, role: ingress, addresses: [192.0.2.2]}]", name))
}

// gridGroup returns a group whose frontend and vendor run in dc-1. servers selects the clusters of rtu.
func gridGroup(servers string) string {
	return yamlDocument("Group", "name: prod, project: scada",
		"apps: {rtu: {labels: {app: rtu}}}, placements: [{apps: [rtu, panel], "+servers+"}, {apps: [frontend, vendor], clusters: [acme/dc-1]}]")
}

func rtu(fields string) string {
	return yamlDocument("Service", "name: rtu, project: scada, group: prod",
		"ports: [{port: 8081, targetPort: 8081, protocol: HTTP}, {port: 2404, targetPort: 2404, protocol: TCP}], callsBetweenReplicas: deny, "+fields)
}

func startGrid(t *testing.T, service string) *grid {
	g := &grid{server: start(t), out: &transcript{}, clusters: []string{"dc-1"}, istiods: map[string]*clusters.Connection{}}
	documents := gridCluster("dc-1", "tier: center")
	for i := 1; i <= 10; i++ {
		g.clusters = append(g.clusters, fmt.Sprint("sub-", i))
		documents += gridCluster(g.clusters[i], "tier: site")
	}
	g.must(200, "POST", "/v2/apply", documents+gridGroup("selector: {tier: site}")+service, yamlHeader)
	return g
}

func (g *grid) hashes() map[string]string {
	hashes := map[string]string{}
	for cluster := range g.store.State().List(intent.KindCluster, "") {
		hashes[cluster.Path.Name()] = g.snapshots.Build(g.store.State(), cluster.Path).Summary().XDSHash()
	}
	return hashes
}

// apply records the response to a write, and the clusters whose objects it changes.
func (g *grid) apply(title, query string, documents ...string) {
	g.t.Helper()
	before := g.hashes()
	g.out.apply(g.server, title, query, documents...)
	changed := g.hashes()
	maps.DeleteFunc(changed, func(cluster, hash string) bool { return before[cluster] == hash })
	if len(changed) > 0 {
		fmt.Fprintln(g.out, "  changes", slices.Sorted(maps.Keys(changed)))
	}
}

// acknowledge has the istiod of each named cluster confirm its configuration, and stay connected.
func (g *grid) acknowledge(names ...string) {
	for _, name := range names {
		if g.istiods[name] == nil {
			g.istiods[name] = g.connect(name, "sotw")
		}
		g.confirmAll(g.istiods[name], name)
	}
}

func (g *grid) why(query string) {
	fmt.Fprintf(g.out, "why %s: %s\n", query, g.server.why("/v2/why?"+query))
}

func (g *grid) callers(query string) {
	var answer response.Callers
	parseInto(g.t, g.must(200, "GET", "/v2/callers?service=service/rtu&port=8081"+query, "").body, &answer)
	fmt.Fprintf(g.out, "callers%s:\n", query)
	for _, c := range answer.Callers {
		fmt.Fprintf(g.out, "  %s on %v: %s: %s\n", c.Client, c.Clusters, c.Verdict, c.Message)
	}
	for _, note := range answer.Notes {
		fmt.Fprintln(g.out, "  note:", note)
	}
}

func (g *grid) appCalls(app string) {
	var answer response.AppCalls
	parseInto(g.t, g.must(200, "GET", "/v2/calls?app="+app, "").body, &answer)
	for _, call := range answer.Calls {
		fmt.Fprintf(g.out, "%s calls %s:%d: %s: %s\n", app, call.Host, call.Port, call.Verdict, call.Message)
	}
}

func (g *grid) graph() {
	var graph response.Traffic
	parseInto(g.t, g.must(200, "GET", "/v2/traffic", "").body, &graph)
	fmt.Fprintln(g.out, "graph:")
	for _, call := range graph.Calls {
		for _, way := range call.Ways {
			for _, o := range way.Outcomes {
				fmt.Fprintf(g.out, "  %s to %s:%d: %s %s %s\n", call.Identity, call.Host, call.Port, o.Verdict, o.Until, o.AdmittedBy)
			}
		}
	}
}

// matches returns the distinct matches of pattern in a cluster's bundle.
func (g *grid) matches(cluster, pattern string) []string {
	bundle := g.must(200, "GET", "/v2/clusters/acme~"+cluster+"/bundle", "", "Accept: application/yaml").body
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(pattern).FindAllString(bundle, -1))))
}

// addresses returns the address of each per-cluster name in dc-1.
func (g *grid) addresses() map[string]string {
	addresses := map[string]string{}
	for o := range g.snapshots.Build(g.store.State(), intent.ClusterPath("acme", "dc-1")).Resources(resource.ServiceEntry).All() {
		spec, err := o.Spec()
		if err != nil {
			g.t.Fatal(err)
		}
		entry := spec.(*networking.ServiceEntry)
		addresses[strings.Split(entry.Hosts[0], ".")[0]] = entry.Addresses[0]
	}
	return addresses
}

func TestSiteRefusals(t *testing.T) {
	g := startGrid(t, rtu("clients: [frontend]"))
	limited := func(admittedBy string) string { return "clients: [{name: vendor, admittedBy: " + admittedBy + "}]" }
	const sub7 = "{clusters: [acme/sub-7]}"
	for _, fields := range []string{
		"perClusterNames: true",
		"centers: {}",
		byCenters + "scope: cluster",
		limited("{}"),
		limited("{clusters: []}"),
		limited("{clusters: [acme/sub-7], selector: {tier: site}}"),
		limited("{clusters: [acme/sub-70]}"),
		limited(sub7 + ", cidrs: [192.0.2.0/24]"),
		limited(sub7 + ", ingressGateway: true"),
		limited(sub7) + ", mesh: no-proxy",
		limited(sub7) + ", authorization: open",
		limited(sub7) + ", authorization: audit",
		limited(sub7) + ", trafficPolicy: {locality: {mode: weighted, weights: {acme/sub-1: 50, acme/sub-2: 50}}}",
		limited(sub7) + ", routes: [{name: r, split: [{cluster: acme/sub-1, weight: 100}]}]",
		"expose: {tls: {requireClientCertificate: true}}",
		"trafficPolicy: {maxConnectionAge: 9s}",
		"trafficPolicy: {maxConnectionAge: 61m}",
	} {
		g.apply(fields, "?dryRun=true&confirm=true", rtu(fields))
	}
	golden.Check(t, "testdata/sites/refusals.txt", g.out.String())
}

// TestVendorAtOneSite grants a vendor one site, moves the grant, and asks who may call.
func TestVendorAtOneSite(t *testing.T) {
	g := startGrid(t, rtu("clients: [frontend]"))
	g.apply("names without a confirmation", "", rtu(bySiteName+"clients: [frontend]"))
	g.apply("names", confirmAll, rtu(bySiteName+"clients: [frontend]"))
	grant := rtu(bySiteName + "clients: [frontend, " + onlyAtSub7 + "]")
	g.apply("the plan of the grant", "?dryRun=true", grant)
	g.apply("the grant", "", grant)
	g.acknowledge(g.clusters...)

	for _, host := range []string{"", "sub-7.acme.", "sub-8.acme."} {
		g.why("client=vendor&service=" + host + "rtu.scada.mesh.internal")
	}
	g.why("client=frontend&port=2404&service=sub-8.acme.rtu.scada.mesh.internal")
	g.why("client=frontend&port=2404&service=sub-8.rtu.scada.mesh.internal")
	g.appCalls("frontend")
	g.appCalls("vendor")
	for _, query := range []string{"", "&cluster=acme/sub-7", "&cluster=acme/sub-8", "&cluster=acme/dc-1"} {
		g.callers(query)
	}
	g.graph()

	g.apply("a second site", "", strings.Replace(grant, "[acme/sub-7]", "[acme/sub-7, acme/sub-8]", 1))
	g.acknowledge(g.clusters...)
	g.apply("the first site is revoked", "", strings.Replace(grant, "sub-7", "sub-8", 1))
	g.acknowledge("dc-1")
	g.callers("")
	g.acknowledge(g.clusters...)
	g.callers("")

	var answer response.CallerPeriods
	parseInto(t, g.must(200, "GET", "/v2/caller-periods?service=service/rtu&port=8081&from=2000-01-01", "").body, &answer)
	for _, p := range answer.Periods {
		fmt.Fprintf(g.out, "period of %s, lost %t: %s\n", p.Client, p.Lost != nil, p.Message)
	}

	g.apply("no names", "", rtu("clients: [frontend]"))
	g.apply("no admittedBy", "", strings.Replace(grant, "admittedBy: {clusters: [acme/sub-7]}, ", "", 1))
	g.apply("a second entry for the app", "", strings.Replace(grant, "[frontend, ",
		"[frontend, {name: vendor-2, app: vendor, admittedBy: {clusters: [acme/sub-2]}}, ", 1))
	g.acknowledge(g.clusters...)
	g.callers("")
	g.why("client=vendor&port=2404&service=sub-2.acme.rtu.scada.mesh.internal")
	g.apply("the frontend's identity", confirmAll, strings.Replace(grant, "name: vendor,", "name: vendor, serviceAccount: frontend,", 1))
	g.acknowledge(g.clusters...)
	g.callers("")
	g.apply("a limited client without rules that has the frontend's identity", confirmAll, rtu(bySiteName+
		"clients: [{name: frontend, serviceAccount: ops}, {name: vendor, serviceAccount: ops, admittedBy: {clusters: [acme/sub-7]}}]"))
	golden.Check(t, "testdata/sites/vendor.txt", g.out.String())
}

// TestVendorInOwnNamespace checks that the vendor's namespace has only the names of its sites, and that its center stays in good standing.
func TestVendorInOwnNamespace(t *testing.T) {
	service := func(admittedBy string) string {
		return rtu(bySiteName + "clients: [frontend, {name: vendor, namespaces: [vendors], admittedBy: " + admittedBy + "}]")
	}
	g := startGrid(t, service("{clusters: [acme/sub-7]}"))
	g.acknowledge(g.clusters...)
	g.why("client=vendor&service=sub-8.acme.rtu.scada.mesh.internal")
	g.callers("")
	g.callers("&cluster=acme/sub-8")

	g.apply("labels that match no site", "", service("{selector: {crew: north}}"))
	g.acknowledge(g.clusters...)
	g.why("client=vendor&service=rtu.scada.mesh.internal")
	g.callers("")
	fmt.Fprintln(g.out, "problems:", g.snapshots.Build(g.store.State(), intent.ClusterPath("acme", "dc-1")).Summary().Problems)
	g.apply("a site gets the label", "", gridCluster("sub-3", "tier: site, crew: north"))
	g.apply("a new site without it", "", gridCluster("sub-11", "tier: site"))

	// The centers that run the service don't admit the vendor, so its shared name must lead nowhere.
	g.apply("two serving centers", confirmAll, gridCluster("dc-2", "tier: center")+gridCluster("dc-3", "tier: center")+
		gridGroup("clusters: [acme/dc-2, acme/dc-3, acme/sub-1, acme/sub-2]")+
		rtu(bySiteName+"clients: [{name: vendor, admittedBy: {clusters: [acme/sub-1, acme/sub-2]}}]"))
	fmt.Fprintln(g.out, "hosts:", g.matches("dc-1", `[\w.-]*rtu\.scada\.(mesh\.internal|svc\.cluster\.local)\n`))

	g.acknowledge(append(g.clusters, "dc-2", "dc-3")...)
	g.apply("a vendor beside the replicas", confirmAll, yamlDocument("Group", "name: prod, project: scada", "apps: {rtu: {labels: {app: rtu}}}, "+
		"placements: [{apps: [rtu], clusters: [acme/dc-1, acme/sub-1, acme/sub-2]}, {apps: [vendor], clusters: [acme/dc-1]}]")+
		strings.Replace(rtu(bySiteName+"clients: [{name: vendor, admittedBy: {clusters: [acme/sub-1]}}]"), "Replicas: deny", "Replicas: allow", 1))
	g.acknowledge(append(g.clusters, "dc-2", "dc-3")...)
	g.callers("")

	g.apply("a shared namespace and a shared name", confirmAll, gridGroup("clusters: [acme/sub-1, acme/sub-2]")+
		rtu("clients: [frontend, {name: vendor, admittedBy: {clusters: [acme/sub-1]}}]"))
	golden.Check(t, "testdata/sites/namespace.txt", g.out.String())
}

// TestRevocationOfSiteDuringRollout narrows admittedBy while a rollout has reached no site.
func TestRevocationOfSiteDuringRollout(t *testing.T) {
	service := func(sites, more string) string {
		return rtu(bySiteName + more + "clients: [frontend, {name: vendor, admittedBy: {clusters: [" + sites + "]}}]")
	}
	g := startGrid(t, service("acme/sub-1, acme/sub-2, acme/sub-3", ""))
	admitting := func() (sites []string) {
		for _, name := range g.clusters[1:] {
			if len(g.matches(name, "sa/vendor")) > 0 {
				sites = append(sites, name)
			}
		}
		return sites
	}
	const slow = "trafficPolicy: {idleTimeout: 9s}, "
	waves := "/v2/apply?" + withStrategy(`{"waves":[{"clusters":["acme/sub-10"]}],"soak":"1h"}`)[1:]
	rollout := g.must(202, "POST", waves, service("acme/sub-1, acme/sub-2", slow), yamlHeader).header.Get("Location")
	diff(t, "a revocation beside another change", []string{"sub-1", "sub-2"}, admitting())
	g.must(200, "POST", waves, service("acme/sub-1", slow), yamlHeader)
	diff(t, "a revocation during the rollout", []string{"sub-1"}, admitting())
	g.must(200, "POST", rollout+"/abort", "")
	diff(t, "after the abort", []string{"sub-1"}, admitting())
}

// TestRevocationAfterAbortedLimit has an abort restore weights beside an admittedBy, which no write could store.
func TestRevocationAfterAbortedLimit(t *testing.T) {
	const weights = "trafficPolicy: {locality: {mode: weighted, weights: {acme/sub-1: 50, acme/sub-2: 50}}}, "
	const vendor = "{name: vendor, admittedBy: {clusters: [acme/sub-1]}}"
	g := startGrid(t, rtu(weights+"clients: [frontend, vendor]"))
	waves := "/v2/apply?" + withStrategy(`{"waves":[{"clusters":["acme/sub-10"]}],"soak":"1h"}`)[1:]
	rollout := g.must(202, "POST", waves, rtu("clients: [frontend, "+vendor+"]"), yamlHeader).header.Get("Location")
	g.must(200, "POST", rollout+"/abort", "")

	diff(t, "whether another site admits the vendor", 0, len(g.matches("sub-2", "sa/vendor")))
	g.must(200, "POST", "/v2/apply", rtu(weights+"clients: [{name: frontend, allow: []}, "+vendor+"]"), yamlHeader)
}

// TestPeriodsOfMovedGrant moves a grant in waves. Both sites admit the vendor until the abort.
func TestPeriodsOfMovedGrant(t *testing.T) {
	grant := rtu(bySiteName + "clients: [{name: vendor, admittedBy: {clusters: [acme/sub-7]}}]")
	g := startGrid(t, grant)
	waves := "/v2/apply?" + withStrategy(`{"waves":[{"clusters":["acme/sub-9"]}],"soak":"1h"}`)[1:]
	rollout := g.must(202, "POST", waves, strings.Replace(grant, "sub-7", "sub-9", 1), yamlHeader).header.Get("Location")
	g.must(200, "POST", rollout+"/abort", "")

	var answer response.CallerPeriods
	parseInto(t, g.must(200, "GET", "/v2/caller-periods?service=service/rtu&port=8081&from=2000-01-01", "").body, &answer)
	var sites []string
	for _, p := range answer.Periods {
		if p.Client != "" {
			sites = append(sites, p.AdmittedBy)
		}
	}
	diff(t, "the admitting sites", []string{"acme/sub-7", "acme/sub-7, acme/sub-9", "acme/sub-7"}, sites)
}

// TestCenters checks whom a site and a center admit, and what a new site changes.
func TestCenters(t *testing.T) {
	g := startGrid(t, "")
	everywhere := yamlDocument("Group", "name: prod, project: scada",
		"apps: {rtu: {labels: {app: rtu}}}, placements: [{apps: [rtu, panel], selector: {grid: a}}]")
	for _, name := range g.clusters {
		everywhere += gridCluster(name, "grid: a, tier: "+map[bool]string{true: "center", false: "site"}[name == "dc-1"])
	}
	service := func(fields string) string {
		return yamlDocument("Service", "name: rtu, project: scada, group: prod",
			"port: 8081, targetPort: 8081, protocol: HTTP, expose: {hosts: [rtu.example.com]}, clients: [panel], "+fields)
	}
	g.apply("misspelled centers", confirmAll, everywhere+service("centers: {tier: centre}"))
	g.apply("centers", "?dryRun=true", service(byCenters))
	g.apply("centers", "", service(byCenters))
	for _, name := range []string{"dc-1", "sub-1"} {
		fmt.Fprintln(g.out, name, "names", g.matches(name, `(sub-\d+|dc-1)\.example\S*|sub-\*|\*/ns/[\w/-]+`))
	}
	g.apply("a new site", "", gridCluster("sub-11", "grid: a, tier: site"))
	g.apply("a site with another gateway", "", strings.Replace(gridCluster("sub-12", "grid: a, tier: site"), "name: in,", "name: in, namespace: edge,", 1))
	g.apply("a cluster that only matches the pattern", "", gridCluster("sub-13", "tier: lab"))
	fmt.Fprintln(g.out, "dc-1 names", g.matches("dc-1", `(sub-\d+|dc-1)\.\S*`))
	g.acknowledge(g.clusters...)
	g.why("client=panel&cluster=acme/sub-1&service=rtu.scada.mesh.internal")

	g.apply("no centers, and the whole fleet", "", service("scope: fleet"))
	g.apply("no centers, and no calls between clusters", "?dryRun=true", service("scope: cluster"))
	golden.Check(t, "testdata/sites/centers.txt", g.out.String())
}

// TestAddressesOfSites checks that a site keeps its address, and that no other site gets it.
func TestAddressesOfSites(t *testing.T) {
	service := rtu(bySiteName + "clients: [frontend]")
	g := startGrid(t, service)
	first := g.addresses()
	diff(t, "distinct addresses", 10, len(slices.Compact(slices.Sorted(maps.Values(first)))))

	g.must(200, "DELETE", "/v2/clusters/acme~sub-3", "")
	g.must(200, "DELETE", rtuURL+"?cascade=true", "")
	g.must(200, "POST", "/v2/apply", gridCluster("sub-11", "tier: site")+service, yamlHeader)
	g.must(200, "POST", "/v2/apply", gridCluster("sub-3", "tier: site"), yamlHeader)
	later := g.addresses()
	diff(t, "whether the new site has another's address", false, slices.Contains(slices.Collect(maps.Values(first)), later["sub-11"]))
	first["sub-11"] = later["sub-11"]
	diff(t, "after deletions", first, later)

	restored := &grid{server: start(t)}
	restored.must(200, "POST", restored.restorePath()+"&confirm=true", g.backup())
	diff(t, "in a restored store", later, restored.addresses())
}

// TestEMCOKeepsAdmittedBy replaces a limited client with a body that knows nothing of the limit.
func TestEMCOKeepsAdmittedBy(t *testing.T) {
	s := start(t)
	s.fleet()
	limit := func() string { return encode(t, s.store.State().Get(keyOf(adapterClient)).ClientSpec().AdmittedBy) }
	s.must(200, "PATCH", servicePath, `{"spec":{"clients":[{"name":"web","admittedBy":{"selector":{"a":"b"}}}]}}`)
	s.must(200, "PUT", adapterClient, adapterClientBody)
	diff(t, "after EMCO's PUT", `{"selector":{"matchLabels":{"a":"b"}}}`, limit())

	s.must(200, "PATCH", servicePath+confirmAll, `{"spec":{"clients":[{"name":"web"}]}}`)
	diff(t, "after a document without it", "null", limit())
}
