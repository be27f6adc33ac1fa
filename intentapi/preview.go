package intentapi

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

const tooMuchToCompare = "comparing them exceeds the budget of one request, so change fewer intents at a time"

// previewChanges returns the differences between two Sets, as far as canSee allows.
func (r *request) previewChanges(old, next *state.Set, changes []state.Change, canSee func(intent.Path, ...intent.Path) bool) (*response.Preview, error) {
	var out *response.Preview
	err := r.withBudget(objectsShare, old, next, func(old, next *state.Set) (err error) {
		out, err = snapshot.Preview(old, next, changes, canSee)
		return err
	})
	if errors.Is(err, budget.ErrExhausted) {
		out = &response.Preview{Revision: old.Revision(), Clusters: []response.ClusterDiff{}, Warnings: []string{response.PreviewLacks + "the objects of the clusters: " + tooMuchToCompare}}
	} else if err != nil {
		return nil, err
	}
	out.Objects = []response.ObjectChange{}
	err = r.withBudget(callsShare, old, next, func(old, next *state.Set) error { return traffic.AddEffects(out, old, next, changes, canSee) })
	switch {
	case r.Context.Err() != nil:
		return nil, r.Context.Err()
	case errors.Is(err, budget.ErrExhausted):
		out.Traffic, out.Warnings = []response.CallChange{}, append(out.Warnings, response.PreviewLacks+"the effects on calls: "+tooMuchToCompare)
	case err != nil:
		out.Warnings = append(out.Warnings, response.PreviewLacks+"the effects on calls: "+err.Error())
	}
	for _, c := range changes {
		o := response.ObjectChange{Path: c.Path, Effect: c.Effect(), Before: objectBody(c.Old), After: objectBody(c.New)}
		if r.canExport(c.Path) {
			out.Objects = append(out.Objects, o)
		}
	}
	return out, nil
}
