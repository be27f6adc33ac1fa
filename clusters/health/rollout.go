package health

import (
	"hash/crc32"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Problems returns a hash of each of the cluster's current errors. A rollout stores the hashes when it reaches
// the cluster, so that it can ignore preexisting problems.
func (v *Evaluator) Problems(cluster intent.Path) (hashes []uint32) {
	r := v.Report(cluster, true)
	for _, f := range r.findings {
		isStarting := f.level == response.LevelProgressing && slices.Contains([]*check{checkPods, checkGateway, checkWaypoint, checkZtunnel}, f.check)
		if f.level == response.LevelError || isStarting || f.call != nil { // a warning about failed calls may become an error
			hashes = append(hashes, r.hash(f))
		}
	}
	return hashes
}

func (r *Report) hash(f *finding) uint32 {
	return crc32.ChecksumIEEE([]byte(string(r.cluster) + " " + f.identity()))
}

// RolloutCondition returns the health of a rollout's change on this cluster. It ignores problems that existed
// before the change, problems with other projects' pods, and apps that have yet to be deployed or deleted.
func (r *Report) RolloutCondition(st *state.State, rollout *intent.RolloutSpec) response.Condition {
	changesCluster := rollout.HasProject("")
	return r.condition(func(f *finding) bool {
		if rollout.IsKnownProblem(r.hash(f)) || f.check == checkDuplicateAgent || f.check == checkPlacement {
			return false
		}
		if f.isAboutApp() && !rollout.HasProject(f.workload.group.Project()) {
			return changesCluster && st.Project(f.workload.group.Project()) == nil // a tenant must not be able to fail an admin's rollout
		}
		// A proxy rejects a whole route table or listener, whichever intent has broken it.
		if changesCluster || f.check == checkProxyRejection {
			return true
		}
		return slices.ContainsFunc(rollout.Changes, func(c intent.RolloutChange) bool { return f.concerns(c.Path) })
	})
}

// HasRejection reports whether the reasons for c include a proxy that rejects its configuration.
func HasRejection(c response.Condition) bool {
	return slices.Contains(strings.Split(c.Reason, ","), checkProxyRejection.name)
}
