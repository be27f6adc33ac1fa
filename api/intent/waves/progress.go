package waves

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Phase is the state of a rollout.
type Phase string

// The phases.
const (
	Progressing Phase = "Progressing" // the clusters of the current step have to confirm the change
	Soaking     Phase = "Soaking"     // a wave has confirmed it, and is watched
	Paused      Phase = "Paused"      // nothing happens until somebody resumes or aborts
	RollingBack Phase = "RollingBack" // the clusters of the current step have to confirm that they lost it
	Succeeded   Phase = "Succeeded"   // the change is stored like any other write
	RolledBack  Phase = "RolledBack"  // no cluster gets the change
	Superseded  Phase = "Superseded"  // no cluster gets it, because a later write contradicted it
)

// IsFinal reports whether the rollout has ended.
func (p Phase) IsFinal() bool { return p == Succeeded || p == RolledBack || p == Superseded }

// Step is clusters that get the change at the same revision. A wave has several steps if some
// of its clusters depend on others.
type Step struct {
	Wave     int      `json:"wave"`     // counts from 1
	Clusters []string `json:"clusters"` // provider/cluster, sorted

	// Required has the clusters of the step that serve clients of other steps, by the phase in
	// which these need them. In that phase a rollout never goes on without them.
	Required map[Phase][]string `json:"required,omitempty"`

	StartRevision    uint64 `json:"startRevision,omitempty"`    // from which its clusters get the change
	RollbackRevision uint64 `json:"rollbackRevision,omitempty"` // from which they no longer do
}

// Has reports whether a cluster is in the step.
func (s *Step) Has(cluster string) bool {
	_, found := slices.BinarySearch(s.Clusters, cluster)
	return found
}

// Requires reports whether a rollout never goes on without a cluster of the step in a phase.
func (s *Step) Requires(phase Phase, cluster string) bool {
	_, found := slices.BinarySearch(s.Required[phase], cluster)
	return found
}

// Progress says how far a rollout is. It is a value: [Progress.After] returns the next one.
type Progress struct {
	Phase   Phase     `json:"phase"`
	Since   time.Time `json:"since"`            // of the last event
	Reason  string    `json:"reason,omitempty"` // why it is paused, rolled back or superseded
	Steps   []Step    `json:"steps"`
	Reached int       `json:"reached"` // how many of the steps get the change
	Events  []Event   `json:"events"`  // the latest ones, oldest first
}

// Action moves a rollout to another phase or step.
type Action string

// The actions.
const (
	Start     Action = "start"
	Promote   Action = "promote" // ends the wait for the current step, or the soak
	Pause     Action = "pause"
	Resume    Action = "resume"
	Abort     Action = "abort"
	Supersede Action = "supersede"
	Amend     Action = "amend" // a write has taken objects out of it; a soak begins again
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
	Supersede: {Progressing, Soaking, Paused, RollingBack},
	Amend:     {Progressing, Soaking, Paused, RollingBack},
}

// After returns the progress after an event, or an error if its action is not legal now.
func (p Progress) After(e Event, s *Strategy) (Progress, error) {
	if !slices.Contains(legalPhases[e.Action], p.Phase) {
		return p, fmt.Errorf("its phase is %s, and %s needs one of %v", p.Phase, e.Action, legalPhases[e.Action])
	}
	p.Steps, p.Since = slices.Clone(p.Steps), e.At
	p.Events = append(slices.Clone(p.Events[max(0, len(p.Events)+1-maxEvents):]), e)
	switch e.Action {
	case Start:
		p.startStep(e.Revision)
	case Promote:
		p.promote(e.Revision, s)
	case Pause:
		p.Phase, p.Reason = Paused, e.Reason
	case Resume: // nobody has watched the wave meanwhile, so it confirms and soaks again
		p.Phase, p.Reason = Progressing, ""
	case Abort:
		p.rollBackStep(e.Revision)
		p.Reason = cmp.Or(e.Reason, cmp.Or(e.By, "somebody")+" aborted it")
	case Supersede:
		for p.Reached > 0 {
			p.rollBackStep(e.Revision)
		}
		p.Phase, p.Reason = Superseded, e.Reason
	}
	return p, nil
}

// Committed returns the progress with the revision and the time of a commit. They replace the provisional
// revision and the time of the events that were added before the commit.
func (p Progress) Committed(provisional, revision uint64, at time.Time) Progress {
	p.Steps, p.Events = slices.Clone(p.Steps), slices.Clone(p.Events)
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
			p.Events[i].Revision, p.Events[i].At, p.Since = revision, at, at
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
	case p.Phase == Progressing && p.IsAtEndOfWave() && (s.Soak != "" || s.Metric != nil):
		p.Phase = Soaking
	case p.Reached == len(p.Steps):
		p.Phase = Succeeded
	default:
		p.startStep(revision)
	}
}

func (p *Progress) startStep(revision uint64) {
	p.Phase, p.Steps[p.Reached].StartRevision = Progressing, revision
	p.Reached++
}

func (p *Progress) rollBackStep(revision uint64) {
	p.Reached--
	p.Phase, p.Steps[p.Reached].RollbackRevision = RollingBack, revision
}

// CurrentStep returns the step whose clusters got or lost the change last. The rollout must not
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

// HasReached reports whether a cluster is in one of the steps that get the change.
func (p *Progress) HasReached(cluster string) bool {
	return slices.ContainsFunc(p.Steps[:p.Reached], func(s Step) bool { return s.Has(cluster) })
}
