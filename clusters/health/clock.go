package health

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// maxClockSkew is the clock skew at which a cluster's clock is reported as a finding.
const maxClockSkew = 5 * time.Minute

// compareClocks warns if the agent's clock is skewed. The agent's connection to the hub tolerates skew, but the
// mesh's certificates do not.
func (e *checks) compareClocks(report *intent.AgentReport) {
	if report == nil {
		return
	}
	skew := time.Duration(report.ClockSkewSeconds) * time.Second
	direction := "ahead of"
	if skew < 0 {
		skew = skew.Abs()
		direction = "behind"
	}
	if skew < maxClockSkew {
		return
	}
	amount := fmt.Sprintf("%.0f minutes", skew.Minutes())
	if skew >= 48*time.Hour {
		amount = fmt.Sprintf("%.0f days", skew.Hours()/24)
	}
	e.add(response.LevelWarning, checkClock, nil, "Correct the time on the cluster's nodes.",
		"The agent's clock is %s %s the hub's, so proxies in this cluster and in other clusters may reject each other's certificates.",
		amount, direction)
}
