package admission

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// warnOfProposedReleases warns of an object that the Istio release in a cluster's proposal does not know. An
// installer's word refuses no write. But if it is true, istiod ignores a part of the object, which may be a DENY.
func (w *writeWarnings) warnOfProposedReleases(set *state.Set, unit *intent.Object, config *resource.Config, clusters []intent.Path) {
	if !check.NeedsRecentRelease(config.Spec) {
		return
	}
	for _, cluster := range clusters {
		record := set.Get(cluster)
		err := check.ValidateRelease(config.Type, config.Spec, &intent.Object{Spec: set.ProposedRecord(record)})
		if err != nil && check.ValidateRelease(config.Type, config.Spec, record) == nil {
			w.add([]plan.Problem{plan.NewProblem(unit.Path, "%s according to its installer: it may have no effect there", err)}, cluster)
		}
	}
}
