package raftstore

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNotReadyWithoutLeader starts a store without a leader. It must report why it is not ready, and reject
// proposals.
func TestNotReadyWithoutLeader(t *testing.T) {
	c := testConfig(t.TempDir())
	c.Join = []string{"127.0.0.1:1"}
	s := mustOpen(t, c)
	want := "this node has not joined a store yet: none of the nodes listed in --join has a store"
	wait.True(t, "Ready says that "+want, func() bool { return s.Ready().Error() == want })
	if _, err := rules.Commit(t.Context(), s, cluster("a")); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Propose says %v, want intent.ErrUnavailable", err)
	}
	if err := s.Barrier(t.Context()); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Barrier says %v, want intent.ErrUnavailable", err)
	}
}

// TestReadyMeansApplied restarts a store. Once the store is ready, it must contain every write that was
// acknowledged before the restart.
func TestReadyMeansApplied(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	const writes = 300
	var wg sync.WaitGroup
	for range 16 {
		wg.Go(func() {
			for s.State().Revision() < writes {
				if _, err := rules.Commit(t.Context(), s, cluster(uniqueName())); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	want := s.State().Revision()
	mustClose(t, s)

	s = mustOpen(t, c)
	sawShut := false
	deadline := time.Now().Add(time.Minute)
	for s.Ready() != nil {
		sawShut = true
		if time.Now().After(deadline) {
			t.Fatal(s.Ready())
		}
	}
	if got := s.State().Revision(); got != want {
		t.Errorf("ready at revision %d, want %d", got, want)
	}
	if !sawShut {
		t.Error("the store was ready before it had elected itself")
	}
}
