package effect

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestAbortHidesNoAccess checks that a plan shows new access even if a route aborts the calls. Only the caller's own proxy
// injects a fault, so it enforces nothing.
func TestAbortHidesNoAccess(t *testing.T) {
	const abort = "catalog.routes: [{name: r, fault: {abort: {percent: 100, status: 503}}}]"
	const noAdmin = "catalog.clients: [{name: frontend, allow: [GET /items/*]}]"
	const catalog = "catalog.shop.mesh.internal:8080"
	for name, test := range map[string]struct{ given, set, want string }{
		"a new client": {
			noAdmin + ", " + abort, "catalog.clients.1: {name: site}",
			"shop/prod/site on dc can now call " + catalog + ": all calls are allowed; route r aborts all of these calls; goes to its own cluster; uses mutual TLS",
		},
		"a new rule": {
			noAdmin + ", " + abort, "catalog.clients.0.allow: [GET /items/*, PUT /items]",
			"shop/prod/frontend (edge) -> " + catalog + ". Now: PUT /items is allowed",
		},
		"a new rule and a new fault": {
			noAdmin, abort + ", catalog.clients.0.allow: [GET /items/*, PUT /items]",
			"shop/prod/frontend on edge loses its route to " + catalog + ": route r aborts all of these calls; PUT /items is allowed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := traffictest.ChangeOf(t, test.given, test.set)
			var got []string
			for _, c := range traffictest.Must(Compare(t.Context(), d.Old, d.New, d.Changes, nil)) {
				got = append(got, c.Text)
			}
			if diff := cmp.Diff([]string{test.want}, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
