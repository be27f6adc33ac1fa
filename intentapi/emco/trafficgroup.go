package emco

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A traffic group consists of the intents whose names have its name as their qualifier, such as the service
// web~catalog. It exists while it has intents, or while it has a record, which EMCO's clients create before the first
// intent. The store treats the record like any other object of its group, and knows nothing of the intents in it.

// memberKinds lists the kinds of the intents in a traffic group.
var memberKinds = []intent.Kind{intent.KindService, intent.KindExternalService, intent.KindIstioResource}

// ParentOf returns the path of the object that contains the object at p in EMCO's tree, or "".
func ParentOf(p intent.Path) intent.Path {
	if slices.Contains(memberKinds, p.Kind()) {
		return p.Group().Child(intent.KindTrafficGroup, p.Qualifier())
	}
	return p.Parent()
}

// Get returns the object at p as EMCO's clients see it, or nil. An entry has the version of its service, and a traffic
// group without a record has the version of its group.
func Get(st *state.State, p intent.Path) *intent.Object {
	if o := st.Versioned(p); o != nil || p.Kind() != intent.KindTrafficGroup {
		return o
	}
	if !(&view{state: st}).hasMembers(p) {
		return nil
	}
	return intent.PutOp(p, &intent.TrafficGroupSpec{}).Object.WithVersionOf(st.Get(p.Group()))
}

// List returns the objects that are in the same collection of EMCO's tree as the path member, ordered by name.
func List(st *state.State, member intent.Path) (objects []*intent.Object) {
	kind := member.Kind()
	qualifier := member.Qualifier()
	paths := map[intent.Path]bool{}
	for o := range st.List(kind, intent.Path(member.Collection())) {
		if o.Path.Qualifier() == qualifier {
			paths[o.Path] = true
		}
	}
	if kind == intent.KindTrafficGroup {
		for _, memberKind := range memberKinds {
			for o := range st.List(memberKind, member.Group()) {
				paths[ParentOf(o.Path)] = true
			}
		}
	}
	for _, p := range slices.Sorted(maps.Keys(paths)) {
		objects = append(objects, Get(st, p))
	}
	return objects
}

// EnforceTrafficGroups treats traffic groups as the parents of their intents. It rejects the creation of an intent in a
// traffic group that does not exist, and adds the deletion of the intents to the deletion of a traffic group. For each
// returned operation, sources has the index of the operation in ops that it belongs to.
func EnforceTrafficGroups(st *state.State, ops []intent.Op) (expanded []intent.Op, sources []int, _ error) {
	v := &view{state: st, written: map[intent.Path]*intent.Object{}}
	for i, op := range ops {
		steps, err := v.expand(op)
		if err != nil {
			err.Op = i
			err.Path = op.Path
			return nil, nil, err
		}
		for _, step := range steps {
			expanded = append(expanded, step)
			sources = append(sources, i)
			v.written[step.Path] = step.Object
		}
	}
	return expanded, sources, nil
}

// ExpandDeletions is like [EnforceTrafficGroups] for the deletions in a file. It omits the deletion of a traffic group
// without a record whose last intent has already been deleted by an earlier operation.
func ExpandDeletions(st *state.State, ops []intent.Op) ([]intent.Op, error) {
	ops, _, err := EnforceTrafficGroups(st, ops)
	return slices.DeleteFunc(ops, func(op intent.Op) bool {
		return op.Path.Kind() == intent.KindTrafficGroup && st.Stored(op.Path) == nil && Get(st, op.Path) != nil
	}), err
}

// expand returns the operations that carry out op.
func (v *view) expand(op intent.Op) (steps []intent.Op, _ *intent.Error) {
	isNewMember := op.Method != intent.Delete && slices.Contains(memberKinds, op.Path.Kind()) && v.get(op.Path) == nil
	parent := ParentOf(op.Path)
	needsParent := isNewMember && v.get(op.Path.Group()) != nil
	if needsParent && v.get(parent) == nil && !v.hasMembers(parent) {
		return nil, intent.Errorf(intent.Conflict, "its parent, %s, does not exist: create it first", document.Mention(parent))
	}
	if op.Path.Kind() == intent.KindTrafficGroup && v.matchesWithoutRecord(op) {
		op.IfMatch = nil // the store would find no object to compare it with
	}
	if op.Method != intent.Delete || op.Path.Kind() != intent.KindTrafficGroup {
		return []intent.Op{op}, nil
	}

	for _, member := range slices.Compact(slices.Sorted(v.members(op.Path))) {
		if !op.Cascade {
			return nil, intent.Errorf(intent.Conflict,
				"the object still has children, such as %s: delete them first, or delete everything with ?cascade=true",
				document.Mention(member))
		}
		steps = append(steps, intent.Op{Method: intent.Delete, Path: member, Cascade: true})
	}
	if len(steps) == 0 || v.get(op.Path) != nil || len(op.IfMatch) > 0 {
		steps = append(steps, op)
	}
	return steps, nil
}

// matchesWithoutRecord reports whether op's traffic group exists without a record, and satisfies op's If-Match.
func (v *view) matchesWithoutRecord(op intent.Op) bool {
	if len(op.IfMatch) == 0 || v.get(op.Path) != nil || !v.hasMembers(op.Path) {
		return false
	}
	o := Get(v.state, op.Path)
	matchesVersion := o != nil && slices.Contains(op.IfMatch, o.Metadata.ResourceVersion)
	return slices.Contains(op.IfMatch, "*") || matchesVersion
}

func (v *view) hasMembers(trafficGroup intent.Path) bool {
	for range v.members(trafficGroup) {
		return true
	}
	return false
}

// members yields the intents in a traffic group, in no particular order and possibly twice.
func (v *view) members(trafficGroup intent.Path) iter.Seq[intent.Path] {
	return func(yield func(intent.Path) bool) {
		for p, o := range v.written {
			if o != nil && ParentOf(p) == trafficGroup && !yield(p) {
				return
			}
		}
		for _, kind := range memberKinds {
			prefix := trafficGroup.Group().Child(kind, kind.JoinName(trafficGroup.Name(), ""))
			for o := range v.state.ListAfter(kind, trafficGroup.Group(), prefix) {
				name, hasPrefix := strings.CutPrefix(string(o.Path), string(prefix))
				if !hasPrefix {
					break
				}
				if !strings.Contains(name, "~") && v.get(o.Path) != nil && !yield(o.Path) {
					return
				}
			}
		}
	}
}
