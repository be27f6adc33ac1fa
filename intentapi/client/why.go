package client

import (
	"context"
	"maps"
	"net/url"
	"strconv"

	"github.com/meshwright/meshwright/api/response"
)

// Question describes a call. Only Client and Service are required.
type Question struct {
	Client       string // APP or GROUP/APP
	Service      string // the path of a service or an external service, a host name with an optional port, or a URL
	Cluster      string // the client's cluster, as provider/cluster
	Port         int
	Method, Path string
}

func (q *Question) query() url.Values {
	query := newQuery(map[string]string{"client": q.Client, "service": q.Service, "cluster": q.Cluster, "method": q.Method, "path": q.Path})
	if q.Port != 0 {
		query.Set("port", strconv.Itoa(q.Port))
	}
	return query
}

// Why explains whether a call succeeds, and why.
func (c *Client) Why(ctx context.Context, q Question) (explanation response.Explanation, err error) {
	err = c.Get(ctx, "/v2/why", q.query(), &explanation)
	return explanation, err
}

// Callers lists who may call q.Service. q must not have a client, method or path.
func (c *Client) Callers(ctx context.Context, q Question) (callers response.Callers, err error) {
	err = c.Get(ctx, "/v2/callers", q.query(), &callers)
	return callers, err
}

// CallerPeriods is like [Client.Callers] for the period between two moments, which are revisions or times. to may be "" for now.
func (c *Client) CallerPeriods(ctx context.Context, q Question, from, to string) (periods response.CallerPeriods, err error) {
	query := q.query()
	maps.Copy(query, newQuery(map[string]string{"from": from, "to": to}))
	err = c.getLong(ctx, "/v2/caller-periods", query, &periods)
	return periods, err
}

// AppCalls lists the calls of the app q.Client on q.Cluster. It ignores the other fields of q.
func (c *Client) AppCalls(ctx context.Context, q Question) (calls response.AppCalls, err error) {
	err = c.Get(ctx, "/v2/calls", newQuery(map[string]string{"app": q.Client, "cluster": q.Cluster}), &calls)
	return calls, err
}
