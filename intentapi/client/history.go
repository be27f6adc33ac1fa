package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// History returns up to limit changes to a document, newest first.
func (c *Client) History(ctx context.Context, path intent.Path, limit int) ([]response.HistoryEntry, error) {
	return getPages[response.HistoryEntry](ctx, c, document.URLPath("history", path), url.Values{}, limit)
}

// AuditOptions selects changes. The zero value selects all.
type AuditOptions struct {
	Path  string          // only changes at or below it
	By    *string         // only changes by this user; "" is the unauthenticated one
	Since intent.Revision // only later changes
}

// Audit returns up to limit changes to the objects that o selects, newest first.
func (c *Client) Audit(ctx context.Context, o AuditOptions, limit int) ([]response.HistoryEntry, error) {
	query := newQuery(map[string]string{"path": o.Path, "sinceRevision": o.Since.String()})
	if o.By != nil {
		query.Set("by", *o.By)
	}
	return getPages[response.HistoryEntry](ctx, c, "/v2/audit", query, limit)
}

// BundleRevisions returns up to limit changes to a cluster's bundle, newest first.
func (c *Client) BundleRevisions(ctx context.Context, cluster intent.Path, limit int) ([]response.BundleRevision, error) {
	return getPages[response.BundleRevision](ctx, c, string(cluster)+"/bundle/revisions", url.Values{}, limit)
}

// Diff compares the store at from and to, each of which is a revision or an RFC 3339 time. An empty to means
// now. If cluster (provider/cluster) is not empty, the comparison is limited to that cluster.
func (c *Client) Diff(ctx context.Context, from, to, cluster string) (diff response.Preview, err error) {
	err = c.Get(ctx, "/v2/diff", newQuery(map[string]string{"from": from, "to": to, "cluster": cluster}), &diff)
	return diff, err
}

// getPages returns up to limit items of a list, following its Link headers.
func getPages[E any](ctx context.Context, c *Client, path string, query url.Values, limit int) ([]E, error) {
	all := []E{}
	for len(all) < limit {
		query.Set("limit", strconv.Itoa(limit-len(all))) // the server may return fewer
		var page []E
		hasNext, err := c.getPage(ctx, path, query, &page)
		if err != nil {
			return nil, err
		}
		all = append(all, page...)
		if !hasNext {
			break
		}
	}
	return all, nil
}

// getPage decodes one page of a list into page. If there is a next page, it updates query to request that page.
func (c *Client) getPage(ctx context.Context, path string, query url.Values, page any) (hasNext bool, err error) {
	resp, err := c.Send(ctx, Request{Method: http.MethodGet, Path: path, Query: query})
	if err != nil {
		return false, err
	}
	defer resp.Body.Close()
	if err := decodeExactly(resp.Body, page); err != nil {
		return false, err
	}
	link, _, hasNext := strings.Cut(strings.TrimPrefix(resp.Header.Get("Link"), "<"), ">")
	if !hasNext {
		return false, nil
	}
	next, err := url.Parse(link)
	if err != nil {
		return false, fmt.Errorf("parse the Link header of the hub's response: %w", err)
	}
	query.Set("continue", next.Query().Get("continue"))
	return true, nil
}
