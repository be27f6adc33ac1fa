package state_test

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestDescribeClusters uses a fleet of nine shops and one data center. The first five shops and the data center
// are in the north.
func TestDescribeClusters(t *testing.T) {
	path := func(digit rune) intent.Path { return intent.ClusterPath("edge", fmt.Sprintf("c%c", digit)) }
	m := fleettest.NewMemoryStore()
	m.MustApply(t, fleettest.PutOp(t, path('9'), &v1.ClusterSpec{}, "tier", "dc", "area", "north"))
	for i, digit := range "012345678" {
		m.MustApply(t, fleettest.PutOp(t, path(digit), &v1.ClusterSpec{Region: []string{"west", "mid", "east"}[i%4%3]}, "tier", "shop", "area", []string{"north", "south"}[i/5]))
	}
	for digits, want := range map[string]string{
		"019":       "c0, c1, c9",
		"012345678": "9 clusters with tier=shop",
		"5678":      "4 clusters with area=south",
		"01234":     "5 clusters with area=north,tier=shop",
		"0234578":   "7 clusters with tier=shop (not c1, c6)",
		"0156":      "4 of the 9 clusters with tier=shop (c0 and others)",
		"1256":      "4 clusters with tier=shop in region east or mid",
		"03478":     "5 clusters with tier=shop in region west",
		"0159":      "4 clusters (c0 and others)",
		"012x":      "4 clusters (c0 and others)",
	} {
		var clusters []intent.Path
		for _, digit := range digits {
			clusters = append(clusters, path(digit))
		}
		if got := m.State().DescribeClusters(clusters); got != want {
			t.Errorf("%s: got %q, want %q", digits, got, want)
		}
	}
}
