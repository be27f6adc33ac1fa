package client

import (
	"context"
	"net/url"

	"github.com/meshwright/meshwright/api/response"
)

// ApplySets returns the status of all apply sets that the caller may read, ordered by name.
func (c *Client) ApplySets(ctx context.Context) ([]response.ApplySet, error) {
	var list response.List[response.ApplySet]
	err := c.Get(ctx, "/v2/apply-sets", nil, &list)
	return list.Items, err
}

// ApplySet returns the status of an apply set. The status includes every write that was acknowledged before the call.
func (c *Client) ApplySet(ctx context.Context, name string) (set response.ApplySet, err error) {
	err = c.Get(ctx, "/v2/apply-sets/"+name, url.Values{"consistency": {"linearizable"}}, &set)
	return set, err
}
