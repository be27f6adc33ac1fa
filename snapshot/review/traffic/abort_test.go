package traffic

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// changeOf returns a change to testdata/fields-fleet.yaml. given and set are as in testdata/fields-changes.yaml.
func changeOf(t *testing.T, given, set string) *diff.Diff {
	t.Helper()
	edits := make([]map[string]any, 2)
	if err := yaml.UnmarshalStrict([]byte("[{"+given+"}, {"+set+"}]"), &edits); err != nil {
		t.Fatal(err)
	}
	store := fleettest.NewMemoryStore()
	store.MustApply(t, fleetOps(t, store, editedFleet(t, edits[0]))...)
	return diff.New(store.MustChange(t, fleetOps(t, store, editedFleet(t, edits...))...))
}

func lossesOf(t *testing.T, given, set string) []string {
	t.Helper()
	return must(Losses(t.Context(), changeOf(t, given, set), nil, nil)).Effects
}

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
			d := changeOf(t, test.given, test.set)
			var got []string
			for _, c := range must(Compare(t.Context(), d.Old, d.New, d.Changes, nil)) {
				got = append(got, c.Text)
			}
			if diff := cmp.Diff([]string{test.want}, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestAbortedCalls checks that a route needs a confirmation only if it newly aborts all calls that a caller is allowed. The
// frontend may call GET /items/*, and the admin may call anything.
func TestAbortedCalls(t *testing.T) {
	const abort = "fault: {abort: {percent: 100, status: 503}}"
	const outcome = " to catalog.shop.mesh.internal would fail: route r aborts all of these calls"
	admin, frontend := []string{"on dc: calls from admin" + outcome}, []string{"on edge: calls from frontend" + outcome}
	both := slices.Concat(admin, frontend)
	routes := func(list string) string { return "catalog.routes: [" + list + "]" }
	aborting := func(match string) string { return routes("{name: r, match: [" + match + "], " + abort + "}") }

	for name, test := range map[string]struct {
		given, set string
		want       []string
	}{
		"all calls":                {set: routes("{name: r, " + abort + "}"), want: both},
		"all paths":                {set: aborting("{path: {prefix: /}}"), want: both},
		"the allowed paths":        {set: aborting("{path: {prefix: /items}}"), want: frontend},
		"the allowed method":       {set: aborting("{methods: [GET]}"), want: frontend},
		"one client":               {set: aborting("{clients: [admin]}"), want: admin},
		"all but another path":     {set: routes("{name: r, " + abort + "}, {name: up, match: [{path: {exact: /up}}], timeout: 1s}"), want: frontend},
		"together with a new rule": {set: routes("{name: r, "+abort+"}") + ", catalog.clients.0.allow: [GET /tags]", want: both},
		"a higher percentage":      {given: routes("{name: r, fault: {abort: {percent: 99, status: 503}}}"), set: routes("{name: r, " + abort + "}"), want: both},
		"a regex for all paths":    {set: aborting("{path: {regex: '.*'}}"), want: both},
		"all but a rewritten path": {set: routes("{name: r, " + abort + "}, {name: api, match: [{path: {prefix: /api/}}], rewrite: {path: /}}")},
		"an exposed path prefix": {
			given: "site.clients: null, site.expose.pathPrefix: /api", set: "site.routes: [{name: r, match: [{path: {prefix: /api}}], " + abort + "}]",
			want: []string{"on dc: calls from outside the mesh to shop.example.com would fail: route r aborts all of these calls"},
		},
		"some of the allowed paths": {set: aborting("{path: {prefix: /items/old}}")},
		"another method":            {set: aborting("{methods: [POST]}")},
		"a header":                  {set: aborting("{headers: {x-chaos: {exact: 'yes'}}}")},
		"most calls":                {set: routes("{name: r, fault: {abort: {percent: 99, status: 503}}}")},
		"another status":            {given: routes("{name: r, " + abort + "}"), set: "catalog.routes.0.fault.abort.status: 418"},
		"the end of the fault":      {given: routes("{name: r, " + abort + "}"), set: "catalog.routes: null"},
		"calls from outside the mesh": {
			given: "site.clients: null", set: "site.routes: [{name: r, " + abort + "}]",
			want: []string{"on dc: calls from outside the mesh to shop.example.com would fail: route r aborts all of these calls"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, lossesOf(t, test.given, test.set)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
