package pipeline

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// A Confirmation is consent that counts for only one change, so that it can stay in a file without confirming a later
// mistake.
type Confirmation struct {
	ChangeID  string // see [write.identifyChange]
	ToAll     bool
	ToObjects []intent.Path
}

// applyConfirmations adds the confirmations that were given for this change to the write's consent.
func applyConfirmations(ctx context.Context, w *write) (err error) {
	if w.Confirmations == nil || w.decision.Repeated {
		return nil
	}
	if w.changeID, err = w.identifyChange(); err != nil {
		return err
	}
	if slices.ContainsFunc(w.Confirmations, func(c Confirmation) bool { return c.ChangeID == w.changeID }) {
		if err := w.warnOfConfirmedLosses(ctx); err != nil {
			return err
		}
	}
	for _, c := range w.Confirmations {
		if c.ChangeID == w.changeID {
			w.Consent.ToAll = w.Consent.ToAll || c.ToAll
			w.Consent.ToObjects = slices.Concat(w.Consent.ToObjects, c.ToObjects)
		}
	}
	return nil
}

// warnOfConfirmedLosses keeps the losses in the plan, because a reviewer can't tell them from the confirmation.
func (w *write) warnOfConfirmedLosses(ctx context.Context) error {
	report, err := w.unconfirmedLosses(ctx, Consent{})
	for _, effect := range report.Effects {
		effect = strings.TrimSuffix(effect, readmissionAdvice)
		w.warnings = append(w.warnings, warning.New(warning.DestructiveChange, "", "this change has a confirmation, and "+effect))
	}
	return err
}

// identifyChange returns a digest of the objects that the write changes: of their new content, and of the revision at
// which each was last written. A dry run and its write therefore have the same digest, regardless of writes to other
// objects in between. The same edit has a different digest if it is made again after a revert.
func (w *write) identifyChange() (string, error) {
	var changes []string
	for i, op := range w.command.Ops {
		if w.decision.Effects[i] == intent.Unchanged {
			continue
		}
		var revision intent.Revision
		if old := w.state.Versioned(op.Path); old != nil {
			revision = old.Revision()
		}
		text, err := json.Marshal([]any{op.Path, revision, op.Object})
		if err != nil {
			return "", err
		}
		changes = append(changes, string(text))
	}
	for _, r := range w.readmissions() { // a deleted object has no revision of its own
		changes = append(changes, fmt.Sprint(r))
	}
	slices.Sort(changes)
	sum := sha256.Sum256([]byte(strings.Join(changes, "\n")))
	return fmt.Sprintf("%x", sum[:8]), nil
}

// describeLosses returns the report's effects, followed by the way to confirm them.
func (w *write) describeLosses(report guard.LossReport) []string {
	if w.changeID == "" || len(report.Effects) == 0 {
		return report.Lines()
	}
	return append(slices.Clip(report.Effects), "to confirm, add this line to the --confirm-file: "+w.confirmationOf(report))
}

// confirmationOf returns the entry NAMES@CHANGE that confirms the report's losses, or "" if the write accepts none.
func (w *write) confirmationOf(report guard.LossReport) string {
	if w.changeID == "" {
		return ""
	}
	names := report.ObjectNames()
	if len(names) == 0 { // a hidden loss has no name
		names = []string{"true"}
	}
	return strings.Join(names, ",") + "@" + w.changeID
}
