package intentapi_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestHealth(t *testing.T) {
	s := start(t)
	diff(t, "healthz", `{"status":"alive"}`+"\n", s.must(200, "GET", "/healthz", "").body)
	wait.True(t, "readiness", func() bool { return s.do("GET", "/readyz", "").status == 200 })
	if err := s.store.Close(); err != nil {
		t.Fatal(err)
	}
	r := s.must(503, "GET", "/readyz", "")
	if p := r.problem(t).(map[string]any); p["errors"].([]any)[0].(map[string]any)["field"] != "/store" {
		t.Errorf("a closed store: %s", r.body)
	}
	diff(t, "still alive", 200, s.do("GET", "/healthz", "").status)
}

// TestNotReadyWithoutLeader checks that a node without a leader says why it is not ready,
// and still serves reads.
func TestNotReadyWithoutLeader(t *testing.T) {
	f := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = f })
	wait.True(t, "readiness", func() bool { return s.do("GET", "/readyz", "").status == 200 })
	f.cutOff.Store(true)
	want := parse(t, `{"type":"urn:meshwright:problem:unavailable","title":"Service Unavailable","status":503,
		"detail":"this node is not ready","errors":[{"field":"/store","message":"no leader is known"}]}`)
	diff(t, "readyz", want, s.must(503, "GET", "/readyz", "").problem(t))
	s.must(200, "GET", "/healthz", "")
	s.must(200, "GET", clustersPath, "")
}

// TestClosedStore closes the API's underlying store. Reads still work, and writes report that nothing was
// changed.
func TestClosedStore(t *testing.T) {
	s := start(t)
	s.must(201, "PUT", acmePrefix+"edge-1", emptySpec)
	if err := s.store.Close(); err != nil {
		t.Fatal(err)
	}
	s.must(200, "GET", edge1URL, "")
	want := parse(t, `{"type":"urn:meshwright:problem:unavailable","title":"Service Unavailable","status":503,
		"detail":"the store is temporarily unavailable, so nothing was changed: retry the request"}`)
	diff(t, "write", want, s.must(503, "DELETE", edge1URL, "").problem(t))
	linearizable := s.must(503, "GET", edge1URL+"?consistency=linearizable", "")
	diff(t, "linearizable read", want, linearizable.problem(t))
	diff(t, "Retry-After", "1", linearizable.header.Get("Retry-After"))
}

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
	expect("before any cluster connects", `clusters{connectivity="NeverSeen"} 2`, "behind_clusters 0\n", "longest_lag_seconds 0\n")

	path := intent.ClusterPath("acme", "edge-1")
	xdsClient := s.tracker.Connect(path, response.Peer{Address: "192.0.2.50:1234", Protocol: "sotw"})
	expect("connected", `clusters{connectivity="Connected"} 1`, "behind_clusters 1\n", "longest_lag_seconds 0\n")
	later.Store(int64(time.Minute))
	expect("a minute later", "behind_clusters 1\n", "longest_lag_seconds 60")

	snap := s.snapshots.Build(s.store.State(), path)
	for _, typ := range resource.XDSTypes {
		if set := snap.Resources(typ.ID); set.Len() > 0 {
			xdsClient.Sent(typ.Group+"/"+typ.Kind, set.Version(), snap.Revision)
			xdsClient.Acknowledged(typ.Group+"/"+typ.Kind, set.Version())
		}
	}
	expect("acknowledged", "behind_clusters 0\n", "longest_lag_seconds 0\n")

	xdsClient.Close()
	later.Store(int64(2 * time.Hour))
	expect("disconnected", `clusters{connectivity="Disconnected"} 1`, `disconnected_clusters{longer_than="5m"} 1`,
		`disconnected_clusters{longer_than="1h"} 1`, `disconnected_clusters{longer_than="1d"} 0`, "behind_clusters 0\n")
}
