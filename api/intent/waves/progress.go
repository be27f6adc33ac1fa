package waves

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Phase is the state of a rollout.
type Phase string

// Valid values of [Phase].
const (
	Progressing Phase = "Progressing" // waiting for the current step's clusters to acknowledge the change
	Soaking     Phase = "Soaking"     // a wave has acknowledged the change and is being monitored
	Paused      Phase = "Paused"      // waiting for someone to resume or abort the rollout
	RollingBack Phase = "RollingBack" // waiting for the current step's clusters to acknowledge the rollback
	Succeeded   Phase = "Succeeded"   // all clusters receive the change
	RolledBack  Phase = "RolledBack"  // the change was withdrawn from all clusters
	Superseded  Phase = "Superseded"  // the restore of a backup has replaced the change
)

// IsFinal reports whether the rollout has ended.
func (p Phase) IsFinal() bool { return p == Succeeded || p == RolledBack || p == Superseded }

// Step is a set of clusters that receive the change at the same revision. A wave has several steps if some of
// its clusters depend on others.
type Step struct {
	Wave int `json:"wave"` // the wave's number, starting at 1
	// The sorted clusters, each as provider/cluster. A response may instead name an entry in `clusterGroups`. The list
	// of all rollouts omits this field and `required`.
	Clusters []string `json:"clusters,omitzero"`

	// The step's clusters that serve clients in other steps, keyed by the phase in which those clients need them. In
	// that phase, the rollout never proceeds without these clusters.
	Required map[Phase][]string `json:"required,omitempty"`

	StartRevision    uint64 `json:"startRevision,omitempty"`    // the first revision at which the step's clusters have the change
	RollbackRevision uint64 `json:"rollbackRevision,omitempty"` // the revision at which the change is rolled back on these clusters
}

// Has reports whether a cluster is in the step.
func (s *Step) Has(cluster string) bool {
	_, found := slices.BinarySearch(s.Clusters, cluster)
	return found
}

// Requires reports whether the rollout must wait for cluster in the given phase.
func (s *Step) Requires(phase Phase, cluster string) bool {
	_, found := slices.BinarySearch(s.Required[phase], cluster)
	return found
}

// Progress records how far a rollout has advanced. It is immutable: [Progress.After] returns a new value.
type Progress struct {
	Phase   Phase     `json:"phase"`
	Since   time.Time `json:"since"`            // time of the last event
	Reason  string    `json:"reason,omitempty"` // why the rollout was paused, rolled back or superseded
	Steps   []Step    `json:"steps"`
	Reached int       `json:"reached"` // number of steps that currently receive the change
	Events  []Event   `json:"events"`  // the latest 100 events, oldest first
}

// Action moves a rollout to another phase or step.
type Action string

// Valid values of [Action].
const (
	Start     Action = "start"
	Promote   Action = "promote"  // ends the wait for the current step, or the soak
	Complete  Action = "complete" // takes all remaining steps at once, of the rollout or of its rollback
	Pause     Action = "pause"
	Resume    Action = "resume"
	Abort     Action = "abort"
	Cancel    Action = "cancel" // like Abort, but the change is not at fault, so it may be written again
	Forget    Action = "forget" // allows an aborted change to be written again
	Supersede Action = "supersede"
)

// Event is an action that was taken.
type Event struct {
	Action   Action    `json:"action"`
	Revision uint64    `json:"revision"`
	At       time.Time `json:"at"`
	By       string    `json:"by,omitempty"`
	Reason   string    `json:"reason,omitempty"`
}

const maxEvents = 100

// legalPhases lists the phases in which each action can be taken.
var legalPhases = map[Action][]Phase{
	Start:     {""},
	Promote:   {Progressing, Soaking, RollingBack},
	Pause:     {Progressing, Soaking},
	Resume:    {Paused},
	Abort:     {Progressing, Soaking, Paused},
	Cancel:    {Progressing, Soaking, Paused},
	Forget:    {RollingBack, RolledBack},
	Supersede: {Progressing, Soaking, Paused, RollingBack},
	Complete:  {Progressing, Soaking, Paused, RollingBack},
}

