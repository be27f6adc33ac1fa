package intentapi

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// checkSetOwnership rejects a write that would move an object from another apply set into set.
func checkSetOwnership(st *state.State, written []*parse.Item, set string) error {
	if set == "" {
		return nil
	}
	for i, d := range written {
		other := st.Get(d.Path).ApplySet()
		if !d.IsPart && other != "" && other != set {
			return &intent.Error{Kind: intent.Conflict, Op: i, Path: d.Path, Detail: "the object belongs to apply set " + other + "; describe it in only one apply set, or apply it once without an apply set"}
		}
	}
	return nil
}

// pruneSet returns entries that delete the objects in c's apply set that c does not describe. An object
// is kept, with a warning, if it contains an object that is kept.
func pruneSet(st *state.State, c *ChangeSet, canRead func(intent.Path) bool) (deletions []changeEntry, warnings []warning.Warning) {
	isDescribed, isReplaced := map[intent.Path]bool{}, map[intent.Path]bool{}
	for _, e := range c.entries {
		isDescribed[e.Path], isReplaced[e.Path] = true, e.Object != nil && e.Object.Document != nil
	}

	// Collect the objects in the apply set, and all objects that could prevent their deletion.
	isCandidate := map[intent.Path]bool{}
	paths := slices.Collect(maps.Keys(isDescribed))
	for p := range st.Lookup(state.BySet, c.set) {
		if isDescribed[p] || !canRead(p) {
			continue
		}
		paths = append(paths, p)
		if st.Get(p).ApplySet() == c.set {
			isCandidate[p] = true
			for child := range st.Children(p) {
				paths = append(paths, child.Path)
			}
		}
	}
	slices.Sort(paths)

	keptFor := map[intent.Path]intent.Path{}
	for _, p := range slices.Backward(slices.Compact(paths)) { // children first
		switch {
		case !isDescribed[p] && p.IsEntry() && (isReplaced[p.Service()] || !isCandidate[p]):
			continue // it is deleted or kept with its service
		case !isCandidate[p] && p.Kind() == intent.KindGeneratorResult:
			continue // it is deleted with its generator
		case isCandidate[p] && keptFor[p] == "":
			deletions = append(deletions, newDeletion(&parse.Item{Path: p}, false))
			continue
		case isCandidate[p]:
			warnings = append(warnings, warning.New(warning.NotPruned, p, fmt.Sprintf("%s was not pruned, because it still contains %s", document.Name(p), document.Name(keptFor[p]))))
		}
		for above := p.Parent(); above != ""; above = above.Parent() {
			keptFor[above] = cmp.Or(keptFor[above], p.Document())
		}
	}
	return deletions, warnings
}

// describeSetApply returns what the records of an apply set must note about a write with the given operations.
func (r *request) describeSetApply(st *state.State, name string, ops []intent.Op, prunes bool) *state.SetApply {
	a, isWritten := &state.SetApply{Name: name}, map[intent.Path]bool{}
	for _, op := range ops {
		a.Projects, isWritten[op.Path] = append(a.Projects, op.Path.Project()), true
	}
	for record := range st.ApplySets(name) {
		coversAll := prunes && r.mayWriteSet(st, record)
		if coversAll {
			a.Projects = append(a.Projects, record.Project)
		}
		for _, d := range record.Drifted {
			if coversAll || isWritten[d.Path] {
				a.Settled = append(a.Settled, d.Path)
			}
		}
	}
	a.Projects = slices.Compact(slices.Sorted(slices.Values(a.Projects)))
	return a
}

// warnOfEscaped warns of the documents that an apply would have pruned, had they not left the apply set by other means.
func warnOfEscaped(st *state.State, command rules.Command) (warnings []warning.Warning) {
	for _, p := range command.Set.Settled {
		if o := st.Get(p); o != nil && o.ApplySet() == "" && !slices.ContainsFunc(command.Ops, func(op intent.Op) bool { return op.Path == p }) {
			warnings = append(warnings, warning.New(warning.NotPruned, p, document.Name(p)+" was not pruned, because it was last applied without the apply set: delete it if it is no longer needed"))
		}
	}
	return warnings
}

func (r *request) mayWriteSet(st *state.State, record *state.ApplySet) bool {
	if record.Project == "" {
		return r.Caller.HasRole(st, intent.RoleRequirement{Roles: []v1.Role{v1.Admin}})
	}
	return r.Caller.HasRole(st, r.RoleFor(intent.Op{Method: intent.Put, Path: anyGroupOf(record.Project)}))
}
