package pipeline

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// maxOverwrites limits the effects that overwrites lists.
const maxOverwrites = 20

// readmissions returns the revocations that the write would undo, if it applies a set.
func (w *write) readmissions() []state.Revocation {
	if w.command.Set == nil {
		return nil
	}
	return rules.Readmissions(w.diff.Old, w.diff.New, w.diff.Changes)
}

// overwrites reports the decisions from outside an apply set that the write would overrule, except for the objects in
// consented. [Consent.ToAll] does not cover them, because a pipeline may set it for every commit.
func (w *write) overwrites(consented []intent.Path) (report traffic.LossReport) {
	add := func(p intent.Path, effect string) {
		if !slices.ContainsFunc(consented, p.IsWithin) {
			report.Effects, report.Objects = append(report.Effects, document.Name(p)+effect), append(report.Objects, p)
		}
	}
	for _, r := range w.readmissions() {
		effect := " may give back access that was revoked outside the apply set at revision "
		if r.Path.Kind() == intent.KindClient {
			effect = " would get back access that was revoked outside the apply set at revision "
		}
		add(r.Path, effect+r.Revision.String())
	}
	for _, c := range w.diff.Changes {
		if set, other := w.command.Set, c.Old.ApplySet(); set != nil && c.New.ApplySet() == set.Name && other != "" && other != set.Name {
			add(c.Path, " would be taken over from apply set "+other)
		}
	}
	if more := len(report.Effects) - maxOverwrites; more > 0 {
		report.Effects = append(report.Effects[:maxOverwrites], fmt.Sprintf("and %d more", more))
	}
	return report
}

// emptiedSet reports a loss if the write prunes an apply set to nothing, unless each deletion is in consented. An input
// without documents is more often the result of a failed command than a decision.
func (w *write) emptiedSet(consented []intent.Path) (report traffic.LossReport) {
	for _, op := range w.command.Ops {
		if w.EmptiesSet && op.Method == intent.Delete && !slices.ContainsFunc(consented, op.Path.IsWithin) {
			report.Objects = append(report.Objects, op.Path)
		}
	}
	if len(report.Objects) > 0 {
		report.Effects = []string{"no document describes an object, so all documents of apply set " + w.command.Set.Name + " would be deleted"}
	}
	return report
}

// prunesAny reports whether the write applies a set, and deletes one of the given documents.
func (w *write) prunesAny(documents []intent.Path) bool {
	return w.command.Set != nil && slices.ContainsFunc(documents, func(p intent.Path) bool { return !p.IsEntry() && w.diff.New.Get(p) == nil })
}

// warnOfRevokedSets names the apply sets whose files still grant the access that the write revokes.
func warnOfRevokedSets(_ context.Context, w *write) (out []warning.Warning, _ error) {
	revoked := w.decision.Outcome.Revoked
	for _, set := range slices.Sorted(maps.Keys(revoked)) {
		out = append(out, warning.New(warning.SetMustFollow, revoked[set][0], "apply set "+set+" still describes the earlier version of "+nameObjects(revoked[set])+
			": make the same change in its files, or its next apply will be refused"))
	}
	return out, nil
}
