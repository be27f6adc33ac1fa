package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestCombinedCallChanges changes a cluster record, and checks that a summary counts only the calls that lose nothing,
// or whose app has left the cluster.
func TestCombinedCallChanges(t *testing.T) {
	p := &response.Preview{Objects: []response.ObjectChange{{Path: intent.ClusterPath("edge", "shop-1")}}}
	for _, c := range []response.CallChange{
		{Effect: response.CallsDiffer, Now: []string{"fails over to dc"}},
		{Effect: response.CallsDiffer, Before: []string{"fails over to dc"}},
		{Effect: response.BecomesImpossible, Before: []string{"the app no longer runs there"}, IsDeparture: true},
		{Effect: response.BecomesImpossible, Before: []string{"out of scope"}, IsStillAdmitted: true},
	} {
		for port := range 5 {
			c.From, c.Clusters, c.Host, c.Port = response.TrafficNode{Kind: response.NodeApp, Group: fleettest.GroupPath(0), Name: "till"}, []string{"edge/shop-1"}, "db", port
			p.Traffic = append(p.Traffic, c)
		}
	}

	var got strings.Builder
	writeCallChanges(&got, p, true)
	want := fmt.Sprintf(`  ~ 5 calls from shop-1 change. Now: fails over to dc (%[1]s and 2 more)
  ~ 5 calls from shop-1 change. Before: fails over to dc (%[1]s, p/g0/till to db:3, p/g0/till to db:4)
  - 5 calls from shop-1 become impossible: the app no longer runs there (%[1]s and 2 more)
  - 5 calls from shop-1 lose their routes: out of scope (%[1]s, p/g0/till to db:3, p/g0/till to db:4)
`, "p/g0/till to db:0, p/g0/till to db:1, p/g0/till to db:2")
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestCallersShareLine checks that only the callers of one service with the same difference share a line.
func TestCallersShareLine(t *testing.T) {
	var p response.Preview
	for _, c := range [][2]string{
		{"admin (dc)", " -> catalog:80: routes.all.timeout"},
		{"admin (dc)", " -> stock:80: routes.all.timeout"},
		{"office (dc)", " -> catalog:80: routes.all.timeout. Now: GET is allowed"},
		{"till (200 clusters)", " -> catalog:80: routes.all.timeout"},
	} {
		p.Traffic = append(p.Traffic, response.CallChange{Effect: response.CallsDiffer, Caller: c[0], Text: c[0] + c[1]})
	}

	got, _ := FormatCalls(&p, ScreenLines)
	want := `calls
  ~ admin (dc), till (200 clusters) -> catalog:80: routes.all.timeout
  ~ admin (dc) -> stock:80: routes.all.timeout
  ~ office (dc) -> catalog:80: routes.all.timeout. Now: GET is allowed
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
