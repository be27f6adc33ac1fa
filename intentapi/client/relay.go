package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// CreateJoinToken returns a token with which one relay can join a cluster.
func (c *Client) CreateJoinToken(ctx context.Context, cluster intent.Path, validFor time.Duration) (token response.JoinToken, err error) {
	body := fmt.Appendf(nil, `{"spec":{"validFor":%q}}`, validFor)
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/join-tokens", Body: body}, &token)
	return token, err
}

// RevokeRelays revokes the join tokens of a cluster and the certificates of its relays, and
// returns its relay record.
func (c *Client) RevokeRelays(ctx context.Context, cluster intent.Path) (relay intent.RelaySpec, err error) {
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/revoke-relays"}, &response.Object{Spec: &relay})
	return relay, err
}

// PermitDeletions lets the relays of a cluster apply the updates that their deletion guard
// holds back, and returns its relay record.
func (c *Client) PermitDeletions(ctx context.Context, cluster intent.Path) (relay intent.RelaySpec, err error) {
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/permit-deletes"}, &response.Object{Spec: &relay})
	return relay, err
}
