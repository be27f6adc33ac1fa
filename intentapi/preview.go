package intentapi

import (
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// preview is the answer to a dry run: what would change for the clusters, and which objects
// would be written.
type preview struct {
	*snapshot.Diff
	Objects []objectPreview  `json:"objects"`
	Traffic []traffic.Change `json:"traffic"`
	Steps   []waves.Step     `json:"steps,omitempty"` // of a rollout
}

// objectPreview is an object before and after a write.
type objectPreview struct {
	Path   intent.Path    `json:"path"`
	Effect intent.Effect  `json:"effect"`
	Before *intent.Object `json:"before,omitempty"`
	After  *intent.Object `json:"after,omitempty"`
}

// previewChanges returns what differs between two Sets, as far as canSee allows.
func (r *request) previewChanges(old, next *intent.Set, changes []intent.Change, canSee func(intent.Path, ...intent.Path) bool) (*preview, error) {
	diff, err := snapshot.Preview(old, next, changes, canSee)
	if err != nil {
		return nil, err
	}
	out := &preview{Diff: diff, Objects: []objectPreview{}, Traffic: []traffic.Change{}}
	if calls, err := traffic.Compare(old, next, changes, canSee); err == nil {
		out.Traffic = calls
	} else {
		out.Warnings = append(out.Warnings, "the preview does not say what the change means for calls: "+err.Error())
	}
	for _, c := range changes {
		o := objectPreview{Path: c.Path, Effect: c.Effect(), Before: codec.RedactKeys(c.Old), After: codec.RedactKeys(c.New)}
		if r.canExport(c.Path) {
			out.Objects = append(out.Objects, o)
		}
	}
	return out, nil
}
