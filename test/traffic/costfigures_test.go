//go:build manual

package traffic

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
)

var (
	costRounds   = flag.Int("rounds", 3, "how often TestCostFigures measures each case")
	costProfiles = flag.String("profiles", "", "a directory in which TestCostFigures saves istiod's profiles")
)

// TestCostFigures measures what the generated objects cost inside a cluster, beside one handwritten
// AuthorizationPolicy for each service, for docs/reference/benchmarks.md. Each measurement starts its own processes,
// because istiod's memory depends on its past, and the cases alternate.
func TestCostFigures(t *testing.T) {
	mesh.GOGC = ""
	const gatewayIP = "192.0.2.1"
	cases := []costCase{
		{name: "100 by hand", local: 100, isByHand: true},
		{name: "100 without reports", local: 100, omitsReports: true},
		{name: "100 with reports", local: 100},
		{name: "100 scoped by hand", local: 100, isByHand: true, isScoped: true},
		{name: "100 with sidecarScope", local: 100, isScoped: true},
		{name: "shop by hand", local: 20, isByHand: true},
		{name: "shop with addresses", local: 20, gateway: gatewayIP},
		{name: "shop with failover", local: 20, gateway: gatewayIP, failsOver: true},
		{name: "shop with host name", local: 20, gateway: "gateway.dc.example"},
		{name: "shop with trailing dot", local: 20, gateway: "gateway.dc.example."},
		{name: "500 by hand", local: 500, isByHand: true},
		{name: "500 with reports", local: 500},
	}
	table := &costTable{samples: map[costCell][]float64{}}
	for round := range *costRounds {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			for _, c := range cases {
				if c.local == 500 && round > 0 {
					continue
				}
				t.Run(c.name, func(t *testing.T) {
					t.Parallel()
					m := mesh.NewWithFacts(t)
					m.AddName(t, "gateway.dc.example", gatewayIP)
					c.measure(t, m, func(figure string, value float64) { table.add(costCell{c.name, figure}, value) })
				})
			}
		})
	}
	table.print(cases)
}

// A costCase is a cluster with ten services in each team's namespace. A service has two clients in its own team, and
// one in the next team.
type costCase struct {
	name         string
	local        int    // the number of services
	gateway      string // the address of a data center with ten more services, which the first team calls; may be empty
	isByHand     bool
	isScoped     bool // a sidecar receives only the hosts that its namespace calls
	omitsReports bool
	failsOver    bool // the local services also run in the data center
}

const teamSize = 10

// A costService is the number of a service. One in five uses TCP, and the others use ten different HTTP ports.
type costService int

func (s costService) app() string  { return fmt.Sprint("s", int(s)) }
func (s costService) team() string { return fmt.Sprint("team", int(s)/teamSize) }

func (s costService) port() (number int, protocol string) {
	if s%5 == 4 {
		return 5432, "TCP"
	}
	return 8080 + int(s)/2%10, "HTTP"
}

func (c costCase) clientsOf(s costService) []costService {
	if int(s) >= c.local {
		return []costService{1}
	}
	first := s / teamSize * teamSize
	return []costService{first + (s+1)%teamSize, first + (s+2)%teamSize, (s + teamSize) % costService(c.local)}
}

// protection returns the policy or the intent that lets the clients of s read /items/* and path.
func (c costCase) protection(s costService, path string) string {
	port, protocol := s.port()
	operation, allow := "", ""
	if protocol == "HTTP" {
		operation = fmt.Sprintf(`to: [{operation: {methods: [GET], paths: ["/items/*", %q]}}]`, path)
		allow = fmt.Sprintf(`allow: ["GET /items/*", "GET %s"]`, path)
	}
	rules, clients := "", ""
	for _, from := range c.clientsOf(s) {
		rules += fmt.Sprintf("{from: [{source: {principals: [a.example/ns/%s/sa/%s]}}], %s},", from.team(), from.app(), operation)
		clients += fmt.Sprintf("{name: %s, group: %s, %s},", from.app(), from.team(), allow)
	}
	if c.isByHand {
		return teamObject("security.istio.io/v1", "AuthorizationPolicy", s, "selector: {matchLabels: {app: "+s.app()+"}}, rules: ["+rules+"]")
	}
	scope := ""
	if c.failsOver {
		scope = "scope: fleet"
	}
	return fmt.Sprintf(`
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: %s, project: p, group: %s},
  spec: {port: %d, targetPort: %[3]d, protocol: %s, clients: [%s], %s}}`, s.app(), s.team(), port, protocol, clients, scope)
}

