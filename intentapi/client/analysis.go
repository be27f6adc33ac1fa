package client

import (
	"cmp"
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Analysis returns the findings of Istio's analyzers on a cluster, or on all clusters for "".
func (c *Client) Analysis(ctx context.Context, cluster intent.Path) (analysis response.Analysis, err error) {
	err = c.Get(ctx, cmp.Or(cluster, "/v2").URL()+"/analysis", nil, &analysis)
	return analysis, err
}

// Traffic returns the call graph of the groups at or below path, on cluster (provider/cluster). Either argument
// may be "" to select all.
func (c *Client) Traffic(ctx context.Context, path, cluster string) (graph response.Traffic, err error) {
	err = c.Get(ctx, "/v2/traffic", newQuery(map[string]string{"path": path, "cluster": cluster}), &graph)
	return graph, err
}

// AuditedCalls returns the undeclared calls to the audited services of a group, as reported by all clusters.
func (c *Client) AuditedCalls(ctx context.Context, group intent.Path) (calls response.AuditedCalls, err error) {
	err = c.Get(ctx, "/v2/audited-calls", newQuery(map[string]string{"path": string(group)}), &calls)
	return calls, err
}
