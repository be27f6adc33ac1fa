package guard

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

func lossesOf(t *testing.T, given, set string) []string {
	t.Helper()
	return traffictest.Must(Losses(t.Context(), traffictest.ChangeOf(t, given, set), nil, nil)).Effects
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
