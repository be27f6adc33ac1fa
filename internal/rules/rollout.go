package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// RolloutPlan turns a transaction into a rollout.
type RolloutPlan struct {
	Strategy waves.Strategy

	// Steps is empty if the change affects no cluster. The transaction then starts no rollout, and the rollouts that it
	// continues simply end. A caller that has not planned the steps yet can plan them from [Decision.Unreached].
	Steps []waves.Step

	// Continues lists active rollouts whose changes become part of the new rollout. The new rollout also continues
	// each rollout whose held versions the transaction changes or conflicts with.
	Continues []intent.Path

	// ConfirmedLosses is as in [intent.RolloutSpec]. The new rollout adds those of the rollouts that it continues.
	ConfirmedLosses []intent.Path
}

// RolloutControl is an action on a rollout.
type RolloutControl struct {
	Rollout intent.Path
	Action  waves.Action
	Reason  string
	IfMatch []string // as in an Op
}

// These limits ensure that a rollout, including its later events, fits into one block of a snapshot or backup.
const (
	maxRolloutObjects = 2000
	maxRolloutBytes   = 3 << 20
)

// startRollout holds the versions that the transaction has replaced. If a continued rollout holds an older version
// of an object, the new rollout holds that version instead.
func (tx *txn) startRollout(c Command, d *Decision) error {
	changes := tx.Changes()
	continued, err := tx.continuedRollouts(c, changes)
	if err != nil {
		return err
	}

	r := intent.RolloutSpec{Strategy: c.Rollout.Strategy, Progress: waves.Progress{Steps: c.Rollout.Steps}, By: c.By, Message: c.Message, Confined: c.Confined}
	r.KnownFailures = reportedFailures(tx.base, r.Progress.Steps)
	held, vips, losses := versions{}, tx.previousVIPs(), slices.Clone(c.Rollout.ConfirmedLosses)
	for _, change := range changes {
		held[change.Path] = change.Old
	}
	for _, o := range slices.Backward(continued) {
		old := o.RolloutSpec()
		if old.Progress.Phase != waves.RollingBack { // after an abort, the oldest versions are the stored versions
			maps.Copy(held, versionsOf(old.Hold))
			maps.Copy(vips, old.Hold.VIPs)
			losses = append(losses, old.ConfirmedLosses...)
		}
		inheritKnownProblems(&r, old)
	}
	slices.Sort(losses)
	r.ConfirmedLosses = slices.Compact(losses)
	if r.Hold, err = newHold(tx.Snapshot(), held, vips); err != nil {
		return err
	}

	end := waves.Event{Action: waves.Supersede, By: c.By, Reason: "a later write has replaced its changes"}
	if len(r.Hold.Versions) > 0 && len(r.Progress.Steps) > 0 {
		d.Rollout = intent.RolloutPath(tx.revision)
		end.Reason = "rollout " + d.Rollout.Name() + " continues its changes"
	}
	for _, o := range continued {
		old := *o.RolloutSpec()
		if old.Progress.Phase != waves.RollingBack {
			old.ContinuedBy = d.Rollout
		}
		if err := tx.moveRollout(o.Path, old, end); err != nil {
			return err
		}
	}
	if d.Unreached, err = tx.checkUnreached(r.Hold, changes); err != nil || d.Rollout == "" {
		return err
	}

	for _, p := range r.Hold.Paths() {
		change := intent.RolloutChange{Method: intent.Put, Path: p}
		if tx.next.Stored(p) == nil {
			change.Method = intent.Delete
		}
		r.Changes = append(r.Changes, change)
	}
	r.Projects = intent.ProjectsOf(r.Paths())
	if err := cmp.Or(checkRolloutSize(&r, tx.next), tx.makeRoomForRollout(&r)); err != nil {
		return err
	}
	return tx.moveRollout(d.Rollout, r, waves.Event{Action: waves.Start, By: c.By})
}

