package client

import (
	"context"
	"errors"
	"net/http"
	"path"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
)

const rolloutsPath = "/v2/rollouts"

// Rollouts returns the latest rollouts that the caller may read, the newest first.
func (c *Client) Rollouts(ctx context.Context) ([]response.Rollout, error) {
	return getList[response.Rollout](ctx, c, rolloutsPath, nil)
}

// Rollout returns the named rollout, with the states of its clusters.
func (c *Client) Rollout(ctx context.Context, name string) (r response.Rollout, err error) {
	err = c.Get(ctx, path.Join(rolloutsPath, name), nil, &r)
	return r, err
}

// ControlRollout pauses, resumes, promotes or aborts a rollout, and returns it. message is as in
// [WriteOptions].
func (c *Client) ControlRollout(ctx context.Context, name string, action waves.Action, message string) (r response.Rollout, err error) {
	query := newQuery(map[string]string{"message": message})
	err = c.doJSON(ctx, Request{
		Method: http.MethodPost,
		Path:   path.Join(rolloutsPath, name, string(action)),
		Query:  query,
		IsLong: true,
	}, &r)
	return r, err
}

// AwaitedRollout returns the rollout that has caused err, if a write can succeed simply by waiting for it. It returns nil
// for any other error, and for a paused rollout, which does not end until someone acts.
func AwaitedRollout(err error) *problem.Rollout {
	if p, ok := errors.AsType[*Problem](err); ok && p.Rollout != nil && p.Rollout.Phase != waves.Paused {
		return p.Rollout
	}
	return nil
}
