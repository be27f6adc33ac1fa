package raftstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func TestClassifyErrors(t *testing.T) {
	for _, tc := range []struct {
		err, want error
		label     string
	}{
		{raft.ErrNotLeader, intent.ErrUnavailable, "unavailable"},
		{raft.ErrEnqueueTimeout, intent.ErrUnavailable, "unavailable"},
		{raft.ErrLeadershipTransferInProgress, intent.ErrUnavailable, "unavailable"},
		{raft.ErrRaftShutdown, intent.ErrUnavailable, "unavailable"},
		{raft.ErrLeadershipLost, intent.ErrUnknownOutcome, "unknown"},
		{raft.ErrAbortedByRestore, intent.ErrUnknownOutcome, "unknown"},
		{errors.New("input/output error"), intent.ErrUnknownOutcome, "unknown"},
	} {
		got := classifyRaftError(tc.err)
		if got != tc.want || outcomeLabel(fmt.Errorf("propose: %w: %w", got, tc.err)) != tc.label {
			t.Errorf("%v is %v, counted as %s; want %v, %s", tc.err, got, outcomeLabel(got), tc.want, tc.label)
		}
	}
	for label, err := range map[string]error{
		"applied": nil,
		"refused": intent.Errorf(intent.Conflict, "no"),
		"stale":   state.ErrStale,
		"error":   errors.New("encode"),
	} {
		if got := outcomeLabel(err); got != label {
			t.Errorf("outcome(%v) = %s, want %s", err, got, label)
		}
	}
}

// TestDeadlineAfterQueue lets a deadline expire after the entry was handed to Raft. The outcome must be
// reported as unknown.
func TestDeadlineAfterQueue(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	reached, release := make(chan struct{}), make(chan struct{})
	s.fsm.fail = func(error) { // blocks the FSM's goroutine
		close(reached)
		<-release
	}
	held := make(chan error, 1)
	go func() {
		_, err := s.submit(t.Context(), []byte{99}, proposeTimeout)
		held <- err
	}()
	<-reached
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_, err := rules.Commit(ctx, s, cluster("a"))
	if !errors.Is(err, intent.ErrUnknownOutcome) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error %v, want intent.ErrUnknownOutcome because the deadline passed", err)
	}
	close(release)
	if err := <-held; !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("the entry that held the FSM up: %v, want intent.ErrUnknownOutcome", err)
	}
}

// TestTraceForwardedProposal proposes through a follower. The leader's span must be in
// the caller's trace.
func TestTraceForwardedProposal(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	provider, propagator := otel.GetTracerProvider(), otel.GetTextMapPropagator()
	otel.SetTracerProvider(sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)))
	otel.SetTextMapPropagator(propagation.TraceContext{})
	defer func() {
		otel.SetTracerProvider(provider)
		otel.SetTextMapPropagator(propagator)
	}()
	a := mustBeReady(t, peerConfig(t))
	b := mustBeReady(t, peerConfig(t, a))
	ctx, span := otel.Tracer("test").Start(t.Context(), "caller")
	if _, err := rules.Commit(ctx, b, cluster("a")); err != nil {
		t.Fatal(err)
	}
	span.End()
	wait.True(t, "the leader's part is in the caller's trace", func() bool {
		for _, s := range spans.Ended() {
			if s.Name() == "append forwarded entry" && s.SpanContext().TraceID() == span.SpanContext().TraceID() {
				return true
			}
		}
		return false
	})
}

func TestRejectionLeavesSet(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	mustPropose(t, s, cluster("a"))
	before, changed := s.State(), s.Changed()
	twice := cluster("b", "a") // "a" already exists, so neither cluster is created
	_, err := rules.Commit(t.Context(), s, twice)
	if rejection, ok := errors.AsType[*intent.Error](err); !ok || rejection.Kind != intent.Conflict || rejection.Op != 1 {
		t.Errorf("error %v, want a conflict at operation 1", err)
	}
	if s.State() != before {
		t.Error("a refused command put another set in place")
	}
	select {
	case <-changed:
		t.Error("a refused command woke those who wait for a change")
	default:
	}
	mustPropose(t, s, cluster("c"))
	<-changed
}