// continuedRollouts returns the active rollouts that the command's rollout takes over, oldest first.
func (tx *txn) continuedRollouts(c Command, changes []state.Change) (out []*intent.Object, _ error) {
	if len(changes)+len(tx.heldDeletions) == 0 {
		return nil, nil
	}
	affected := tx.affectedRollouts(c, changes)
	for _, o := range tx.base.ActiveRollouts() {
		isContinued := slices.Contains(c.Rollout.Continues, o.Path)
		if !isContinued && slices.Contains(affected, o) {
			old := o.RolloutSpec().Hold
			hold, err := tx.holdAfter(o, changes, true)
			isContinued = err != nil || !intent.IsSameEncoded(hold.Versions, old.Versions) || slices.ContainsFunc(changes, func(c state.Change) bool {
				_, isHeld := old.Version(c.Path)
				// A host consists of a service's name and its group's namespace. If two rollouts held one each, neither
				// would reserve addresses for the combination.
				group := c.Path.Group()
				return isHeld || group != "" && old.HasWithin(group) && !maps.Equal(hold.VIPs, old.VIPs)
			})
			if !isContinued && !maps.Equal(hold.VIPs, old.VIPs) {
				r := *o.RolloutSpec()
				r.Hold = hold
				tx.putRollout(o.Path, r)
			}
		}
		if !isContinued {
			continue
		}
		// An abort of the new rollout would write all of these objects.
		if !mayWriteAll(tx.base, c, o.RolloutSpec()) {
			return nil, HeldConflict(c, o, "that rollout also changes objects that you may not write, so wait for it to end")
		}
		out = append(out, o)
	}
	return out, nil
}

// mayWriteAll reports whether the author of c may write all objects that a rollout changes.
func mayWriteAll(st *state.State, c Command, r *intent.RolloutSpec) bool {
	return !slices.ContainsFunc(r.Projects, func(project intent.Path) bool {
		required := intent.RequireRole([]v1.Role{v1.Editor, v1.Admin}, project)
		if project == "" { // the rollout changes cluster records
			required = intent.RoleRequirement{Roles: []v1.Role{v1.Admin}, Project: v1.AllProjects}
		}
		if c.IsDryRun {
			required.Roles = append(required.Roles, v1.Viewer)
		}
		return c.Authorization != nil && !st.HasRole(c.By, c.Authorization.Groups, required)
	})
}

// checkUnreached returns the State of the clusters that a new rollout has not reached. It validates the changes that
// can't be held, because these clusters receive them together with the held versions.
func (tx *txn) checkUnreached(hold *intent.Hold, changes []state.Change) (*state.State, error) {
	trial := begin(tx.Snapshot(), tx.at)
	if err := trial.putVersions(versionsOf(hold), hold.VIPs); err != nil {
		return nil, err
	}
	for _, c := range changes {
		if CanHold(c) {
			continue
		}
		if err := trial.validateChange(c, affectedObjects{}, affectedObjects{}); err != nil {
			return nil, intent.Errorf(intent.Conflict, "the change to %s takes effect at once, but depends on changes that are delivered in waves: apply it after the rollout has ended", document.Mention(c.Path))
		}
	}
	return trial.Snapshot(), nil
}

// inheritKnownProblems keeps a continued rollout's record of what was already failing on the clusters that it has
// reached. Otherwise the new rollout would ignore the problems that the older change has caused there.
func inheritKnownProblems(r, old *intent.RolloutSpec) {
	exposed := slices.Clone(old.Exposed)
	for _, step := range old.Progress.Steps {
		if step.StartRevision > 0 {
			exposed = append(exposed, step.Clusters...)
		}
	}
	for _, name := range exposed {
		delete(r.KnownFailures, name)
		if failures, ok := old.KnownFailures[name]; ok {
			r.KnownFailures[name] = failures
		}
	}
	r.Exposed = slices.Compact(slices.Sorted(slices.Values(append(exposed, r.Exposed...))))
	addKnownProblems(r, old.KnownProblems)
}

func addKnownProblems(r *intent.RolloutSpec, hashes []uint32) {
	known := slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.KnownProblems, hashes))))
	r.KnownProblems = known[:min(len(known), intent.MaxKnownProblems)]
}

