package agent

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/grpc/metadata"

	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestThreeDaysAway checks that an agent that was offline for three days and missed 10,000 changes catches up
// with the hub in a single update.
func TestThreeDaysAway(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 100)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	mustStop(t, r)
	h.stop()

	for i := range 10_000 {
		f.store.MustApply(t, route(t, 1+i%120, fmt.Sprint("day", i)))
	}
	c.now = func() time.Time { return time.Now().Add(3 * 24 * time.Hour) }
	r = startAgent(t, c)
	h = f.startHub(h.addr)
	f.waitInSync(r, h)
	if updates := testutil.ToFloat64(r.metrics.updates.WithLabelValues("applied")); updates != 1 {
		t.Errorf("the agent applied %v updates, want one", updates)
	}
}

// TestOlderAgent checks that an agent that supports only some types receives a checkpoint for those types.
func TestOlderAgent(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 2)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	identity := &identityFile{storage: directory(c.DataDir)}
	if err := identity.load(); err != nil {
		t.Fatal(err)
	}
	up := newUpstream(c, identity, trafficMeter{newMetrics(prometheus.NewRegistry(), identity).traffic})
	defer up.close()
	conn, err := up.connection()
	if err != nil {
		t.Fatal(err)
	}
	ctx := metadata.AppendToOutgoingContext(t.Context(), checkpoint.VersionKey, checkpoint.Version)
	older := xdstest.NewDelta(ctx, t, discovery.NewAggregatedDiscoveryServiceClient(conn))
	older.Ask(checkpoint.TypeURL, map[string]string{"networking.istio.io/v1/VirtualService": ""})
	last := older.Next()
	for last.TypeUrl != checkpoint.TypeURL {
		last = older.Next()
	}
	signed := &agentpb.SignedCheckpoint{}
	if err := last.Resources[0].Resource.UnmarshalTo(signed); err != nil {
		t.Fatal(err)
	}
	described, err := verify(signed, f.ca.Certificates)
	if err != nil {
		t.Fatal(err)
	}
	routes := h.snapshots.Build(f.store.State(), fleettest.ClusterPath(1)).TypeVersion(resource.VirtualService)
	if want := sha256.Sum256([]byte("networking.istio.io/VirtualService " + routes + "\n")); !bytes.Equal(described.Hash, want[:]) {
		t.Errorf("the hash of the checkpoint covers more of %v than the routes", described.Types)
	}
}

// TestStreamsOfOneAgent checks that one cluster's certificate can open only a limited number of streams, and
// that other clusters are still served.
func TestStreamsOfOneAgent(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	for range 8 {
		f.startInSync(f.config(fleettest.ClusterPath(1), h), h)
	}
	ninth := startAgent(t, f.config(fleettest.ClusterPath(1), h))
	waitForStatus(t, ninth, "the ninth stream is refused", "the cluster has reached its stream limit")
	f.startInSync(f.config(fleettest.ClusterPath(0), h), h)
}