// After returns the progress after the event e under the strategy s. It returns an error if e's action is not
// allowed in the current phase.
func (p Progress) After(e Event, s *Strategy) (Progress, error) {
	if !slices.Contains(legalPhases[e.Action], p.Phase) {
		return p, fmt.Errorf("its phase is %s, but %s requires one of %v", p.Phase, e.Action, legalPhases[e.Action])
	}
	p.Steps = slices.Clone(p.Steps)
	p.Since = e.At
	p.Events = append(slices.Clone(p.Events[max(0, len(p.Events)+1-maxEvents):]), e)
	switch e.Action {
	case Start:
		p.startStep(e.Revision)
	case Promote:
		p.promote(e.Revision, s)
	case Pause:
		p.Phase = Paused
		p.Reason = e.Reason
	case Resume: // the wave was not monitored while paused, so it must acknowledge and soak again
		p.Phase = Progressing
		p.Reason = ""
	case Abort, Cancel:
		p.rollBackStep(e.Revision)
		p.Reason = cmp.Or(e.Reason, cmp.Or(e.By, "a user")+" aborted it")
	case Supersede:
		if p.Phase == RollingBack {
			p.complete(e.Revision)
		} else {
			p.Phase = Superseded
			p.Reason = e.Reason
		}
	case Complete:
		p.complete(e.Revision)
	}
	return p, nil
}

func (p *Progress) complete(revision uint64) {
	if p.Phase == RollingBack {
		for p.Reached > 0 {
			p.rollBackStep(revision)
		}
		p.Phase = RolledBack
		return
	}
	for p.Reached < len(p.Steps) {
		p.startStep(revision)
	}
	p.Phase = Succeeded
	p.Reason = ""
}

// Committed returns a copy of p in which the provisional revision is replaced with the commit's revision.
// Events that had the provisional revision also take the commit's time, at.
func (p Progress) Committed(provisional, revision uint64, at time.Time) Progress {
	p.Steps = slices.Clone(p.Steps)
	p.Events = slices.Clone(p.Events)
	for i, step := range p.Steps {
		if step.StartRevision == provisional {
			p.Steps[i].StartRevision = revision
		}
		if step.RollbackRevision == provisional {
			p.Steps[i].RollbackRevision = revision
		}
	}
	for i, e := range p.Events {
		if e.Revision == provisional {
			p.Events[i].Revision = revision
			p.Events[i].At = at
			p.Since = at
		}
	}
	return p
}

func (p *Progress) promote(revision uint64, s *Strategy) {
	switch {
	case p.Phase == RollingBack && p.Reached == 0:
		p.Phase = RolledBack
	case p.Phase == RollingBack:
		p.rollBackStep(revision)
	case p.Phase == Progressing && p.IsAtEndOfWave() && s.needsSoak():
		p.Phase = Soaking
	case p.Reached == len(p.Steps):
		p.Phase = Succeeded
	default:
		p.startStep(revision)
	}
}

func (p *Progress) startStep(revision uint64) {
	p.Phase = Progressing
	p.Steps[p.Reached].StartRevision = revision
	p.Reached++
}

func (p *Progress) rollBackStep(revision uint64) {
	p.Reached--
	p.Phase = RollingBack
	p.Steps[p.Reached].RollbackRevision = revision
}

// NeedsAttention reports whether the hub has paused the rollout. A user's pause has no reason.
func (p *Progress) NeedsAttention() bool { return p.Phase == Paused && p.Reason != "" }

// CurrentStep returns the step that most recently received the change or was rolled back. The rollout must not
// have ended.
func (p *Progress) CurrentStep() *Step {
	if p.Phase == RollingBack {
		return &p.Steps[p.Reached]
	}
	return &p.Steps[p.Reached-1]
}

// IsAtEndOfWave reports whether the next step, if there is one, belongs to another wave.
func (p *Progress) IsAtEndOfWave() bool {
	return p.Reached == len(p.Steps) || p.Steps[p.Reached].Wave != p.CurrentStep().Wave
}

// HasReached reports whether cluster is in a step that currently receives the change.
func (p *Progress) HasReached(cluster string) bool {
	return slices.ContainsFunc(p.Steps[:p.Reached], func(s Step) bool { return s.Has(cluster) })
}

// Holds reports whether cluster receives an active rollout's held versions instead of the stored versions. A cluster
// that is in no step, such as a new cluster, does not have the change at any time before the rollout has succeeded.
func (p *Progress) Holds(cluster string) bool {
	return p.HasReached(cluster) == (p.Phase == RollingBack)
}
