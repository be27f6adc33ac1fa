package raftstore

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNotReadyWithoutLeader starts a store without a leader. It must say why it is not
// ready, and refuse proposals.
func TestNotReadyWithoutLeader(t *testing.T) {
	c := testConfig(t.TempDir())
	c.Join = []string{"127.0.0.1:1"}
	s := mustOpen(t, c)
	want := "this node has not joined a store yet: none of the nodes that --join names has a store"
	wait.True(t, "Ready says that "+want, func() bool { return s.Ready().Error() == want })
	if _, err := s.Propose(t.Context(), cluster("a")); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Propose says %v, want intent.ErrUnavailable", err)
	}
	if err := s.Barrier(t.Context()); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Barrier says %v, want intent.ErrUnavailable", err)
	}
}

// TestReadyMeansApplied restarts a store. Once it is ready it must have everything that
// was acknowledged before.
func TestReadyMeansApplied(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	const writes = 300
	var wg sync.WaitGroup
	for range 16 {
		wg.Go(func() {
			for s.Set().Revision() < writes {
				if _, err := s.Propose(t.Context(), cluster(uniqueName())); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	want := s.Set().Revision()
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
	if got := s.Set().Revision(); got != want {
		t.Errorf("ready at revision %d, want %d", got, want)
	}
	if !sawShut {
		t.Error("the store was ready before it had elected itself")
	}
}

var nameCount atomic.Int64

func uniqueName() string { return fmt.Sprintf("n%d", nameCount.Add(1)) }

func TestBarrierSeesWrites(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	// Straight into raft, so that nothing but the barrier waits for it.
	entry, err := cluster("a").Encode(state.NewestFormat)
	if err != nil {
		t.Fatal(err)
	}
	s.raft.ApplyLog(newLogEntry([]proposal{{proposalID{term: s.raft.CurrentTerm()}, entry}}), 0)
	mustCatchUp(t, s)
	if s.Set().Get(clusterPath("a")) == nil {
		t.Error("the set after a barrier lacks a write from before it")
	}
}

// TestSharedBarrier waits for barriers while another one is under way. They must share
// the next entry.
func TestSharedBarrier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers = 100
		queue, outcome, entries := make(barrierQueue), make(chan error), 0
		go queue.serve(t.Context(), func(context.Context) error { entries++; return <-outcome })
		wait := func() <-chan error {
			result := make(chan error, 1)
			go func() { queue <- result }()
			return result
		}
		first := wait()
		synctest.Wait()
		var later []<-chan error
		for range callers {
			later = append(later, wait())
		}
		synctest.Wait()
		outcome <- nil
		if err := <-first; err != nil {
			t.Errorf("the first caller got %v", err)
		}
		outcome <- raft.ErrNotLeader
		for _, result := range later {
			if err := <-result; err != raft.ErrNotLeader {
				t.Errorf("a later caller got %v, want the result of the second entry", err)
			}
		}
		if entries != 2 {
			t.Errorf("%d entries, want 2", entries)
		}
	})
}

func TestConcurrentBarriers(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	before := s.raft.LastIndex()
	const callers, each = 64, 5
	var wg sync.WaitGroup
	for range callers {
		wg.Go(func() {
			for range each {
				if err := s.Barrier(t.Context()); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if n := s.raft.LastIndex() - before; n == 0 || n >= callers*each {
		t.Errorf("%d log entries for %d barriers", n, callers*each)
	}
}

// TestCloseWaitsForGoroutines closes a store. No goroutine of the store or of raft may
// be left.
func TestCloseWaitsForGoroutines(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	var wg sync.WaitGroup
	for range 32 {
		wg.Go(func() {
			_, err := s.Propose(t.Context(), cluster(uniqueName()))
			if err := errors.Join(err, s.Barrier(t.Context())); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	mustClose(t, s)
	wait.True(t, "all goroutines are gone", func() bool {
		stacks := make([]byte, 1<<20)
		all := string(stacks[:runtime.Stack(stacks, true)])
		return !strings.Contains(all, "raftstore.(*") && !strings.Contains(all, "raft.(*")
	})
}

// TestStoreID restarts a store, which must keep the id of its first start.
func TestStoreID(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	id := s.Set().StoreID()
	if len(id) != 32 {
		t.Errorf("store id %q, want 32 digits", id)
	}
	mustClose(t, s)
	if again := mustBeReady(t, c).Set().StoreID(); again != id {
		t.Errorf("store id %q after a restart, want %q", again, id)
	}
}