func teamObject(apiVersion, kind string, s costService, spec string) string {
	return fmt.Sprintf("\n---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: %s}, spec: {%s}}", apiVersion, kind, s.app(), s.team(), spec)
}

// teamDocument returns the Group or the handwritten Sidecar, if any, of the team whose first service is first.
func (c costCase) teamDocument(first costService) string {
	if c.isByHand && !c.isScoped {
		return ""
	}
	if c.isByHand {
		called := (first + costService(c.local) - teamSize) % costService(c.local)
		return teamObject("networking.istio.io/v1", "Sidecar", first, `egress: [{hosts: ["./*", "istio-system/*", "`+called.team()+`/*"]}]`)
	}
	apps, names, clusters := "", "", "a"
	for s := first; s < first+teamSize; s++ {
		apps += fmt.Sprintf("%s: {labels: {app: %[1]s}},", s.app())
		names += s.app() + ","
	}
	if int(first) >= c.local {
		clusters = "dc"
	} else if c.failsOver {
		clusters = "a, dc"
	}
	return fmt.Sprintf(`
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: %s, project: p},
  spec: {namespace: %[1]s, sidecarScope: %t, apps: {%s}, placements: [{apps: [%s], clusters: [%s]}]}}`, first.team(), c.isScoped, apps, names, clusters)
}

// documents returns the cluster's Kubernetes Services, and all policies or intents.
func (c costCase) documents() (services, protections string) {
	count := c.local
	if c.isByHand {
		protections = `{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: istio-system},
  spec: {mtls: {mode: STRICT}}}`
	}
	if c.gateway != "" {
		count += teamSize
		protections = `{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: dc}, spec: {network: dc, region: south,
  trustDomain: dc.example, gateways: [{name: istio-eastwestgateway, role: eastwest, addresses: [` + c.gateway + `]}]}}`
	}
	for s := range costService(count) {
		if s%teamSize == 0 {
			protections += c.teamDocument(s)
		}
		protections += c.protection(s, "/")
		if port, protocol := s.port(); int(s) < c.local {
			services += teamObject("v1", "Service", s, fmt.Sprintf("selector: {app: %s}, ports: [{name: %s, port: %d}]", s.app(), strings.ToLower(protocol), port))
		}
	}
	return services, "---\n" + protections
}

