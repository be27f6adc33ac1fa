package pipeline

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// strandedAgents returns a loss if the write removes an agent CA that an active cluster may depend on.
//
// An agent learns of a new CA only together with a certificate from it, and accepts no later revision before that. Its
// report on such a revision therefore shows that it needs no earlier CA.
func (w *write) strandedAgents(confirmed []intent.Path) (report guard.LossReport) {
	st := w.diff.Old
	if !slices.ContainsFunc(w.diff.Changes, func(c state.Change) bool { return c.Path == intent.AgentCAPath && c.Old != nil }) {
		return report
	}
	old := st.Get(intent.AgentCAPath)
	var kept []string
	if next := w.diff.New.Get(intent.AgentCAPath); next != nil {
		kept = access.KeyFingerprints(meshca.Certificates(next.AgentCASpec().Certificate))
	}
	firstRemoved := slices.IndexFunc(access.KeyFingerprints(meshca.Certificates(old.AgentCASpec().Certificate)), func(key string) bool {
		return !slices.Contains(kept, key)
	})
	if firstRemoved < 0 {
		return report
	}

	for cluster := range st.List(intent.KindCluster, "") {
		hasMovedOn := firstRemoved > 0 && st.AgentStatus(cluster.Path).Revision >= old.Revision() // the first CA signs
		isStranded := !hasMovedOn && st.HasJoinedAgent(cluster.Path) && !cluster.IsShutOut()
		if isStranded && !slices.Contains(confirmed, cluster.Path) {
			report.Objects = append(report.Objects, cluster.Path)
		}
	}
	if len(report.Objects) > 0 {
		report.Effects = []string{"on " + topology.DescribeClusters(st, report.Objects) + ": the agent has not switched to the new agent CA, and would need a new join token"}
	}
	return report
}
