//go:build manual

package bench

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/test/bench/report"
	"github.com/meshwright/meshwright/test/meshwright"
)

func TestCompany(t *testing.T) {
	part := newPart(t, "a company: 12 clusters, and teams with 20 services that have five clients each")
	part.Settings["all"] = "CPU is the sum of the command's and the node's, until the node and the agents are idle"
	part.Settings["both"] = "each cluster has its own trust domain, and a real agent without an istiod or an API server"

	sizes := []int{500, 2000}
	if *servicesFlag > 0 {
		sizes = []int{*servicesFlag}
	}
	for _, services := range sizes {
		for _, variant := range fleetVariants {
			company := fleettest.Company{Teams: services / fleettest.ServicesPerTeam, HasTrustDomains: variant.hasTrustDomains}
			compareBinaries(t, part, fmt.Sprintf("%d services, %s", services, variant.name), func(r row) {
				r.measureCompany(company, variant.hasAgents)
			})
		}
	}
}

// fleetVariants separate the cost of agents from that of a trust domain for each cluster.
var fleetVariants = []struct {
	name                       string
	hasAgents, hasTrustDomains bool
}{{"plain", false, false}, {"agents", true, false}, {"trust domains", false, true}, {"both", true, true}}

// compareBinaries measures this build and the baseline in turns, so that load spikes affect them equally.
func compareBinaries(t *testing.T, part *report.Part, name string, measure func(row)) {
	for range *rounds {
		run(t, part, ours+", "+name, measure)
		if *baseline != "" {
			run(t, part, "baseline, "+name, func(r row) {
				r.Setenv("TEST_MESHWRIGHT", *baseline)
				measure(r)
			})
		}
	}
}

// companyHub is a node with a company.
type companyHub struct {
	*hub
	agentPIDs []int
}

func (r row) measureCompany(company fleettest.Company, hasAgents bool) {
	c := &companyHub{hub: r.startNode()}
	if hasAgents {
		c.startAgents(company)
	}
	c.awaitIdle()

	const applyOne = "apply -f -"
	const applyAll = applyOne + " --set company --prune"
	all := company.Documents()
	withNewRule := strings.Replace(all, "POST /orders", "POST /orders, GET /new", 1)
	newCluster := company.Cluster(fleettest.CompanyClusters)

	c.step("validate", func() {
		cmd := exec.CommandContext(r.Context(), meshwright.Binary(r), "validate", "-f", "-")
		cmd.Stdin = strings.NewReader(all)
		if out, err := cmd.CombinedOutput(); err != nil {
			r.Fatalf("validate: %v\n%s", err, out)
		}
	})
	for _, step := range []struct{ name, command, input string }{
		{"the first apply", applyAll, all},
		{"an unchanged apply", applyAll, all},
		{"plan one rule, with all files", applyAll + " --dry-run", withNewRule},
		{"apply one rule, with all files", applyAll, withNewRule},
		{"add a route", applyOne, company.Service(0, 1, "routes: [{name: slow, timeout: 9s}]")},
		{"revoke a client", "delete client t0/prod/t0-a2/t0-a3", ""},
		{"add an app", applyOne, company.Group(0, "new")},
		{"add an unused label to a cluster", applyOne, company.Cluster(0, "owner: platform")},
		{"plan a new cluster", applyOne + " --dry-run", newCluster},
		{"add the cluster", applyOne, newCluster},
		{"status", "status", ""},
		{"get services", "get services", ""},
		{"graph", "graph", ""},
		{"quarantine a cluster", "cluster quarantine c1", ""},
	} {
		c.step(step.name, func() {
			_, err := c.node.TryRun(c, step.input, strings.Fields(step.command+" --timeout 30m")...)
			if err != nil && !strings.Contains(err.Error(), "too large to draw") && !strings.Contains(err.Error(), "stays in place") {
				c.Errorf("%s: %v", step.name, err) // the remaining steps are still worth measuring
			}
		})
	}
	c.add(memoryMetric, c.memory(c.pid))
	c.checkAgents()
}

// startAgents stores the clusters and connects their agents, so that the first apply is delivered too.
func (c *companyHub) startAgents(company fleettest.Company) {
	for i := range fleettest.CompanyClusters {
		c.node.Run(c, company.Cluster(i), "apply", "-f", "-", "--set", "company")
		agent := meshwright.NewAgent(c, "--hub", c.node.TLSAddr(), "--join-token", c.node.JoinToken(c, fmt.Sprint("c", i)))
		agent.Launch(c)
		agent.WaitReady(c)
		c.agentPIDs = append(c.agentPIDs, agent.PID())
	}
}

// step records the CPU time of the commands that work runs, and of the node's work for them.
func (c *companyHub) step(name string, work func()) {
	before := c.cpu(c.pid) + c.commandsCPU()
	work()
	c.awaitIdle()
	c.add(name+": CPU, s", (c.cpu(c.pid)+c.commandsCPU()-before)/1000)
}

func (c *companyHub) awaitIdle() { c.settle(append([]int{c.pid}, c.agentPIDs...)...) }

// checkAgents fails unless all agents are connected, except for that of the quarantined cluster.
func (c *companyHub) checkAgents() {
	var status response.FleetStatus
	c.node.Get(c, "/v2/status", &status)
	if status.Clusters.Connected < len(c.agentPIDs)-1 {
		c.Errorf("some agents are not connected: %+v", status.Clusters)
	}
}

// commandsCPU returns the CPU time of all child processes that have exited, in ms.
func (r row) commandsCPU() float64 {
	var usage syscall.Rusage
	r.check(syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage))
	return ms(time.Duration(usage.Utime.Nano() + usage.Stime.Nano()))
}
