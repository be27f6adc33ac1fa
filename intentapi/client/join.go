package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// AddClusterOptions are the options of [Client.AddCluster].
type AddClusterOptions struct {
	ValidFor      time.Duration // the lifetime of the join token
	Replace       bool          // the token may replace a connected agent
	ExistingIstio bool          // the cluster already runs Istio, so omitted fields get Istio's defaults
	Confirm       string        // the value of the confirm parameter
}

// AddCluster returns a cluster's join script, with a new join token. If record is not nil, it registers the
// cluster with that record. Otherwise it keeps the existing record, or registers a default record.
func (c *Client) AddCluster(
	ctx context.Context,
	cluster intent.Path,
	record *intent.Object,
	o AddClusterOptions,
) (response.JoinToken, error) {
	body := map[string]any{"spec": map[string]any{"validFor": o.ValidFor.String(), "replace": o.Replace, "existingIstio": o.ExistingIstio}}
	if record != nil {
		body["cluster"] = record
	}
	return c.postForToken(ctx, cluster.URL()+"/add", url.Values{"confirm": {o.Confirm}}, body)
}

// SharedTokenOptions describes the clusters that join with a shared token. All fields are optional.
type SharedTokenOptions struct {
	Labels            map[string]string
	Region, Zone      string
	TrustDomainSuffix string // each cluster's trust domain is NAME.SUFFIX
}

// CreateSharedToken creates a join token that many clusters can use, and returns it with the join script.
func (c *Client) CreateSharedToken(
	ctx context.Context,
	provider string,
	o SharedTokenOptions,
	validFor time.Duration,
) (response.JoinToken, error) {
	spec := map[string]any{
		"provider":          provider,
		"region":            o.Region,
		"zone":              o.Zone,
		"trustDomainSuffix": o.TrustDomainSuffix,
		"validFor":          validFor.String(),
	}
	if len(o.Labels) > 0 {
		spec["labels"] = o.Labels
	}
	return c.postForToken(ctx, string(intent.SharedTokensPath), nil, map[string]any{"spec": spec})
}

func (c *Client) postForToken(ctx context.Context, path string, query url.Values, body any) (token response.JoinToken, err error) {
	text, err := json.Marshal(body)
	if err != nil {
		return token, fmt.Errorf("encode the request: %w", err)
	}
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: path, Query: query, Body: text}, &token)
	return token, err
}

// SharedTokens describes all shared tokens.
func (c *Client) SharedTokens(ctx context.Context) ([]response.SharedToken, error) {
	return getList[response.SharedToken](ctx, c, string(intent.SharedTokensPath), nil)
}

// RevokeSharedToken revokes a shared token and the join requests that use it.
func (c *Client) RevokeSharedToken(ctx context.Context, id string) error {
	_, err := c.Do(ctx, Request{Method: http.MethodDelete, Path: string(intent.SharedTokenPath(id))})
	return err
}

// JoinRequests returns the pending and the denied join requests.
func (c *Client) JoinRequests(ctx context.Context) (requests response.JoinRequests, err error) {
	err = c.Get(ctx, string(intent.JoinRequestsPath), nil, &requests)
	return requests, err
}

// ApproveAgent approves the agent whose key fingerprint is key. With replace, an agent that uses a shared token
// may take the name of a registered cluster.
func (c *Client) ApproveAgent(ctx context.Context, cluster intent.Path, key string, replace bool, confirm string) error {
	query := url.Values{"replace": {strconv.FormatBool(replace)}, "confirm": {confirm}}
	path := string(intent.JoinRequestPath(cluster, key)) + "/approve"
	_, err := c.Do(ctx, Request{Method: http.MethodPost, Path: path, Query: query, IsLong: true})
	return err
}

// ApproveExpectedAgents approves, in one write, the join requests whose cluster and key match one of agents. The
// result says which agents were not approved, and why. replace is as in [Client.ApproveAgent].
func (c *Client) ApproveExpectedAgents(
	ctx context.Context,
	agents []response.ExpectedAgent,
	replace bool,
	confirm string,
) (approvals response.Approvals, err error) {
	body, err := json.Marshal(map[string]any{"agents": agents})
	if err != nil {
		return approvals, fmt.Errorf("encode the request: %w", err)
	}
	query := url.Values{"replace": {strconv.FormatBool(replace)}, "confirm": {confirm}}
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: "/v2/approve", Query: query, Body: body, IsLong: true}, &approvals)
	return approvals, err
}

// DenyAgent denies the agent whose key fingerprint is key.
func (c *Client) DenyAgent(ctx context.Context, cluster intent.Path, key string) error {
	_, err := c.Do(ctx, Request{Method: http.MethodPost, Path: string(intent.JoinRequestPath(cluster, key)) + "/deny"})
	return err
}
