package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// RolloutPlan makes a rollout out of a transaction.
type RolloutPlan struct {
	Strategy waves.Strategy `json:"strategy"`
	Steps    []waves.Step   `json:"steps"`
}

// RolloutControl is an action on a rollout.
type RolloutControl struct {
	Rollout intent.Path  `json:"rollout"`
	Action  waves.Action `json:"action"`
	Reason  string       `json:"reason,omitempty"`
	IfMatch []string     `json:"ifMatch,omitempty"` // as in an Op
}

// Rollouts returns all rollouts that the store keeps, oldest first.
func (s *Set) Rollouts() []*intent.Object {
	return slices.SortedFunc(s.List(intent.KindRollout, ""), compareRollouts)
}

// ActiveRollouts returns the rollouts that have not ended, oldest first.
func (s *Set) ActiveRollouts() []*intent.Object {
	if s.Len(intent.KindRollout) == 0 {
		return nil
	}
	var out []*intent.Object
	for p := range s.lookup(byActiveRollout, "") {
		out = append(out, s.Get(p))
	}
	slices.SortFunc(out, compareRollouts)
	return out
}

// RolloutsAt returns the active rollouts that write in the group or the cluster of any of some paths, oldest first.
func (s *Set) RolloutsAt(paths ...intent.Path) (out []*intent.Object) {
	for _, p := range paths {
		for o := range s.objectsAt(s.lookup(byRolloutGroup, string(cmp.Or(p.Group(), p)))) {
			if !slices.Contains(out, o) {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, compareRollouts)
	return out
}

func pathsOf(ops []intent.Op) []intent.Path {
	paths := make([]intent.Path, len(ops))
	for i, op := range ops {
		paths[i] = op.Path
	}
	return paths
}

// compareRollouts compares the names as numbers.
func compareRollouts(a, b *intent.Object) int {
	return cmp.Or(cmp.Compare(len(a.Path), len(b.Path)), cmp.Compare(a.Path, b.Path))
}

func addRolloutKeys(r *intent.RolloutSpec, add func(indexClass, string)) {
	if !r.Progress.Phase.IsFinal() {
		add(byActiveRollout, "")
		for _, op := range r.Ops {
			add(byRolloutGroup, string(cmp.Or(op.Path.Group(), op.Path)))
		}
	}
	for _, share := range shareKeys(r) {
		add(byRolloutShare, string(share))
	}
	for _, vip := range r.ReservedVIPs {
		add(byVIP, vip.V4.String())
		add(byVIP, vip.V6.String())
	}
}

// stagedSets caches the Sets that follow from one Set with the change of a rollout.
type stagedSets struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]*Set
}

// ForCluster returns the Set from which the objects of a cluster are generated: s with the changes
// of the rollouts that have reached the cluster. Clusters with the same rollouts get the same Set.
func (s *Set) ForCluster(cluster intent.Path) *Set {
	if s.patches != nil {
		return s
	}
	out := s
	for _, o := range s.ActiveRollouts() {
		if o.Spec.(*intent.RolloutSpec).Progress.HasReached(cluster.ClusterName()) {
			out = out.WithRollout(o)
		}
	}
	return out
}

// WithRollout returns s with the change of an active rollout, at the same revision and for reading.
// It returns s if the change does not fit, which [txn.carryRollouts] rules out unless s has the
// changes of some other rollouts but not of all.
func (s *Set) WithRollout(o *intent.Object) *Set {
	s.staged.mu.Lock()
	defer s.staged.mu.Unlock()
	if known := s.staged.byRollout[o.Path]; known != nil {
		return known
	}
	out, err := s.stageRollout(o)
	if err != nil {
		out = s
	}
	if s.staged.byRollout == nil {
		s.staged.byRollout = map[intent.Path]*Set{}
	}
	s.staged.byRollout[o.Path] = out
	return out
}

// StagedPaths returns the objects that [Set.WithRollout] has changed in this Set, by rollout.
func (s *Set) StagedPaths() map[intent.Path][]intent.Path {
	out := make(map[intent.Path][]intent.Path, len(s.patches))
	for _, p := range s.patches {
		out[p.rollout] = p.paths
	}
	return out
}

