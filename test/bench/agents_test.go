//go:build manual

package bench

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
	"github.com/meshwright/meshwright/test/meshwright"
)

func TestCapacityAgents(t *testing.T) {
	part := newPart(t, fmt.Sprintf("a chain of %d shops whose agents are connected and report", *shopsFlag))
	part.Settings[ours] = "each figure is that of the node with the highest value; CPU is measured until all nodes have stored the reports and are idle"
	for _, hub := range []struct {
		name  string
		nodes int
	}{{"one node", 1}, {"three nodes", 3}} {
		run(t, part, ours+", "+hub.name, func(r row) {
			c := r.startConnectedChain(*shopsFlag, hub.nodes)
			c.measureChanges()
			c.measureReports()
			c.measureReads()
			c.add("peak memory, MB", c.peakMemory)
			c.add("live memory, MB", c.liveMemory())
		})
	}
}

// TestCapacityOutage restarts the hub on one core, after the agents have reached their longest pauses.
func TestCapacityOutage(t *testing.T) {
	run(t, newPart(t, fmt.Sprintf("%d agents return after an outage of the hub", *shopsFlag)), ours, func(r row) {
		c := r.startConnectedChain(*shopsFlag, 1)
		c.node.Kill()
		time.Sleep(time.Minute)

		start, failures := time.Now(), c.shops.Broken.Load()
		c.node.Launch(c)
		c.pid = c.node.PID()
		c.pin(c.pid)
		c.node.WaitReady(c)
		c.profileStep("return", func() {})
		c.awaitReports(c.shops, c.chain.Shops)
		c.add("all agents have reported, s", time.Since(start).Seconds())
		c.add("CPU, s", c.cpu(c.pid)/1000)
		c.add("failed attempts to connect", float64(c.shops.Broken.Load()-failures))
		c.add(memoryMetric, c.memory(c.pid))
		c.checkHealthy()
	})
}

// connectedChain is a hub with a retail chain, all of whose clusters have an agent.
type connectedChain struct {
	*chainHub
	nodes          []*hub
	shops, centers *xdsclients.Fleet

	isRestarting, hasFailedCall atomic.Bool // what the shops observe

	changes    int // the number of the last change
	peakMemory float64
}

func (r row) startConnectedChain(shops, nodes int) *connectedChain {
	c := &connectedChain{chainHub: &chainHub{r.startNode(), fleettest.Chain{Shops: shops}}}
	c.store(append(c.chain.Ops(r), c.rule())...)
	c.shops = c.agents(shops, xdsclients.Name)
	c.centers = c.agents(fleettest.DataCenters, func(i int) string { return fleettest.DataCenterPath(i).Name() })
	c.nodes = append([]*hub{c.hub}, c.addNodes(nodes-1)...)
	for _, h := range c.nodes[1:] {
		c.shops.Addrs = append(c.shops.Addrs, h.node.TLSAddr())
	}

	healthy := c.shops.Facts
	c.shops.Facts = func(i int, watchlist intent.Watchlist) *intent.ClusterFacts {
		facts := healthy(i, watchlist)
		if c.isRestarting.Load() {
			restartApp(facts, "app=local-19")
		}
		if c.hasFailedCall.Load() {
			addFailedCall(facts, i)
		}
		return facts
	}
	c.centers.Start(r, fleettest.DataCenters, 0)
	c.awaitReports(c.centers, fleettest.DataCenters)
	c.step("first connection and reports", func() { c.shops.Start(r, shops, 0); c.shops.Wait(r, 0) })
	c.checkHealthy()
	return c
}

// rule returns the write that changes a rule in all shops, and marks it as the latest change.
func (c *connectedChain) rule() intent.Op {
	spec := fleettest.ClientRuleSpec("GET")
	spec.Paths = []string{"/" + xdsclients.Mark(c.changes)}
	return fleettest.PutOp(c, fleettest.ChainService("local-0")+"/clients/local-1/rules/read", spec)
}

func (c *connectedChain) changeRule() {
	c.changes++
	c.putOne(c.rule(), "")
	c.shops.Wait(c, c.changes)
}

func (r row) awaitReports(fleet *xdsclients.Fleet, count int) {
	wait.Every(r, 200*time.Millisecond, 10*time.Minute, "all agents to report", func() error {
		if reported := fleet.Reported(); reported < count {
			return fmt.Errorf("%d of %d agents have reported", reported, count)
		}
		return nil
	})
}

// flushTime is longer than the interval at which a node writes reports to the store.
const flushTime = 6 * time.Second

func (c *connectedChain) awaitStored() {
	c.awaitReports(c.shops, c.chain.Shops)
	time.Sleep(flushTime)
	for _, h := range c.nodes {
		c.settle(h.pid)
	}
}

