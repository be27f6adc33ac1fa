package health

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// maxClockSkew is the skew from which a cluster's clock is a finding.
const maxClockSkew = 5 * time.Minute

// compareClocks warns if the agent's clock is off. The agent's link does not depend on it, but
// the certificates of the mesh do.
func (e *checks) compareClocks(report *intent.AgentReport) {
	if report == nil {
		return
	}
	skew, direction := time.Duration(report.ClockSkewSeconds)*time.Second, "ahead of"
	if skew < 0 {
		skew, direction = skew.Abs(), "behind"
	}
	if skew < maxClockSkew {
		return
	}
	amount := fmt.Sprintf("%.0f minutes", skew.Minutes())
	if skew >= 48*time.Hour {
		amount = fmt.Sprintf("%.0f days", skew.Hours()/24)
	}
	e.add(response.LevelWarning, checkClock, nil, "Set the time on the cluster's nodes.",
		"The agent's clock is %s %s the hub's, so proxies here and in other clusters may refuse each other's certificates.", amount, direction)
}
