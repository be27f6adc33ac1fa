package client

import (
	"cmp"
	"context"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Analysis returns the findings of Istio's analyzers on a cluster, or on all clusters for "".
func (c *Client) Analysis(ctx context.Context, cluster intent.Path) (analysis response.Analysis, err error) {
	err = c.getLong(ctx, cmp.Or(cluster, "/v2").URL()+"/analysis", nil, &analysis)
	return analysis, err
}

// Traffic returns the call graph of the groups at or below path, on cluster (provider/cluster). Either argument
// may be "" to select all. If wantsDrawing is true, the result includes the drawing, or only [response.Traffic.TooLarge].
func (c *Client) Traffic(ctx context.Context, path, cluster string, wantsDrawing bool) (graph response.Traffic, err error) {
	query := newQuery(map[string]string{"path": path, "cluster": cluster, "drawing": strconv.FormatBool(wantsDrawing)})
	err = c.getLong(ctx, "/v2/traffic", query, &graph)
	return graph, err
}

// AuditedCalls returns the undeclared calls to the audited services of a group, as reported by all clusters.
func (c *Client) AuditedCalls(ctx context.Context, group intent.Path) (calls response.AuditedCalls, err error) {
	err = c.Get(ctx, "/v2/audited-calls", newQuery(map[string]string{"path": string(group)}), &calls)
	return calls, err
}
