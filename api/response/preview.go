package response

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Preview is the result of a dry run, or the difference between two revisions.
type Preview struct {
	Revision  intent.Revision  `json:"revision"` // the store's revision before the change
	Clusters  []ClusterDiff    `json:"clusters"` // only the affected clusters, ordered by each entry's first cluster name
	Warnings  []string         `json:"warnings"`
	Objects   []ObjectChange   `json:"objects"`
	Documents []DocumentChange `json:"documents,omitempty"`
	Traffic   []CallChange     `json:"traffic"`
	Drains    []Drain          `json:"drains,omitempty"`
	Notes     []string         `json:"notes,omitempty"`   // effects that are not tied to a declared call
	Steps     []waves.Step     `json:"steps,omitempty"`   // set for a rollout
	Running   []string         `json:"running,omitempty"` // rollouts that are already delivering some of the operations

	NeedsConfirmation []string `json:"needsConfirmation,omitempty"` // effects that cause the write to be rejected unless confirm=true

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
}

// PreviewLacks is the prefix of each warning that reports a part missing from a preview.
const PreviewLacks = "the preview omits "

// IsIncomplete reports whether the change may affect calls or clusters that the preview does not list.
func (p *Preview) IsIncomplete() bool {
	return slices.ContainsFunc(p.Warnings, func(w string) bool { return strings.HasPrefix(w, PreviewLacks) })
}

// ObjectChange is the effect of a write on a stored object.
type ObjectChange struct {
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
}

// ClusterDiff is the effect of a change on the generated objects of one cluster, or of each cluster in a
// [ClusterGroup].
type ClusterDiff struct {
	Cluster string           `json:"cluster"` // provider/cluster, or the name of a [ClusterGroup]
	Added   []map[string]any `json:"added"`   // manifests
	Changed []ObjectPatch    `json:"changed"`
	Removed []ObjectRef      `json:"removed"`

	Delivery DeliveryChange `json:"delivery,omitzero"`
}

// DeliveryChange reports that a cluster's delivery channel changes.
type DeliveryChange struct {
	From v1.Delivery `json:"from"`
	To   v1.Delivery `json:"to"`
}

// ObjectPatch is the change to a generated object, as a JSON merge patch (RFC 7396).
type ObjectPatch struct {
	ObjectRef
	Patch json.RawMessage `json:"patch,omitempty"` // nil for the later clusters of a very large preview
}
