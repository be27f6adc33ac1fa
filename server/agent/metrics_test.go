package agent

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
)

// TestMetrics checks that docs/reference/agent.md lists all of the agent's metrics, and checks the metrics that the
// agent's alerts and dashboard use.
func TestMetrics(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	_, r := f.startHubAndAgent()
	metricstest.CheckTable(t, r.registry, "meshwright_agent_", "../../docs/reference/agent.md")
	metricstest.CheckFiles(t, r.registry, "../../deploy/monitoring/agent/*", "../../docs/tasks/troubleshooting.md")
}
