package guard

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

func TestSidecarScopeHidesOpenServices(t *testing.T) {
	office := func(scope, clusters string) string {
		return fleettest.FormatDocument("Group", "name: prod, project: office", "namespace: office, sidecarScope: "+scope,
			"placements: [{apps: [web], clusters: ["+clusters+"]}]")
	}
	news := func(project string, fields string) string {
		return fleettest.FormatDocument("Group", "name: news, project: "+project, "namespace: news, apps: {news: {labels: {app: news}}}",
			"placements: [{apps: [news], clusters: [a, b]}]") +
			fleettest.FormatDocument("Service", "name: news, group: news, project: "+project, "port: 80, targetPort: 80, protocol: HTTP", fields)
	}
	const (
		named   = "other projects' open and audited services (shop/news/news)"
		unnamed = "other projects' open and audited services"
		forget  = "sidecarScope makes the sidecars in office on a forget undeclared Services"
		fail    = ": calls to them fail if they require mutual TLS"
		hide    = " from the sidecars in namespace office, so calls to them would fail or lose mutual TLS: " +
			"declare a client of each one that the namespace calls"
	)

	for name, test := range map[string]struct {
		before, after string
		isTenant      bool
		note, loss    string
	}{
		"own project": {before: office("false", "a") + news("office", "authorization: open"), after: office("true", "a"), note: forget + fail},
		"open service": {
			before: office("false", "a") + news("shop", "authorization: open"), after: office("true", "a"),
			note: forget + ", and " + named + fail, loss: "on a: sidecarScope would hide " + named + hide,
		},
		"audited service, for a tenant": {
			before: office("false", "a") + news("shop", "authorization: audit"), after: office("true", "a"), isTenant: true,
			note: forget + ", and " + unnamed + fail, loss: "on a: sidecarScope would hide " + unnamed + hide,
		},
		"declared client": {
			before: office("false", "a") + news("shop", "authorization: open, clients: [{name: web, project: office, group: prod}]"),
			after:  office("true", "a"), note: forget + fail,
		},
		"another cluster": {
			before: office("true", "b") + news("shop", "authorization: open"), after: office("true", "a, b"),
			note: forget + ", and " + named + fail,
		},
		"another cluster, beside other apps": {
			before: office("true", "b") + news("shop", "authorization: open") +
				fleettest.FormatDocument("Group", "name: old, project: office", "namespace: office, placements: [{apps: [job], clusters: [a]}]"),
			after: office("true", "a, b"), note: forget + ", and " + named + fail, loss: "on a: sidecarScope would hide " + named + hide,
		},
		"turned off": {
			before: office("true", "a") + news("shop", "authorization: open"), after: office("false", "a"),
			note: "without sidecarScope, the sidecars in office on a know all services again, including undeclared Services, and " + named,
		},
	} {
		t.Run(name, func(t *testing.T) {
			clusters := fleettest.FormatDocument("Cluster", "name: a", "network: a") + fleettest.FormatDocument("Cluster", "name: b", "network: b")
			old := fleettest.ApplyDocuments(t, state.New(), clusters+test.before)
			next := fleettest.ApplyDocuments(t, old, test.after)
			d := diff.New(old, next, old.ChangesTo(next, []intent.Path{intent.GroupPath("office", "prod")}))
			canSee := func(_ intent.Path, intents ...intent.Path) bool {
				return !test.isTenant || len(intents) == 0 || intents[0].Project() == intent.ProjectPath("office")
			}

			var p response.Preview
			traffictest.Must(&p, effect.AddEffects(t.Context(), &p, d, canSee))
			got := append(p.Notes, traffictest.Must(Losses(t.Context(), d, nil, canSee)).Effects...)
			want := []string{test.note}
			if test.loss != "" {
				want = append(want, test.loss)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("the plan's notes and losses (-want +got):\n%s", diff)
			}
		})
	}
}
