//go:build manual

package bench

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
)

func TestCarrier(t *testing.T) {
	part := newPart(t, "a carrier: each site has its own group with 8 services, and calls the 4 services of its region's core")
	part.Settings["all"] = "CPU is the node's, until it is idle"
	part.Settings["both"] = "each site has its own trust domain, and a simulated agent, which reports"

	for _, carrier := range []fleettest.Carrier{{Sites: 100, Regions: 1}, {Sites: 400, Regions: 1}, {Sites: 2000, Regions: 4}} {
		for _, variant := range fleetVariants {
			if !variant.hasTrustDomains {
				continue // a carrier always has them
			}
			compareBinaries(t, part, fmt.Sprintf("%d sites, %s", carrier.Sites, variant.name), func(r row) {
				c := &carrierHub{siteHub: siteHub{hub: r.startNode()}, carrier: carrier, etags: map[string]string{}}
				c.measure(variant.hasAgents)
			})
		}
	}
}

// siteHub is a node whose sites may have simulated agents.
type siteHub struct {
	*hub
	sharesTrustDomain bool              // all sites have Istio's default
	sites             *xdsclients.Fleet // nil without agents
}

// carrierHub is a node with a carrier.
type carrierHub struct {
	siteHub
	carrier fleettest.Carrier
	etags   map[string]string // by the URL of a bundle
	moves   int               // how often the cores' addresses have changed
}

func siteName(i int) string { return fmt.Sprint("site-", i) }

func (c *carrierHub) measure(hasAgents bool) {
	c.step("the first apply", func() { c.command("apply -f -", c.carrier.Documents()) })
	if hasAgents {
		c.step("all agents connect", func() { c.startAgents(c.carrier.Sites, siteName, c.carrier.Locality) })
	}
	pollAll := func() {
		for i := range c.carrier.Sites {
			c.poll(siteName(i), "")
		}
	}
	c.step("every installer fetches its bundle", pollAll)
	c.step("every installer polls, and nothing has changed", pollAll)
	for _, step := range c.carrier.DailySteps() {
		c.step(step.Name, func() { c.command(step.Command, step.Input) })
	}
	for i, wideChanges := range []int{0, 1, 5} {
		site := 8 * (i + 1) // in region 0
		c.measureEmergency("a revocation", fmt.Sprintf("delete client net/core-0/amf/site-%d-f0", site), wideChanges)
		c.measureEmergency("a quarantine", fmt.Sprint("cluster quarantine site-", site+4), wideChanges)
	}
	c.add(memoryMetric, c.memory(c.pid))
}

// startAgents connects an agent for each site, and waits until all have reported.
func (c *siteHub) startAgents(sites int, nameOf func(int) string, localityOf func(int) intent.Locality) {
	c.sites = c.agents(sites, nameOf)
	ofShop := c.sites.Facts
	c.sites.Facts = func(i int, watchlist intent.Watchlist) *intent.ClusterFacts {
		facts := ofShop(i, watchlist)
		if !c.sharesTrustDomain {
			facts.Meshes[0].TrustDomain = nameOf(i) + ".example"
		}
		facts.Kubernetes.Localities = []intent.Locality{localityOf(i)}
		return facts
	}
	c.sites.Start(c, sites, 0)
	c.awaitReports(c.sites, sites)
}

func (c *carrierHub) command(line, input string) {
	c.node.Run(c, input, strings.Fields(line+" --timeout 30m")...)
}

// step records the node's cost of work, and of the reports that follow it.
func (c *siteHub) step(name string, work func()) {
	c.record(name, func() {
		work()
		if c.sites != nil {
			c.settle(c.pid)
			time.Sleep(flushTime)
		}
	})
}

// record records the node's CPU time and allocations from the start of work until the node is idle again.
func (c *siteHub) record(name string, work func()) {
	allocations := c.allocations()
	cpu := c.cpu(c.pid)
	work()
	c.settle(c.pid)
	c.add(name+": CPU, s", (c.cpu(c.pid)-cpu)/1000)
	c.add(name+": allocations, millions", (c.allocations()-allocations)/1e6)
}

// poll requests a cluster's bundle as an installer does, and returns the status.
func (c *carrierHub) poll(cluster, query string) int {
	url := c.node.URL() + "/v2/clusters/" + cluster + "/bundle" + query
	request, err := http.NewRequestWithContext(c.Context(), http.MethodGet, url, nil)
	c.check(err)
	request.Header.Set("If-None-Match", c.etags[url])
	answer, err := http.DefaultClient.Do(request)
	c.check(err)
	defer answer.Body.Close()
	_, err = io.Copy(io.Discard, answer.Body)
	c.check(err)
	if etag := answer.Header.Get("ETag"); etag != "" {
		c.etags[url] = etag
	}
	return answer.StatusCode
}

// measureEmergency records how long a command takes to change the policies of a core, while the node builds changes for all sites.
func (c *carrierHub) measureEmergency(name, command string, wideChanges int) {
	const policies = "?kinds=AuthorizationPolicy&watch=true"
	clear(c.etags)
	c.poll("core-0", policies)

	for range wideChanges {
		c.moves++
		var cores string
		for region := range c.carrier.Regions {
			cores += c.carrier.CoreCluster(region, fmt.Sprintf("198.19.%d.%d", c.moves, region+1))
		}
		c.command("apply -f -", cores)
	}

	// The answer to a quarantine names the clusters that lack it, so it may come long after the core has the change.
	start := time.Now()
	answered := make(chan error, 1)
	go func() {
		_, err := c.node.TryRun(c, "", strings.Fields(command+" --timeout 30m")...)
		answered <- err
	}()
	for c.poll("core-0", policies) != http.StatusOK {
		if time.Since(start) > 10*time.Minute {
			c.Fatalf("%s has not reached the core", name)
		}
	}
	c.add(fmt.Sprintf("%s behind %d changes for all sites, until the core has it, s", name, wideChanges), time.Since(start).Seconds())
	c.check(<-answered)
	c.settle(c.pid)
}
