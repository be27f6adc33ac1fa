package topology_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

// nineShops returns a fleet of nine shops and one data center, which are all in one apply set, and a function that
// returns the clusters with the given digits. The first five shops and the data center are in the north.
func nineShops(t *testing.T) (*state.State, func(digits string) []intent.Path) {
	path := func(digit rune) intent.Path { return intent.ClusterPath("edge", fmt.Sprintf("c%c", digit)) }
	m := fleettest.NewMemoryStore()
	m.MustApply(t, fleettest.PutOp(t, path('9'), &v1.ClusterSpec{}, "tier", "dc", "area", "north", intent.SetLabel, "all"))
	for i, digit := range "012345678" {
		spec := &v1.ClusterSpec{Region: []string{"west", "mid", "east"}[i%4%3]}
		m.MustApply(t, fleettest.PutOp(t, path(digit), spec, "tier", "shop", "area", []string{"north", "south"}[i/5], intent.SetLabel, "all"))
	}
	return m.State(), func(digits string) (clusters []intent.Path) {
		for _, digit := range digits {
			clusters = append(clusters, path(digit))
		}
		return clusters
	}
}

func TestDescribeClusters(t *testing.T) {
	st, clusters := nineShops(t)
	for digits, want := range map[string]string{
		"019":        "c0, c1, c9",
		"012345678":  "9 clusters with tier=shop",
		"5678":       "4 clusters with area=south",
		"01234":      "5 clusters with area=north,tier=shop",
		"0234578":    "7 clusters with tier=shop (not c1, c6)",
		"0156":       "4 of the 9 clusters with tier=shop (c0 and others)",
		"1256":       "4 clusters with tier=shop in region east or mid",
		"03478":      "5 clusters with tier=shop in region west",
		"0159":       "4 clusters (c0 and others)",
		"012x":       "4 clusters (c0 and others)",
		"0123456789": "c9 and 9 clusters with tier=shop",
		"56789":      "c9 and 4 clusters with area=south",
		"01569":      "c9 and 4 of the 9 clusters with tier=shop (c0 and others)",
	} {
		if got := topology.DescribeClusters(st, clusters(digits)); got != want {
			t.Errorf("%s: got %q, want %q", digits, got, want)
		}
	}
}

// TestDescribeShutOutClusters describes clusters that share a label, but that no selector matches.
func TestDescribeShutOutClusters(t *testing.T) {
	st, clusters := nineShops(t)
	tx := st.Begin(fleettest.Epoch)
	for _, p := range clusters("5678") {
		o := *st.Get(p)
		o.Metadata.Labels, o.Metadata.QuarantinedAt = map[string]string{"area": "south"}, fleettest.Epoch
		tx.Put(&o)
	}
	for digits, want := range map[string]string{"5678": "4 clusters (c5 and others)", "56789": "c9 and 4 clusters (c5 and others)"} {
		if got := topology.DescribeClusters(tx.Snapshot(), clusters(digits)); got != want {
			t.Errorf("%s: got %q, want %q", digits, got, want)
		}
	}
}

// TestNameClusters checks that only a group with all the clusters of a selector is named after that selector alone.
func TestNameClusters(t *testing.T) {
	st, clusters := nineShops(t)
	var groups []response.ClusterGroup
	var got []string
	for _, digits := range []string{"019", "0156", "012345678", "0157", "0156", "01234", "0159"} {
		names := topology.NameClusters(st, &groups, clusters(digits))
		got = append(got, fmt.Sprint(names, " ", response.DescribeClusters(groups, names...)))
	}
	want := []string{
		"[edge/c0 edge/c1 edge/c9] c0, c1, c9",
		"[tier=shop#1] 4 of the 9 clusters with tier=shop (c0 and others)",
		"[tier=shop] 9 clusters with tier=shop",
		"[tier=shop#2] 4 of the 9 clusters with tier=shop (c0 and others), group 2",
		"[tier=shop#1] 4 of the 9 clusters with tier=shop (c0 and others)",
		"[area=north,tier=shop] 5 clusters with area=north,tier=shop",
		"[group#1] 4 clusters (c0 and others)",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