// ChangesTo returns how the objects at some paths differ in another Set, in path order.
func (s *Set) ChangesTo(next *Set, paths []intent.Path) []Change {
	return (&txn{base: s, next: next, changedPaths: slices.Compact(slices.Sorted(slices.Values(paths)))}).changes()
}

// stage applies the change of a rollout to a copy of s.
func stage(s *Set, r *intent.RolloutSpec) (*txn, error) {
	tx := begin(s, s.at)
	return tx, tx.applyRollout(r)
}

func (tx *txn) applyRollout(r *intent.RolloutSpec) error {
	tx.reservedVIPs = r.ReservedVIPs
	for host := range r.ReservedVIPs {
		if !tx.next.needsVIP(host) {
			tx.vips().Delete(host) // a result of AsOf also has the addresses that hosts got later
		}
	}
	return tx.transact(r.Ops, &Result{})
}

// startRollout stores the operations of a transaction as a rollout. They had the given effects in a
// trial.
func (tx *txn) startRollout(c Command, effects []intent.Effect) error {
	r := intent.RolloutSpec{Strategy: c.Rollout.Strategy, Progress: waves.Progress{Steps: c.Rollout.Steps}}
	for i, op := range c.Ops {
		if tx.diverted[i] != "" {
			continue
		}
		if effects[i] == intent.Unchanged {
			continue
		}
		if !canRollOut(op.Path, effects[i]) {
			return withOp(intent.Errorf(intent.Invalid, "a rollout can change only groups, their intents, and clusters that stay registered: write this without one"), i, op.Path)
		}
		state := *cmp.Or(op.State, &intent.ObjectState{})
		if state.CreatedAt.IsZero() { // the generated objects have it, so it must be the same each time
			state.CreatedAt = tx.next.at
		}
		op.IfMatch, op.IfNoneMatch, op.Prune, op.State = nil, false, false, &state
		r.Ops = append(r.Ops, op)
	}
	for _, p := range tx.base.limitedBy(r.Ops) {
		if slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Path == p }) {
			r.Ops = append(r.Ops, intent.Op{Method: intent.Put, Path: p, Object: tx.base.Get(p)})
		}
	}
	if len(r.Ops) == 0 || len(r.Progress.Steps) == 0 {
		return intent.Errorf(intent.Conflict, "there is nothing to roll out: another write has just made the same change")
	}
	r.Projects = intent.ProjectsOf(pathsOf(r.Ops))
	tx.base.setAuthor(&r, c)
	if err := tx.makeRoomForRollout(&r); err != nil {
		return err
	}
	if err := tx.base.checkIndependent(&r); err != nil {
		return err
	}
	r.KnownFailures = tx.base.reportedFailures(r.Progress.Steps)
	return tx.moveRollout(intent.RolloutPath(tx.next.revision), r, waves.Event{Action: waves.Start, By: c.By})
}

// canRollOut reports whether an effect on an object can hold for some clusters only.
func canRollOut(p intent.Path, e intent.Effect) bool {
	return p.Group() != "" || p.Kind() == intent.KindCluster && e == intent.Replaced
}

// checkIndependent refuses a new rollout that overlaps or contradicts an active one.
func (s *Set) checkIndependent(r *intent.RolloutSpec) error {
	refuse := func(o *intent.Object) error {
		if r.Confined && !slices.ContainsFunc(o.Spec.(*intent.RolloutSpec).Projects, r.HasProject) {
			return errTaken()
		}
		return intent.Errorf(intent.Conflict, "rollout %s changes the same objects or claims the same names: wait for it to end, or abort it", o.Path.Name())
	}
	for _, o := range s.RolloutsAt(pathsOf(r.Ops)...) {
		other := o.Spec.(*intent.RolloutSpec)
		if slices.ContainsFunc(r.Ops, func(op intent.Op) bool { return other.Writes(op.Path) }) ||
			slices.ContainsFunc(other.Ops, func(op intent.Op) bool { return r.Writes(op.Path) }) {
			return refuse(o)
		}
	}
	active := s.ActiveRollouts()
	sets := make([]*Set, len(active)) // each has the change of one more rollout
	for i, o := range active {
		s = s.WithRollout(o)
		sets[i] = s
	}
	isRefused := func(i int) bool {
		_, err := stage(sets[i], r) // its text could name objects of another project
		return err != nil
	}
	if len(active) == 0 || !isRefused(len(active)-1) {
		return nil
	}
	return refuse(active[sort.Search(len(active)-1, isRefused)])
}

