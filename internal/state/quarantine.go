package state

import "github.com/meshwright/meshwright/api/intent"

// A quarantined cluster keeps its record, and the store treats it as absent otherwise: no selector
// includes it, so it has no objects and is in no other cluster's, and its roles don't count. The mark
// is metadata that only the command Quarantine writes. No file, rollback or rollout can carry it away.
//
// The record must stay as long as the quarantine, with its trust domain: patterns exclude only the
// trust domains of registered clusters.

// IsQuarantined reports whether a cluster exists and is quarantined.
func (s *State) IsQuarantined(cluster intent.Path) bool { return s.Get(cluster).IsQuarantined() }

// ChangesQuarantine reports whether the change starts or ends the quarantine of a cluster that stays registered.
func (c Change) ChangesQuarantine() bool {
	return c.Old != nil && c.New != nil && c.Old.IsQuarantined() != c.New.IsQuarantined()
}

// CheckQuarantine returns an [intent.Error] if a cluster is quarantined.
func (s *State) CheckQuarantine(cluster intent.Path) error {
	if !s.IsQuarantined(cluster) {
		return nil
	}
	return intent.Errorf(intent.Conflict, "the cluster %s is quarantined: an admin can end that with `meshwright cluster release %[1]s`", cluster.ClusterName())
}