func TestConcurrentProposals(t *testing.T) {
	const writers, each = 32, 20
	s := mustBeReady(t, testConfig(t.TempDir()))
	var mu sync.Mutex
	acknowledged := make([]string, writers*each) // indexed by revision - 1
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := range each {
				name := fmt.Sprintf("w%d-%d", w, i)
				r, err := rules.Commit(t.Context(), s, cluster(name))
				if err != nil {
					t.Error(err)
					return
				}
				mu.Lock()
				acknowledged[r.Revision-1] = name
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	txs, ok := s.Since(0)
	if !ok {
		t.Fatal("Since(0) is compacted")
	}
	var applied []string
	for i, tx := range txs {
		if tx.Revision != intent.Revision(i+1) {
			t.Fatalf("transaction %d has revision %d", i, tx.Revision)
		}
		applied = append(applied, tx.Changes[0].Path.Name())
	}
	if diff := cmp.Diff(acknowledged, applied); diff != "" {
		t.Errorf("acknowledged writes, and those in the feed (-want +got):\n%s", diff)
	}
	slices.Sort(acknowledged)
	if diff := cmp.Diff(acknowledged, names(s.State())); diff != "" {
		t.Errorf("set (-want +got):\n%s", diff)
	}
}

func TestProposeWithCanceledContext(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := rules.Commit(ctx, s, cluster("a")); !errors.Is(err, intent.ErrUnavailable) || !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want intent.ErrUnavailable because of the context", err)
	}
	if err := s.Barrier(ctx); !errors.Is(err, intent.ErrUnavailable) || !errors.Is(err, context.Canceled) {
		t.Errorf("barrier: error %v, want intent.ErrUnavailable because of the context", err)
	}
}

// TestEveryNodeTakesWrites writes through each member. All members must return the same results, and their
// states must contain the acknowledged writes.
func TestEveryNodeTakesWrites(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		var want []string
		for i, s := range all {
			name := fmt.Sprint("c", i)
			want = append(want, name)
			r := mustPropose(t, s, cluster(name))
			if r.Revision != intent.Revision(i+1) || s.State().Get(clusterPath(name)) != r.Objects[0] || len(r.Changes) != 1 {
				t.Errorf("node %d answered %+v and shows %v", i, r, s.State().Get(clusterPath(name)))
			}
			_, err := rules.Commit(t.Context(), s, cluster(name))
			if rejection, ok := errors.AsType[*intent.Error](err); !ok || rejection.Kind != intent.Conflict {
				t.Errorf("node %d refuses with %v", i, err)
			}
		}
		for i, s := range all {
			mustCatchUp(t, s)
			if diff := cmp.Diff(want, names(s.State())); diff != "" {
				t.Errorf("node %d (-want +got):\n%s", i, diff)
			}
		}
	})
}

// TestNoMajority isolates the members. Proposals and barriers must fail as unavailable,
// until there is a majority again.
func TestNoMajority(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		isolate(w, "a", "b")
		short, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		for i, s := range all {
			if err := s.Barrier(short); !errors.Is(err, intent.ErrUnavailable) {
				t.Errorf("node %d: barrier says %v", i, err)
			}
		}
		wait.True(t, "the leader steps down", func() bool { _, id := all[0].raft.LeaderWithID(); return id == "" })
		if _, err := rules.Commit(t.Context(), all[0], cluster("a")); !errors.Is(err, intent.ErrUnavailable) {
			t.Errorf("a proposal that nobody could take: %v", err)
		}
		isolate(w)
		mustPropose(t, all[0], cluster("b"))
		checkClusters(t, all[0], "b")
	})
}

// TestIsolateLeader proposes to a leader that has just been isolated. The proposal must be retried on the next
// leader.
func TestIsolateLeader(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		isolate(w, "a")
		answered := make(chan error, 1)
		go func() {
			_, err := rules.Commit(t.Context(), all[0], cluster("old"))
			answered <- err
		}()
		mustPropose(t, all[1], cluster("new"))
		isolate(w)
		if err := <-answered; err != nil {
			t.Errorf("the proposal that was cut off: %v", err)
		}
		checkClusters(t, all[0], "new", "old")
	})
}
