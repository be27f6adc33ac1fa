package server

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/meshwright/meshwright/api/intent"
)

// maxTurn is how long one stream's startup may keep other streams waiting. Its client may be slow or
// unresponsive.
const maxTurn = 50 * time.Millisecond

// startQueue limits how many streams concurrently read their subscriptions and receive their first responses.
// Without it, when thousands of streams connect at once, all of them would be slow, and they would delay pushes
// to clients that are already connected. Clusters take turns in arrival order, no matter how many streams each
// cluster opens.
type startQueue struct {
	turns *semaphore.Weighted

	mu   sync.Mutex                    // guards last
	last map[intent.Path]chan struct{} // closed when the cluster's newest stream stops waiting
}

func newStartQueue(size int) *startQueue {
	return &startQueue{turns: semaphore.NewWeighted(int64(size)), last: map[intent.Path]chan struct{}{}}
}

// wait blocks until it is the stream's turn. The turn ends when done is first called, or after maxTurn.
func (q *startQueue) wait(ctx context.Context, cluster intent.Path) (done func(), err error) {
	own := make(chan struct{})
	q.mu.Lock()
	earlier := q.last[cluster]
	q.last[cluster] = own
	q.mu.Unlock()
	defer func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		close(own)
		if q.last[cluster] == own {
			delete(q.last, cluster)
		}
	}()
	if earlier != nil {
		<-earlier // wait even if the client has disconnected, or its next stream would jump the queue
	}
	if err := q.turns.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	done = sync.OnceFunc(func() { q.turns.Release(1) })
	time.AfterFunc(maxTurn, done)
	return done, nil
}
