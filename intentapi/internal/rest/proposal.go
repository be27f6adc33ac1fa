package rest

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/problem"
)

// SetAuthor adds to a command its time, its author, and the roles that the author must
// still have when the command is applied.
func (r *Request) SetAuthor(command *intent.Command) {
	command.At, command.By = r.CommandTime(), r.Caller.Name
	command.Authorization = r.Authorization()
	command.Confined = !r.Caller.HasRole(r.Set, intent.EditAllProjects)
}

// Propose adds a command to the replicated log, and returns its result.
func (r *Request) Propose(command intent.Command) (intent.Result, error) {
	result, err := r.server.Store.Propose(r.Context, command)
	return result, r.RecordOutcome(command.Ops, result.Revision, err)
}

// RecordOutcome keeps for the audit log what a proposal has changed, and returns its
// error. An error that does not say that nothing was changed becomes
// [intent.ErrUnknownOutcome].
func (r *Request) RecordOutcome(ops []intent.Op, revision intent.Revision, err error) error {
	var refusal *intent.Error
	if errors.As(err, &refusal) || errors.Is(err, intent.ErrUnavailable) || errors.Is(err, intent.ErrTooLarge) {
		return err
	}
	r.hasWritten, r.written, r.writtenRevision = true, ops, revision
	if err != nil {
		r.writtenRevision = 0
		err = errors.Join(intent.ErrUnknownOutcome, err)
	}
	return err
}

// CommandTime returns the time for a command: nodes have no clock when they apply it.
func (r *Request) CommandTime() time.Time { return r.server.Now().UTC().Truncate(time.Millisecond) }

// IdempotencyKey reads the header that lets a client repeat a write safely.
func (r *Request) IdempotencyKey() (string, error) {
	given := r.Gin.Request.Header.Values("Idempotency-Key")
	if len(given) == 0 {
		return "", nil
	}
	key := given[0]
	if key == "" || len(key) > intent.MaxIdempotencyKeyBytes || strings.IndexFunc(key, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
		return "", problem.New(http.StatusBadRequest, "Idempotency-Key: must be 1 to "+strconv.Itoa(intent.MaxIdempotencyKeyBytes)+" visible ASCII characters without spaces")
	}
	return key, nil
}

// AddWatcher counts a request that stays open, or refuses it if there are too many. The
// caller must call release when the request ends.
func (r *Request) AddWatcher() (release func(), err error) {
	if r.server.watchers.Add(1) > int64(r.server.MaxWatchers) {
		r.server.watchers.Add(-1)
		p := problem.New(http.StatusTooManyRequests, "this node already serves "+strconv.Itoa(r.server.MaxWatchers)+" watches, its limit: ask another node, or try again later")
		p.RetryAfter = 5
		return nil, p
	}
	r.IsLongLived = true
	r.server.metrics.watchers.Inc()
	return func() {
		r.server.watchers.Add(-1)
		r.server.metrics.watchers.Dec()
	}, nil
}
