package response

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// Preview is the result of a dry run, or the difference between two revisions.
type Preview struct {
	Revision  intent.Revision  `json:"revision"` // of the store before the change
	Clusters  []ClusterDiff    `json:"clusters"` // in the order of their first names; only those that see a change
	Warnings  []string         `json:"warnings"`
	Objects   []ObjectChange   `json:"objects"`
	Documents []DocumentChange `json:"documents,omitempty"`
	Traffic   []CallChange     `json:"traffic"`
	Drains    []Drain          `json:"drains,omitempty"`
	Notes     []string         `json:"notes,omitempty"`   // effects that belong to no declared call
	Steps     []waves.Step     `json:"steps,omitempty"`   // of a rollout
	Running   []string         `json:"running,omitempty"` // rollouts that are delivering some of the operations already

	NeedsConfirmation []string `json:"needsConfirmation,omitempty"` // the effects for which the write is refused without confirm=true

	ClusterGroups []ClusterGroup `json:"clusterGroups,omitempty"`
}

// PreviewLacks begins each warning about a part that is missing from a preview.
const PreviewLacks = "the preview lacks "

// IsIncomplete reports whether calls or clusters may change that the preview does not list.
func (p *Preview) IsIncomplete() bool {
	return slices.ContainsFunc(p.Warnings, func(w string) bool { return strings.HasPrefix(w, PreviewLacks) })
}

// ObjectChange is the effect of a write on a stored object.
type ObjectChange struct {
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
}

// ClusterDiff is the effect of a change on the generated objects of one cluster, or of each in a group.
type ClusterDiff struct {
	Cluster string           `json:"cluster"` // provider/cluster, or the name of a [ClusterGroup]
	Added   []map[string]any `json:"added"`   // manifests
	Changed []ObjectPatch    `json:"changed"`
	Removed []ObjectRef      `json:"removed"`

	Delivery DeliveryChange `json:"delivery,omitzero"`
}

// DeliveryChange says that a cluster receives its objects through another channel.
type DeliveryChange struct {
	From intent.Delivery `json:"from"`
	To   intent.Delivery `json:"to"`
}

// ObjectPatch is the change of a generated object as a JSON merge patch (RFC 7396).
type ObjectPatch struct {
	ObjectRef
	Patch json.RawMessage `json:"patch,omitempty"` // nil in the later clusters of a very large preview
}
