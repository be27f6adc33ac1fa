package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestRestoreIntoNewStore checks that a new store inherits a backup's history, and that the store's own
// revisions differ from the revisions in the backup.
func TestRestoreIntoNewStore(t *testing.T) {
	old, p := newStore("old"), intent.ClusterPath("acme", "a")
	for _, network := range []string{"n1", "n2"} {
		old = mustApply(t, old, Command{Kind: Transact, By: "ann", Ops: []intent.Op{putOp(p, &v1.ClusterSpec{Network: &network}, nil)}})
	}
	s, r, err := Apply(state.New(), restoreOf(t, old))
	if err != nil {
		t.Fatal(err)
	}
	checkInvariants(t, s)
	if want := state.RevisionGap + 3; r.Revision != want || s.Get(p).Revision() != want || s.StoreID() != "" {
		t.Errorf("revision %d, object of %d, store %q; want %d in the new store", r.Revision, s.Get(p).Revision(), s.StoreID(), want)
	}
	var networks []string
	for e, after := range s.HistoryOf(p) {
		networks = append(networks, e.By+" "+after.ClusterSpec().NetworkName())
	}
	if len(networks) != 2 || networks[0] != "ann n2" || networks[1] != "ann n1" {
		t.Errorf("history %v", networks)
	}
	if was := s.Version(p, "1"); was == nil || was.ClusterSpec().NetworkName() != "n1" {
		t.Errorf("version 1 is %v", was)
	}
}

// TestRestoreInPlace checks that restoring a store's own backup reverts intents, but does not revert anything
// that grants access to the hub.
func TestRestoreInPlace(t *testing.T) {
	a, b, project := lengthen("C/acme/a"), lengthen("C/acme/b"), intent.ProjectPath("p")
	admin := func(user string) intent.Op {
		return putOp(intent.Path("/v2/role-bindings/"+user), &v1.RoleBindingSpec{Role: v1.Admin, Subjects: []v1.Subject{{User: user}}}, nil)
	}
	moved := serviceOp("moved")
	backup := mustApply(t, inAnotherStore(t, seededState(t), "store"),
		transaction(admin("ann"), putOp(project, &v1.ProjectSpec{Namespaces: []string{"x", "y"}}, nil), moved, serviceOp("old")))

	moved.State = &v1.ObjectState{VirtualAddresses: new(backup.VIPAt(1))}
	s := mustApply(t, backup, transaction(deleteOp(admin("ann").Path), deleteOp(moved.Path), deleteOp(serviceOp("old").Path)))
	s = mustApply(t, s, transaction(admin("bob"), putOp(project, &v1.ProjectSpec{Namespaces: []string{"x"}}, nil), moved, serviceOp("new")))
	s = mustApply(t, s, transaction(intent.PutOp(intent.AgentPath(b), &intent.AgentSpec{CertificatesValidFrom: time.Unix(20, 0)})))
	s = mustApply(t, s, Command{Kind: Quarantine, At: time.Unix(30, 0), Quarantine: &QuarantineChange{Cluster: a}})

	next, r, err := Apply(s, restoreOf(t, backup))
	if diff := cmp.Diff("\tr7\n\t- G/web/S/new\n\t+ G/web/S/old\n", shorten(outcome(r, err))); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	got := fmt.Sprintln(next.Timeline().ID, next.RevokedBefore(a).Unix(), next.RevokedBefore(b).Unix(), next.VIP("moved.x.mesh.internal").V4)
	if want := "store 30 20 240.241.0.1\n"; got != want {
		t.Errorf("the timeline, revocations and address are %q, want %q", got, want)
	}
	checkInvariants(t, next)
}

// TestRestoreBesideNewCluster registers a cluster with an entry in its configSourceHosts field, while a concurrent
// restore returns the same entry to another cluster. The restore keeps the new cluster, so it must be refused.
func TestRestoreBesideNewCluster(t *testing.T) {
	a, b, spec := lengthen("C/acme/a"), lengthen("C/acme/b"), &v1.ClusterSpec{ConfigSourceHosts: []string{"x.example"}}
	backup := mustApply(t, newStore("store"), transaction(putOp(a, spec, nil)))
	seen := mustApply(t, backup, transaction(deleteOp(a)))
	_, _, err := write{Command: restoreOf(t, backup)}.applyLagging(t, seen, mustApply(t, seen, transaction(putOp(b, spec, nil))))
	if want := "cluster acme/b is newer than the backup"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

// TestRestoreAfterMissedSettings checks that a node does not reject a backup because of outdated settings.
func TestRestoreAfterMissedSettings(t *testing.T) {
	seen, settings := newStore("store"), intent.DefaultSettings()
	settings.HostSuffix = "mesh"
	latest, _, err := write{settings: &settings}.apply(t, seen)
	if err == nil {
		_, _, err = write{Command: restoreOf(t, latest)}.applyLagging(t, seen, latest)
	}
	if err != nil {
		t.Error(err)
	}
}
