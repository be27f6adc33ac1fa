package client

import (
	"context"
	"net/url"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// FleetStatus returns the fleet's totals and the clusters that need attention.
func (c *Client) FleetStatus(ctx context.Context) (status response.FleetStatus, err error) {
	err = c.Get(ctx, "/v2/status", nil, &status)
	return status, err
}

// ClusterStatus returns the status of the cluster at a path.
func (c *Client) ClusterStatus(ctx context.Context, cluster intent.Path) (status response.ClusterStatus, err error) {
	err = c.Get(ctx, cluster.URL()+"/status", nil, &status)
	return status, err
}

// IntentStatus returns an intent's delivery status on each cluster. If wait is not empty, the request blocks
// until the status is final, or for about a minute.
func (c *Client) IntentStatus(
	ctx context.Context,
	p intent.Path,
	wait response.WaitCondition,
	skipOffline bool,
) (status response.IntentStatus, err error) {
	query := url.Values{}
	if wait != "" {
		query.Set("wait", string(wait))
	}
	if skipOffline {
		query.Set("skipOffline", "true")
	}
	err = c.Get(ctx, p.URL()+"/status", query, &status)
	return status, err
}
