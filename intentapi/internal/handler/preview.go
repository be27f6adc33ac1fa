package handler

import (
	"errors"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// PreviewChanges returns the differences between d's two States, filtered by canSee. documents contains the changes to
// whole documents.
func (r *Request) PreviewChanges(
	d *diff.Diff,
	documents []state.Change,
	canSee func(intent.Path, ...intent.Path) bool,
) (*response.Preview, error) {
	out, err := d.Preview(r.Context, canSee)
	if err != nil {
		return nil, err
	}
	out.Objects = []response.ObjectChange{}
	out.IsFiltered = !r.CanReadAllProjects()
	err = effect.AddEffects(r.Context, out, d, canSee)
	if err == nil && out.IsFiltered {
		err = effect.AddForeignCalls(r.Context, out, d, canSee)
	}
	if errors.Is(err, traffic.ErrTooLarge) {
		out.Warnings = append(out.Warnings, warning.New(warning.PreviewOmitsCalls, "",
			"the preview omits the effects on calls: "+err.Error()))
	} else if err != nil {
		return nil, err
	}
	documents = slices.DeleteFunc(slices.Clone(documents), func(c state.Change) bool {
		return !r.CanExport(c.Path) && !r.PlansAsAdmin(c.Path)
	})
	for _, c := range documents {
		out.Objects = append(out.Objects, response.ObjectChange{Path: c.Path, Effect: c.Effect()})
	}
	out.Documents, err = compareDocuments(documents, r.CanRead)
	return out, err
}

// hiddenDocument replaces the text of a stored document that the caller may plan to change, but may not read.
const hiddenDocument = "# Only an admin may read the stored document.\n"

// previewWrite returns the response to a dry run.
func (r *Request) previewWrite(result *pipeline.Result) (*response.Preview, error) {
	d := result.Diff
	preview, err := r.PreviewChanges(d, result.Documents, r.CanSee)
	if err != nil {
		return nil, err
	}
	preview.Revision = min(preview.Revision, r.Store.State().Revision()) // the plan may assume that rollouts have ended
	preview.NeedsConfirmation = result.Losses
	preview.NeedsApproval = result.Approvals
	if plan := result.Command.Rollout; plan != nil && len(plan.Steps) > 0 {
		preview.Steps, _ = groupSteps(d.Old, plan.Steps, nil, &preview.ClusterGroups)
	}
	return preview, nil
}

// compareDocuments returns the old and new text of each changed document.
func compareDocuments(changes []state.Change, canRead func(intent.Path) bool) (out []response.DocumentChange, _ error) {
	for _, c := range changes {
		if document.FormOf(c.Path.Kind()) == nil {
			continue
		}
		before, err := marshalDocument(c.Old)
		if err != nil {
			return nil, err
		}
		after, err := marshalDocument(c.New)
		if err != nil {
			return nil, err
		}
		if before == after {
			continue
		}
		if before != "" && c.Path.Kind() == intent.KindRoleBinding && !canRead(c.Path) {
			before = hiddenDocument
		}
		out = append(out, response.DocumentChange{Name: document.Name(c.Path), Before: before, After: after})
	}
	return out, nil
}

// marshalDocument returns the YAML document of o without its private keys, or "" if o is nil.
func marshalDocument(o *intent.Object) (string, error) {
	if o == nil {
		return "", nil
	}
	text, err := document.Marshal(secrets.RedactKeys(o))
	return string(text), err
}
