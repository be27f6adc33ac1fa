package client

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// WriteOptions are the options that all writes have.
type WriteOptions struct {
	DryRun  bool
	Confirm string // the losses of protection or routes to accept: "true" for all, or a comma-separated list of objects
	Rollout string // the strategy in JSON, if clusters get the change in waves
}

// WriteResult is the outcome of a write. A write of a single object has no Results.
type WriteResult struct {
	response.Transaction
	Rollout string            `json:"name"` // the name of the rollout that the write has started, if any
	Preview *response.Preview `json:"-"`    // of a dry run; then the other fields are empty
}

// Apply commits a transaction, or starts its rollout.
func (c *Client) Apply(ctx context.Context, t *Transaction) (WriteResult, error) {
	return c.transact(ctx, t, false)
}

// Preview returns the effects that a transaction would have, and changes nothing.
func (c *Client) Preview(ctx context.Context, t *Transaction) (*response.Preview, error) {
	result, err := c.transact(ctx, t, true)
	return result.Preview, err
}

func (c *Client) transact(ctx context.Context, t *Transaction, dryRun bool) (WriteResult, error) {
	result, err := c.write(ctx, Request{Method: http.MethodPost, Path: "/v2/transactions", Body: t.Body()}, WriteOptions{DryRun: dryRun, Confirm: t.Confirm, Rollout: t.Rollout})
	return result, withPlaces(err, t.locate)
}

// Rollback writes an object again as it was at an earlier resourceVersion.
func (c *Client) Rollback(ctx context.Context, path intent.Path, version string, o WriteOptions) (WriteResult, error) {
	body, _ := json.Marshal(map[string]string{"resourceVersion": version}) // strings always encode
	return c.write(ctx, Request{Method: http.MethodPost, Path: string(path) + "/rollback", Body: body}, o)
}

// RestoreIntent writes a group, an inbound intent or a client, and all objects below it as they were at a moment:
// a revision or a time (RFC 3339).
func (c *Client) RestoreIntent(ctx context.Context, path intent.Path, moment string, o WriteOptions) (WriteResult, error) {
	body, _ := json.Marshal(map[string]string{"to": moment}) // strings always encode
	return c.write(ctx, Request{Method: http.MethodPost, Path: string(path) + "/restore", Body: body}, o)
}

func (c *Client) write(ctx context.Context, r Request, o WriteOptions) (result WriteResult, err error) {
	query := newQuery(map[string]string{"rollout": o.Rollout, "confirm": o.Confirm})
	r.Query = query
	var answer any = &result
	if o.DryRun {
		query.Set("dryRun", "true")
		answer = &result.Preview
	}
	err = c.doJSON(ctx, r, answer)
	return result, err
}
