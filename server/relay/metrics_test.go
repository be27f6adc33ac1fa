package relay

import (
	"testing"

	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/metricstest"
)

// TestMetrics checks the metrics, that docs/relay.md lists them all, and the alerts and the
// dashboard of relays.
func TestMetrics(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	_, r := f.startHubAndRelay()
	metricstest.CheckTable(t, r.registry, "meshwright_relay_", "../../docs/relay.md")
	metricstest.CheckFiles(t, r.registry, "../../deploy/monitoring/relay/*", "../../docs/troubleshooting.md")
}
