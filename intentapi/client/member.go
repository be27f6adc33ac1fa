package client

import (
	"context"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
)

// Members returns the members of the store.
func (c *Client) Members(ctx context.Context) (members []intent.Member, err error) {
	err = c.Get(ctx, "/v2/members", nil, &members)
	return members, err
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
