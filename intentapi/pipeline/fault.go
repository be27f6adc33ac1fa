package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/review/guard"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// maxFaults limits the faults that a rejection lists.
const maxFaults = 20

// newFaults reports the settings that the write introduces, and that are certainly void or wider than they say. It omits
// those of the services in consented. [Consent.ToAll] does not cover them, because a pipeline may set it for every commit.
func (w *write) newFaults(ctx context.Context, consented []intent.Path) (report guard.LossReport, _ error) {
	isUrgent := w.decision.Reverted != "" || (w.decision.RevokesInGroups && !lint.OnlyDeniesNothing(w.diff))
	if len(w.Documents) == 0 || isUrgent {
		return report, nil
	}
	faults, err := lint.NewFaults(ctx, w.diff)
	for _, fault := range faults {
		service := fault.Intent.Service()
		if slices.ContainsFunc(consented, service.IsWithin) || !w.mayHaveCaused(service) {
			continue
		}
		if w.caller.CanRead != nil {
			fault = fault.For(w.caller.CanRead)
		}
		report.Objects = append(report.Objects, service)
		report.Effects = append(report.Effects, document.Name(fault.Intent)+": "+fault.Message)
	}

	report.Effects = abbrev.List(report.Effects, maxFaults, ", which `meshwright validate` lists")
	return report, err
}

// mayHaveCaused reports whether the author can read a service, and has changed a document in its namespace. A fault that
// follows from the other parts of a write, such as a cluster record, is not refused.
func (w *write) mayHaveCaused(service intent.Path) bool {
	if w.caller.CanRead != nil && !w.caller.CanRead(service) {
		return false
	}
	next := w.diff.New
	for _, c := range w.diff.Changes {
		if c.New != nil && w.Documents.Has(c.Path.Document()) && next.Namespace(c.Path) == next.Namespace(service) {
			return true
		}
	}
	return false
}
