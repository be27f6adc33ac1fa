package rules

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// RolloutPlan turns a transaction into a rollout.
type RolloutPlan struct {
	Strategy waves.Strategy

	// Steps is empty if the change affects no cluster. The transaction then starts no rollout. A caller that
	// has not planned the steps yet can plan them from [Decision.Unreached].
	Steps []waves.Step

	// ConfirmedLosses is as in [intent.RolloutSpec].
	ConfirmedLosses []intent.Path
}

// RolloutControl is an action on a rollout.
type RolloutControl struct {
	Rollout intent.Path
	Action  waves.Action
	Reason  string
	IfMatch []string // as in an Op

	// Accepted lists the hashes of the problems that the rollout ignores once it is resumed. It is not part of the command's digest.
	Accepted []uint32 `json:"-"`
}

// These limits ensure that a rollout, including its later events, fits into one block of a snapshot or backup.
const (
	maxRolloutObjects = 2000
	maxRolloutBytes   = 3 << 20
)

// startRollout holds the versions that the transaction has replaced, without the access that it revokes.
func (tx *txn) startRollout(c Command, d *Decision) (err error) {
	changes := tx.Changes()
	held := versions{}
	for _, change := range changes {
		held[change.Path] = change.Old
	}
	revoked, clients := tx.revokingPart(tx.outsideGroups(), tx.Snapshot(), tx.changesInGroups())
	d.RevokedFirst, d.EndedFirst = clients, revoked.copyEarlierEnds(changes)
	maps.Copy(held, newVersions(revoked.Changes()))

	r := intent.RolloutSpec{
		Strategy: c.Rollout.Strategy,
		Progress: waves.Progress{Steps: c.Rollout.Steps},
		By:       c.By,
		Message:  c.Message,
		Confined: c.Confined,
	}
	r.KnownFailures = reportedFailures(tx.base, r.Progress.Steps)
	r.ConfirmedLosses = slices.Compact(slices.Sorted(slices.Values(c.Rollout.ConfirmedLosses)))
	if r.Hold, err = newHold(tx.Snapshot(), held, tx.previousVIPs()); err != nil {
		return err
	}

	d.Held = r.Hold.Paths()
	if len(d.Held) > 0 && len(r.Progress.Steps) > 0 {
		d.Rollout = intent.RolloutPath(tx.revision)
	}
	if d.Unreached, err = tx.checkUnreached(r.Hold, changes); err != nil || d.Rollout == "" {
		return err
	}

	for _, p := range withRevokedEntries(d.Held, changes) {
		change := intent.RolloutChange{Method: intent.Put, Path: p}
		if tx.next.Stored(p) == nil {
			change.Method = intent.Delete
		}
		r.Changes = append(r.Changes, change)
	}
	r.Projects = intent.ProjectsOf(r.Paths())
	if err := checkRolloutSize(&r, d.Unreached, tx.next); err != nil {
		return err
	}
	if err := tx.makeRoomForRollout(&r); err != nil {
		return err
	}
	return tx.moveRollout(d.Rollout, r, waves.Event{Action: waves.Start, By: c.By})
}

// withRevokedEntries returns the held paths, and the paths of the other changed clients and rules in their documents, in order.
func withRevokedEntries(held []intent.Path, changes []state.Change) []intent.Path {
	paths, documents := sets.New(held...), sets.New[intent.Path]()
	for _, p := range held {
		documents.Insert(p.Document())
	}
	for _, c := range changes {
		if clientOf(c.Path) != "" && changesContent(c) && documents.Has(c.Path.Document()) {
			paths.Insert(c.Path)
		}
	}
	return sets.List(paths)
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
			return nil, intent.Errorf(intent.Conflict,
				"the change to %s takes effect at once, but depends on changes that are delivered in waves: apply it after the rollout has ended",
				document.Mention(c.Path))
		}
	}
	return trial.Snapshot(), nil
}

func addKnownProblems(r *intent.RolloutSpec, hashes []uint32) {
	known := slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.KnownProblems, hashes))))
	r.KnownProblems = known[:min(len(known), intent.MaxKnownProblems)]
}

// checkRolloutSize rejects a rollout that is too large with either its held versions or, as after an abort, the
// versions in stored.
func checkRolloutSize(r *intent.RolloutSpec, held, stored *state.State) error {
	aborted := *r
	aborted.Hold = &intent.Hold{Keys: r.Hold.Keys}
	aborted.Aborted = abortedEdits(held, stored, r.Paths(), r.Hold)
	for _, p := range r.Hold.Paths() {
		aborted.Hold.Versions = append(aborted.Hold.Versions, intent.HeldVersion{Path: p, Object: stored.Stored(p)})
	}
	for _, version := range []*intent.RolloutSpec{r, &aborted} {
		encoded, err := intent.CBOREncoding.Marshal(version)
		if err != nil {
			return err
		}
		if len(encoded) > maxRolloutBytes {
			return intent.Errorf(intent.Invalid,
				"the rollout changes %d objects and exceeds %d MiB: split the change into several rollouts",
				len(r.Hold.Versions), maxRolloutBytes>>20)
		}
	}
	if len(r.Hold.Versions) > maxRolloutObjects {
		return intent.Errorf(intent.Conflict,
			"a rollout can change at most %d objects, and this write changes %d: change fewer objects at a time, or apply them without a rollout",
			maxRolloutObjects, len(r.Hold.Versions))
	}
	return nil
}

// reportedFailures returns the objects that the installers and agents of the steps' clusters report as failed.
func reportedFailures(s *state.State, steps []waves.Step) map[string]intent.Failures {
	out := map[string]intent.Failures{}
	for _, step := range steps {
		for _, name := range step.Clusters {
			cluster := intent.ParseClusterName(name)
			installer := s.InstallerStatus(cluster)
			agent := s.AgentStatus(cluster).Report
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
		if err := tx.revertChange(&r); err != nil {
			return err
		}
		if control.Action == waves.Abort {
			r.Aborted = abortedEdits(tx.next, tx.base, r.Paths(), r.Hold)
		}
	case waves.Pause, waves.Resume:
		addKnownProblems(&r, control.Accepted)
	case waves.Forget:
		r.Aborted = nil
	default:
		return nil
	}
	tx.putRollout(o.Path, r)
	return nil
}

// moveRollout applies events to a rollout and stores the result.
func (tx *txn) moveRollout(p intent.Path, r intent.RolloutSpec, events ...waves.Event) (err error) {
	reached := r.Progress.Reached
	for _, e := range events {
		e.Revision = uint64(tx.revision)
		e.At = tx.at
		if r.Progress, err = r.Progress.After(e, &r.Strategy); err != nil {
			return intent.Errorf(intent.Conflict, "this action is not allowed for rollout %s: %s", p.Name(), err)
		}
	}
	if r.Progress.Phase.IsFinal() {
		r.Hold = nil
		r.KnownFailures = nil
		r.KnownProblems = nil
	} else if r.Progress.Reached > reached && tx.healthProblems != nil {
		addKnownProblems(&r, tx.healthProblems(&r))
	}
	tx.putRollout(p, r)
	return nil
}

func (tx *txn) putRollout(p intent.Path, r intent.RolloutSpec) {
	if len(r.KnownFailures) == 0 {
		r.KnownFailures = nil // as after decoding
	}
	tx.applyPut(intent.PutOp(p, &r), tx.next.Get(p))
}
