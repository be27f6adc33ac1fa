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
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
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
		for _, line := range traffictest.Sentences(g) {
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

// TestServiceInRootNamespace checks that the graph shows the undeclared callers of a service that receives no policies,
// because its namespace is Istio's root namespace on one of its clusters.
func TestServiceInRootNamespace(t *testing.T) {
	m, group := fleettest.Clusters(t, 3), fleettest.GroupSpec("shop", 0, 2)
	group.Placements[0].Clusters = fleettest.ClusterRefs(0, 1)
	m.MustApply(t, append(fleettest.GroupOps(t, 0, group), fleettest.ServiceOps(t, 0, 0)...)...)
	spec := fleettest.ClusterSpec(1)
	spec.Istio = &v1.IstioInstall{RootNamespace: "shop"}
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec))

	for cluster, want := range map[intent.Path][]string{
		"":                       {"edge/c1", "edge/c2"},
		fleettest.ClusterPath(1): {"edge/c1", "edge/c2"},
		fleettest.ClusterPath(2): {"edge/c2"},
	} {
		var got []string
		for call, way := range traffictest.ExpandGraph(traffictest.Must(NewGraph(t.Context(), m.State(), Query{Cluster: cluster}))) {
			if call.From == string(response.NodeAnyApp) && way.Possible {
				got = append(got, call.Cluster)
			}
		}
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(got))); diff != "" {
			t.Errorf("the clusters with undeclared callers in the graph of %q (-want +got):\n%s", cluster, diff)
		}
	}
}

// TestHiddenRawObjects checks that the graph does not name an object that the reader may not read.
func TestHiddenRawObjects(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	store.MustApply(t, traffictest.PutRaw(t, resource.EnvoyFilter, "istio-system/secret", "spec: {}"),
		traffictest.PutRaw(t, resource.AuthorizationPolicy, "istio-system/secret-too", "spec: {action: DENY, rules: [{}]}"))
	g, err := NewGraph(t.Context(), store.State(), Query{CanSee: func(_ intent.Path, intents ...intent.Path) bool { return intents[0].Kind() != intent.KindIstioResource }})
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprint(g)
	if strings.Contains(text, "secret") || !strings.Contains(text, "another tenant's EnvoyFilter") || !strings.Contains(text, "another tenant's AuthorizationPolicy") {
		t.Errorf("the graph is %s", text)
	}
}
