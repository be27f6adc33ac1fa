package intent

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// RolloutSpec is a change that clusters get in waves. Until the last wave has confirmed it, the
// stored objects stay as they are, and state.Set.ForCluster applies the operations on top of
// them. So all clusters get later writes, and a rollback has nothing to undo.
type RolloutSpec struct {
	Strategy waves.Strategy `json:"strategy"`
	Progress waves.Progress `json:"progress"`
	By       string         `json:"by,omitempty"`
	Confined bool           `json:"confined,omitempty"` // the author may write to some projects only

	// Ops have no conditions, and lose their objects when the rollout ends.
	Ops []Op `json:"ops"`
	// ReservedVIPs are the addresses of the hosts that the change adds.
	ReservedVIPs map[string]VIP `json:"reservedVips,omitempty"`
	// KnownFailures has, by provider/cluster, the objects that had failed before the start.
	KnownFailures map[string]Failures `json:"knownFailures,omitempty"`
}

// Failures are the objects that the installer and the agent of a cluster complain of.
type Failures struct {
	Count   int            `json:"count"`
	Objects []FailedObject `json:"objects"` // the first of them
}

func (*RolloutSpec) normalize() {}

func (*RolloutSpec) validate(*field.Violations) {}

// RolloutPath returns the path of the rollout that started at a revision.
func RolloutPath(start Revision) Path { return Path("/v2/rollouts/" + start.String()) }

// Writes reports whether the rollout writes or deletes the object at a path.
func (r *RolloutSpec) Writes(p Path) bool {
	return slices.ContainsFunc(r.Ops, func(op Op) bool { return op.Path == p || op.Cascade && p.IsDeletedWith(op.Path) })
}
