package rules

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// RolloutPlan turns a transaction into a rollout.
type RolloutPlan struct {
	Strategy waves.Strategy
	Steps    []waves.Step
}

// RolloutControl is an action on a rollout.
type RolloutControl struct {
	Rollout intent.Path
	Action  waves.Action
	Reason  string
	IfMatch []string // as in an Op
}

// resolveRollout validates a rollout's operations against st, and returns the rollout with their resolved
// effect and the addresses reserved for their hosts. The resulting objects have the same metadata on every
// call.
func resolveRollout(st *state.State, p intent.Path, r intent.RolloutSpec) (intent.RolloutSpec, error) {
	tx := begin(st, st.Time())
	tx.revision, tx.at, tx.reservedVIPs = intent.RolloutStart(p), time.Time{}, r.ReservedVIPs
	if err := tx.transact(r.Ops, nil, &Result{}); err != nil {
		return r, err
	}
	r.Resolved, r.ReservedVIPs = &intent.ResolvedChange{}, tx.allocatedVIPs
	for _, c := range tx.Changes() {
		op := intent.Op{Method: intent.Put, Path: c.Path, Object: c.New}
		if c.New == nil {
			op.Method = intent.Delete
		}
		r.Resolved.Ops = append(r.Resolved.Ops, op)
	}
	r.Resolved.Keys = tx.Outcome().Writes
	return r, checkRolloutSize(&r)
}

// maxRolloutBytes ensures that a rollout, including its later events, fits into one block of a snapshot or
// backup.
const maxRolloutBytes = 3 << 20

func checkRolloutSize(r *intent.RolloutSpec) error {
	encoded, err := intent.CBOREncoding.Marshal(r)
	if len(encoded) > maxRolloutBytes {
		return intent.Errorf(intent.Invalid, "the rollout changes %d objects and exceeds %d MiB: split the change into several rollouts", len(r.Resolved.Ops), maxRolloutBytes>>20)
	}
	return err
}

// checkSameEffect checks that a resolved rollout has the same effect on st, which includes the changes of other
// rollouts.
func checkSameEffect(st *state.State, p intent.Path, r intent.RolloutSpec) error {
	other, err := resolveRollout(st, p, r)
	if err == nil && !isSameEncoded(other.Resolved.Ops, r.Resolved.Ops) {
		err = errors.New("its effect depends on another rollout")
	}
	return err
}

// isSameEncoded reports whether a and b have the same stored encoding, in which an empty list equals nil.
func isSameEncoded(a, b any) bool {
	first, err1 := intent.CBOREncoding.Marshal(a)
	second, err2 := intent.CBOREncoding.Marshal(b)
	return err1 == nil && err2 == nil && bytes.Equal(first, second)
}

// ImmediateOps returns the operations that take effect immediately even though their transaction starts a
// rollout, such as registering a cluster. effects holds the effect that each operation would have without a
// rollout.
func ImmediateOps(ops []intent.Op, effects []intent.Effect) (out []intent.Op) {
	for i, op := range ops {
		if effects[i] != intent.Unchanged && !canRollOut(op.Path, effects[i]) {
			out = append(out, op)
		}
	}
	return out
}

// maxRolloutOps limits the size of a rollout, which is written to the log again at each step.
const maxRolloutOps = 2000

// startRollout stores the operations of a transaction as a rollout, except for the [ImmediateOps].
func (tx *txn) startRollout(c Command, effects []intent.Effect, diverted map[int]intent.Effect) error {
	if err := tx.transact(ImmediateOps(c.Ops, effects), nil, &Result{}); err != nil {
		return err
	}
	st, p := tx.Snapshot(), intent.RolloutPath(tx.revision)

	r := intent.RolloutSpec{Strategy: c.Rollout.Strategy, Progress: waves.Progress{Steps: c.Rollout.Steps}}
	for i, op := range c.Ops {
		if diverted[i] != "" || effects[i] == intent.Unchanged || !canRollOut(op.Path, effects[i]) {
			continue
		}
		kept := *cmp.Or(op.State, &intent.ObjectState{})
		if kept.CreatedAt.IsZero() { // generated objects contain the creation time, so it must be stable
			kept.CreatedAt = tx.at
		}
		op.IfMatch, op.IfNoneMatch, op.Prune, op.State = nil, false, false, &kept
		r.Ops = append(r.Ops, op)
	}
	for _, limited := range limitedBy(st, r.Ops) {
		if slices.Contains(intent.PathsOf(c.Ops), limited) {
			r.Ops = append(r.Ops, intent.Op{Method: intent.Put, Path: limited, Object: st.Get(limited)})
		}
	}
	if len(r.Ops) == 0 || len(r.Progress.Steps) == 0 {
		return intent.Errorf(intent.Conflict, "there is nothing to roll out")
	}
	if len(r.Ops) > maxRolloutOps {
		return intent.Errorf(intent.Conflict, "a rollout can change at most %d objects, and this write changes %d: change fewer objects at a time, or apply them without a rollout", maxRolloutOps, len(r.Ops))
	}
	r.Projects = intent.ProjectsOf(intent.PathsOf(r.Ops))
	r.KnownFailures = reportedFailures(st, r.Progress.Steps)
	setAuthor(&r, c)

	if err := tx.makeRoomForRollout(&r); err != nil {
		return err
	}
	r, err := resolveRollout(st, p, r)
	if err != nil {
		return err
	}
	if err := checkIndependent(st, p, &r); err != nil {
		return err
	}
	return tx.moveRollout(p, r, waves.Event{Action: waves.Start, By: c.By})
}

