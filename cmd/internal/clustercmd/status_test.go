package clustercmd

import (
	"fmt"
	"strings"
	"testing"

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
