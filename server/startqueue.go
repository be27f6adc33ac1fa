package server

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/meshwright/meshwright/api/intent"
)

// maxTurn is how long the start of one stream may keep others waiting. Its client may be slow, or silent.
const maxTurn = 50 * time.Millisecond

// startQueue lets only some streams at a time read their subscriptions and get their first responses.
// When thousands connect at once, they would otherwise all be late, and delay the pushes to those that
// are connected. Clusters take turns in the order in which they came, however many streams one opens.
type startQueue struct {
	turns *semaphore.Weighted

	mu   sync.Mutex                    // guards last
	last map[intent.Path]chan struct{} // is closed when the cluster's newest stream no longer waits
}

func newStartQueue(size int) *startQueue {
	return &startQueue{turns: semaphore.NewWeighted(int64(size)), last: map[intent.Path]chan struct{}{}}
}

// wait returns when it is the turn of a stream. The turn ends when done is first called, or after maxTurn.
func (q *startQueue) wait(ctx context.Context, cluster intent.Path) (done func(), err error) {
	own := make(chan struct{})
	q.mu.Lock()
	earlier := q.last[cluster]
	q.last[cluster] = own
	q.mu.Unlock()
	defer func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if close(own); q.last[cluster] == own {
			delete(q.last, cluster)
		}
	}()
	if earlier != nil {
		<-earlier // also if the client has gone, or its next stream would get ahead
	}
	if err := q.turns.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	done = sync.OnceFunc(func() { q.turns.Release(1) })
	time.AfterFunc(maxTurn, done)
	return done, nil
}