// canRollOut reports whether the effect e on the object at p can be limited to a subset of clusters.
func canRollOut(p intent.Path, e intent.Effect) bool {
	return p.Group() != "" || p.Kind() == intent.KindCluster && e == intent.Replaced
}

// checkIndependent rejects a new rollout that overlaps or conflicts with an active rollout.
func checkIndependent(s *state.State, p intent.Path, r *intent.RolloutSpec) error {
	refuse := func(o *intent.Object) error {
		if r.Confined && !slices.ContainsFunc(o.RolloutSpec().Projects, r.HasProject) {
			return errTaken()
		}
		return intent.Errorf(intent.Conflict, "rollout %s changes the same objects or claims the same names: wait for it to end, or abort it", o.Path.Name())
	}
	for _, o := range s.RolloutsAt(intent.PathsOf(r.Ops)...) {
		other := o.RolloutSpec()
		if slices.ContainsFunc(r.Ops, func(op intent.Op) bool { return other.Writes(op.Path) }) ||
			slices.ContainsFunc(other.Ops, func(op intent.Op) bool { return r.Writes(op.Path) }) {
			return refuse(o)
		}
	}
	active := s.ActiveRollouts()
	states := make([]*state.State, len(active)) // states[i] includes the changes of active[:i+1]
	for i, o := range active {
		s = s.WithRollout(o)
		states[i] = s
	}
	isRefused := func(i int) bool {
		return checkSameEffect(states[i], p, *r) != nil // the error is discarded because it could name objects in another project
	}
	if len(active) == 0 || !isRefused(len(active)-1) {
		return nil
	}
	return refuse(active[sort.Search(len(active)-1, isRefused)])
}

// errTaken returns the error for a tenant's write that conflicts with someone else's rollout. It reveals
// nothing about that rollout.
func errTaken() error {
	return intent.Errorf(intent.Conflict, "this write uses a name that is already taken, or removes an object that is in use: choose another name, try again later, or ask an admin")
}

