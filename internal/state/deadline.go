package state

import (
	"iter"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// HasDeadline reports whether the store has recorded that until has passed.
func (s *State) HasDeadline(until intent.Until) bool {
	return until != "" && s.Get(intent.DeadlinePath(until)) != nil
}

// HasEndingClients reports whether any stored or held client has a time.
func (s *State) HasEndingClients() bool { return s.HasValues(ByUntil) }

// ClientsUntil yields the clients whose access ends at until, in path order.
func (s *State) ClientsUntil(until intent.Until) iter.Seq[intent.Path] {
	return func(yield func(intent.Path) bool) {
		for p := range s.Lookup(ByUntil, string(until)) {
			if p.Kind() == intent.KindClient && !yield(p) {
				return
			}
		}
	}
}

// MissingDeadlines returns the operations that record each time that a stored or held client names, and that has passed at now.
func (s *State) MissingDeadlines(now time.Time) (ops []intent.Op) {
	for value := range s.Values(ByUntil) {
		until := intent.Until(value)
		if !until.HasPassed(now) {
			break
		}
		if !s.HasDeadline(until) {
			ops = append(ops, intent.DeadlineOp(until))
		}
	}
	return ops
}

// WithDeadlines returns a read-only State at the same revision that also has its [State.MissingDeadlines], or s if it lacks none.
func (s *State) WithDeadlines(now time.Time) *State {
	missing := s.MissingDeadlines(now)
	if len(missing) == 0 {
		return s
	}
	tx := begin(s.Untracked(), s.at)
	for _, op := range missing {
		tx.Put(op.Object)
	}
	return tx.next
}

// EndsAccessOffline reports whether a cluster's agent has said that it ends a client's access by itself, and controls every copy
// of the policies.
func (s *State) EndsAccessOffline(cluster intent.Path) bool {
	status, record := s.ClusterStatus(cluster), s.Get(cluster)
	if record == nil || status.Agent == nil || !status.Agent.Report.EndsAccess {
		return false
	}
	if status.Agent.Report.OnlyRelays { // an installer applies only what the hub sends
		return status.Installer == nil && record.ClusterSpec().Delivery != v1.DeliverBundle
	}
	return true
}
