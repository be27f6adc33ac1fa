package raftstore

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

func TestBarrierSeesWrites(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	// Submit the entry directly to Raft, so that only the barrier waits for it.
	s.raft.ApplyLog(newLogEntry([]proposal{{proposalID{term: s.raft.CurrentTerm()}, entry(t, cluster("a")).Data}}), 0)
	mustCatchUp(t, s)
	if s.State().Get(clusterPath("a")) == nil {
		t.Error("the set after a barrier lacks a write from before it")
	}
}

// TestSharedBarrier requests barriers while another barrier is in progress. The waiting barriers must share the
// next log entry.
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
