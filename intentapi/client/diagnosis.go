package client

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Diagnosis compares the facts of a cluster with its record and the intents.
func (c *Client) Diagnosis(ctx context.Context, cluster intent.Path) (diagnosis response.Diagnosis, err error) {
	err = c.Get(ctx, cluster.URL()+"/diagnosis", nil, &diagnosis)
	return diagnosis, err
}

// GatewayAddresses compares the gateway addresses that agents report with the cluster records, ordered by cluster.
func (c *Client) GatewayAddresses(ctx context.Context) ([]response.GatewayAddresses, error) {
	return getList[response.GatewayAddresses](ctx, c, "/v2/gateway-addresses", nil)
}