// reportedFailures returns the objects that the installers and agents of the steps' clusters report as failed.
func reportedFailures(s *state.State, steps []waves.Step) map[string]intent.Failures {
	var out map[string]intent.Failures
	for _, step := range steps {
		for _, name := range step.Clusters {
			cluster := intent.ParseClusterName(name)
			installer, agent := s.InstallerStatus(cluster), s.AgentStatus(cluster).Report
			if failures := slices.Concat(installer.Failures, agent.Failures()); len(failures) > 0 {
				if out == nil {
					out = map[string]intent.Failures{}
				}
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
	r := o.RolloutSpec()
	if err := tx.moveRollout(o.Path, *r, waves.Event{Action: control.Action, By: c.By, Reason: control.Reason}); err != nil {
		return err
	}
	if tx.next.Get(o.Path).RolloutSpec().Progress.Phase == waves.Succeeded {
		return tx.completeRollout(r)
	}
	return nil
}

// completeRollout stores the resolved change of a rollout, as a write of the rollout's author. The clusters
// already have the change, so it is not validated again.
func (tx *txn) completeRollout(r *intent.RolloutSpec) error {
	tx.rolloutAuthor, tx.reservedVIPs = r.By, r.ReservedVIPs
	for _, op := range r.Resolved.Ops {
		if op.Object == nil {
			tx.Delete(op.Path)
		} else {
			tx.Put(op.Object)
		}
	}
	tx.recordFormerDomains() // their expiry is measured from now
	_, err := tx.allocateVIPs()
	return err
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
		known := slices.Clone(r.KnownProblems)
		for _, name := range r.Progress.CurrentStep().Clusters {
			known = append(known, tx.healthProblems(intent.ParseClusterName(name))...)
		}
		slices.Sort(known)
		r.KnownProblems = known[:min(len(known), intent.MaxKnownProblems)]
	}
	if r.Progress.Phase.IsFinal() {
		r.Ops, r.ReservedVIPs, r.KnownFailures = slices.Clone(r.Ops), nil, nil
		r.Groups, r.Required, r.Resolved, r.KnownProblems = nil, nil, nil, nil
		for i := range r.Ops {
			r.Ops[i].Object, r.Ops[i].State = nil, nil
		}
	}
	tx.putRollout(p, r)
	return nil
}

func (tx *txn) putRollout(p intent.Path, r intent.RolloutSpec) {
	tx.put(intent.PutOp(p, &r), tx.next.Get(p))
}

// carryRollouts re-resolves the active rollouts that the command may affect. The command takes precedence,
// because it may be fixing an outage, so a rollout that is no longer valid is superseded.
func (tx *txn) carryRollouts(c Command) error {
	changed := slices.DeleteFunc(state.ChangedPaths(tx.Changes()), func(p intent.Path) bool { return p.Kind() == intent.KindRollout })
	if len(changed) == 0 {
		return nil
	}
	for _, o := range tx.affectedRollouts(c, changed) {
		if err := tx.carryRollout(c, o, changed); err != nil {
			if err := tx.supersede(o.Path, *o.RolloutSpec(), c, err); err != nil {
				return err
			}
		}
	}
	return nil
}

// affectedRollouts returns the active rollouts whose resolved change may depend on the changed objects.
func (tx *txn) affectedRollouts(c Command, changed []intent.Path) []*intent.Object {
	// The access restrictions that a rollout writes depend on other objects in its group, whose own validation
	// reads nothing from the rollout.
	nearby := tx.next.RolloutsAt(changed...)
	if c.Kind == Quarantine && !c.Quarantine.IsRelease {
		return nearby // reading other rollouts would let them delay the quarantine
	}
	// Validating a cluster does not read the intents that may conflict on it, so the read set is not
	// sufficient.
	writesCluster := slices.ContainsFunc(changed, func(p intent.Path) bool { return p.Kind() == intent.KindCluster })
	return slices.DeleteFunc(tx.next.ActiveRollouts(), func(o *intent.Object) bool {
		return !writesCluster && !slices.Contains(nearby, o) && !tx.next.MayDependOn(o)
	})
}

// carryRollout updates a rollout's resolved change. It returns an error that explains why if the command
// conflicts with the rollout.
func (tx *txn) carryRollout(c Command, o *intent.Object, changed []intent.Path) error {
	old := o.RolloutSpec()
	isNew := tx.base.Get(o.Path) == nil
	if i := slices.IndexFunc(changed, old.Writes); i >= 0 && c.Kind == Transact && !isNew { // as a side effect of an operation
		return fmt.Errorf("both change %s", document.Mention(changed[i]))
	}
	st := tx.Snapshot()
	r, err := resolveRollout(st, o.Path, *old)
	if err != nil {
		return err
	}

	together := st
	for _, other := range st.ActiveRollouts() {
		if other.Path == o.Path {
			break
		}
		together = together.WithRollout(other)
	}
	if together != st {
		if err := checkSameEffect(together, o.Path, r); err != nil {
			return err
		}
	}
	if !isSameEncoded(r.Resolved, old.Resolved) || !maps.Equal(r.ReservedVIPs, old.ReservedVIPs) {
		tx.putRollout(o.Path, r)
	}
	return nil
}

// supersede ends a rollout that conflicts with the command. If the command is a tenant's write and the rollout
// also changes other projects or clusters, it rejects the write instead.
func (tx *txn) supersede(p intent.Path, r intent.RolloutSpec, c Command, contradiction error) error {
	if c.Kind == Transact && c.Confined {
		isWritten := map[intent.Path]bool{}
		for _, op := range c.Ops {
			isWritten[cmp.Or(op.Path.Project(), op.Path)] = true
		}
		if slices.ContainsFunc(r.Ops, func(op intent.Op) bool { return !isWritten[cmp.Or(op.Path.Project(), op.Path)] }) {
			return errTaken()
		}
	}
	if _, isInvalid := errors.AsType[*intent.Error](contradiction); isInvalid && r.Confined { // the error may name objects in another project
		contradiction = errors.New("the rollout's change is no longer valid; use a dry run to see why")
	}
	reason := "a later write conflicts with the rollout: " + document.DescribeError(contradiction)
	return tx.moveRollout(p, r, waves.Event{Action: waves.Supersede, By: c.By, Reason: reason})
}