func (c costCase) measure(t *testing.T, m *mesh.Mesh, record func(figure string, value float64)) {
	cluster := m.AddCluster(t, mesh.ClusterConfig{
		Name: "a", Region: "north", Zone: "north-1", TrustDomain: "a.example", Fields: "istio: {version: 1.31.0}",
		ReportsFailedCalls: !c.isByHand && !c.omitsReports,
	})
	cluster.Kubectl(t, "delete telemetry,destinationrule --all -n istio-system")
	apply := func(documents string) { m.Apply(t, documents) }
	remove := func(s costService) { m.Hub.Delete(t, "/v2/projects/p/groups/"+s.team()+"/services/"+s.app()) }
	if c.isByHand {
		apply = func(documents string) { cluster.Apply(t, documents) }
		remove = func(s costService) { cluster.Kubectl(t, "delete authorizationpolicy "+s.app()+" -n "+s.team()) }
	}
	services, protections := c.documents()
	cluster.Apply(t, services)
	apply(protections)
	istiod := cluster.IstiodPID()
	awaitIdle(t, istiod)
	server := cluster.Pod(t, mesh.PodConfig{App: "s0", Namespace: "team0"})
	client := cluster.Pod(t, mesh.PodConfig{App: "s1", Namespace: "team0"})
	sidecar := envoyPID(t, client)
	awaitIdle(t, istiod)

	record("objects in istiod", float64(strings.Count(cluster.Debug(t, "configz"), `"apiVersion"`)))
	record("sidecar: heap, MB", heapBytes(t, client)/1e6)
	record("sidecar: listeners, kB", float64(len(strings.Join(strings.Fields(client.Admin(t, "config_dump?resource=dynamic_listeners")), "")))/1e3)

	queries, sidecarTime, istiodTime := sentDatagrams(t, client), cpuTime(t, sidecar), cpuTime(t, istiod)
	time.Sleep(time.Minute / 2)
	record("idle sidecar: DNS queries per minute", 2*float64(sentDatagrams(t, client)-queries))
	record("idle sidecar: CPU ms per minute", 2*milliseconds(cpuTime(t, sidecar)-sidecarTime))
	record("idle istiod: CPU ms per minute", 2*milliseconds(cpuTime(t, istiod)-istiodTime))
	record("istiod: memory, MB", privateBytes(t, istiod)/1e6)
	record("agent: memory, MB", privateBytes(t, cluster.AgentPID())/1e6)

	inServer, inClient := cpuPerCall(t, client, server, "http://s0.team0.svc.cluster.local:8080/items/1", 300)
	record("a call: CPU µs in both sidecars", float64((inServer + inClient).Microseconds()))

	change := func(name string, write func()) {
		istiodTime, received := cpuTime(t, istiod), receivedConfigBytes(t, client)
		write()
		awaitIdle(t, istiod)
		record(name+": istiod's CPU ms", milliseconds(cpuTime(t, istiod)-istiodTime))
		record(name+": kB sent to the sidecar", (receivedConfigBytes(t, client)-received)/1e3)
	}
	other := costService(c.local - 2) // another team's HTTP service, which has a client in the sidecar's namespace
	change("a rule changes", func() { apply(c.protection(other, "/new")) })
	change("a protection is removed", func() { remove(other) })
	change("a service is protected", func() { apply(c.protection(other, "/")) })
	record("agent: memory after the changes, MB", privateBytes(t, cluster.AgentPID())/1e6)

	if *costProfiles != "" {
		prefix := filepath.Join(*costProfiles, filepath.Base(t.Name()))
		testfile.Write(t, prefix+".heap", cluster.Debug(t, "pprof/heap?gc=1"))
		var profiling sync.WaitGroup
		profiling.Go(func() {
			cluster.Run(t, "curl -sSo "+prefix+".cpu 'http://127.0.0.1:15014/debug/pprof/profile?seconds=20'")
		})
		for range 2 {
			remove(other)
			awaitIdle(t, istiod)
			apply(c.protection(other, "/"))
			awaitIdle(t, istiod)
		}
		profiling.Wait()
	}
}

// awaitIdle waits for at least five seconds, in which istiod pushes a change and the agent reads it back, and then
// until the process has been almost idle for a second.
func awaitIdle(t *testing.T, pid int) {
	t.Helper()
	time.Sleep(4 * time.Second)
	for last := time.Duration(0); cpuTime(t, pid)-last > 10*time.Millisecond; time.Sleep(time.Second) {
		last = cpuTime(t, pid)
	}
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }

func heapBytes(t *testing.T, p *mesh.Pod) float64 {
	t.Helper()
	var memory struct{ Allocated string }
	if err := json.Unmarshal([]byte(p.Admin(t, "memory")), &memory); err != nil {
		t.Fatal(err)
	}
	return parseNumber(t, memory.Allocated)
}

func receivedConfigBytes(t *testing.T, p *mesh.Pod) float64 {
	t.Helper()
	_, value, _ := strings.Cut(p.Admin(t, "stats?filter=^cluster.xds-grpc.*upstream_cx_rx_bytes_total$"), ": ")
	return parseNumber(t, value)
}

// privateBytes returns the resident memory of a process, without its memory-mapped binary.
func privateBytes(t *testing.T, pid int) float64 {
	t.Helper()
	return 1024 * parseNumber(t, strings.TrimSuffix(processStatus(t, pid, "RssAnon"), "kB"))
}

func parseNumber(t *testing.T, text string) float64 {
	t.Helper()
	n, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

type costCell struct{ costCase, figure string }

// A costTable collects the samples of concurrent measurements.
type costTable struct {
	mu      sync.Mutex
	figures []string // in the order of their first samples
	samples map[costCell][]float64
}

func (c *costTable) add(cell costCell, value float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.figures, cell.figure) {
		c.figures = append(c.figures, cell.figure)
	}
	c.samples[cell] = append(c.samples[cell], value)
}

// print prints the median and the range of each figure.
func (c *costTable) print(cases []costCase) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	defer w.Flush()
	for _, figure := range c.figures {
		fmt.Fprintln(w, figure)
		for _, of := range cases {
			if s := slices.Sorted(slices.Values(c.samples[costCell{of.name, figure}])); len(s) > 0 {
				fmt.Fprintf(w, "  %s\t%.1f\t(%.1f to %.1f, n=%d)\n", of.name, s[len(s)/2], s[0], s[len(s)-1], len(s))
			}
		}
	}
}