// errTaken returns the refusal of a tenant's write that contradicts the rollout of others. It names nothing of theirs.
func errTaken() error {
	return intent.Errorf(intent.Conflict, "the write claims a name that is taken, or removes an object that is in use: choose another name, try again later, or ask an admin")
}

// reportedFailures returns the objects that the installers and agents of some clusters complain of.
func (s *Set) reportedFailures(steps []waves.Step) map[string]intent.Failures {
	var out map[string]intent.Failures
	for _, step := range steps {
		for _, name := range step.Clusters {
			reports := s.Acknowledged(intent.ParseClusterName(name))
			if failures := slices.Concat(reports[intent.BundleType].Failures, reports[intent.AgentType].Agent.Failures()); len(failures) > 0 {
				if out == nil {
					out = map[string]intent.Failures{}
				}
				out[name] = intent.Failures{Count: reports[intent.BundleType].Failed + reports[intent.AgentType].Agent.UnusedCount(), Objects: failures}
			}
		}
	}
	return out
}

// controlRollout applies a ControlRollout command. It returns the author of the changes:
// when a rollout succeeds, its operations become a write of whoever started it.
func (tx *txn) controlRollout(c Command) (author string, err error) {
	control := cmp.Or(c.Control, &RolloutControl{})
	o := tx.base.Get(control.Rollout)
	if o == nil || o.Kind() != intent.KindRollout {
		return "", intent.Errorf(intent.NotFound, "the rollout %s does not exist", field.Clip(string(control.Rollout)))
	}
	if err := checkConditions(intent.Op{IfMatch: control.IfMatch}, o); err != nil {
		return "", err
	}
	r := o.Spec.(*intent.RolloutSpec)
	if c.GrantsAt != nil && tx.base.hasOtherGrants(r.Ops, *c.GrantsAt) {
		return "", ErrOutdated
	}
	if err := tx.moveRollout(o.Path, *r, waves.Event{Action: control.Action, By: c.By, Reason: control.Reason}); err != nil {
		return "", err
	}
	if tx.next.Get(o.Path).Spec.(*intent.RolloutSpec).Progress.Phase == waves.Succeeded {
		return r.By, tx.applyRollout(r)
	}
	return c.By, nil
}

// moveRollout stores a rollout as it is after an event.
func (tx *txn) moveRollout(p intent.Path, r intent.RolloutSpec, e waves.Event) error {
	e.Revision, e.At = uint64(tx.next.revision), tx.next.at
	var err error
	if r.Progress, err = r.Progress.After(e, &r.Strategy); err != nil {
		return intent.Errorf(intent.Conflict, "rollout %s can't do this: %s", p.Name(), err)
	}
	if r.Progress.Phase.IsFinal() {
		r.Ops, r.ReservedVIPs, r.KnownFailures = slices.Clone(r.Ops), nil, nil
		r.Groups, r.Required = nil, nil
		for i := range r.Ops {
			r.Ops[i].Object, r.Ops[i].State = nil, nil
		}
	}
	tx.putRollout(p, r)
	return nil
}

func (tx *txn) putRollout(p intent.Path, r intent.RolloutSpec) {
	tx.put(intent.Op{Path: p, Object: &intent.Object{Metadata: intent.Metadata{Name: p.Name()}, Spec: &r}}, tx.next.Get(p))
}

