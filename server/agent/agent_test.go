package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// route returns the operation that stores a VirtualService for cluster 1 with host as its destination.
func route(t testing.TB, i int, host string) intent.Op {
	t.Helper()
	r := fleettest.IstioResourceSpec(fmt.Sprint("route", i), 1)
	r.Resource.Spec = fmt.Appendf(nil, `{"hosts":["route%d.example"],"http":[{"route":[{"destination":{"host":"%s.example"}}]}]}`, i, host)
	return fleettest.PutOp(t, fleettest.IstioResourcePath(0, i), r)
}

// putRoutes stores the VirtualServices numbered first through last.
func putRoutes(t *testing.T, f *fleet, host string, first, last int) {
	t.Helper()
	for i := first; i <= last; i++ {
		f.store.MustApply(t, route(t, i, host))
	}
}

// TestOffline checks that an agent serves its stored configuration when it starts while the hub is down, and
// that it receives only the changes once the hub is back.
func TestOffline(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 200)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))
	h.stop()
	mustStop(t, r)

	r = startAgent(t, c)
	if !r.mirror.IsReady() || versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) != before {
		t.Fatal("without a hub, the agent does not serve its stored configuration")
	}
	if n := len(connectIstiod(t, r).Next().Resources); n < 200 {
		t.Fatalf("an istiod gets %d resources", n)
	}

	putRoutes(t, f, "second", 1, 3)
	h = f.startHub(h.addr)
	f.waitInSync(r, h)
	changed := 0
	snap := h.snapshots.Build(f.store.State(), fleettest.ClusterPath(1))
	for i := 1; i <= 3; i++ {
		for _, o := range snap.ObjectsOf(fleettest.IstioResourcePath(0, i)) {
			changed += o.Size()
		}
	}
	received := testutil.ToFloat64(r.metrics.traffic.WithLabelValues("received"))
	if limit := float64(3*changed + 4096); received > limit {
		t.Errorf("the agent received %.0f bytes after three changes, want at most %.0f", received, limit)
	}
}

// statusOf returns the status page of an agent.
func statusOf(t *testing.T, r *Agent) string {
	t.Helper()
	page, err := process.Get("http://" + r.HTTPAddr().String() + "/status")
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// waitForStatus waits until the agent's status page contains text. condition describes what the test is waiting
// for.
func waitForStatus(t *testing.T, r *Agent, condition, text string) {
	t.Helper()
	wait.True(t, condition, func() bool { return strings.Contains(statusOf(t, r), text) })
}

func TestMain(m *testing.M) {
	if dir := os.Getenv(fleetVariable); dir != "" {
		simulateAgents(dir)
	}
	if text := os.Getenv(configVariable); text != "" {
		c := DefaultConfig()
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			panic(err)
		}
		c.Logger = slog.New(slog.DiscardHandler)
		fmt.Fprintln(os.Stderr, Run(context.Background(), c))
		os.Exit(1)
	}
	os.Exit(m.Run())
}