// step records the cost of work and of the reports that follow it.
func (c *connectedChain) step(name string, work func()) {
	var cpuBefore, diskBefore []float64
	for _, h := range c.nodes {
		cpuBefore, diskBefore = append(cpuBefore, c.cpu(h.pid)), append(diskBefore, c.written(h.pid))
	}
	work()
	c.awaitStored()

	var cpu, disk float64
	for i, h := range c.nodes {
		cpu, disk = max(cpu, (c.cpu(h.pid)-cpuBefore[i])/1000), max(disk, c.written(h.pid)-diskBefore[i])
		c.peakMemory = max(c.peakMemory, c.memory(h.pid))
	}
	c.add(name+": CPU, s", cpu)
	c.add(name+": disk, MB", disk)
}

// checkHealthy fails unless the hub accepts the simulated reports as proof that all clusters work.
func (c *connectedChain) checkHealthy() {
	wait.Every(c, 2*time.Second, time.Minute, "all clusters to be in sync and healthy", func() error {
		var status response.FleetStatus
		text := c.send("GET", c.node.URL()+"/v2/status", "")
		c.check(json.Unmarshal([]byte(text), &status))
		if status.Clusters.NeedsAttention > 0 || status.Clusters.Health[response.StateHealthy] < status.Clusters.Total {
			return errors.New(text + c.node.Run(c, "", "status", "shop-0"))
		}
		return nil
	})
}

func (c *connectedChain) measureChanges() {
	c.shops.IsSilent.Store(true)
	for range 2 {
		c.step("a rule for all shops, silent agents", c.changeRule)
	}
	c.shops.IsSilent.Store(false)
	for range 2 {
		c.step("a rule for all shops", c.changeRule)
	}
	c.profileStep("rule", c.changeRule)

	strategy := filepath.Join(c.TempDir(), "waves.yaml")
	c.check(os.WriteFile(strategy, []byte("waves: [{percent: 1}, {percent: 10}, {percent: 50}]\nsoak: 1s\n"), 0o644))
	rollOut := func() {
		c.changes++
		op := c.rule()
		c.node.Run(c, meshwright.EMCODoc(emco.URLOf(op.Path), c.body(op)), "apply", "-f", "-", "--rollout", strategy)
		c.shops.Wait(c, c.changes)
		wait.Every(c, time.Second, 3*time.Minute, "the rollout to end", func() error {
			var rollouts response.List[response.Rollout]
			if c.check(json.Unmarshal([]byte(c.send("GET", c.node.URL()+"/v2/rollouts", "")), &rollouts)); rollouts.Items[0].Phase != waves.Succeeded {
				return fmt.Errorf("its phase is %s", rollouts.Items[0].Phase)
			}
			return nil
		})
	}
	c.step("a rule in four waves", rollOut)
	c.profileStep("waves", rollOut)
}

func (c *connectedChain) measureReports() {
	restart := func() {
		c.isRestarting.Store(true)
		c.shops.Observe()
		c.awaitStored()
		c.isRestarting.Store(false)
		c.shops.Observe()
	}
	c.step("an app restarts in every shop", restart)
	c.profileStep("restart", restart)

	c.step("every shop reports a failed call", func() { c.hasFailedCall.Store(true); c.shops.Observe() })
}

// measureReads measures the status twice in each round, because the first read after a write evaluates the facts
// again.
func (c *connectedChain) measureReads() {
	status := func() { c.node.Run(c, "", "status") }
	write := func() {
		c.write(write{"/v2/projects/other/composite-apps/store/v1/deployment-intent-groups/prod", fmt.Sprintf(`{"namespace":"other-%d"}`, time.Now().UnixMilli())})
	}
	leader := c.leader()
	for range 3 {
		write()
		c.settle(c.pid)
		c.measure("status after a write: CPU, ms", status)
		c.measure("status: CPU, ms", status)
		leader.measure("a scrape of /metrics: CPU, ms", func() { leader.scrape() })
		write()
		c.settle(c.pid)
		c.measure("get services after a write: CPU, ms", func() { c.node.Run(c, "", "get", "services") })
		c.measure("get services: CPU, ms", func() { c.node.Run(c, "", "get", "services") })
	}
	c.peakMemory = max(c.peakMemory, c.memory(c.pid))
	c.profileStep("status", func() {
		for range 5 {
			write()
			status()
			status()
		}
	})
	c.checkHealthy()
}

// leader returns the node that exports the fleet's metrics.
func (c *connectedChain) leader() *hub {
	i := slices.IndexFunc(c.nodes, func(h *hub) bool { return strings.Contains(h.scrape(), "meshwright_fleet_clusters") })
	if i < 0 {
		c.Fatal("no node exports the fleet's metrics")
	}
	return c.nodes[i]
}

func (h *hub) scrape() string { return h.send("GET", h.node.URL()+"/metrics", "") }

// profileStep writes a CPU profile of one step. It does nothing unless -profile is set.
func (c *connectedChain) profileStep(name string, work func()) {
	if *profiles {
		c.saveProfiles("-"+name, 25*time.Second, func(func() bool) { work(); c.awaitStored() })
	}
}
