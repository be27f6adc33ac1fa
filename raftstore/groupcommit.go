package raftstore

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/trace"

	"github.com/meshwright/meshwright/api/intent"
)

// groupCommit submits proposals to Raft in sequential groups, so that concurrent proposals share one log
// transaction. Without it, Raft begins the next transaction while the previous proposers are still waiting for
// their results, so each transaction includes only half of the proposers.
type groupCommit struct {
	raft    *raft.Raft
	queue   chan *queuedProposal
	done    chan struct{}               // closed when run has ended
	applied func(last raft.ApplyFuture) // called after each group in which at least one entry was applied
}

// maxGroupWait bounds how long a proposal waits for others to share its transaction. A
// group may take seconds, when the disk stalls or the leader loses its followers.
const maxGroupWait = 10 * time.Millisecond

type queuedProposal struct {
	proposal
	deadline time.Time  // the deadline for entering Raft's queue
	result   chan error // receives nil once this node has applied the outcome
	span     trace.Span // ends with the result
}

func newGroupCommit(r *raft.Raft, applied func(last raft.ApplyFuture)) *groupCommit {
	return &groupCommit{raft: r, queue: make(chan *queuedProposal, 4*maxAppendEntries), done: make(chan struct{}), applied: applied}
}

// append appends a proposal to the log. This node must be the leader. The returned channel receives nil once
// the outcome is applied on this node, or an error that wraps [intent.ErrUnavailable] or
// [intent.ErrUnknownOutcome].
func (g *groupCommit) append(ctx context.Context, p proposal) <-chan error {
	// Use a deadline earlier than ctx's, so that the caller learns the definite outcome if the proposal times
	// out in Raft's queue.
	end, _ := ctx.Deadline()
	e := &queuedProposal{proposal: p, deadline: time.Now().Add(time.Until(end) * 9 / 10), result: make(chan error, 1)}
	_, e.span = startSpan(ctx, "commit")
	select {
	case g.queue <- e:
	case <-ctx.Done():
		e.span.End()
		e.result <- fmt.Errorf("%w: %w", intent.ErrUnavailable, ctx.Err())
	}
	return e.result
}

// run hands groups to raft until the queue is closed.
func (g *groupCommit) run() {
	defer close(g.done)
	lastSize := 1
	var lastDuration time.Duration
	for first := range g.queue {
		group := []*queuedProposal{first}
		// Callers that just received their results may have more to write. Wait briefly to include them in this
		// group.
		waited := time.After(min(lastDuration, maxGroupWait))
		for waiting := true; waiting && len(group) < lastSize; {
			select {
			case e, open := <-g.queue:
				waiting = open
				if open {
					group = append(group, e)
				}
			case <-waited:
				waiting = false
			}
		}
		start := time.Now()
		g.commit(group)
		lastSize = len(group) + len(g.queue)
		lastDuration = time.Since(start)
	}
}

// commit appends a group to the log, and waits until it is applied.
func (g *groupCommit) commit(group []*queuedProposal) {
	entries := splitProposals(group)
	futures := make([]raft.ApplyFuture, len(entries))
	for i, entry := range entries {
		proposals := make([]proposal, len(entry))
		deadline := entry[0].deadline
		for j, p := range entry {
			proposals[j] = p.proposal
			if p.deadline.After(deadline) { // use the latest deadline, so that no proposal fails because another has timed out
				deadline = p.deadline
			}
		}
		futures[i] = g.raft.ApplyLog(newLogEntry(proposals), max(time.Until(deadline), time.Nanosecond))
	}
	var last raft.ApplyFuture
	for i, entry := range entries {
		err := futures[i].Error()
		if err == nil {
			last = futures[i]
		} else {
			err = fmt.Errorf("%w: %w", classifyRaftError(err), err)
		}
		for _, p := range entry {
			p.span.End()
			p.result <- err
		}
	}
	if last != nil {
		g.applied(last)
	}
}

// close waits for the queued proposals to finish. append must not be called afterward.
func (g *groupCommit) close() error {
	close(g.queue)
	<-g.done
	return nil
}
