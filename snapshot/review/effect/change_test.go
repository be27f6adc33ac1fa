package effect

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// TestCompare makes a series of changes to a small fleet, and checks how each change affects calls.
func TestCompare(t *testing.T) {
	store := fleettest.Fleet(t, 4)
	in := fleettest.ServicePath(0, 0)
	place := func(server, client []int) *intent.GroupSpec {
		spec := fleettest.GroupSpec("shop", 0, 0)
		spec.Placements[0].Clusters, spec.Placements[1].Clusters = fleettest.ClusterRefs(server...), fleettest.ClusterRefs(client...)
		return spec
	}
	wide, open := fleettest.ServiceSpec(0), fleettest.ServiceSpec(0)
	wide.Scope, open.Scope, open.Authorization = v1.ScopeFleet, v1.ScopeFleet, v1.AuthorizeOpen
	for _, step := range []struct {
		name string
		ops  []intent.Op
		want []string
	}{
		{"another method", []intent.Op{fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("POST"))}, []string{
			"p/g0/client (c1) -> svc0.shop.mesh.internal:8080. Now: POST / is allowed. Before: GET / is allowed",
		}},
		{"a comment", []intent.Op{fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec(), "why", "because")}, nil},
		{"another server cluster", []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0), place([]int{0, 2}, []int{1, 3}))}, []string{
			"p/g0/client (c1) -> svc0.shop.mesh.internal:8080. Now: goes to c2 (among others)",
			"p/g0/client on c3 can now call svc0.shop.mesh.internal:8080: POST / is allowed; goes to c0 and c2; uses mutual TLS; passes through an east-west gateway",
		}},
		{"a server next to a client", []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0), place([]int{0, 1}, []int{1, 3}))}, []string{
			"p/g0/client (c1) -> svc0.shop.mesh.internal:8080. Now: goes to its own cluster. Before: goes to c0; goes to c2",
			"p/g0/client (c3) -> svc0.shop.mesh.internal:8080. Now: goes to c1 (among others). Before: goes to c2 (among others)",
		}},
		{"a wider scope", []intent.Op{fleettest.PutOp(t, in, wide)}, []string{
			"p/g0/client (c1) -> svc0.shop.mesh.internal:8080: scope. Now: fails over to c0",
			"p/g0/client (c3) -> svc0.shop.mesh.internal:8080: scope",
		}},
		{"everybody may call", []intent.Op{fleettest.PutOp(t, in, open)}, []string{
			"p/g0/client (c1 and c3) -> svc0.shop.mesh.internal:8080: authorization. Now: all calls are allowed. Before: POST / is allowed; " + encodedSlashRefused,
			"any app in namespace shop on c3 can now call svc0.shop.mesh.internal:8080: all calls are allowed; goes to c0 and c1; uses mutual TLS; passes through an east-west gateway",
			"any app on c0 and c1 can now call svc0.shop.svc.cluster.local:8080: all calls are allowed; goes to its own cluster; uses mutual TLS",
		}},
		{"the client goes", []intent.Op{fleettest.RemoveOp(in + "/clients/c")}, []string{
			"p/g0/client on c1 loses its route to svc0.shop.mesh.internal:8080: the app is no longer declared as a client; " + traffic.NotEnforced,
			"p/g0/client on c3 can no longer call svc0.shop.mesh.internal:8080: the app is no longer declared as a client",
			"any app in namespace shop on c3 can no longer call svc0.shop.mesh.internal:8080: no client on that cluster calls the service by this name any longer",
		}},
		{"the server goes", []intent.Op{fleettest.RemoveOp(in)}, []string{
			"calls from any app on c0 and c1 to svc0.shop.svc.cluster.local:8080 are not evaluated: the service is no longer declared",
		}},
	} {
		old, next, changes := store.MustChange(t, step.ops...)
		got, err := Compare(t.Context(), old, next, changes, nil)
		if err != nil {
			t.Fatal(err)
		}
		var texts []string
		for _, c := range got {
			texts = append(texts, c.Text)
		}
		if diff := cmp.Diff(step.want, texts); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

// TestComparePathFilterOnOneServer adds a path rule that only c0 needs. The callers on c1 reach only their own cluster.
func TestComparePathFilterOnOneServer(t *testing.T) {
	store, in := fleettest.Clusters(t, 2), fleettest.ServicePath(0, 0)
	group := fleettest.GroupSpec("shop", 0, 0)
	group.Placements[0].Clusters = fleettest.ClusterRefs(0, 1)
	group.Placements = append(group.Placements, intent.Placement{App: "other", Clusters: fleettest.ClusterRefs(0, 1)})
	other := fleettest.ClientSpec()
	other.App, other.ServiceAccount, other.Labels = "other", "other", map[string]string{"app": "other"}
	store.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), group), fleettest.PutOp(t, in, fleettest.ServiceSpec(0)),
		fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec()), fleettest.PutOp(t, in+"/clients/other", other))

	old, next, changes := store.MustChange(t, fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("GET")))
	var got []string
	for _, c := range traffictest.Must(Compare(t.Context(), old, next, changes, nil)) {
		if c.From.Name == "other" {
			got = append(got, c.Text)
		}
	}
	want := []string{"p/g0/other (c0) -> svc0.shop.mesh.internal:8080. Now: " + encodedSlashRefused}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestCompareIdentities checks that calls are distinguished in the same way as proxies distinguish them: by
