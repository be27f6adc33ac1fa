package intentapi

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// previewChanges returns the differences between two Sets, as far as canSee allows.
func (r *request) previewChanges(old, next *state.Set, changes []state.Change, canSee func(intent.Path, ...intent.Path) bool) (*response.Preview, error) {
	out, err := snapshot.Preview(r.Context, old, next, changes, canSee)
	if err != nil {
		return nil, err
	}
	out.Objects = []response.ObjectChange{}
	err = traffic.AddEffects(r.Context, out, old, next, changes, canSee)
	if errors.Is(err, traffic.ErrTooLarge) {
		out.Warnings = append(out.Warnings, response.PreviewLacks+"the effects on calls: "+err.Error())
	} else if err != nil {
		return nil, err
	}
	for _, c := range changes {
		o := response.ObjectChange{Path: c.Path, Effect: c.Effect(), Before: objectBody(c.Old), After: objectBody(c.New)}
		if r.canExport(c.Path) {
			out.Objects = append(out.Objects, o)
		}
	}
	return out, nil
}

// previewWrite returns the response to a dry run.
func (r *request) previewWrite(result *pipeline.Result) (*response.Preview, error) {
	d := result.Diff
	preview, err := r.previewChanges(d.Old, d.New, d.Changes, r.CanSee)
	if err != nil {
		return nil, err
	}
	preview.NeedsConfirmation = result.Losses
	if plan := result.Command.Rollout; plan != nil {
		preview.Steps, _ = groupSteps(d.Old, plan.Steps, nil, &preview.ClusterGroups)
	}
	r.compareWithRollouts(preview, d, result.Command.Ops)
	return preview, nil
}
