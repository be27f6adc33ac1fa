package intentapi_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestFleetMetrics follows a cluster that connects, falls behind, catches up and
// disconnects.
func TestFleetMetrics(t *testing.T) {
	var later atomic.Int64 // how far the clock is ahead
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(later.Load())) }
	})
	s.fleet()
	expect := func(what string, values ...string) {
		t.Helper()
		metrics := s.must(200, "GET", "/metrics", "").body
		for _, v := range values {
			if !strings.Contains(metrics, "\nmeshwright_fleet_"+v) {
				t.Errorf("%s: the metrics lack %s", what, v)
			}
		}
	}
	s.must(200, "GET", "/v2/status", "") // waits until everything is built
	expect("before any edge", `clusters{connectivity="NeverSeen"} 2`, "behind_clusters 0\n", "longest_lag_seconds 0\n")

	path := intent.ClusterPath("acme", "edge-1")
	edge := s.tracker.Connect(path, response.Peer{Address: "192.0.2.50:1234", Protocol: "sotw"})
	expect("connected", `clusters{connectivity="Connected"} 1`, "behind_clusters 1\n", "longest_lag_seconds 0\n")
	later.Store(int64(time.Minute))
	expect("a minute later", "behind_clusters 1\n", "longest_lag_seconds 60")

	snap := s.snapshots.Build(s.store.Set(), path)
	for _, typ := range resource.XDSTypes {
		if set := snap.Resources(typ.ID); set.Len() > 0 {
			edge.Sent(typ.Group+"/"+typ.Kind, set.Version(), snap.Revision)
			edge.Acknowledged(typ.Group+"/"+typ.Kind, set.Version())
		}
	}
	expect("acknowledged", "behind_clusters 0\n", "longest_lag_seconds 0\n")

	edge.Close()
	later.Store(int64(2 * time.Hour))
	expect("disconnected", `clusters{connectivity="Disconnected"} 1`, `disconnected_clusters{longer_than="5m"} 1`,
		`disconnected_clusters{longer_than="1h"} 1`, `disconnected_clusters{longer_than="1d"} 0`, "behind_clusters 0\n")
}
