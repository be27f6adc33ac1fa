package intentapi_test

import (
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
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

// TestClosedStore closes the store below the API. Reads still work, and writes say
// that nothing was changed.
func TestClosedStore(t *testing.T) {
	s := start(t)
	s.must(201, "POST", clustersPath, `{"metadata":{"name":"edge-1"}}`)
	if err := s.store.Close(); err != nil {
		t.Fatal(err)
	}
	s.must(200, "GET", edge1, "")
	want := parse(t, `{"type":"urn:meshwright:problem:unavailable","title":"Service Unavailable","status":503,
		"detail":"the store can't take the request now, and nothing was changed: send it again"}`)
	diff(t, "write", want, s.must(503, "DELETE", edge1, "").problem(t))
	linearizable := s.must(503, "GET", edge1+"?consistency=linearizable", "")
	diff(t, "linearizable read", want, linearizable.problem(t))
	diff(t, "Retry-After", "1", linearizable.header.Get("Retry-After"))
}
