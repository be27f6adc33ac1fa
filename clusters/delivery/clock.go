package delivery

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxClockSkew is the skew of a cluster's clock from which its status has a warning.
const maxClockSkew = 5 * time.Minute

// clockWarnings warns if the agent's clock is off. The agent's link does not depend on it, but
// the certificates of the mesh do.
func (e *evidence) clockWarnings() []plan.Problem {
	if e.agent == nil {
		return nil
	}
	skew, direction := time.Duration(e.agent.ClockSkewSeconds)*time.Second, "ahead of"
	if skew < 0 {
		skew, direction = skew.Abs(), "behind"
	}
	if skew < maxClockSkew {
		return nil
	}
	amount := fmt.Sprintf("%.0f minutes", skew.Minutes())
	if skew >= 48*time.Hour {
		amount = fmt.Sprintf("%.0f days", skew.Hours()/24)
	}
	return []plan.Problem{{Intent: e.summary.Cluster, Message: fmt.Sprintf(
		"its agent's clock is %s %s the hub's: set the time on its nodes, or its proxies and those of other clusters may refuse each other's certificates", amount, direction)}}
}
