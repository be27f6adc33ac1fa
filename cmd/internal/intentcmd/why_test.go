package intentcmd

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestExplanationOfManyDestinations checks that only the destinations without a fault are counted.
func TestExplanationOfManyDestinations(t *testing.T) {
	allowed := response.Outcome{Verdict: response.VerdictAllowed, Cause: response.CauseClient, Message: "yes"}
	e := response.Explanation{Client: "p/g/office", Cluster: "edge/dc", Host: "printer", Port: 80, Outcome: allowed}
	for i := range 10 {
		shop := fmt.Sprint("edge/shop-", i)
		e.Destinations = append(e.Destinations, response.Destination{Cluster: shop, Hops: []response.Hop{{Kind: response.HopPolicy, Cluster: shop, Outcome: allowed}}})
		e.Clusters = append(e.Clusters, response.ClusterEvidence{Cluster: shop, Revision: 1, IsCurrent: i != 5, Health: response.Condition{State: response.StateHealthy}})
	}
	e.Destinations[3].Hops[0].Outcome = response.Outcome{Verdict: response.VerdictRefused, Message: "no"}
	e.Clusters[7].Health.State = response.StateDegraded
	e.Clusters[8].Health.State = response.StateUnknown
	e.Destinations[9].Hops[0].Outcome = response.Outcome{Verdict: response.VerdictUnknown, Cause: response.CauseDependsOnRequest, Message: "only GET"}

	var got strings.Builder
	if err := cli.PrintValue(&got, cli.FormatTable, nil, func(w io.Writer) { writeExplanation(w, &e) }); err != nil {
		t.Fatal(err)
	}
	const want = `p/g/office on dc calls printer:80
allowed (Client): yes

HOP      CLUSTER   VERDICT         DETAIL
policy   shop-0    allowed         yes
policy   shop-3    refused         no
policy   shop-5    allowed         yes
policy   shop-7    allowed         yes
policy   shop-8    allowed         yes
policy   shop-9    some requests   only GET

Nothing refuses the call on its way to 4 clusters (shop-1 and others). To see these hops, use -o yaml.
shop-0 has acknowledged its current configuration. Health: Healthy.
shop-3 has acknowledged its current configuration. Health: Healthy.
shop-5 is behind: it last acknowledged revision 1. Health: Healthy.
shop-7 has acknowledged its current configuration. Health: Degraded.
shop-8 has acknowledged its current configuration. Health: Unknown.
shop-9 has acknowledged its current configuration. Health: Healthy.
`
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
