package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Log is a replicated log of outcomes.
type Log interface {
	// State returns this node's current State.
	State() *State

	// Barrier waits until State contains everything that was committed before the call.
	Barrier(context.Context) error

	// Propose commits an outcome, and returns once this node has applied it. It returns an error from
	// [State.Apply], [intent.ErrUnavailable] or [intent.ErrUnknownOutcome].
	Propose(context.Context, *Outcome) (Result, error)
}

// A DecideFunc decides a write from a State. It may be called several times, and must read the state only
// through its argument. A nil outcome commits nothing and needs no quorum, which suits a dry run.
type DecideFunc func(*State) (*Outcome, error)

// Updater is a store that can be written. See [Writer.Update].
type Updater interface {
	Update(context.Context, Priority, DecideFunc) (Result, error)
}

// Priority orders conflicting writes. A write never waits for a write of lower priority.
type Priority int

// The priorities.
const (
	TenantPriority Priority = iota
	NormalPriority
	UrgentPriority
)

const (
	// maxAttempts limits how often a write without a deadline is decided.
	maxAttempts = 1000

	// A write of more than largeWrite objects gives up earlier, because each attempt can add megabytes to the log.
	largeWrite       = 1000
	maxLargeAttempts = 10

	// A reservation lasts for two more decisions and a commit, but at most for maxReservation.
	commitTime     = time.Second
	maxReservation = 30 * time.Second

	reservationCheckInterval = 10 * time.Millisecond
)

// A Writer commits the writes of one node with optimistic concurrency control.
type Writer struct {
	log          Log
	id           string
	reservations atomic.Uint64 // counts the writes that have made a reservation

	mu    sync.Mutex     // guards queue and the reads of its writes
	queue []*queuedWrite // the writes that have hit a conflict, oldest first
}

// NewWriter returns a Writer for a log. A node needs exactly one. id must differ from the IDs of the log's other
// Writers, including earlier ones.
func NewWriter(log Log, id string) *Writer { return &Writer{log: log, id: id} }

// Update calls decide with the current State, and commits the outcome. If another write changes something that
// decide has read, Update retries, even if decide rejected the write. docs/design/write-path.md lists the
// changes that never invalidate a decision.
//
// Update returns the error from decide or from [Log.Propose]. Unless that error is [intent.ErrUnknownOutcome],
// nothing has changed.
func (w *Writer) Update(ctx context.Context, priority Priority, decide DecideFunc) (Result, error) {
	write := &queuedWrite{priority: priority}
	defer w.dequeue(write)
	defer w.release(ctx, write)

	hasCaughtUp := false
	for attempt, limit := 0, maxAttempts; attempt < limit; attempt++ {
		st := w.log.State().WithReadSet()
		start := time.Now()
		outcome, err := decide(st)
		write.decisionTime = time.Since(start)
		precondition := Precondition{Sequence: st.recent.sequence, Reads: st.reads.close()}

		switch {
		case ctx.Err() != nil: // an interrupted decision may be incomplete
			return Result{}, errors.Join(intent.ErrUnavailable, ctx.Err())
		case err == nil && outcome == nil:
			return Result{Revision: st.revision}, nil
		case err == nil && !outcome.isEmpty():
			outcome.Precondition = precondition
			if len(outcome.Objects) > largeWrite {
				limit = maxLargeAttempts
			}
			if result, err := w.commit(ctx, write, outcome); !errors.Is(err, ErrStale) {
				return result, err
			}
		case hasCaughtUp:
			return Result{Revision: st.revision}, err
		default: // there is nothing to commit, but this node may have missed a write
			if err := w.log.Barrier(ctx); err != nil {
				return Result{}, errors.Join(intent.ErrUnavailable, err)
			}
			hasCaughtUp = true
			if current := w.log.State(); current.meets(precondition) {
				return Result{Revision: current.revision}, err
			}
		}
	}
	return Result{}, fmt.Errorf("%w: %w", intent.ErrUnavailable, ErrStale)
}

