package rules

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// A write is either a command or a settings change.
type write struct {
	Command
	settings *intent.Settings
}

func (w write) decide(s *state.State) (*Decision, error) {
	if w.settings == nil {
		return Decide(s, w.Command)
	}
	o, err := s.Configure(*w.settings, w.At)
	return &Decision{Outcome: o, Next: s}, err
}

// apply is like [Apply], but encodes and decodes the outcome as a store does.
func (w write) apply(t testingT, s *state.State) (*state.State, Result, error) {
	t.Helper()
	return w.applyLagging(t, s, s)
}

// applyLagging commits the write to latest through a lagging node that has only applied the earlier State seen.
func (w write) applyLagging(t testingT, seen, latest *state.State) (*state.State, Result, error) {
	t.Helper()
	var d *Decision
	log := &encodingLog{t: t, seen: seen, latest: latest}
	applied, err := state.NewWriter(log, "lagging").Update(context.Background(), state.NormalPriority, func(s *state.State) (_ *state.Outcome, err error) {
		if d, err = w.decide(s); err != nil {
			return nil, err
		}
		return d.Outcome, nil
	})
	if err != nil {
		return log.latest, Result{Result: applied}, err
	}
	return log.latest, d.Committed(applied), nil
}

// An encodingLog simulates a lagging node that catches up at its first proposal or barrier. Package fleettest
// has a similar log, which can't be used here because fleettest imports this package.
type encodingLog struct {
	t            testingT
	seen, latest *state.State
}

func (l *encodingLog) State() *state.State { return l.seen }

func (l *encodingLog) Barrier(context.Context) error {
	l.seen = l.latest
	return nil
}

func (l *encodingLog) Propose(_ context.Context, o *state.Outcome) (state.Result, error) {
	entry, err := o.Encode(state.NewestFormat)
	if err == nil {
		o, err = state.DecodeOutcome(entry, state.NewestFormat)
	}
	if err != nil {
		l.t.Fatal(err)
	}
	next, result, err := l.latest.Apply(o, o.At)
	l.seen, l.latest = next, next
	return result, err
}

// newStore returns the empty State of a store with the given ID.
func newStore(id string) *state.State {
	s, _, _ := state.New().Apply(&state.Outcome{StoreID: id}, time.Time{})
	return s
}

// restoreOf returns the command that restores a backup of s.
func restoreOf(t testingT, s *state.State) Command {
	t.Helper()
	return Command{Kind: Restore, At: time.Unix(50, 0), Backup: restore(t, s.ForBackup())}
}

// inAnotherStore returns a copy of s that is on the first timeline of the store with the given ID.
func inAnotherStore(t testingT, s *state.State, id string) *state.State {
	t.Helper()
	records := slices.Collect(s.Records())
	records[0].Header.StoreID, records[0].Header.Timeline = id, nil
	other, err := state.FromRecords(decoded(slices.Values(records)))
	if err != nil {
		t.Fatal(err)
	}
	return other
}

func deleteOp(p intent.Path) intent.Op { return intent.Op{Method: intent.Delete, Path: p} }

// serviceOp returns the operation that adds a service to a [seededState].
func serviceOp(name string) intent.Op {
	return putOp(lengthen("G/web/S/"+name), &v1.ServiceSpec{App: "x", Labels: map[string]string{"app": "x"}, ServiceName: name, Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}}}, nil)
}
