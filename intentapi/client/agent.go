package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// CreateJoinToken returns a token with which one agent can join a cluster.
func (c *Client) CreateJoinToken(ctx context.Context, cluster intent.Path, validFor time.Duration) (token response.JoinToken, err error) {
	body := fmt.Appendf(nil, `{"spec":{"validFor":%q}}`, validFor)
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/join-tokens", Body: body}, &token)
	return token, err
}

// RevokeAgents revokes the join tokens of a cluster and the certificates of its agents, and
// returns its agent record.
func (c *Client) RevokeAgents(ctx context.Context, cluster intent.Path) (agent intent.AgentSpec, err error) {
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/revoke-agents"}, &response.Object{Spec: &agent})
	return agent, err
}

// PermitDeletions lets the agents of a cluster apply the updates that their deletion guard
// holds back, and returns its agent record.
func (c *Client) PermitDeletions(ctx context.Context, cluster intent.Path) (agent intent.AgentSpec, err error) {
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: string(cluster) + "/permit-deletes"}, &response.Object{Spec: &agent})
	return agent, err
}
