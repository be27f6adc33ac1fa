package traffic

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// TestCalls describes who may call whom in each fleet of package generate's tests, and compares the sentences
// with testdata/calls.txt.
func TestCalls(t *testing.T) {
	cases, err := filepath.Glob("../generate/testdata/*/in.yaml")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	var got strings.Builder
	for _, in := range cases {
		fmt.Fprintf(&got, "%s\n", filepath.Base(filepath.Dir(in)))
		g, err := NewGraph(fleettest.ReadFleet(t, in), Query{})
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range sentences(g) {
			fmt.Fprintf(&got, "  %s\n", line)
		}
	}
	const file = "testdata/calls.txt"
	golden.Check(t, file, got.String())
}

// sentences describes each way of each call.
func sentences(g *response.Traffic) []string {
	nodes := map[string]response.TrafficNode{}
	for _, n := range g.Nodes {
		nodes[n.ID] = n
	}
	var out []string
	for _, c := range g.Calls {
		from := nodes[c.From]
		for _, w := range c.Ways {
			text := nodeTitle(&from)
			if len(w.Clusters) > 0 {
				text += " on " + listClusters(w.Clusters, "")
			}
			if text += " can call "; !w.Possible {
				text = strings.Replace(text, " can call ", " can't call ", 1)
			}
			text += fmt.Sprintf("%s:%d: ", c.Host, c.Port)
			if !w.Possible {
				text += strings.Join(w.Problems, "; ")
			} else {
				text += strings.Join(w.Summary, "; ")
			}
			out = append(out, text)
		}
	}
	return out
}

// TestOutage checks what happens to services and calls when a cluster is lost.
func TestOutage(t *testing.T) {
	for _, test := range []struct {
		fleet, cluster string
		want           []string
	}{
		{"cross-cluster-http", "a", []string{
			"reviews.shop.global runs nowhere else, and is lost",
			"calls of prod/web on edge/b to reviews.shop.global:9080 fail",
		}},
		{"several-servers", "a", []string{
			"reviews.shop.global still runs on edge/b and edge/c",
			"calls of prod/web on edge/d to reviews.shop.global:9080 fail over to edge/b and edge/c",
		}},
		{"several-servers", "b", []string{"reviews.shop.global still runs on edge/a and edge/c"}},
		{"weighted-servers", "a", []string{
			"reviews.shop.global still runs on edge/b and edge/c",
			"calls of prod/web on edge/b to reviews.shop.global:9080 fail over to edge/b",
		}},
	} {
		set := fleettest.ReadFleet(t, "../generate/testdata/"+test.fleet+"/in.yaml")
		outage, err := NewOutage(set, intent.ClusterPath("edge", test.cluster), nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range outage.Services {
			got = append(got, s.Text)
		}
		for _, c := range outage.Calls {
			got = append(got, c.Text)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s without %s (-want +got):\n%s", test.fleet, test.cluster, diff)
		}
	}
}

// TestCompare makes changes to a small fleet, one after another, and compares what each means for calls.
func TestCompare(t *testing.T) {
	store := fleettest.Fleet(t, 4)
	in := fleettest.InboundPath(0, 0)
	place := func(server, client []int) *intent.GroupSpec {
		spec := fleettest.GroupSpec("shop", 0, 0)
		for i, clusters := range [][]int{server, client} {
			spec.Placements[i].Clusters = nil
			for _, c := range clusters {
				spec.Placements[i].Clusters = append(spec.Placements[i].Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: fmt.Sprint("c", c)})
			}
		}
		return spec
	}
	open := fleettest.InboundSpec(0)
	open.Authorization = intent.AuthorizeOpen
	for _, step := range []struct {
		name string
		ops  []intent.Op
		want []string
	}{
		{"another method", []intent.Op{fleettest.PutOp(t, in+"/clients/c/access-points/ap", fleettest.AccessPointSpec("POST"))}, []string{
			"g0/client on edge/c1 calls svc0.shop.global:8080 differently. Now: may POST /. Before: may GET /.",
		}},
		{"a comment", []intent.Op{fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec(), "why", "because")}, nil},
		{"another server cluster", []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0), place([]int{0, 2}, []int{1, 3}))}, []string{
			"g0/client on edge/c1 calls svc0.shop.global:8080 differently. Now: goes to edge/c2.",
			"g0/client on edge/c3 can now call svc0.shop.global:8080: may POST /; goes to edge/c0 and edge/c2; uses mutual TLS; passes an east-west gateway",
		}},
		{"a server next to a client", []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0), place([]int{0, 1}, []int{1, 3}))}, []string{
			"g0/client on edge/c1 calls svc0.shop.global:8080 differently. Now: goes to its own cluster; fails over to edge/c0. Before: goes to edge/c0; goes to edge/c2.",
			"g0/client on edge/c3 calls svc0.shop.global:8080 differently. Now: goes to edge/c1. Before: goes to edge/c2.",
		}},
		{"everybody may call", []intent.Op{fleettest.PutOp(t, in, open)}, []string{
			"g0/client on edge/c1 and edge/c3 calls svc0.shop.global:8080 differently. Now: may call everything. Before: may POST /.",
			"any app on edge/c0 and edge/c1 can now call svc0.shop.svc.cluster.local:8080: may call everything; goes to its own cluster; uses mutual TLS",
		}},
		{"the client goes", []intent.Op{fleettest.RemoveOp(in + "/clients/c")}, []string{
			"g0/client on edge/c1 and edge/c3 can no longer call svc0.shop.global:8080: no intent declares it as a client any more",
		}},
		{"the server goes", []intent.Op{fleettest.RemoveOp(in)}, []string{
			"any app on edge/c0 and edge/c1 can no longer call svc0.shop.svc.cluster.local:8080: no intent describes the service any more",
		}},
	} {
		before := store.Set()
		store.MustApply(t, step.ops...)
		var changes []state.Change
		transactions, _ := store.Since(before.Revision())
		for _, tx := range transactions {
			changes = append(changes, tx.Changes...)
		}
		got, err := Compare(before, store.Set(), changes, nil)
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
