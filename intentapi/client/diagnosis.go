package client

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Diagnosis compares the facts of a cluster with its record and the intents.
func (c *Client) Diagnosis(ctx context.Context, cluster intent.Path) (diagnosis response.Diagnosis, err error) {
	err = c.Get(ctx, string(cluster)+"/diagnosis", nil, &diagnosis)
	return diagnosis, err
}
