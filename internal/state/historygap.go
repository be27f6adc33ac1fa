package state

import (
	"github.com/meshwright/meshwright/api/intent"
)

// HistoryGap is the revision of the last change that affects a cluster's objects but is not recorded in the
// history. If Cluster is empty, the gap applies to all clusters.
type HistoryGap struct {
	Cluster  intent.Path     `json:"cluster,omitempty"`
	Revision intent.Revision `json:"revision"`
}

// isOmittedFromHistory reports whether a change leaves a [HistoryGap] instead of an entry. Users don't edit the results
// of generators, which would crowd user edits out of the history.
func isOmittedFromHistory(c Change) bool { return c.Path.Kind() == intent.KindGeneratorResult }

// recordGaps records a gap for each change that the history omits, and removes the gaps of deleted clusters.
func (tx *Txn) recordGaps(changes []Change) {
	for _, c := range changes {
		switch {
		case isOmittedFromHistory(c):
			if cluster := c.Path.ResultCluster(); tx.next.Get(cluster) != nil {
				writable(tx, &tx.next.gaps).Set(cluster, tx.next.revision)
			}
		case c.New == nil && c.Path.Kind() == intent.KindCluster:
			writable(tx, &tx.next.gaps).Delete(c.Path)
		}
	}
}

// breakHistory records that the history lacks a change that affects all clusters' objects, such as a change to
// the settings.
func (tx *Txn) breakHistory() {
	if tx.next.revision > 0 {
		writable(tx, &tx.next.gaps).Set("", tx.next.revision)
	}
}

// LastGap returns the revision of the cluster's [HistoryGap], or 0 if there is none.
func (s *State) LastGap(cluster intent.Path) intent.Revision {
	revision, _ := open(s.gaps).Get(cluster)
	return revision
}

// ExactSince returns the earliest revision for which [State.AsOf] exactly reproduces everything that the
// cluster's objects depend on or, if cluster is "", all intents. isBeginning is true if the cluster was
// registered at that revision.
func (s *State) ExactSince(cluster intent.Path) (since intent.Revision, isBeginning bool) {
	horizon := s.history.horizon
	gap := max(s.LastGap(""), s.LastGap(cluster), horizon)
	oldest := s.revision
	for e := range s.History() {
		isRegistration := e.Path == cluster && e.Before == nil
		if isRegistration && e.Revision >= gap && e.Revision > horizon {
			return e.Revision, true
		}
		oldest = e.Revision
		if oldest <= gap {
			return gap, false
		}
	}
	return max(oldest, gap), false
}
