package intentapi_test

import (
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore"
)

// startLagging starts an API whose node can be behind, with a clock that the test
// sets.
func startLagging(t *testing.T) (store *faultyStore, passed *atomic.Int64, caller func(name string) *server) {
	t.Helper()
	store, passed = &faultyStore{}, &atomic.Int64{}
	begin := time.Now()
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Store = store
		c.Now = func() time.Time { return begin.Add(time.Duration(passed.Load())) }
	})
	return store, passed, func(name string) *server { return s.withToken(issuer.Token(name)) }
}

// TestWriteAfterRoleRemoval sends every write of the OpenAPI document to a node that does
// not know yet that the caller has lost its role. Each must be refused, because a write
// needs the role at the time when it is applied.
func TestWriteAfterRoleRemoval(t *testing.T) {
	store, _, caller := startLagging(t)
	root := caller("root")
	caller("viewer").must(200, "GET", inboundPath, "") // from now on, the node trusts the roles that it knows
	paths := root.openapi.tree["paths"].(map[string]any)
	for _, template := range slices.Sorted(maps.Keys(paths)) {
		operations := paths[template].(map[string]any)
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			operation := operations[method].(map[string]any)
			if method == "get" {
				continue
			}
			path, body := root.writeExample(operation, template, method)
			method = strings.ToUpper(method)
			role := strings.Replace(operation["x-roles"].([]any)[0].(string), ":*", "-everywhere", 1)
			binding := "/v2/role-bindings/" + role
			lost := root.must(200, "GET", binding, "").body

			store.paused.Store(store.Store.Set())
			if _, err := store.Store.Propose(t.Context(), state.Command{
				Kind: state.Transact, At: time.Now(), Ops: []intent.Op{{Method: intent.Delete, Path: intent.Path(binding)}},
			}); err != nil {
				t.Fatal(err)
			}
			before := store.Store.Set().Revision()
			var headers []string
			if method == "PATCH" {
				headers = []string{"Content-Type: application/apply-patch+yaml"}
			}
			r := caller(role).do(method, path, body, headers...)
			if r.status != 403 || !strings.Contains(r.body, "may not do this: the role") {
				t.Errorf("%s %s, by a caller that has lost the role %s: status %d, want 403 for the missing role: %s"+
					"If the handler proposes no command, it must call authorizeLatest. If the example is at fault, see writeExample.",
					method, path, role, r.status, r.body)
			}
			diff(t, "revision", before, store.Store.Set().Revision())
			store.paused.Store(nil)
			root.must(201, "PUT", binding, lost)
		}
	}
}

// writeExample returns a request that would succeed in the fleet that all tests use: the
// example in the OpenAPI document, or another one where the document has none that fits.
func (s *server) writeExample(operation map[string]any, template, method string) (path, body string) {
	s.t.Helper()
	path, body = s.openapi.example(operation, template, method)
	path = strings.TrimSuffix(path, "?dryRun=true")
	object, isRollback := strings.CutSuffix(path, "/rollback")
	switch {
	case isRollback:
		if s.status("GET", object, "") == 404 {
			item := strings.TrimSuffix(template, "/rollback")
			put := s.openapi.tree["paths"].(map[string]any)[item].(map[string]any)["put"].(map[string]any)
			_, example := s.openapi.example(put, item, "put")
			s.must(201, "PUT", object, example)
		}
		body = `{"resourceVersion":` + s.must(200, "GET", object, "").header.Get("ETag") + `}`
	case strings.HasSuffix(template, "/labels/{clusterLabel}"):
		s.do("PUT", clustersPath+"/edge-1/labels/core", `{"clusterLabel":"core"}`)
		path, body = clustersPath+"/edge-1/labels/core", `{"clusterLabel":"core"}`
	case strings.HasSuffix(template, "/app-intents/{appIntent}"):
		path, body = intentsPath+"/placements/app-intents/basket", `{"metadata":{"name":"basket"},"spec":{"app":"basket","intent":{"allOf":[{"clusterProvider":"acme","cluster":"edge-1"}]}}}`
	case method == "patch": // takes the same fields as a PUT
		put := s.openapi.tree["paths"].(map[string]any)[template].(map[string]any)["put"].(map[string]any)
		_, body = s.openapi.example(put, template, "put")
		path += "?fieldManager=test&force=true"
	case template == "/v2/transactions":
		body = tx(op("DELETE", accessPath)) // the example needs an admin
	case template == "/v2/relay-authority":
		body = relayAuthorityBody(s.t, newRelayAuthority(s.t))
	case template == "/v2/backup":
		path += "?store=" + s.store.Set().StoreID()
		body = s.must(200, "GET", "/v2/backup", "").body
	}
	return path, body
}

// TestReadAfterRoleRemoval checks that a node that is behind answers a caller that has
// lost its role for at most MaxRoleAge, and then refuses callers whose roles it can't
// check.
func TestReadAfterRoleRemoval(t *testing.T) {
	store, passed, caller := startLagging(t)
	root, viewer := caller("root"), caller("viewer")
	viewer.must(200, "GET", inboundPath, "")
	store.paused.Store(store.Store.Set())
	if _, err := store.Store.Propose(t.Context(), state.Command{
		Kind: state.Transact, At: time.Now(), Ops: []intent.Op{{Method: intent.Delete, Path: "/v2/role-bindings/viewer"}},
	}); err != nil {
		t.Fatal(err)
	}
	store.cutOff.Store(true)
	maxAge := intentapi.DefaultConfig().MaxRoleAge
	passed.Add(int64(maxAge - time.Second))
	viewer.must(200, "GET", inboundPath, "")
	passed.Add(int64(time.Second))
	r := viewer.must(503, "GET", inboundPath, "")
	diff(t, "Retry-After", "5", r.header.Get("Retry-After"))
	root.must(200, "GET", inboundPath, "")
	viewer.must(200, "GET", "/metrics", "")

	store.cutOff.Store(false)
	viewer.must(403, "GET", inboundPath, "")
}
