package pipeline

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// maxOverwrites limits the effects that overwrites lists.
const maxOverwrites = 20

// readmissionAdvice ends the description of a readmission that is not confirmed.
const readmissionAdvice = ": make the same revocation in the files"

// readmissions returns the revocations that the write may undo only with a confirmation by name. For a write that applies
// no set, these are only the deleted clients.
func (w *write) readmissions() []state.Revocation {
	if w.command.Kind != rules.Transact {
		return nil
	}
	undone := rules.Readmissions(w.diff.Old, w.diff.New, w.diff.Changes)
	return slices.DeleteFunc(undone, func(r state.Revocation) bool { return w.command.Set == nil && !r.IsDeletedClient })
}

// overwrites reports the decisions from outside an apply set that the write would overrule, except for the objects in
// consented. [Consent.ToAll] does not cover them, because a pipeline may set it for every commit.
func (w *write) overwrites(consented []intent.Path) (report guard.LossReport) {
	for _, r := range w.readmissions() {
		if slices.Contains(consented, r.Path) { // the name of its group may have been given for another reason
			continue
		}
		verb := "may give"
		if r.Path.Kind() == intent.KindClient {
			verb = "would get"
		}
		report.Objects = append(report.Objects, r.Path)
		effect := fmt.Sprintf("%s %s back access that was revoked outside the apply set at revision %s",
			document.Name(r.Path), verb, r.Revision)
		report.Effects = append(report.Effects, effect+readmissionAdvice)
	}

	var taken []intent.Path
	for _, c := range w.diff.Changes {
		from, to := c.Old.ApplySet(), c.New.ApplySet()
		isMove := from != "" && to != "" && from != to
		if isMove && w.command.Set != nil && !slices.ContainsFunc(consented, c.Path.IsWithin) {
			taken = append(taken, c.Path)
			report.Effects = append(report.Effects, document.Name(c.Path)+" would be taken over from apply set "+from)
		}
	}
	report.Objects = append(report.Objects, outermost(taken)...)

	report.Effects = abbrev.List(report.Effects, maxOverwrites, "")
	return report
}

// emptiedSet reports a loss for a write that prunes an apply set to nothing, unless each deletion is in consented. An input
// without documents is more often the result of a failed command than a decision.
func (w *write) emptiedSet(consented []intent.Path) (report guard.LossReport) {
	for _, op := range w.command.Ops {
		if op.Method == intent.Delete && !slices.ContainsFunc(consented, op.Path.IsWithin) {
			report.Objects = append(report.Objects, op.Path)
		}
	}
	if len(report.Objects) > 0 {
		report.Effects = []string{
			"no document describes an object, so all documents of apply set " + w.command.Set.Name + " would be deleted",
		}
	}
	return report
}

// prunesAny reports whether the write applies a set, and deletes one of the given documents.
func (w *write) prunesAny(documents []intent.Path) bool {
	isPruned := func(p intent.Path) bool { return !p.IsEntry() && w.diff.New.Get(p) == nil }
	return w.command.Set != nil && slices.ContainsFunc(documents, isPruned)
}

// warnOfRevokedSets names the apply sets whose files still grant the access that the write revokes.
func warnOfRevokedSets(_ context.Context, w *write) (out []warning.Warning, _ error) {
	revoked := w.decision.Outcome.Revoked
	for _, set := range slices.Sorted(maps.Keys(revoked)) {
		var paths []intent.Path
		for _, r := range revoked[set] {
			if !r.IsSettled {
				paths = append(paths, r.Path)
			}
		}
		if len(paths) == 0 {
			continue
		}
		change := "make the same change"
		if len(paths) == 1 && rules.IsBlockedClient(w.diff.New, paths[0], guard.FindGains) {
			change = "give the client `allow: []`"
		}
		out = append(out, warning.New(warning.SetMustFollow, paths[0],
			"apply set "+set+" still describes the earlier version of "+nameObjects(outermost(paths))+
				": "+change+" in its files, or its next apply will be refused"))
	}
	return out, nil
}

// warnOfDrift names the apply sets whose next apply undoes the write. [warnOfRevokedSets] covers the writes that a set can't undo.
func warnOfDrift(_ context.Context, w *write) (out []warning.Warning, _ error) {
	if w.command.Kind != rules.Transact || w.command.Set != nil {
		return nil, nil
	}
	edited := map[string][]intent.Path{} // by apply set
	for _, c := range w.diff.Changes {
		p := c.Path.Document()
		set := w.diff.Old.Get(p).ApplySet()
		if set != "" && !c.FillsOmittedValues() && len(w.decision.Outcome.Revoked[set]) == 0 {
			edited[set] = append(edited[set], p)
		}
	}
	for _, set := range slices.Sorted(maps.Keys(edited)) {
		out = append(out, warning.New(warning.SetMustFollow, edited[set][0],
			"apply set "+set+" owns "+nameObjects(outermost(edited[set]))+": unless its files have the same change, its next apply will undo it"))
	}
	return out, nil
}
