//go:build manual

package bench

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// recheckTime is longer than the interval at which a node checks what each agent should observe.
const recheckTime = 32 * time.Second

// An agentFleet is a case of TestAgentWork.
type agentFleet struct {
	name                       string
	documents, newSite         string
	sites                      int
	nameOf                     func(int) string
	localityOf                 func(int) intent.Locality
	hasAgents, hasTrustDomains bool
}

func TestAgentWork(t *testing.T) {
	part := newPart(t, "what agents and trust domains cost the hub")
	part.Settings["all"] = "CPU and allocations are the node's; with agents, a step includes the node's next check of what they should observe"

	var fleets []agentFleet
	for _, variant := range fleetVariants {
		m := fleettest.Manufacturer{Plants: 300, Teams: 40, HasTrustDomains: variant.hasTrustDomains}
		fleets = append(fleets, agentFleet{
			name: "300 plants, " + variant.name, documents: m.Documents(), newSite: m.Plant(m.Plants), sites: m.Plants,
			nameOf: plantName, localityOf: fleettest.PlantLocality, hasAgents: variant.hasAgents, hasTrustDomains: variant.hasTrustDomains,
		})
	}
	carrier := fleettest.Carrier{Sites: 400, Regions: 1}
	fleets = append(fleets, agentFleet{
		name: "400 sites, both", documents: carrier.Documents(), newSite: carrier.NextSite(), sites: carrier.Sites,
		nameOf: siteName, localityOf: carrier.Locality, hasAgents: true, hasTrustDomains: true,
	})

	for _, f := range fleets {
		compareBinaries(t, part, f.name, func(r row) {
			h := &siteHub{hub: r.startNode(), sharesTrustDomain: !f.hasTrustDomains}
			command := func(line, input string) {
				if _, err := h.node.TryRun(h, input, strings.Fields(line+" --timeout 30m")...); err != nil && !strings.Contains(err.Error(), "stays in place") {
					h.Fatal(err)
				}
			}
			step := func(name string, work func()) {
				if !*profiles {
					h.record(name, work)
					return
				}
				h.saveProfiles("-"+strings.Fields(name)[0], 40*time.Second, func(func() bool) { h.record(name, work) })
			}
			awaitRecheck := func() {
				if f.hasAgents {
					time.Sleep(recheckTime)
				}
			}

			command("apply -f -", f.documents)
			h.settle(h.pid)
			if f.hasAgents {
				step("all agents connect", func() { h.startAgents(f.sites, f.nameOf, f.localityOf); awaitRecheck() })
			}
			step("plan a site", func() { command("apply -f - --dry-run", f.newSite) })
			step("quarantine a site", func() { command("cluster quarantine "+f.nameOf(2), ""); awaitRecheck() })
		})
	}
}

func plantName(i int) string { return fmt.Sprint("plant-", i) }
