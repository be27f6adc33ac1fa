package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// errStalled cancels a transfer that has stopped making progress.
var errStalled = errors.New("no data was transferred within --timeout")

// Transfer is a request that may take any amount of time as long as it makes progress. The client's timeout
// limits the time between two reads, instead of the whole request.
type Transfer struct {
	client *Client // has no overall request timeout
	ctx    context.Context
	limit  time.Duration
	timer  *time.Timer // fires when the transfer has stalled
}

// StartTransfer starts a transfer and its stall timer. The caller must call Stop.
func (c *Client) StartTransfer(ctx context.Context) *Transfer {
	ctx, cancel := context.WithCancelCause(ctx)
	limit := c.http.Timeout
	client := *c
	http := *c.http
	http.Timeout = 0
	client.http = &http
	return &Transfer{&client, ctx, limit, time.AfterFunc(limit, func() { cancel(errStalled) })}
}

// Send is [Client.Send] within the transfer.
func (t *Transfer) Send(r Request) (*http.Response, error) { return t.client.Send(t.ctx, r) }

// Do is [Client.Do] within the transfer.
func (t *Transfer) Do(r Request) ([]byte, error) { return t.client.Do(t.ctx, r) }

// Reader wraps the transfer's data. Each read resets the stall timer, and EOF stops it.
func (t *Transfer) Reader(r io.Reader) io.Reader { return &transferReader{r, t} }

// Stop stops the stall timer.
func (t *Transfer) Stop() { t.timer.Stop() }

type transferReader struct {
	io.Reader
	transfer *Transfer
}

func (r *transferReader) Read(p []byte) (int, error) {
	t := r.transfer
	t.timer.Reset(t.limit)
	n, err := r.Reader.Read(p)
	switch cause := context.Cause(t.ctx); {
	case err == nil:
	case errors.Is(err, io.EOF):
		t.Stop()
	case errors.Is(cause, context.Canceled):
		err = fmt.Errorf("interrupted: %w", cause)
	default:
		err = &UnreachableError{err: fmt.Errorf("the transfer was interrupted: %w", cmp.Or(cause, err))}
	}
	return n, err
}
