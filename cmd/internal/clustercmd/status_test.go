package clustercmd

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// TestFindingsOfOmittedClusters checks that a cluster's findings are printed even if its row does not fit.
func TestFindingsOfOmittedClusters(t *testing.T) {
	var status response.IntentStatus
	for i := range maxClusterRows {
		status.Clusters = append(status.Clusters, response.IntentDelivery{Cluster: fmt.Sprint("edge/shop-", i), Sync: response.Condition{State: response.StateFailed, Reason: response.ReasonRejected}})
	}
	status.Clusters = append(status.Clusters, response.IntentDelivery{
		Cluster: "edge/center", Sync: response.Condition{State: response.StateInSync}, Health: response.Condition{State: response.StateHealthy},
		Findings: []response.ClusterFinding{{Level: response.LevelWarning, Check: "PodAddress", Message: "A client calls pod addresses."}},
	})

	var out strings.Builder
	writeDeliveries(&out, &status, cli.FormatTable)
	rows, findings, _ := strings.Cut(out.String(), "\nFindings on center:\n")
	if strings.Contains(rows, "center") || !strings.Contains(findings, "A client calls pod addresses.") {
		t.Errorf("want the findings of center, but not its row:\n%s", &out)
	}
}

// TestActiveRollouts checks that a rollout that has paused itself comes first, and is counted, in a healthy fleet.
func TestActiveRollouts(t *testing.T) {
	steps := []waves.Step{{Wave: 1}, {Wave: 2}}
	status := response.FleetStatus{
		Revision: 9,
		Clusters: response.FleetTotals{Total: 2, Connected: 2, Sync: response.Tally{"InSync": 2}, Health: response.Tally{"Healthy": 2}},
		Rollouts: []response.Rollout{
			{Name: "5", ChangeMessage: "Add retries", Progress: waves.Progress{Phase: waves.Soaking, Steps: steps, Reached: 2}},
			{Name: "7", NeedsAttention: true, Progress: waves.Progress{Phase: waves.Paused, Steps: steps, Reached: 1, Reason: "calls are denied"}},
		},
	}
	var got strings.Builder
	if err := cli.PrintValue(&got, cli.FormatTable, nil, func(w io.Writer) { writeFleetStatus(w, &status, cli.FormatTable) }); err != nil {
		t.Fatal(err)
	}
	const want = `2 of 2 clusters in sync
Health: 2 Healthy

CONNECTED   BEHIND   NEED ATTENTION   REVISION
2           0        1                9

ROLLOUT   PHASE                      STEP   MESSAGE
7         Paused (needs attention)   1/2    calls are denied
5         Soaking                    2/2    Add retries
A paused rollout keeps its change in effect. To decide whether to abort or resume it, run: meshwright rollout status 7
`
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
