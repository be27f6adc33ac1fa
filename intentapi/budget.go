package intentapi

import (
	"errors"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/budget"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/admission"
)

// Applying and validating a write share one budget, whose end refuses the write. All that follows has a limit
// of its own, and gets no more than is left of the budget of the request. What decides about the write therefore
// comes first: grants, the plan of a rollout, and the guard. Warnings and previews come last, and say what they
// lack. All work ends when the request is canceled.

// The limits, in percent of [admission.WriteSteps].
const (
	requestShare  = 225
	grantsShare   = 100
	rolloutShare  = 100
	guardShare    = 50
	warningsShare = 75
	objectsShare  = 75 // of a preview
	callsShare    = 50 // of a preview
	leastShare    = 10 // that each part gets even after the end of the request's budget
)

// isRemoval reports whether operations only delete objects, and so can't generate more than before.
// A routing rule is the exception, because it may hide the rules after it.
func isRemoval(ops []intent.Op) bool {
	return !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Method != intent.Delete || op.Path.Kind() == intent.KindRoutingRule })
}

// isSingleCluster reports whether operations write one cluster and nothing else. Such a write can't be split, and
// a fleet must be able to change whatever its intents have grown to.
func isSingleCluster(ops []intent.Op) bool {
	return len(ops) == 1 && ops[0].Path.Kind() == intent.KindCluster
}

// newWriteMeter returns the meter for applying and validating some operations. The work of a removal
// depends on stored intents alone, and so does that of a write outside the projects. Tenants could make
// it exceed any limit, so it has none, apart from those of [admission.ValidateChanges]. A viewer's dry run
// always has a limit, because nothing depends on its success.
func (r *request) newWriteMeter(ops []intent.Op) *budget.Meter {
	mustSucceed := isRemoval(ops) || isSingleCluster(ops) || len(projectsOf(ops)) == 0 && r.Set.Len(intent.KindProject) > 0
	if mustSucceed && !r.isViewersDryRun(ops) {
		return budget.New(r.Context, budget.Unlimited)
	}
	return budget.New(r.Context, admission.WriteSteps(r.Set))
}

// isViewersDryRun reports whether the caller may only try some operations, and not write them.
func (r *request) isViewersDryRun(ops []intent.Op) bool {
	return r.IsDryRun() && slices.ContainsFunc(ops, func(op intent.Op) bool {
		return op.Path.Project() != "" && !r.Caller.HasRole(r.Set, intent.RequireRole([]intent.Role{intent.Editor, intent.Admin}, op.Path))
	})
}

// applyWithinBudget applies a command to the request's Set, and starts the meter of the write.
func (r *request) applyWithinBudget(command state.Command) (next *state.Set, result state.Result, err error) {
	r.meter, r.otherSteps = r.newWriteMeter(command.Ops), 0
	err = admission.WithinBudget(r.Set, func() error {
		metered := r.Set.WithMeter(r.meter)
		if next, result, err = metered.Apply(command); next == metered { // callers compare the Sets
			next = r.Set
		}
		next = next.WithMeter(nil)
		return err
	})
	return next, result, err
}

// validateChanges is [admission.ValidateChanges] for a command, with the quotas that apply to it. It returns
// the function that finds the warnings.
func (r *request) validateChanges(command state.Command, next *state.Set, changes []state.Change) (findWarnings func() ([]string, error), err error) {
	for _, usage := range r.heldUsages {
		if err := usage.Update(r.Context, r.Set, r.Store.Since); err != nil {
			return nil, err
		}
	}
	valid, err := admission.ValidateChanges(r.Set.WithMeter(r.meter), next.WithMeter(r.meter), changes, r.CanRead, r.heldUsages...)
	if e, ok := errors.AsType[*admission.BudgetError](err); ok && (isRemoval(command.Ops) || isSingleCluster(command.Ops) && !e.IsOfService) {
		return func() ([]string, error) {
			return []string{"the remaining objects were not all validated, because " + e.Error()}, nil
		}, nil
	}
	return func() ([]string, error) { return r.warningsOf(valid) }, err
}

// warningsOf returns the warnings of a write. It leaves enough steps to generate the objects once more, for
// the snapshots or for a preview.
func (r *request) warningsOf(valid *admission.ValidWrite) (warnings []string, err error) {
	err = admission.WithinBudget(r.Set, func() error { // finding the affected clusters still charges the write
		return r.spend(warningsShare, r.meter.Spent(), func(meter *budget.Meter) error {
			warnings = valid.Warnings(meter)
			return nil
		})
	})
	return warnings, err
}

// withBudget does some work with two Sets that charge a meter of [request.spend].
func (r *request) withBudget(share int64, old, next *state.Set, work func(old, next *state.Set) error) error {
	return r.spend(share, 0, func(meter *budget.Meter) error { return work(old.WithMeter(meter), next.WithMeter(meter)) })
}

// spend does some work with a new meter. Its limit is a share, or what the request has left beyond some
// reserved steps if that is less. The error may be [budget.ErrExhausted].
func (r *request) spend(share, reserved int64, work func(*budget.Meter) error) error {
	percent := admission.WriteSteps(r.Set) / 100
	left := requestShare*percent - r.BodySteps - r.meter.Spent() - r.otherSteps - reserved
	meter := budget.New(r.Context, min(share*percent, max(leastShare*percent, left)))
	defer func() { r.otherSteps += meter.Spent() }()
	return budget.Run(func() error { return work(meter) })
}

// readWithBudget does the work for a read of a Set. It has the budget of a write, unless the caller may
// edit all projects: the answers about a whole store are as large as the store.
func (r *request) readWithBudget(set *state.Set, work func(*state.Set) error) error {
	limit := admission.WriteSteps(r.Set)
	if r.Caller.HasRole(r.Set, intent.EditAllProjects) {
		limit = budget.Unlimited
	}
	return budget.Run(func() error { return work(set.WithMeter(budget.New(r.Context, limit))) })
}
