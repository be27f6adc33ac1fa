package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// CreateJoinToken returns a token with which one agent can join a cluster.
func (c *Client) CreateJoinToken(
	ctx context.Context,
	cluster intent.Path,
	validFor time.Duration,
	replace bool,
) (token response.JoinToken, err error) {
	body := fmt.Appendf(nil, `{"spec":{"validFor":%q,"replace":%t}}`, validFor, replace)
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: cluster.URL() + "/join-tokens", Body: body}, &token)
	return token, err
}

// Quarantine quarantines a cluster, unless it is already quarantined, and returns the private keys that the
// cluster received.
func (c *Client) Quarantine(ctx context.Context, cluster intent.Path) (done response.Quarantine, err error) {
	err = c.doJSON(ctx, Request{Method: http.MethodPut, Path: cluster.URL() + "/quarantine", IsLong: true}, &done)
	return done, err
}

// Retire retires a cluster that has been permanently shut down. confirm is as in [WriteOptions].
func (c *Client) Retire(ctx context.Context, cluster intent.Path, force bool, confirm string) (done response.LifecycleChange, err error) {
	query := newQuery(map[string]string{"force": strconv.FormatBool(force), "confirm": confirm})
	err = c.doJSON(ctx, Request{Method: http.MethodPut, Path: cluster.URL() + "/retirement", Query: query, IsLong: true}, &done)
	return done, err
}

// Release returns a quarantined or retired cluster to service.
func (c *Client) Release(ctx context.Context, cluster intent.Path, needsNewTrustDomain bool) (done response.LifecycleChange, err error) {
	query := url.Values{"newTrustDomain": {strconv.FormatBool(needsNewTrustDomain)}}
	err = c.doJSON(ctx, Request{Method: http.MethodDelete, Path: cluster.URL() + "/quarantine", Query: query, IsLong: true}, &done)
	return done, err
}

// AcceptOptions specifies the clusters for [Client.Accept], either by name or by selection.
type AcceptOptions struct {
	Clusters   []intent.Path
	Selector   string // label selector
	OnlyPaused bool   // select the clusters whose agents have reported a paused update

	Confirm bool     // accept updates that admit more callers
	Readmit []string // trust domains that the clusters may admit, although their agents know them as quarantined
}

// Accept lets the specified clusters' agents resume paused updates, even if that deletes or reverts objects.
func (c *Client) Accept(ctx context.Context, o AcceptOptions) (done response.Acceptance, err error) {
	names := intent.ClusterNames(o.Clusters)
	query := newQuery(map[string]string{
		"cluster": strings.Join(names, ","), "labelSelector": o.Selector, "paused": strconv.FormatBool(o.OnlyPaused),
		"confirm": strconv.FormatBool(o.Confirm), "readmit": strings.Join(o.Readmit, ","),
	})
	err = c.doJSON(ctx, Request{Method: http.MethodPost, Path: "/v2/resume", Query: query}, &done)
	return done, err
}
