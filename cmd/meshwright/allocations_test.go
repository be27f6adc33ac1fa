//go:build !race

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestAllocations fails if an everyday command has become much more expensive. It counts the allocations of the command
// and of the node, because that number follows the amount of work, but not the speed or the load of the machine.
func TestAllocations(t *testing.T) {
	// The count covers the whole process, so the test needs a process without the goroutines of other tests.
	if os.Getenv("TEST_IS_ALONE") == "" {
		testfile.Read(t, allocationsFile) // Go's test cache sees only the files that this process reads
		update := fmt.Sprint("-update=", *golden.Update)
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestAllocations$", "-test.timeout=10m", update)
		cmd.Env = append(cmd.Environ(), "TEST_IS_ALONE=true", "GOMAXPROCS=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}

	least := map[string]uint64{}
	fleets := map[string][]operation{
		"company": companyOperations(), "chain": chainOperations(), "20 sites": carrierOperations(20), "80 sites": carrierOperations(80),
		"manufacturer": manufacturerOperations(), "trust domains": trustDomainOperations(),
	}
	synctest.Test(t, func(t *testing.T) {
		for range 3 {
			for fleet, operations := range fleets {
				for i, count := range countAllocations(t, operations) {
					name := fleet + ", " + operations[i].name
					least[name] = min(count, cmp.Or(least[name], count))
				}
			}
		}
	})
	checkAllocations(t, least)

	for _, op := range fleets["20 sites"] {
		if small, large := least["20 sites, "+op.name], least["80 sites, "+op.name]; large > 6*small {
			t.Errorf("%s: four times the sites need more than six times the allocations: %d instead of %d", op.name, large, small)
		}
	}
}

const allocationsFile = "testdata/allocations.yaml"

func checkAllocations(t *testing.T, counts map[string]uint64) {
	if *golden.Update {
		table, err := yaml.Marshal(counts)
		if err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, allocationsFile, string(table))
	}

	var recorded map[string]uint64
	if err := yaml.Unmarshal([]byte(testfile.Read(t, allocationsFile)), &recorded); err != nil {
		t.Fatal(err)
	}
	for name, count := range counts {
		if count >= recorded[name]+recorded[name]/4 {
			t.Errorf("%s: %d allocations, which is at least a quarter more than the %d in %s; if that is intended, run this test with -update",
				name, count, recorded[name], allocationsFile)
		}
	}
}

// An operation is a command line with its standard input.
type operation struct {
	name, command, input string
	wantError            string
}

func companyOperations() []operation {
	const apply = "apply -f -"
	company := fleettest.Company{Teams: 4} // the smallest whose graph is too large to draw
	all := company.Documents()
	return []operation{
		{name: "validate", command: "validate -f -", input: all},
		{name: "first apply", command: apply + " --set all --prune", input: all},
		{name: "unchanged apply", command: apply + " --set all --prune", input: all},
		{name: "add a route", command: apply, input: company.Service(0, 1, "routes: [{name: slow, timeout: 9s}]")},
		{name: "add an unused label", command: apply, input: company.Cluster(0, "owner: platform")},
		{name: "plan a cluster", command: apply + " --dry-run", input: company.Cluster(fleettest.CompanyClusters)},
		{name: "get services", command: "get services"},
		{name: "graph", command: "graph", wantError: "too large to draw"},
		{name: "revoke a client", command: "delete client t0/prod/t0-a2/t0-a3"},
		{name: "quarantine", command: "cluster quarantine c1", wantError: "can't refuse calls"},
		{name: "add a cluster", command: apply, input: company.Cluster(fleettest.CompanyClusters)},
	}
}

func carrierOperations(sites int) []operation {
	carrier := fleettest.Carrier{Sites: sites, Regions: 1}
	operations := []operation{{name: "first apply", command: "apply -f -", input: carrier.Documents()}}
	for _, step := range carrier.DailySteps() {
		operations = append(operations, operation{name: step.Name, command: step.Command, input: step.Input})
	}
	return operations
}

func manufacturerOperations() (operations []operation) {
	manufacturer := fleettest.Manufacturer{Plants: 40, Teams: 2}
	wantErrors := map[string]string{"doctor": "not known to be in sync", "quarantine a plant": "can't refuse calls"}
	for _, step := range slices.Concat(manufacturer.FirstSteps(), manufacturer.ReadingSteps(), manufacturer.WritingSteps()) {
		op := operation{name: step.Name, command: step.Command, input: step.Input, wantError: wantErrors[step.Name]}
		operations = append(operations, op)
	}
	return operations
}

// trustDomainOperations are those of a manufacturer that cost more if each plant has its own trust domain.
func trustDomainOperations() []operation {
	const apply = "apply -f -"
	manufacturer := fleettest.Manufacturer{Plants: 40, Teams: 2, HasTrustDomains: true}
	return []operation{
		{name: "first apply", command: apply, input: manufacturer.Documents()},
		{name: "plan a plant", command: apply + " --dry-run", input: manufacturer.Plant(manufacturer.Plants)},
		{name: "quarantine a plant", command: "cluster quarantine plant-2"},
	}
}

func chainOperations() []operation {
	const apply = "apply -f -"
	chain := chainFiles{tillsOn: "shop"}
	for i := range 50 {
		chain.shops = append(chain.shops, i+1)
	}
	all := chain.String()
	documentWith := func(text string) string {
		documents := strings.Split(all, "---")
		return documents[slices.IndexFunc(documents, func(d string) bool { return strings.Contains(d, text) })]
	}
	shop := documentWith("name: shop-1,")
	group := documentWith("name: prod, project: retail")
	service := documentWith("name: local-0, project: retail")
	return []operation{
		{name: "first apply", command: apply, input: all},
		{name: "first download", command: "bundle shop-1"},
		{name: "add a rule", command: apply, input: strings.Replace(service, "GET /0", "GET /0, POST /orders", 1)},
		{name: "changed download", command: "bundle shop-1"},
		{name: "equal download", command: "bundle shop-2"},
		{name: "change a group", command: apply, input: strings.Replace(group, "central-0: {", "central-0: {serviceAccount: other, ", 1)},
		{name: "add an unused label", command: apply, input: strings.Replace(shop, "tier: shop", "tier: shop, owner: platform", 1)},
		{name: "add a shop", command: apply, input: strings.ReplaceAll(shop, "shop-1", "shop-new")},
		{name: "status", command: "status"},
		{name: "get services", command: "get services"},
		{name: "graph", command: "graph -o dot"},
	}
}

// countAllocations runs the operations in order against a new node, and returns the count for each. It needs the fake
// clock of synctest, so that the node's timers fire equally often in each run.
func countAllocations(t *testing.T, operations []operation) (counts []uint64) {
	machine := memorynetwork.New(0, 1)
	defer machine.HangUp("localhost")
	local := machine.Of("localhost")
	http.DefaultTransport = &http.Transport{
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return local.Dial(ctx, addr) },
	}

	config := node.DefaultConfig()
	config.DataDir = t.TempDir()
	config.LogOutput = io.Discard
	config.Network = &local
	n, err := node.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	}()
	time.Sleep(10 * time.Second) // the node elects itself

	for _, op := range operations {
		root := newRoot(cli.Environment{"MESHWRIGHT_SERVER": "http://" + n.RESTAddr()}, func() {})
		root.SetArgs(strings.Fields(op.command))
		root.SetIn(strings.NewReader(op.input))
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		err := root.ExecuteContext(t.Context())
		time.Sleep(time.Second) // the fake clock advances only when the node has finished its builds
		runtime.ReadMemStats(&after)
		counts = append(counts, after.Mallocs-before.Mallocs)

		isExpected := err == nil
		if op.wantError != "" {
			isExpected = err != nil && strings.Contains(err.Error(), op.wantError)
		}
		if !isExpected {
			t.Fatalf("%s: the error is %v, want %q", op.name, err, op.wantError)
		}
	}
	return counts
}
