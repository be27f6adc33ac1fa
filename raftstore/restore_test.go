package raftstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// TestRestoreInChunks cancels a multi-chunk restore while snapshots are being taken, and then runs a restore to
// completion. A restore must never be partially applied.
func TestRestoreInChunks(t *testing.T) {
	c := testConfig(t.TempDir())
	c.SnapshotThreshold, c.SnapshotInterval = 2, 20*time.Millisecond
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("gone"))
	backup := state.New()
	for start := 0; start < 5000; start += intent.MaxOps {
		var some []string
		for i := start; i < min(5000, start+intent.MaxOps); i++ {
			some = append(some, fmt.Sprintf("c%06d", i))
		}
		next, _, err := rules.Apply(backup, cluster(some...))
		if err != nil {
			t.Fatal(err)
		}
		backup = next
	}
	before := records(t, s.State().ForBackup())[1:] // skip the header, which contains the time

	ctx, cancel := context.WithCancel(t.Context())
	broken, changed := make(chan error, 1), s.Changed()
	go func() {
		_, err := rules.Commit(ctx, s, restoreOf(backup))
		broken <- err
	}()
	<-changed // the first chunk has been applied
	cancel()
	if err := <-broken; !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("a restore that was given up: error %v, want one that says that nothing changed", err)
	}
	mustClose(t, s)
	s = mustBeReady(t, c)
	if diff := cmp.Diff(before, records(t, s.State().ForBackup())[1:]); diff != "" {
		t.Errorf("after a restore that was given up (-before +after):\n%s", diff)
	}

	r, err := rules.Commit(t.Context(), s, restoreOf(backup))
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Changes) != 5001 || r.Revision != s.State().Revision() || s.State().Get(clusterPath("gone")) != nil {
		t.Errorf("%d changes, revision %d of %d", len(r.Changes), r.Revision, s.State().Revision())
	}
	if diff := cmp.Diff(names(backup), names(s.State())); diff != "" {
		t.Errorf("after a restore (-backup +store):\n%s", diff)
	}
	checkRestart(t, s, c)
}

// TestRestoreByFollower restores, through a follower, an object that is larger than a log entry.
func TestRestoreByFollower(t *testing.T) {
	a := mustBeReady(t, peerConfig(t))
	b := mustBeReady(t, peerConfig(t, a))
	large := cluster("large")
	large.Ops[0].Object.Metadata.Description = strings.Repeat("x", MaxEntryBytes)
	mustPropose(t, b, large)
	backup := mustRead(t, b, mustBackup(t, b))
	mustPropose(t, b, rules.Command{Kind: rules.Transact, At: time.Now(), Ops: []intent.Op{{Method: intent.Delete, Path: clusterPath("large")}}})
	if _, err := rules.Commit(t.Context(), b, restoreOf(backup)); err != nil {
		t.Fatal(err)
	}
	mustCatchUp(t, a)
	for _, s := range []*Store{a, b} {
		if o := s.State().Get(clusterPath("large")); o == nil || o.Metadata.Description != large.Ops[0].Object.Metadata.Description {
			t.Errorf("after the restore it is %v", o)
		}
	}
}
