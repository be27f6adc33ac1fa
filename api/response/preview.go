package response

import (
	"encoding/json"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
)

// Preview is the result of a dry run, or the difference between two revisions.
type Preview struct {
	Revision intent.Revision   `json:"revision"` // the store's revision before the change
	Clusters []ClusterDiff     `json:"clusters"` // only the affected clusters, ordered by each entry's first cluster name
	Warnings []warning.Warning `json:"warnings"`
	Objects  []ObjectChange    `json:"objects"` // the objects that the write would change, limited to those that the caller may read
	// The documents that contain these objects, as YAML. `before` or `after` is empty if the document does not exist
	// at that point.
	Documents []DocumentChange `json:"documents,omitempty"`
	// The write's effects on declared calls, and on calls to open services. `notes` describes the other calls.
	Traffic []CallChange `json:"traffic"`
	Drains  []Drain      `json:"drains,omitempty"` // the open connections that would be closed, because proxies replace their listeners
	// Effects that are not tied to a declared call: other pod ports that open or close, and services whose identity
	// other clusters can't verify.
	Notes   []string     `json:"notes,omitempty"`
	Steps   []waves.Step `json:"steps,omitempty"`   // the steps of the rollout that the write would start
	Running []string     `json:"running,omitempty"` // the other rollouts that are still delivering some of this write's objects

	NeedsConfirmation []string `json:"needsConfirmation,omitempty"` // the effects that cause the write to be rejected unless it is sent with confirm=true
	NeedsApproval     []string `json:"needsApproval,omitempty"`     // why the write is rejected unless an approver of a protected namespace sends it

	// Whether the caller may not read all projects. The preview then covers only what the caller may see, and the calls of
	// the caller's apps to other projects' services have no details.
	IsFiltered bool `json:"filtered,omitempty"`

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
}

// IsIncomplete reports whether the change may affect calls or clusters that the preview does not list.
func (p *Preview) IsIncomplete() bool {
	return slices.ContainsFunc(p.Warnings, func(w warning.Warning) bool { return w.Name == warning.PreviewOmitsCalls })
}

// ObjectChange is the effect of a write on a stored object.
type ObjectChange struct {
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect" jsonschema:"enum=created,enum=updated,enum=deleted"`
}

// ClusterDiff is the effect of a change on the generated objects of one cluster, or of each cluster in a
// [ClusterGroup].
type ClusterDiff struct {
	// The cluster, as provider/cluster. If more than three clusters have identical changes, the name of an entry in
	// `clusterGroups`.
	Cluster string           `json:"cluster"`
	Added   []map[string]any `json:"added"` // manifests
	Changed []ObjectPatch    `json:"changed"`
	Removed []ObjectRef      `json:"removed"`

	Delivery DeliveryChange `json:"delivery,omitzero"` // present if the cluster's delivery channel would change
}

// DeliveryChange reports that a cluster's delivery channel changes.
type DeliveryChange struct {
	From v1.Delivery `json:"from"`
	To   v1.Delivery `json:"to"`
}

// ObjectPatch is the change to a generated object, as a JSON merge patch (RFC 7396).
type ObjectPatch struct {
	ObjectRef
	// A JSON merge patch (RFC 7396). Once a preview exceeds 512 KiB, patches are omitted, added objects contain only
	// their names, and the response includes a warning.
	Patch json.RawMessage `json:"patch,omitempty"`
}