// carryRollouts checks the active rollouts against the changes of the command. The command wins,
// because it may be the repair of an outage: a rollout that no longer fits is superseded.
func (tx *txn) carryRollouts(c Command) error {
	tx.next.renewJournal()
	var together *Set // with the changes of all rollouts so far
	near := tx.next.RolloutsAt(tx.changedPaths...)
	for _, o := range tx.next.ActiveRollouts() {
		r := o.Spec.(*intent.RolloutSpec)
		all, err := tx.stageWithVIPs(o)
		if err == nil && together != nil {
			all, err = together.stageRollout(tx.next.Get(o.Path))
		}
		if slices.Contains(near, o) {
			overlaps := func(p intent.Path) bool { // no write of a cluster's record changes its quarantine
				return r.Writes(p) && (c.Quarantine == nil || p != c.Quarantine.Cluster)
			}
			if i := slices.IndexFunc(tx.changedPaths, overlaps); i >= 0 { // as a side effect of an operation
				err = fmt.Errorf("both write the %s %s", tx.changedPaths[i].Kind().Noun(), tx.changedPaths[i])
			}
		}
		if err == nil {
			together = all
		} else if err := tx.supersede(o.Path, *r, c, err); err != nil {
			return err
		}
	}
	tx.next.journal.stagings.keepOnly(slices.Concat(tx.base.ActiveRollouts(), tx.next.ActiveRollouts()))
	return nil
}

// supersede ends a rollout that the command contradicts. It refuses the write of a tenant instead, if the
// rollout changes other projects or clusters than the write does.
func (tx *txn) supersede(p intent.Path, r intent.RolloutSpec, c Command, contradiction error) error {
	if c.Kind == Transact && tx.base.isConfined(c) {
		isWritten := map[intent.Path]bool{}
		for _, op := range c.Ops {
			isWritten[cmp.Or(op.Path.Project(), op.Path)] = true
		}
		if slices.ContainsFunc(r.Ops, func(op intent.Op) bool { return !isWritten[cmp.Or(op.Path.Project(), op.Path)] }) {
			return errTaken()
		}
	}
	if _, isInvalid := errors.AsType[*intent.Error](contradiction); isInvalid && r.Confined { // it may name objects of another project
		contradiction = errors.New("its change is no longer valid, and a dry run shows why")
	}
	reason := "the write of revision " + tx.next.revision.String() + " contradicts it: " + contradiction.Error()
	return tx.moveRollout(p, r, waves.Event{Action: waves.Supersede, By: c.By, Reason: reason})
}

// stageWithVIPs returns the next Set with the change of a rollout. It reserves the addresses that the
// rollout's hosts get, so that they get the same ones each time and no other host does.
func (tx *txn) stageWithVIPs(o *intent.Object) (*Set, error) {
	tx.copied = nil // the staged Set shares the trees, so further writes need copies
	staged, err := tx.next.stageRollout(o)
	if err != nil || staged.PatchOf(o.Path).isReserved {
		return staged, err
	}
	r := *o.Spec.(*intent.RolloutSpec)
	r.ReservedVIPs, tx.next.nextVIP = staged.PatchOf(o.Path).allocatedVIPs, staged.nextVIP
	tx.putRollout(o.Path, r)
	tx.copied = nil
	return tx.next.stageRollout(tx.next.Get(o.Path))
}

// reservedVIP returns the addresses that a host has on the clusters of a rollout.
func (tx *txn) reservedVIP(host string) (vip intent.VIP, isReserved bool) {
	if vip, isReserved = tx.reservedVIPs[host]; isReserved { // its staging must not depend on other rollouts
		return vip, true
	}
	for _, o := range tx.base.ActiveRollouts() {
		if vip, isReserved = o.Spec.(*intent.RolloutSpec).ReservedVIPs[host]; isReserved {
			break
		}
	}
	return vip, isReserved
}

// pauseRestoredRollouts pauses the rollouts that a backup brings back. Somebody may have aborted
// them since, and the confirmations of clusters no longer count.
func (tx *txn) pauseRestoredRollouts() {
	for _, o := range tx.next.ActiveRollouts() {
		if o == tx.base.Get(o.Path) {
			continue
		}
		r := *o.Spec.(*intent.RolloutSpec)
		pause := waves.Event{Action: waves.Pause, Revision: uint64(tx.next.revision), At: tx.next.at, Reason: "it was restored from a backup"}
		r.Progress, _ = r.Progress.After(pause, &r.Strategy) // one that is paused or rolls back stays so
		r.Progress.Steps = slices.Clone(r.Progress.Steps)
		for i := range r.Progress.Reached {
			r.Progress.Steps[i].StartRevision = pause.Revision
		}
		tx.seen[o.Path] = true // the restore has noted the change
		tx.putRollout(o.Path, r)
	}
}
