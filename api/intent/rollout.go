package intent

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// RolloutSpec is a change that is delivered to clusters in waves. Until the last wave has acknowledged the
// change, the stored objects remain unmodified, and state.State.ForCluster overlays the resolved change on
// them. As a result, later writes reach all clusters, and a rollback has no stored objects to restore.
type RolloutSpec struct {
	Strategy waves.Strategy `json:"strategy"`
	Progress waves.Progress `json:"progress"`
	By       string         `json:"by,omitempty"`
	Confined bool           `json:"confined,omitempty"` // the author may write only to certain projects

	// The author, or one of the author's Groups, must hold the Required roles until the rollout ends.
	Groups   []string          `json:"groups,omitempty"`
	Required []RoleRequirement `json:"required,omitempty"`

	// Projects is the result of [ProjectsOf] for the operations that the rollout started with.
	Projects []Path `json:"projects"`

	// Ops are the rollout's operations, without preconditions. Their objects are dropped when the rollout ends.
	Ops []Op `json:"ops"`
	// Resolved is the effect of Ops on the stored objects. It is nil once the rollout has ended.
	Resolved *ResolvedChange `json:"resolved,omitempty"`

	// ReservedVIPs are the addresses of the hosts that the change adds.
	ReservedVIPs map[string]VIP `json:"reservedVips,omitempty"`
	// KnownFailures holds the objects that were already failing before the rollout started, keyed by
	// provider/cluster.
	KnownFailures map[string]Failures `json:"knownFailures,omitempty"`
	// KnownProblems has the sorted hashes of the health problems that clusters had before their step.
	KnownProblems []uint32 `json:"knownProblems,omitempty"`
}

// MaxKnownProblems limits [RolloutSpec.KnownProblems].
const MaxKnownProblems = 100_000

// IsKnownProblem reports whether the health problem with the given hash may predate the change.
func (r *RolloutSpec) IsKnownProblem(hash uint32) bool {
	_, isKnown := slices.BinarySearch(r.KnownProblems, hash)
	return isKnown || len(r.KnownProblems) == MaxKnownProblems
}

// ResolvedChange is a validated change that can be applied without evaluating any rules. It is immutable, and
// is shared by all versions of a rollout that have the same change.
type ResolvedChange struct {
	// Ops contains one operation for each changed object: a PUT with the final object, or a DELETE.
	Ops []Op `json:"ops"`

	// Keys is the write set of the change, as a state.Keys.
	Keys []uint64 `json:"keys"`
}

// Failures are the objects that a cluster's installer and agent report as failed.
type Failures struct {
	Count   int            `json:"count"`
	Objects []FailedObject `json:"objects"` // the first of the failed objects
}

func (*RolloutSpec) normalize() {}

func (*RolloutSpec) validate(*field.Violations) {}

// RolloutPath returns the path of the rollout that started at a revision.
func RolloutPath(start Revision) Path { return Path("/v2/rollouts/" + start.String()) }

// RolloutStart returns the revision at which the rollout at the given path started.
func RolloutStart(rollout Path) Revision {
	start, _ := strconv.ParseUint(rollout.Name(), 10, 64) // the store generated the name, so it is valid
	return Revision(start)
}

// ProjectsOf returns the projects that contain paths, sorted and without duplicates. The result includes "" if
// any path is outside all projects, as a cluster is.
func ProjectsOf(paths []Path) []Path {
	projects := make([]Path, len(paths))
	for i, p := range paths {
		projects[i] = p.Project()
	}
	slices.Sort(projects)
	return slices.Clone(slices.Compact(projects))
}

// HasProject reports whether the rollout writes to project. If project is "", it reports whether the rollout
// writes clusters.
func (r *RolloutSpec) HasProject(project Path) bool { return slices.Contains(r.Projects, project) }

// Writes reports whether the rollout writes or deletes the object at a path.
func (r *RolloutSpec) Writes(p Path) bool {
	return slices.ContainsFunc(r.Ops, func(op Op) bool {
		isCascadingDelete := op.Method == Delete && op.Cascade
		return op.Path == p || isCascadingDelete && p.IsDeletedWith(op.Path)
	})
}
