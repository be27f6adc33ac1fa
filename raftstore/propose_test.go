package raftstore

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/meshwright/meshwright/api/intent"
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
		"applied":   nil,
		"refused":   intent.Errorf(intent.Conflict, "no"),
		"too_large": intent.ErrTooLarge,
		"error":     errors.New("encode"),
	} {
		if got := outcomeLabel(err); got != label {
			t.Errorf("outcome(%v) = %s, want %s", err, got, label)
		}
	}
}

// TestDeadlineAfterQueue lets a deadline pass while raft has the entry. The outcome
// must be unknown.
func TestDeadlineAfterQueue(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	reached, release := make(chan struct{}), make(chan struct{})
	s.fsm.fail = func(error) { // holds the FSM's goroutine up
		close(reached)
		<-release
	}
	held := make(chan error, 1)
	go func() {
		_, err := s.submit(t.Context(), []byte{99})
		held <- err
	}()
	<-reached
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_, err := s.Propose(ctx, cluster("a"))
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
	if _, err := b.Propose(ctx, cluster("a")); err != nil {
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
