package intentapi

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// previewChanges returns the differences between d's two States, filtered by canSee.
func (r *request) previewChanges(d *diff.Diff, changes []state.Change, canSee func(intent.Path, ...intent.Path) bool) (*response.Preview, error) {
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
	changes = slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool { return !r.canExport(c.Path) && !r.PlansAsAdmin(c.Path) })
	for _, c := range changes {
		out.Objects = append(out.Objects, response.ObjectChange{Path: c.Path, Effect: c.Effect()})
	}
	out.Documents, err = compareDocuments(d.Old, changes, r.CanRead)
	return out, err
}

// hiddenDocument replaces the text of a stored document that the caller may plan to change, but may not read.
const hiddenDocument = "# Only an admin may read the stored document.\n"

// previewWrite returns the response to a dry run.
func (r *request) previewWrite(result *pipeline.Result) (*response.Preview, error) {
	d := result.Diff
	preview, err := r.previewChanges(d, d.Changes, r.CanSee)
	if err != nil {
		return nil, err
	}
	preview.NeedsConfirmation = result.Losses
	if plan := result.Command.Rollout; plan != nil && len(plan.Steps) > 0 {
		preview.Steps, _ = groupSteps(d.Old, plan.Steps, nil, &preview.ClusterGroups)
	}
	return preview, nil
}

// compareDocuments returns the old and new text of each document that contains a changed object. The documents'
// unchanged objects are read from st.
func compareDocuments(st *state.State, changes []state.Change, canRead func(intent.Path) bool) (out []response.DocumentChange, _ error) {
	var tops []intent.Path
	byDocument, hasChangedChild := map[intent.Path][]state.Change{}, map[intent.Path]bool{}
	for _, c := range changes {
		top := cmp.Or(c.Path.Service(), c.Path)
		if byDocument[top] == nil && document.FormOf(top.Kind()) != nil {
			tops = append(tops, top)
		}
		byDocument[top], hasChangedChild[c.Path.Parent()] = append(byDocument[top], c), true
	}

	for _, top := range tops {
		if hasChangedChild[top] && isImpliedTrafficGroup(byDocument[top][0]) {
			continue
		}
		old := map[intent.Path]*intent.Object{}
		for _, o := range documentObjects(st, st.Get(top)) {
			old[o.Path] = o
		}
		updated := maps.Clone(old)
		for _, c := range byDocument[top] {
			old[c.Path], updated[c.Path] = codec.RedactKeys(c.Old), codec.RedactKeys(c.New)
		}
		before, err := marshalObjects(old)
		if err != nil {
			return nil, err
		}
		after, err := marshalObjects(updated)
		if err != nil {
			return nil, err
		}
		if before == after {
			continue
		}
		if before != "" && top.Kind() == intent.KindRoleBinding && !canRead(top) {
			before = hiddenDocument
		}
		out = append(out, response.DocumentChange{Name: document.Name(top), Before: before, After: after})
	}
	return out, nil
}

// isImpliedTrafficGroup reports whether c creates a traffic group with no metadata of its own, as happens
// implicitly when its intents' documents are applied.
func isImpliedTrafficGroup(c state.Change) bool {
	if c.Path.Kind() != intent.KindTrafficGroup || c.Old != nil {
		return false
	}
	m := c.New.Metadata
	labels := maps.Clone(m.Labels)
	delete(labels, intent.SetLabel)
	return m.Description+m.UserData1+m.UserData2 == "" && len(labels)+len(m.Annotations) == 0
}

// marshalObjects returns the YAML documents of the objects that are not nil.
func marshalObjects(byPath map[intent.Path]*intent.Object) (string, error) {
	objects := slices.DeleteFunc(slices.Collect(maps.Values(byPath)), func(o *intent.Object) bool { return o == nil })
	slices.SortFunc(objects, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
	text, err := document.Marshal(document.FromStored(objects...))
	return string(text), err
}
