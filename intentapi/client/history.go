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

// History returns the latest changes of a document, at most limit, the newest first.
func (c *Client) History(ctx context.Context, path intent.Path, limit int) ([]response.HistoryEntry, error) {
	return getPages[response.HistoryEntry](ctx, c, document.URLPath("history", path), url.Values{}, limit)
}

// AuditOptions selects changes. The zero value selects all.
type AuditOptions struct {
	Path  string          // only changes at or below it
	By    *string         // only changes by this user; "" is the unauthenticated one
	Since intent.Revision // only later changes
}

// Audit returns the latest changes of all objects, at most limit, the newest first.
func (c *Client) Audit(ctx context.Context, o AuditOptions, limit int) ([]response.HistoryEntry, error) {
	query := newQuery(map[string]string{"path": o.Path, "sinceRevision": o.Since.String()})
	if o.By != nil {
		query.Set("by", *o.By)
	}
	return getPages[response.HistoryEntry](ctx, c, "/v2/audit", query, limit)
}

// BundleRevisions returns the latest changes of a cluster's bundle, at most limit, the newest first.
func (c *Client) BundleRevisions(ctx context.Context, cluster intent.Path, limit int) ([]response.BundleRevision, error) {
	return getPages[response.BundleRevision](ctx, c, string(cluster)+"/bundle/revisions", url.Values{}, limit)
}

// Diff compares two moments, each a revision or a time (RFC 3339). An empty to is now. Cluster
// limits the comparison to one provider/cluster, unless it is "".
func (c *Client) Diff(ctx context.Context, from, to, cluster string) (diff response.Preview, err error) {
	err = c.Get(ctx, "/v2/diff", newQuery(map[string]string{"from": from, "to": to, "cluster": cluster}), &diff)
	return diff, err
}

// getPages returns the first items of a list, following its Link headers.
func getPages[E any](ctx context.Context, c *Client, path string, query url.Values, limit int) ([]E, error) {
	all := []E{}
	for len(all) < limit {
		query.Set("limit", strconv.Itoa(limit-len(all))) // the server may return fewer
		var page []E
		hasNext, err := c.getPage(ctx, path, query, &page)
		if err != nil {
			return nil, err
		}
		if all = append(all, page...); !hasNext {
			break
		}
	}
	return all, nil
}

// getPage decodes one page of a list. If another one follows, it changes the query to ask for that.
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
		return false, fmt.Errorf("read the server's answer: header Link: %w", err)
	}
	query.Set("continue", next.Query().Get("continue"))
	return true, nil
}
