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

// TestCrowdFigures measures what istiod sends to 100 simulated sidecars, and a real sidecar's heap beside them.
func TestCrowdFigures(t *testing.T) {
	cases := []costCase{
		{name: "by hand", local: 100, isByHand: true},
		{name: "without reports", local: 100, omitsReports: true},
		{name: "default", local: 100},
		{name: "by hand with Sidecars", local: 100, isByHand: true, isScoped: true},
		{name: "sidecarScope", local: 100, isScoped: true},
	}
	table := &costTable{samples: map[costCell][]float64{}}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			record := func(figure string, value float64) { table.add(costCell{c.name, figure}, value) }
			crowd := newCrowd(t, c.start(t, mesh.NewWithFacts(t)), 1)
			record("a real sidecar's heap, MB", heapBytes(t, crowd.cluster.Pod(t, mesh.PodConfig{App: "s1", Namespace: "team0"}))/1e6)
			for _, step := range crowd.steps(t) {
				before := allocatedBytes(t, crowd.cluster)
				sent := crowd.measure(t, step)
				record(step.name+": a sidecar's listeners, kB", float64(sent.listeners)/1e3)
				record(step.name+": sent, MB", float64(sent.total)/1e6)
				record(step.name+": sent without repetitions, MB", float64(sent.distinct)/1e6)
				record(step.name+": istiod's allocations, MB", (allocatedBytes(t, crowd.cluster)-before)/1e6)
			}
		})
	}
	table.print(cases)
}

// allocatedBytes returns how much memory istiod has allocated since it started.
func allocatedBytes(t *testing.T, c *costCluster) float64 {
	t.Helper()
	_, rest, _ := strings.Cut(c.Call("GET", "http://127.0.0.1:15014/metrics").Body, "\ngo_memstats_alloc_bytes_total ")
	value, _, _ := strings.Cut(rest, "\n")
	return parseNumber(t, value)
}

func (c costCase) measure(t *testing.T, m *mesh.Mesh, record func(figure string, value float64)) {
	cluster := c.start(t, m)
	apply := func(documents string) { cluster.protect(t, documents) }
	remove := func(s costService) { cluster.unprotect(t, s) }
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
	other := c.otherService()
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
