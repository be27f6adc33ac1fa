package checkpoint

import (
	"fmt"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// minDeletions is the least number of deleted resources of a type that can count as a
// mistake, unless nothing is left at all.
const minDeletions = 10

// CheckDeletions returns an error when an update deletes so much that it is probably a
// mistake: more than a share of the resources of a type, in percent, or everything that the
// cluster has.
func CheckDeletions(old, next *snapshot.Snapshot, maxPercent int) error {
	before, after := 0, 0
	var most error
	mostDeleted := 0
	for _, t := range resource.XDSTypes {
		was, is := old.XDSResources(t.ID), next.XDSResources(t.ID)
		before, after = before+was.Len(), after+is.Len()
		if was == is {
			continue
		}
		deleted := 0
		for o := range was.All() {
			if is.Get(o.FullName()) == nil {
				deleted++
			}
		}
		if deleted >= minDeletions && deleted*100 > was.Len()*maxPercent && deleted > mostDeleted {
			mostDeleted = deleted
			most = fmt.Errorf("it would delete %d of the %d resources of kind %s", deleted, was.Len(), t.Kind)
		}
	}
	if before > 0 && after == 0 && maxPercent < 100 {
		return fmt.Errorf("it would delete all %d resources of the cluster", before)
	}
	return most
}
