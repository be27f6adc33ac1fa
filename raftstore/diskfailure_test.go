package raftstore

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// TestFailedWriteFailsNode lets a write to the log fail. The node must fail and repeat
// nothing, and have all acknowledged writes after a restart.
func TestFailedWriteFailsNode(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	if err := s.bolt.Close(); err != nil { // the disk goes away
		t.Fatal(err)
	}
	if _, err := s.Propose(t.Context(), cluster("b")); !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("error %v, want intent.ErrUnknownOutcome", err)
	}
	err := waitFailed(t, s)
	if !strings.Contains(err.Error(), "not open") {
		t.Errorf("failed with %v, want that the file is not open", err)
	}
	if got := s.Ready(); got != err {
		t.Errorf("Ready says %v, want %v", got, err)
	}
	if _, err := s.Propose(t.Context(), cluster("c")); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("error %v, want intent.ErrUnavailable", err)
	}
	wait.True(t, "a failed node does not campaign", func() bool { return s.raft.ReloadableConfig().ElectionTimeout > c.ElectionTimeout })
	mustClose(t, s)

	s = mustBeReady(t, c)
	if s.Set().Get(clusterPath("a")) == nil {
		t.Error("an acknowledged write is gone")
	}
}

// TestStalledWriteFailsNode blocks a write to the log. The node must fail and give up
// leadership, although raft still waits for the write.
func TestStalledWriteFailsNode(t *testing.T) {
	c := testConfig(t.TempDir())
	c.DiskTimeout = 2 * time.Second // a busy disk takes its time, too
	var stalls atomic.Bool
	answers := make(chan struct{})
	c.disk.wrapLog = breaks(func() error {
		if stalls.Load() {
			<-answers
		}
		return nil
	})
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	stalls.Store(true)
	if _, err := s.Propose(t.Context(), cluster("b")); !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("error %v, want intent.ErrUnknownOutcome", err)
	}
	if err := waitFailed(t, s); !strings.Contains(err.Error(), "the disk does not answer") {
		t.Errorf("failed with %v, want that the disk does not answer", err)
	}
	wait.True(t, "a node whose disk does not answer gives up the lead", func() bool { return s.raft.State() != raft.Leader })
	close(answers)
	mustClose(t, s)
	c.disk.wrapLog = testConfig("").disk.wrapLog
	s = mustBeReady(t, c)
	if s.Set().Get(clusterPath("a")) == nil {
		t.Error("an acknowledged write is gone")
	}
}

// faulty is a log store whose writes fail as broken says.
type faulty struct {
	logstore.Store
	broken func() error
}

func (f *faulty) StoreLogs(logs []*raft.Log) error {
	if err := f.broken(); err != nil {
		return err
	}
	return f.Store.StoreLogs(logs)
}

func (f *faulty) DeleteRange(lo, hi uint64) error {
	if err := f.broken(); err != nil {
		return err
	}
	return f.Store.DeleteRange(lo, hi)
}

func (f *faulty) Set(key, value []byte) error {
	if err := f.broken(); err != nil {
		return err
	}
	return f.Store.Set(key, value)
}

func (f *faulty) SetUint64(key []byte, value uint64) error {
	if err := f.broken(); err != nil {
		return err
	}
	return f.Store.SetUint64(key, value)
}

func breaks(broken func() error) func(logstore.Store) logstore.Store {
	return func(log logstore.Store) logstore.Store { return &faulty{log, broken} }
}
