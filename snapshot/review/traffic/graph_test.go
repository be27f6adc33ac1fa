package traffic

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// TestCalls describes who may call whom in each fleet from package generate's tests, and compares the
// descriptions with testdata/calls.txt.
func TestCalls(t *testing.T) {
	cases, err := filepath.Glob("../../generate/testdata/*/in.yaml")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	var got strings.Builder
	for _, in := range cases {
		fmt.Fprintf(&got, "%s\n", filepath.Base(filepath.Dir(in)))
		g, err := NewGraph(t.Context(), fleettest.ReadFleet(t, in), Query{})
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range sentences(g) {
			fmt.Fprintf(&got, "  %s\n", line)
		}
	}
	golden.Check(t, "testdata/calls.txt", got.String())
}

// TestAppClusters checks that an app's clusters include its failover clusters, except in the graph of one cluster.
func TestAppClusters(t *testing.T) {
	service := fleettest.ChainService("central-0")
	store := fleettest.Shops(t, fleettest.Chain{Shops: 1})
	store.MustApply(t, intent.Op{Method: intent.Delete, Path: service + "/clients/central-1"}) // only the shop calls, and it prefers dc-0
	for cluster, want := range map[intent.Path]map[string][]string{
		"":                    {"local-0": {"edge/shop-0"}, "central-0": {"edge/dc-0", "edge/dc-1"}},
		fleettest.ShopPath(0): {"local-0": {"edge/shop-0"}, "central-0": {"edge/dc-0"}},
	} {
		g, err := NewGraph(t.Context(), store.State(), Query{Path: service, Cluster: cluster})
		if err != nil {
			t.Fatal(err)
		}
		got := map[string][]string{}
		for _, n := range g.Nodes {
			got[n.Name] = n.Clusters
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the graph of cluster %q (-want +got):\n%s", cluster, diff)
		}
	}
}

// sentences returns a description of each Way of each call in g.
func sentences(g *response.Traffic) []string {
	nodes := map[string]response.TrafficNode{}
	for _, n := range g.Nodes {
		nodes[n.ID] = n
	}
	var out []string
	for _, c := range g.Calls {
		from := nodes[c.From]
		for _, w := range c.Ways {
			text := callerTitle(&from, c.Identity, false)
			if len(w.Clusters) > 0 {
				text += " on " + listClusters(g.ClusterGroups, w.Clusters)
			}
			if text += " can call "; !w.Possible {
				text = strings.Replace(text, " can call ", " can't call ", 1)
			}
			text += fmt.Sprintf("%s:%d: ", c.Host, c.Port)
			if !w.Possible {
				text += strings.Join(slices.Concat(w.Problems, decisionWords(&w), unevaluatedWords(w.NotEvaluated)), "; ")
			} else {
				text += strings.Join(w.Summary, "; ")
			}
			out = append(out, text)
		}
	}
	return out
}
