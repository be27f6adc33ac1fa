package raftstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

func mustBackup(t testing.TB, s *Store) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := s.WriteBackup(t.Context(), &b, s.Set()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func mustRead(t testing.TB, s *Store, backup []byte) *state.Set {
	t.Helper()
	set, err := s.ReadBackup(bytes.NewReader(backup))
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// pairCommand returns a command that gives two clusters the same network.
func pairCommand(network string) state.Command {
	c := cluster("one", "two")
	for i := range c.Ops {
		c.Ops[i].Method = intent.Put
		c.Ops[i].Object.Spec.(*intent.ClusterSpec).Network = network
	}
	return c
}

// TestBackupUnderLoad makes a backup and restores it while others write. Both must be
// of one moment.
func TestBackupUnderLoad(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	mustPropose(t, s, pairCommand("first"))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var writers sync.WaitGroup
	for range 4 {
		writers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				if _, err := s.Propose(context.Background(), pairCommand(fmt.Sprint("n", i))); err != nil {
					t.Error(err)
				}
			}
		})
	}
	network := func(set *state.Set, name string) string {
		if o := set.Get(clusterPath(name)); o != nil {
			return o.Spec.(*intent.ClusterSpec).Network
		}
		return ""
	}
	for i := range 20 {
		before := s.Set().Revision()
		backup := mustRead(t, s, mustBackup(t, s))
		if one, two := network(backup, "one"), network(backup, "two"); one != two {
			t.Errorf("backup %d has one at %s and two at %s", i, one, two)
		}
		if backup.Revision() < before {
			t.Errorf("backup %d is of revision %d, the store was at %d before", i, backup.Revision(), before)
		}
		r, err := s.Restore(t.Context(), backup, "", nil)
		if err != nil {
			t.Fatal(err)
		}
		txs, ok := s.Since(before)
		for j, tx := range txs {
			if want := before + intent.Revision(j) + 1; tx.Revision != want {
				t.Fatalf("revision %d in the place of %d", tx.Revision, want)
			}
			if tx.Revision == r.Revision && len(r.Changes) > 0 {
				one, two := tx.Changes[0].New, tx.Changes[len(tx.Changes)-1].New
				if one.Spec.(*intent.ClusterSpec).Network != network(backup, "one") || two.Spec.(*intent.ClusterSpec).Network != network(backup, "two") {
					t.Errorf("restore %d brought other clusters than the backup's", i)
				}
			}
		}
		if !ok {
			t.Errorf("restore %d broke the line of changes", i)
		}
	}
	stop()
	writers.Wait()
	checkRestart(t, s, c)
}

// TestRestoreInParts cancels a restore of many parts, with snapshots in between, and
// then completes one. Nothing may be restored in part.
func TestRestoreInParts(t *testing.T) {
	c := testConfig(t.TempDir())
	c.SnapshotThreshold, c.SnapshotInterval = 2, 20*time.Millisecond
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("gone"))
	backup := state.NewSet()
	for start := 0; start < 5000; start += intent.MaxOps {
		var some []string
		for i := start; i < min(5000, start+intent.MaxOps); i++ {
			some = append(some, fmt.Sprintf("c%06d", i))
		}
		next, _, err := backup.Apply(cluster(some...))
		if err != nil {
			t.Fatal(err)
		}
		backup = next
	}
	before := records(t, s.Set())[1:] // the header tells the time

	ctx, cancel := context.WithCancel(t.Context())
	broken := make(chan error, 1)
	go func() {
		_, err := s.Restore(ctx, backup, "", nil)
		broken <- err
	}()
	<-s.Changed() // by the first part
	cancel()
	if err := <-broken; !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("a restore that was given up: error %v, want one that says that nothing changed", err)
	}
	mustClose(t, s)
	s = mustBeReady(t, c)
	if diff := cmp.Diff(before, records(t, s.Set().WithoutPendingRestore())[1:]); diff != "" {
		t.Errorf("after a restore that was given up (-before +after):\n%s", diff)
	}

	r, err := s.Restore(t.Context(), backup, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Changes) != 5001 || r.Revision != s.Set().Revision() || s.Set().Get(clusterPath("gone")) != nil {
		t.Errorf("%d changes, revision %d of %d", len(r.Changes), r.Revision, s.Set().Revision())
	}
	if diff := cmp.Diff(names(backup), names(s.Set())); diff != "" {
		t.Errorf("after a restore (-backup +store):\n%s", diff)
	}
	checkRestart(t, s, c)
}

// TestRestoreByFollower restores an object of the largest size, by way of a follower.
func TestRestoreByFollower(t *testing.T) {
	a := mustBeReady(t, peerConfig(t))
	b := mustBeReady(t, peerConfig(t, a))
	large := cluster("large")
	large.Ops[0].Object.Metadata.Description = strings.Repeat("x", MaxEntryBytes-1000)
	mustPropose(t, b, large)
	backup := mustRead(t, b, mustBackup(t, b))
	mustPropose(t, b, state.Command{Kind: state.Transact, At: time.Now(), Ops: []intent.Op{{Method: intent.Delete, Path: clusterPath("large")}}})
	if _, err := b.Restore(t.Context(), backup, "", nil); err != nil {
		t.Fatal(err)
	}
	mustCatchUp(t, a)
	for _, s := range []*Store{a, b} {
		if o := s.Set().Get(clusterPath("large")); o == nil || o.Metadata.Description != large.Ops[0].Object.Metadata.Description {
			t.Errorf("after the restore it is %v", o)
		}
	}
}

func TestReadBackupErrors(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	backup := mustBackup(t, s)
	lost := errors.New("the line broke")
	if _, err := s.ReadBackup(iotest.ErrReader(lost)); !errors.Is(err, lost) {
		t.Errorf("error %v, want the reader's", err)
	}
	backup[len("MWSET\r\n")]++ // the format
	if _, err := s.ReadBackup(bytes.NewReader(backup)); err == nil || !strings.Contains(err.Error(), "newer") {
		t.Errorf("a newer release's backup: error %v", err)
	}
	config := testConfig(t.TempDir())
	config.EncryptionKeyFile = keyFile(t, newKey())
	if _, err := s.ReadBackup(bytes.NewReader(mustBackup(t, mustBeReady(t, config)))); err == nil || !strings.Contains(err.Error(), "--encryption-key-file") {
		t.Errorf("an encrypted backup without its key: error %v", err)
	}
}
