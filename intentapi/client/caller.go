package client

import (
	"context"

	"github.com/meshwright/meshwright/api/response"
)

// Caller returns this client's name, groups and roles on the hub.
func (c *Client) Caller(ctx context.Context) (caller response.Caller, err error) {
	err = c.Get(ctx, "/v2/caller", nil, &caller)
	return caller, err
}

// Login returns the hub's OIDC settings for signing in. It requires no credential.
func (c *Client) Login(ctx context.Context) (login response.Login, err error) {
	err = c.Get(ctx, "/v2/login", nil, &login)
	return login, err
}
