package intent

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// RolloutSpec is a write that is delivered to clusters in waves. The write is stored like any other write, and the
// rollout holds the previous versions of its objects for the clusters that it has not reached. See
// docs/design/rollouts.md.
type RolloutSpec struct {
	Strategy waves.Strategy `json:"strategy"`
	Progress waves.Progress `json:"progress"`
	By       string         `json:"by,omitempty"`
	Message  string         `json:"message,omitempty"`  // the message of the write that started the rollout
	Confined bool           `json:"confined,omitempty"` // the author may write only to certain projects

	// Changes lists the objects that the rollout started with, in path order. It determines who may read and control
	// the rollout, so it stays the same after a revocation, and when the rollout ends.
	Changes []RolloutChange `json:"changes"`
	// Projects is the result of [ProjectsOf] for Changes.
	Projects []Path `json:"projects"`

	// Hold is what the clusters receive for which [waves.Progress.Holds] is true. It is nil once the rollout has ended.
	Hold *Hold `json:"hold,omitempty"`

	// Aborted describes the change that an abort has reverted. A write that repeats all of it for a document is rejected.
	Aborted map[Path]Edits `json:"aborted,omitempty"`

	// KnownFailures holds the objects that were already failing before the rollout started, keyed by
	// provider/cluster.
	KnownFailures map[string]Failures `json:"knownFailures,omitempty"`
	// KnownProblems has the sorted hashes of the health problems that clusters had before their step, and of the
	// failed calls that someone has accepted by resuming the rollout.
	KnownProblems []uint32 `json:"knownProblems,omitempty"`
	// ConfirmedLosses lists the clients, services and external services whose calls the author of the change has
	// agreed to break. The rollout fails if its change would break any other call.
	ConfirmedLosses []Path `json:"confirmedLosses,omitempty"`
}

// Edits identify a change to one object by the hashes of the values that it has added and removed.
type Edits struct {
	Added   []uint64 `json:"added,omitempty"`
	Removed []uint64 `json:"removed,omitempty"`
}

// RolloutChange identifies an object that a rollout writes or deletes.
type RolloutChange struct {
	Method Method `json:"method"` // Put or Delete
	Path   Path   `json:"path"`
}

// MaxKnownProblems limits [RolloutSpec.KnownProblems].
const MaxKnownProblems = 100_000

// IsKnownProblem reports whether the health problem with the given hash may predate the change.
func (r *RolloutSpec) IsKnownProblem(hash uint32) bool {
	_, isKnown := slices.BinarySearch(r.KnownProblems, hash)
	return isKnown || len(r.KnownProblems) == MaxKnownProblems
}

// A Hold contains the versions of objects that some clusters receive instead of the stored versions: the previous
// versions while a rollout advances, and the aborted versions while it rolls back. A Hold is immutable, and is shared
// by all versions of a rollout that hold the same objects.
type Hold struct {
	Versions []HeldVersion     `json:"versions"`       // in path order
	VIPs     map[string]v1.VIP `json:"vips,omitempty"` // reserved for the hosts of the held versions

	// Keys is the write set of replacing the stored versions with the held versions, as a state.Keys.
	Keys []uint64 `json:"keys"`
}

// HeldVersion is one version of an object.
type HeldVersion struct {
	Path   Path    `json:"path"`
	Object *Object `json:"object,omitempty"` // nil if the object does not exist in this version
}

// UnmarshalCBOR decodes a version, using its path to determine the type of the object's spec.
func (v *HeldVersion) UnmarshalCBOR(data []byte) error {
	var encoded struct {
		Path   Path            `json:"path"`
		Object cbor.RawMessage `json:"object"`
	}
	err := CBORDecoding.Unmarshal(data, &encoded)
	v.Path = encoded.Path
	if err == nil && len(encoded.Object) > 0 {
		v.Object, err = DecodeObject(v.Path, encoded.Object, CBORDecoding.Unmarshal)
	}
	return err
}

// Version returns the held version of the object at p, and whether the object is held. h may be nil.
func (h *Hold) Version(p Path) (_ *Object, isHeld bool) {
	if h == nil {
		return nil, false
	}
	i, isHeld := slices.BinarySearchFunc(h.Versions, p, func(v HeldVersion, p Path) int { return cmp.Compare(v.Path, p) })
	if !isHeld {
		return nil, false
	}
	return h.Versions[i].Object, true
}

// Paths returns the paths of the held objects, in order. h may be nil.
func (h *Hold) Paths() (paths []Path) {
	if h != nil {
		for _, v := range h.Versions {
			paths = append(paths, v.Path)
		}
	}
	return paths
}

// Objects yields the held versions that exist. h may be nil.
func (h *Hold) Objects(yield func(*Object) bool) {
	if h == nil {
		return
	}
	for _, v := range h.Versions {
		if v.Object != nil && !yield(v.Object) {
			return
		}
	}
}

// HasWithin reports whether the object at p, or an object below it, is held.
func (h *Hold) HasWithin(p Path) bool {
	return slices.ContainsFunc(h.Versions, func(v HeldVersion) bool { return v.Path.IsWithin(p) })
}

// Failures are the objects that a cluster's installer and agent report as failed.
type Failures struct {
	Count   int            `json:"count"`
	Objects []FailedObject `json:"objects"` // the first of the failed objects
}

// Normalize implements [Spec].
func (*RolloutSpec) Normalize() {}

// Validate implements [Spec].
func (*RolloutSpec) Validate(*field.Violations) {}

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

// HasProject reports whether the rollout writes to project.
func (r *RolloutSpec) HasProject(project Path) bool { return slices.Contains(r.Projects, project) }

// Paths returns the paths of the rollout's Changes.
func (r *RolloutSpec) Paths() []Path {
	paths := make([]Path, len(r.Changes))
	for i, c := range r.Changes {
		paths[i] = c.Path
	}
	return paths
}
