package pipeline

import (
	"context"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// maxClusterBatch is the number of existing clusters that a write may reconfigure through their records without
// confirmation. Cluster records are never delivered in waves.
const maxClusterBatch = 10

// addLargeBatch adds a loss to report if the write edits too many cluster records that are not in consented. The loss is
// not confirmed by name, because the list would be too long.
func (w *write) addLargeBatch(ctx context.Context, report *guard.LossReport, consented []intent.Path) error {
	edits := slices.DeleteFunc(slices.Clone(w.diff.Changes), func(c state.Change) bool {
		isEdit := c.Path.Kind() == intent.KindCluster && c.Effect() == intent.Updated
		if !isEdit {
			return true
		}
		return c.New.IsShutOut() || c.Old.ClusterSpec().Planned || slices.Contains(consented, c.Path)
	})
	if len(edits) <= maxClusterBatch || w.command.Kind != rules.Transact {
		return nil
	}
	changed, err := w.diff.ChangedClusters(ctx)
	if err != nil || len(changed) == 0 {
		return err
	}

	// A spec can also change the objects of other clusters, as a gateway's address does.
	edits = slices.DeleteFunc(edits, func(c state.Change) bool {
		_, hasChangedObjects := slices.BinarySearch(changed, c.Path)
		return !hasChangedObjects && intent.IsSameEncoded(c.Old.Spec, c.New.Spec)
	})
	w.isLargeBatch = len(edits) > maxClusterBatch
	if w.isLargeBatch {
		clusters := slices.Sorted(slices.Values(state.ChangedPaths(edits)))
		effect := fmt.Sprintf("on %s: the edited records would take effect at once, without waves: edit at most %d records at a time",
			w.describeClusters(clusters), maxClusterBatch)
		report.Effects = append(report.Effects, effect)
		report.Objects = nil
	}
	return nil
}