// identity for access, and by namespace and label for routes.
func TestCompareIdentities(t *testing.T) {
	store := fleettest.Clusters(t, 2)
	group := fleettest.GroupSpec("shop", 0, 1)
	group.Placements = append(group.Placements, intent.Placement{App: "twin", Clusters: fleettest.ClusterRefs(1)})
	store.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	in := fleettest.ServicePath(0, 0)
	store.MustApply(t, fleettest.PutOp(t, in, fleettest.ServiceSpec(0)), fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec()))
	report, twin := fleettest.ClientSpec(), fleettest.ClientSpec()
	report.Labels, report.ServiceAccount, twin.App = map[string]string{"app": "report"}, "report", "twin"
	redirect := &v1.RouteSpec{Match: []v1.Match{{Clients: []string{"c"}, Methods: []string{"PUT"}}}, Redirect: &v1.Redirect{Path: "/"}}
	const service, way = " svc0.shop.mesh.internal:8080", ": all calls are allowed; goes to c0; uses mutual TLS; passes through an east-west gateway"
	for _, step := range []struct {
		name string
		op   intent.Op
		want []string
	}{
		{"another account of the app", fleettest.PutOp(t, in+"/clients/report", report), []string{"p/g0/client as shop/report on c1 can now call" + service + way}},
		{"another app with the same account and label", fleettest.PutOp(t, in+"/clients/twin", twin), []string{"p/g0/twin as shop/client on c1 can now call" + service + way}},
		{"a rule for one of them", fleettest.PutOp(t, in+"/routes/r", redirect), []string{
			"p/g0/client as shop/client (c1) ->" + service + ": routes.r. Now: PUT is redirected",
			"p/g0/twin as shop/client (c1) ->" + service + ": routes.r. Now: PUT is redirected",
		}},
		{"one of them goes", fleettest.RemoveOp(in + "/clients/twin"), []string{
			"p/g0/twin as shop/client on c1 can still call" + service + strings.Replace(way, "; ", "; PUT is redirected; ", 1),
		}},
		{"the other account goes", fleettest.RemoveOp(in + "/clients/report"), []string{
			"p/g0/client as shop/report on c1 can no longer call" + service + ": the client no longer has this identity",
		}},
	} {
		old, next, changes := store.MustChange(t, step.op)
		got, err := Compare(t.Context(), old, next, changes, nil)
		if err != nil {
			t.Fatal(err)
		}
		var texts []string
		for _, c := range got {
			texts = append(texts, c.Text)
		}
		if diff := cmp.Diff(step.want, texts); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

func TestCompareMoveToAnotherGroup(t *testing.T) {
	for method, want := range map[string][]string{
		"GET":  nil,
		"POST": {"p/g1/client (c1) -> svc0.shop.mesh.internal:8080. Now: POST / is allowed. Before: GET / is allowed"},
	} {
		store, moved := fleettest.Fleet(t, 2), fleettest.ServicePath(1, 0)
		store.MustApply(t, fleettest.GroupOps(t, 1, fleettest.GroupSpec("shop", 0, 1))...)
		old, next, changes := store.MustChange(t, fleettest.RemoveOp(fleettest.ServicePath(0, 0)),
			fleettest.PutOp(t, moved, fleettest.ServiceSpec(0)), fleettest.PutOp(t, moved+"/clients/c", fleettest.ClientSpec()),
			fleettest.PutOp(t, moved+"/clients/c/rules/ap", fleettest.ClientRuleSpec(method)))
		var got []string
		for _, c := range traffictest.Must(Compare(t.Context(), old, next, changes, nil)) {
			got = append(got, c.Text)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", method, diff)
		}
	}
}
