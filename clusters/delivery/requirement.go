package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A requirement selects the objects that [evidence.sync] evaluates. A report about the current configuration always
// counts as evidence. Because a busy or offline cluster lags behind, the requirement also specifies which earlier
// reports count.
type requirement struct {
	overXDS, inBundle []*resource.Type // the types that istiod and the installer, respectively, must acknowledge

	since intent.Revision // reports about this revision or a later one count; 0 means none
	// isUnchanged reports whether the selected objects of the given type are unchanged since the given
	// revision. It may be nil.
	isUnchanged func(*resource.Type, intent.Revision) bool
	failures    failureFilter // nil means that no failed object counts

	isWhole       bool // all objects are selected, so every reported failure counts
	isRemoval     bool // the objects must be absent
	ignoresIstiod bool // an agent's acknowledgment is enough
	explainsDelay bool // include a message even for an ordinary delay
}

// A failureFilter decides which failed objects of a report belong to a requirement.
type failureFilter interface {
	includes(intent.FailedObject) bool
	canName(intent.FailedObject) bool
	// mayBeOmitted reports whether a truncated report, which names only some of its count failures, may omit a
	// failure that belongs to the requirement.
	mayBeOmitted(count int, named []intent.FailedObject) bool
}

// counts reports whether a report about the earlier revision is valid evidence for the selected objects of
// types.
func (r *requirement) counts(revision intent.Revision, types []*resource.Type) bool {
	hasChanged := func(t *resource.Type) bool { return r.isUnchanged == nil || !r.isUnchanged(t, revision) }
	return r.isRecent(revision) || (revision > 0 && !slices.ContainsFunc(types, hasChanged))
}

func (r *requirement) isRecent(revision intent.Revision) bool {
	return r.since > 0 && revision >= r.since
}

// objectList is a [failureFilter] that matches a list of objects that the reader is allowed to see.
type objectList []*resource.Resource

func (l objectList) includes(f intent.FailedObject) bool {
	return f.Kind == intent.BundleKind || slices.ContainsFunc(l, func(o *resource.Resource) bool {
		hasSameName := f.Namespace == o.Namespace && f.Name == o.Name
		return f.Kind == o.Type.Kind && (f.Name == "*" || hasSameName)
	})
}

func (objectList) canName(f intent.FailedObject) bool           { return f.Kind != intent.BundleKind }
func (objectList) mayBeOmitted(int, []intent.FailedObject) bool { return true }

// isIn reports whether a snapshot contains exactly these versions of the objects.
func (l objectList) isIn(snap *snapshot.Snapshot) bool {
	return !slices.ContainsFunc(l, func(o *resource.Resource) bool {
		other := snap.Resources(o.Type.ID).Get(o.FullName())
		return other == nil || other.Hash != o.Hash
	})
}
