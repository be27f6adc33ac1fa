package intent

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// RolloutSpec is a change that clusters get in waves. Until the last wave has confirmed it, the
// stored objects stay as they are, and state.State.ForCluster applies the resolved change on top of
// them. So all clusters get later writes, and a rollback has nothing to undo.
type RolloutSpec struct {
	Strategy waves.Strategy `json:"strategy"`
	Progress waves.Progress `json:"progress"`
	By       string         `json:"by,omitempty"`
	Confined bool           `json:"confined,omitempty"` // the author may write to some projects only

	// Role bindings must give the author, or one of the author's Groups, the Required roles until the end.
	Groups   []string          `json:"groups,omitempty"`
	Required []RoleRequirement `json:"required,omitempty"`

	// Projects is the result of [ProjectsOf] for the operations at the start.
	Projects []Path `json:"projects"`

	// Ops have no conditions, and lose their objects when the rollout ends.
	Ops []Op `json:"ops"`
	// Resolved is the effect of Ops on the stored objects. It is nil once the rollout has ended.
	Resolved *ResolvedChange `json:"resolved,omitempty"`

	// ReservedVIPs are the addresses of the hosts that the change adds.
	ReservedVIPs map[string]VIP `json:"reservedVips,omitempty"`
	// KnownFailures has, by provider/cluster, the objects that had failed before the start.
	KnownFailures map[string]Failures `json:"knownFailures,omitempty"`
	// KnownProblems has the sorted hashes of the health problems that clusters had before their step.
	KnownProblems []uint32 `json:"knownProblems,omitempty"`
}

// MaxKnownProblems limits [RolloutSpec.KnownProblems].
const MaxKnownProblems = 100_000

// IsKnownProblem reports whether a health problem may be older than the change.
func (r *RolloutSpec) IsKnownProblem(hash uint32) bool {
	_, isKnown := slices.BinarySearch(r.KnownProblems, hash)
	return isKnown || len(r.KnownProblems) == MaxKnownProblems
}

// ResolvedChange is a validated change, which can be applied without evaluating any rule. It is immutable, and
// all versions of a rollout with the same change share one value.
type ResolvedChange struct {
	// Ops contains a PUT with the finished object, or a DELETE, for each object that changes.
	Ops []Op `json:"ops"`

	// Keys is the write set of the change, as a state.Keys.
	Keys []uint64 `json:"keys"`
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

// RolloutStart returns the revision at which the rollout with a path has started.
func RolloutStart(rollout Path) Revision {
	start, _ := strconv.ParseUint(rollout.Name(), 10, 64) // the store has chosen the name
	return Revision(start)
}

// ProjectsOf returns the projects that some paths are in, in order. The path "" stands for the
// objects outside of projects, such as clusters.
func ProjectsOf(paths []Path) []Path {
	projects := make([]Path, len(paths))
	for i, p := range paths {
		projects[i] = p.Project()
	}
	slices.Sort(projects)
	return slices.Clone(slices.Compact(projects))
}

// HasProject reports whether the rollout writes in a project, or for "" whether it writes clusters.
func (r *RolloutSpec) HasProject(project Path) bool { return slices.Contains(r.Projects, project) }

// Writes reports whether the rollout writes or deletes the object at a path.
func (r *RolloutSpec) Writes(p Path) bool {
	return slices.ContainsFunc(r.Ops, func(op Op) bool { return op.Path == p || op.Method == Delete && op.Cascade && p.IsDeletedWith(op.Path) })
}
