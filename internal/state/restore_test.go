package state

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// TestRestoreIntoNewStore checks that a new store takes over the history of a
// backup, and that its own revisions differ from those in it.
func TestRestoreIntoNewStore(t *testing.T) {
	old, p := NewSet(), intent.ClusterPath("acme", "a")
	old.storeID = "old"
	for _, network := range []string{"n1", "n2"} {
		old = mustApply(t, old, Command{Kind: Transact, By: "ann", Ops: []intent.Op{putOp(p, &intent.ClusterSpec{Network: network}, nil)}})
	}
	s, r, err := NewSet().Restore(old, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	checkInvariants(t, s)
	if want := RevisionGap + 3; r.Revision != want || s.Get(p).Revision() != want || s.StoreID() != "" {
		t.Errorf("revision %d, object of %d, store %q; want %d in the new store", r.Revision, s.Get(p).Revision(), s.StoreID(), want)
	}
	var networks []string
	for e, after := range s.HistoryOf(p) {
		networks = append(networks, e.By+" "+after.Spec.(*intent.ClusterSpec).Network)
	}
	if len(networks) != 2 || networks[0] != "ann n2" || networks[1] != "ann n1" {
		t.Errorf("history %v", networks)
	}
	if was := s.Version(p, "1"); was == nil || was.Spec.(*intent.ClusterSpec).Network != "n1" {
		t.Errorf("version 1 is %v", was)
	}
}
