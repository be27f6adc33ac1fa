package health

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Reporting says whether the cluster reports the calls that fail.
func (r *Report) Reporting(st *state.State) response.Reporting {
	switch {
	case !isSetUpToReport(st, r.cluster):
		return response.ReportingOff
	case !r.isCurrent:
		return response.ReportingStale
	}
	return response.ReportingCurrent
}

// isSetUpToReport reports whether a cluster's proxies send their failed calls to its agent, and the agent listens.
func isSetUpToReport(st *state.State, cluster intent.Path) bool {
	record := st.Get(cluster)
	facts := st.Facts(cluster).Facts
	if record == nil || facts == nil {
		return false
	}
	isEnabled := facts.ReceivesFailedCalls && record.ClusterSpec().ReportsFailedCalls()
	return isEnabled && !hasOnlySilentProxies(facts)
}

func cannotReport(release string) bool { return !v1.ReportingProxies.MatchString(release) }

func hasOnlySilentProxies(facts *intent.ClusterFacts) (isSilent bool) {
	for _, w := range cmp.Or(facts.Kubernetes, &intent.KubernetesFacts{}).Workloads {
		for _, release := range w.ProxyReleases {
			isSilent = cannotReport(release)
			if !isSilent {
				return false
			}
		}
	}
	return isSilent
}
