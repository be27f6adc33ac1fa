package client

import (
	"context"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
)

// Members returns the members of the store.
func (c *Client) Members(ctx context.Context) ([]intent.Member, error) {
	return getList[intent.Member](ctx, c, "/v2/members", nil)
}

// PromoteMember promotes a read replica to a voter.
func (c *Client) PromoteMember(ctx context.Context, id string) error {
	_, err := c.Do(ctx, Request{Method: http.MethodPost, Path: "/v2/members/" + id + "/promote"})
	return err
}

// RemoveMember removes a member permanently.
func (c *Client) RemoveMember(ctx context.Context, id string) error {
	_, err := c.Do(ctx, Request{Method: http.MethodDelete, Path: "/v2/members/" + id})
	return err
}
