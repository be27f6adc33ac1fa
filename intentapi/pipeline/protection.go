package pipeline

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/guard"
	"github.com/meshwright/meshwright/snapshot/review/protection"
)

// maxApprovals limits the reasons that a write's refusal lists.
const maxApprovals = 20

// checkProtection rejects a write that may give access to a protected namespace, unless an approver or an admin makes it. A dry run
// only records the reasons, so that the approver can read its plan.
func checkProtection(ctx context.Context, w *write) error {
	mayGrant := w.command.Kind == rules.Transact && !w.decision.IsRevocation && !w.decision.Repeated
	if !mayGrant || w.caller.HasRole(w.state, intent.RoleRequirement{Roles: []v1.Role{v1.Admin}}) {
		return nil
	}
	gains, err := protection.Gains(ctx, w.diff, w.isConfined())
	if err != nil {
		return err
	}
	var reasons []string
	for _, gain := range gains {
		reasons = append(reasons, w.missingApprovals(gain)...)
	}
	w.approvals = abbrev.List(slices.Compact(slices.Sorted(slices.Values(reasons))), maxApprovals, "")
	if len(reasons) == 0 || w.DryRun {
		return nil
	}
	p := problem.New(http.StatusForbidden, "this change may give access to a protected namespace, so an approver must apply it")
	p.Type = problem.UnapprovedType
	for _, line := range slices.Concat(w.approvals, w.revocationCommands()) {
		p.Errors = append(p.Errors, field.Violation{Message: line})
	}
	return p
}

// missingApprovals returns a sentence for each approval that gain needs, and that the write's author can't give.
func (w *write) missingApprovals(gain protection.Gain) (out []string) {
	subject := w.nameOrChange(gain.Intent)
	if gain.Namespace == "" {
		return []string{subject + " can affect any namespace, and needs an admin"}
	}
	var reason string
	if gain.Reason != "" && w.canRead(gain.Intent) {
		reason = " (" + gain.Reason + ")"
	}
	for project := range w.state.ObjectsAt(w.state.Lookup(state.ByProtectedNamespace, gain.Namespace)) {
		switch {
		case project.ProjectSpec().HasApprover(w.caller.Name, w.caller.Groups):
		case w.canRead(project.Path):
			approvers := append(v1.SubjectNames(project.ProjectSpec().Approvers), "an admin")
			out = append(out, fmt.Sprintf("%s may give access to namespace %s%s, and needs an approver of %s: %s",
				subject, gain.Namespace, reason, document.Name(project.Path), strings.Join(approvers, ", or ")))
		default:
			out = append(out, subject+" may give access to a namespace that another project protects: ask an admin for its approvers")
		}
	}
	return out
}

func (w *write) canRead(p intent.Path) bool { return w.caller.CanRead == nil || w.caller.CanRead(p) }

func (w *write) nameOrChange(p intent.Path) string {
	if w.canRead(p) {
		return document.Name(p)
	}
	return "this change"
}

// revocationCommands tells the author of a refused write how to make its revocations anyway.
func (w *write) revocationCommands() (out []string) {
	old, next := w.diff.Old, w.diff.New
	for _, p := range rules.RevokedAccess(old, next, w.diff.Changes) {
		switch {
		case p.Kind() != intent.KindClient || !w.canRead(p):
		case len(topology.RulesOfClient(next, p, v1.Allow)) == 0:
			out = append(out, "this revocation needs no approval, and was not applied: meshwright delete "+document.Name(p))
		default:
			out = append(out, "the change to "+document.Name(p)+" may also remove access: commit that part by itself")
		}
	}
	return out
}

// mustSkipWaves reports whether undoing the change in waves may give access to a protected namespace. Such a change starts no rollout,
// so no abort can restore access, and the controller's aborts, which bypass the pipeline, need no check. Unless the change only
// removes access, its author must confirm that.
func (w *write) mustSkipWaves(ctx context.Context, inWaves *diff.Diff) (bool, error) {
	if !protection.IsInUse(w.state) {
		return false, nil
	}
	undone := inWaves.New.ChangesTo(inWaves.Old, state.ChangedPaths(inWaves.Changes))
	gains, err := protection.Gains(ctx, diff.New(inWaves.New, inWaves.Old, undone), w.isConfined())
	if err != nil || len(gains) == 0 {
		return false, err
	}
	if protection.OnlyRemovesAccess(w.diff) {
		w.warn(warning.RevocationImmediate, "this change takes effect on all clusters at once, because it only removes access to a protected namespace")
		return true, nil
	}

	reason := "because aborting the change to " + w.nameOrChange(gains[0].Intent) + " may give access to a protected namespace"
	w.warn(warning.RolloutBypassed, "this change takes effect on all clusters at once, "+reason)
	w.skippedWaves.Effects = []string{"all clusters would receive this change at once, " + reason}
	for _, c := range inWaves.Changes {
		w.skippedWaves.Objects = append(w.skippedWaves.Objects, c.Path.Document())
	}
	return true, nil
}

// unconfirmedSkip reports the loss of the waves, unless all documents that skip them are in consented.
func (w *write) unconfirmedSkip(consented []intent.Path) guard.LossReport {
	isConsented := func(p intent.Path) bool { return slices.ContainsFunc(consented, p.IsWithin) }
	if objects := slices.DeleteFunc(outermost(w.skippedWaves.Objects), isConsented); len(objects) > 0 {
		return guard.LossReport{Effects: w.skippedWaves.Effects, Objects: objects}
	}
	return guard.LossReport{}
}

// isConfined reports whether grants confine the write's raw objects. A viewer of all projects plans for a pipeline that may edit
// them all, and the plan must fail if that pipeline's write would.
func (w *write) isConfined() bool {
	return w.command.Confined && !(w.DryRun && w.caller.HasRole(w.state, intent.ViewAllProjects))
}

// endedProtections reports each namespace that a project stops protecting, unless the project is in consented.
func (w *write) endedProtections(consented []intent.Path) (report guard.LossReport) {
	for _, c := range w.diff.Changes {
		if c.Path.Kind() != intent.KindProject || c.Old == nil || slices.Contains(consented, c.Path) {
			continue
		}
		for _, namespace := range c.Old.ProjectSpec().ProtectedNamespaces {
			if c.New == nil || !slices.Contains(c.New.ProjectSpec().ProtectedNamespaces, namespace) {
				report.Objects = append(report.Objects, c.Path)
				report.Effects = append(report.Effects, document.Name(c.Path)+" would no longer protect namespace "+namespace)
			}
		}
	}
	return report
}