// commit proposes an outcome. If the outcome is stale, commit returns when it is the write's turn to be decided again.
func (w *Writer) commit(ctx context.Context, write *queuedWrite, outcome *Outcome) (Result, error) {
	wasQueued := write.done != nil
	if err := w.awaitTurn(ctx, write, outcome); err != nil {
		return Result{}, err
	}
	if w.log.State().meets(outcome.Precondition) { // otherwise the log entry would be wasted
		if write.reservationID != "" {
			outcome.Reservation = &Reservation{ID: write.reservationID}
		}
		switch result, err := w.log.Propose(ctx, outcome); {
		case errors.Is(err, ErrStale):
		case err == nil,
			errors.Is(err, intent.ErrUnavailable),
			errors.Is(err, intent.ErrUnknownOutcome),
			errors.As(err, new(*intent.Error)):
			return result, err
		default:
			return result, errors.Join(intent.ErrUnknownOutcome, err)
		}
	}

	w.enqueue(write, outcome.Reads)
	if wasQueued { // this node's queue was not enough
		w.reserve(ctx, write, outcome.Reads)
	}
	return Result{}, cmp.Or(w.awaitTurn(ctx, write, outcome), ErrStale)
}

// reserve extends a write's place in the queue to all nodes. The write can proceed even if that fails.
func (w *Writer) reserve(ctx context.Context, write *queuedWrite, reads Keys) {
	if write.reservationID == "" {
		write.reservationID = fmt.Sprint(w.id, "/", w.reservations.Add(1))
	}
	duration := min(2*write.decisionTime+commitTime, maxReservation)
	_, _ = w.log.Propose(ctx, &Outcome{
		At:          NormalizeTime(time.Now()),
		Reservation: &Reservation{write.reservationID, write.priority, reads, duration},
	})
}

// release ends the reservation of a write that has not committed. The caller doesn't wait for the result, because the
// reservation expires anyway.
func (w *Writer) release(ctx context.Context, write *queuedWrite) {
	if write.reservationID == "" || !w.log.State().reservations.contains(write.reservationID) {
		return
	}
	go func() {
		_, _ = w.log.Propose(context.WithoutCancel(ctx), &Outcome{
			At:          NormalizeTime(time.Now()),
			Reservation: &Reservation{ID: write.reservationID},
		})
	}()
}

// A queuedWrite keeps later writes on its node from changing the keys that it reads.
type queuedWrite struct {
	priority Priority
	reads    Keys
	done     chan struct{} // nil until the write is in the queue

	decisionTime  time.Duration // of the last attempt
	reservationID string        // "" until the write has a reservation
	// lastReservation is the number of the latest reservation when the write joined the queue. The write ignores later
	// reservations, so two writes never wait for each other.
	lastReservation uint64
}

// awaitTurn waits for the queued writes and the reservations that an outcome would invalidate.
func (w *Writer) awaitTurn(ctx context.Context, write *queuedWrite, outcome *Outcome) error {
	var reservedFor time.Duration // limits the wait even if this node's clock is behind the leader's
	for {
		reservations := w.log.State().reservations
		if write.done == nil {
			write.lastReservation = reservations.count
		}
		reservation := reservations.findBlocker(write, outcome.Writes, time.Now())

		var done <-chan struct{}
		var recheck <-chan time.Time
		switch blocker := w.findBlocker(write, outcome.Writes); {
		case blocker != nil:
			done = blocker.done
		case reservation != nil && reservedFor < reservation.Duration:
			recheck = time.After(reservationCheckInterval)
			reservedFor += reservationCheckInterval
		default:
			return nil
		}
		w.enqueue(write, outcome.Reads)
		select {
		case <-done:
		case <-recheck:
		case <-ctx.Done():
			return errors.Join(intent.ErrUnavailable, ctx.Err())
		}
	}
}

// findBlocker returns the last write queued ahead of write that has at least its priority and reads one of
// keys, or nil.
func (w *Writer) findBlocker(write *queuedWrite, keys Keys) *queuedWrite {
	w.mu.Lock()
	defer w.mu.Unlock()
	ahead := w.queue
	if i := slices.Index(ahead, write); i >= 0 {
		ahead = ahead[:i]
	}
	for _, other := range slices.Backward(ahead) {
		if other.priority >= write.priority && other.reads.intersects(keys) {
			return other
		}
	}
	return nil
}

// enqueue adds a write to the queue. A write that is already queued keeps its place.
func (w *Writer) enqueue(write *queuedWrite, reads Keys) {
	w.mu.Lock()
	defer w.mu.Unlock()
	write.reads = reads
	if write.done == nil {
		write.done = make(chan struct{})
		w.queue = append(w.queue, write)
	}
}

func (w *Writer) dequeue(write *queuedWrite) {
	if write.done == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = slices.DeleteFunc(w.queue, func(other *queuedWrite) bool { return other == write })
	close(write.done)
}
