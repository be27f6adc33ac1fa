//go:build manual

package bench

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestManufacturer(t *testing.T) {
	part := newPart(t, "a manufacturer: each team has 6 services in half of the plants, and 4 in the 3 data centers")
	part.Settings["all"] = "CPU and allocations are the node's, until it is idle"
	part.Settings["both"] = "each plant has its own trust domain, and a simulated agent, which reports"

	for _, size := range []fleettest.Manufacturer{{Plants: 60, Teams: 8}, {Plants: 300, Teams: 40}} {
		for _, variant := range fleetVariants {
			manufacturer := size
			manufacturer.HasTrustDomains = variant.hasTrustDomains
			compareBinaries(t, part, fmt.Sprintf("%d plants, %s", manufacturer.Plants, variant.name), func(r row) {
				m := &manufacturerHub{siteHub: siteHub{hub: r.startNode(), sharesTrustDomain: !variant.hasTrustDomains}, manufacturer: manufacturer}
				m.measure(variant.hasAgents)
			})
		}
	}
}

// manufacturerHub is a node with a manufacturer.
type manufacturerHub struct {
	siteHub
	manufacturer fleettest.Manufacturer
}

func (m *manufacturerHub) measure(hasAgents bool) {
	for _, step := range m.manufacturer.FirstSteps() {
		m.step(step.Name, func() { m.command(step) })
	}
	if hasAgents {
		m.step("all agents connect", func() { m.startAgents(m.manufacturer.Plants, plantName, fleettest.PlantLocality) })
	}

	for _, step := range m.manufacturer.ReadingSteps() {
		m.record(step.Name, func() { m.command(step) })
	}
	m.measureReadingRequests()

	for _, step := range m.manufacturer.WritingSteps() {
		m.step(step.Name, func() { m.command(step) })
	}
	m.measureWritingRequests()
	m.add(memoryMetric, m.memory(m.pid))
}

func (m *manufacturerHub) command(step fleettest.Step) {
	_, err := m.node.TryRun(m, step.Input, strings.Fields(step.Command+" --timeout 30m")...)
	reportsHealth := step.Name == "doctor" // it fails unless the cluster is known to be healthy
	if err != nil && !reportsHealth && !strings.Contains(err.Error(), "stays in place") {
		m.Errorf("%s: %v", step.Name, err) // the remaining steps are still worth measuring
	}
}

// measureReadingRequests measures the requests of a script, and the requests with which the console loads its pages.
func (m *manufacturerHub) measureReadingRequests() {
	const group = "/v2/projects/team-0/groups/prod"
	const service = group + "/services/cell-2"
	const center = "/v2/clusters/dc-0"
	for _, read := range []struct {
		name  string
		paths []string
	}{
		{"REST, callers", []string{"/v2/callers?service=" + service}},
		{"REST, diagnosis", []string{center + "/diagnosis"}},
		{"REST, a group's graph", []string{"/v2/traffic?path=" + group}},
		{"REST, the whole graph", []string{"/v2/traffic"}},
		{"REST, a center's bundle", []string{center + "/bundle"}},
		{"console, the services", []string{"/v2/table/services"}},
		{"console, a service", []string{
			"/v2/table/services?path=service/team-0/prod/cell-2", service, "/v2/callers?service=" + service, service + "/status",
			"/v2/history?omitObjects=true&limit=10&path=" + service,
		}},
		{"console, a center", []string{center, center + "/status", center + "/bundle?project=*", center + "/bundle/revisions?limit=20"}},
		{"console, a group's graph", []string{"/v2/traffic?drawing=true&path=group/team-0/prod"}},
		{"console, the whole graph", []string{"/v2/traffic?drawing=true"}},
	} {
		m.record(read.name, func() {
			for _, path := range read.paths {
				m.send(http.MethodGet, m.node.URL()+path, "")
			}
		})
	}
}

// measureWritingRequests repeats the writing steps as requests, for other plants.
func (m *manufacturerHub) measureWritingRequests() {
	for _, write := range []struct{ name, method, path, body string }{
		{"REST, add a plant", http.MethodPost, "/v2/apply", m.manufacturer.Plant(m.manufacturer.Plants + 2)},
		{"REST, quarantine a plant", http.MethodPut, "/v2/clusters/plant-6/quarantine", ""},
		{"REST, delete a plant", http.MethodDelete, "/v2/clusters/plant-8", ""},
	} {
		m.step(write.name, func() { m.send(write.method, m.node.URL()+write.path, write.body) })
	}
}