// checkRolloutSize rejects a rollout that is too large with either its held versions or, as after an abort, the
// versions in stored.
func checkRolloutSize(r *intent.RolloutSpec, stored *state.State) error {
	aborted := *r
	aborted.Hold, aborted.Aborted = &intent.Hold{Keys: r.Hold.Keys}, abortedChanges(r.Hold, stored)
	for _, p := range r.Hold.Paths() {
		aborted.Hold.Versions = append(aborted.Hold.Versions, intent.HeldVersion{Path: p, Object: stored.Stored(p)})
	}
	for _, version := range []*intent.RolloutSpec{r, &aborted} {
		encoded, err := intent.CBOREncoding.Marshal(version)
		if err != nil {
			return err
		}
		if len(encoded) > maxRolloutBytes {
			return intent.Errorf(intent.Invalid, "the rollout changes %d objects and exceeds %d MiB: split the change into several rollouts", len(r.Hold.Versions), maxRolloutBytes>>20)
		}
	}
	if len(r.Hold.Versions) > maxRolloutObjects {
		return intent.Errorf(intent.Conflict, "a rollout can change at most %d objects, and this write changes %d: change fewer objects at a time, or apply them without a rollout", maxRolloutObjects, len(r.Hold.Versions))
	}
	return nil
}

// reportedFailures returns the objects that the installers and agents of the steps' clusters report as failed.
func reportedFailures(s *state.State, steps []waves.Step) map[string]intent.Failures {
	out := map[string]intent.Failures{}
	for _, step := range steps {
		for _, name := range step.Clusters {
			cluster := intent.ParseClusterName(name)
			installer, agent := s.InstallerStatus(cluster), s.AgentStatus(cluster).Report
			if failures := slices.Concat(installer.Failures, agent.Failures()); len(failures) > 0 {
				out[name] = intent.Failures{Count: installer.Failed + agent.UnusedCount(), Objects: failures}
			}
		}
	}
	return out
}

// controlRollout applies a ControlRollout command.
func (tx *txn) controlRollout(c Command) error {
	control := cmp.Or(c.Control, &RolloutControl{})
	o := tx.base.Get(control.Rollout)
	if o == nil || o.Kind() != intent.KindRollout {
		return intent.Errorf(intent.NotFound, "rollout %s not found", field.Clip(control.Rollout.Name()))
	}
	if err := checkConditions(intent.Op{IfMatch: control.IfMatch}, o); err != nil {
		return err
	}
	if err := tx.moveRollout(o.Path, *o.RolloutSpec(), waves.Event{Action: control.Action, By: c.By, Reason: control.Reason}); err != nil {
		return err
	}

	r := *tx.next.Get(o.Path).RolloutSpec()
	switch control.Action {
	case waves.Abort, waves.Cancel:
		if err := tx.revertChange(&r, control.Action == waves.Abort); err != nil {
			return err
		}
	case waves.Forget:
		r.Aborted = nil
	default:
		return nil
	}
	tx.putRollout(o.Path, r)
	return nil
}

// moveRollout applies the event e to a rollout and stores the result.
func (tx *txn) moveRollout(p intent.Path, r intent.RolloutSpec, e waves.Event) error {
	e.Revision, e.At = uint64(tx.revision), tx.at
	reached := r.Progress.Reached
	var err error
	if r.Progress, err = r.Progress.After(e, &r.Strategy); err != nil {
		return intent.Errorf(intent.Conflict, "this action is not allowed for rollout %s: %s", p.Name(), err)
	}
	if r.Progress.Reached > reached && tx.healthProblems != nil {
		var found []uint32
		for _, name := range r.Progress.CurrentStep().Clusters {
			if _, isExposed := slices.BinarySearch(r.Exposed, name); !isExposed {
				found = append(found, tx.healthProblems(intent.ParseClusterName(name))...)
			}
		}
		addKnownProblems(&r, found)
	}
	if r.Progress.Phase.IsFinal() {
		r.Hold, r.KnownFailures, r.KnownProblems, r.Exposed = nil, nil, nil, nil
	}
	tx.putRollout(p, r)
	return nil
}

func (tx *txn) putRollout(p intent.Path, r intent.RolloutSpec) {
	if len(r.KnownFailures) == 0 {
		r.KnownFailures = nil // as after decoding
	}
	tx.put(intent.PutOp(p, &r), tx.next.Get(p))
}
