package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
)

// maxDenialWarnings limits the warnings about one service, because its callers choose the paths.
const maxDenialWarnings = 10

// DenialWarnings returns a warning for each kind of request of a declared client that a service keeps denying, the most
// widespread first. Health ignores a denial that follows the rules, but a mistyped rule causes an outage all the same.
func (v *Evaluator) DenialWarnings(service *intent.Object) (out []warning.Warning) {
	clusters := map[string][]intent.Path{} // by message
	reportedAt := map[string]time.Time{}
	isDenial := func(c intent.FailedCallFacts) bool { return c.IsPersistent && c.Reason == intent.FailureDenied }
	for _, cluster := range topology.ServerClusters(v.state, service) {
		facts := v.state.Facts(cluster).Facts
		if facts == nil || !slices.ContainsFunc(facts.FailedCalls, isDenial) || !v.learnsOfFailedCalls(cluster) {
			continue
		}
		for _, c := range v.checksOf(cluster, facts).calls {
			if !isDenial(*c.FailedCallFacts) || c.service != service.Path || !c.isFromClient {
				continue
			}
			c.allowedBy = "" // the message must not depend on whether a rollout has reached the cluster
			message, _ := c.describe()
			if known := clusters[message]; len(known) == 0 || known[len(known)-1] != cluster {
				clusters[message] = append(known, cluster)
			}
			if at := c.LastSeen.Add(-v.clockSkew(cluster)); at.After(reportedAt[message]) {
				reportedAt[message] = at
			}
		}
	}

	messages := slices.SortedFunc(maps.Keys(clusters), func(a, b string) int {
		return cmp.Or(len(clusters[b])-len(clusters[a]), cmp.Compare(a, b))
	})
	for _, m := range messages[:min(len(messages), maxDenialWarnings)] {
		where := topology.DescribeClusters(v.state, clusters[m])
		text := fmt.Sprintf("%s on %s. %s", strings.TrimSuffix(m, "."), where, describeReport(reportedAt[m]))
		out = append(out, warning.About(warning.ClientDenied, service.Path, text))
	}
	if more := len(messages) - len(out); more > 0 {
		text := fmt.Sprintf("%d more kinds of request are denied: `meshwright doctor CLUSTER` lists them", more)
		out = append(out, warning.About(warning.WarningsOmitted, service.Path, text))
	}
	return out
}
