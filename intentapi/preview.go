package intentapi

import (
	"errors"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// previewChanges returns the differences between two States, as far as canSee allows.
func (r *request) previewChanges(d *diff.Diff, canSee func(intent.Path, ...intent.Path) bool) (*response.Preview, error) {
	out, err := d.Preview(r.Context, canSee)
	if err != nil {
		return nil, err
	}
	out.Objects = []response.ObjectChange{}
	err = traffic.AddEffects(r.Context, out, d, canSee)
	if errors.Is(err, traffic.ErrTooLarge) {
		out.Warnings = append(out.Warnings, response.PreviewLacks+"the effects on calls: "+err.Error())
	} else if err != nil {
		return nil, err
	}
	for _, c := range d.Changes {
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
	preview, err := r.previewChanges(d, r.CanSee)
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
