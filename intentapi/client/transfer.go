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

// errStalled ends a transfer that has stopped moving.
var errStalled = errors.New("no data was transferred for --timeout")

// Transfer is a request that may take long, as long as it moves: the client's
// timeout bounds the time between two reads of its data.
type Transfer struct {
	client *Client // without a timeout of the whole request
	ctx    context.Context
	limit  time.Duration
	timer  *time.Timer // fires when the transfer has stalled
}

// StartTransfer starts to watch a transfer. The caller must Stop it.
func (c *Client) StartTransfer(ctx context.Context) *Transfer {
	ctx, cancel := context.WithCancelCause(ctx)
	limit := c.http.Timeout
	client, http := *c, *c.http
	http.Timeout, client.http = 0, &http
	return &Transfer{&client, ctx, limit, time.AfterFunc(limit, func() { cancel(errStalled) })}
}

// Send is [Client.Send] within the transfer.
func (t *Transfer) Send(r Request) (*http.Response, error) { return t.client.Send(t.ctx, r) }

// Do is [Client.Do] within the transfer.
func (t *Transfer) Do(r Request) ([]byte, error) { return t.client.Do(t.ctx, r) }

// Reader returns a reader of the transfer's data. Each read shows that the
// transfer moves, and the end of the data ends the watch.
func (t *Transfer) Reader(r io.Reader) io.Reader { return &transferReader{r, t} }

// Stop ends the watch.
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
		err = &UnreachableError{fmt.Errorf("the transfer broke off: %w", cmp.Or(cause, err))}
	}
	return n, err
}
