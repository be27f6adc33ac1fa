package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// HistoryOptions selects changes. The zero value selects all.
type HistoryOptions struct {
	Path         intent.Path     // only changes to this object and everything in it; may be any prefix of a path
	OnlyDocument bool            // omit the objects below Path that are not part of its document
	By           *string         // only changes by this user; "" is the unauthenticated one
	Since        intent.Revision // only later changes
}

// History returns up to limit of the changes that o selects, newest first. A warning says that the hub has dropped
// earlier changes.
func (c *Client) History(ctx context.Context, o HistoryOptions, limit int) (_ []response.HistoryEntry, warnings []string, err error) {
	path := "/v2/history"
	query := newQuery(map[string]string{"sinceRevision": o.Since.String()})
	if _, kind, _ := intent.ParsePath(string(o.Path)); slices.Contains(intent.Kinds, kind) {
		path = o.Path.URL() + "/history"
	} else if o.Path != "" {
		query.Set("path", string(o.Path))
	}
	if o.OnlyDocument {
		query.Set("cascade", "false")
	}
	if o.By != nil {
		query.Set("by", *o.By)
	}
	return getPages[response.HistoryEntry](ctx, c, path, query, limit)
}

// BundleRevisions returns up to limit changes to a cluster's bundle, newest first.
func (c *Client) BundleRevisions(ctx context.Context, cluster intent.Path, limit int) ([]response.BundleRevision, error) {
	revisions, _, err := getPages[response.BundleRevision](ctx, c, cluster.URL()+"/bundle/revisions", url.Values{}, limit)
	return revisions, err
}

// Diff compares the store at from and to, each of which is a moment as in [Config.At]. An empty to means
// now. If cluster (provider/cluster) is not empty, the comparison is limited to that cluster.
func (c *Client) Diff(ctx context.Context, from, to, cluster string) (diff response.Preview, err error) {
	err = c.getLong(ctx, "/v2/diff", newQuery(map[string]string{"from": from, "to": to, "cluster": cluster}), &diff)
	return diff, err
}

// getPages returns up to limit items of a list, following its Link headers, and the warnings in the headers.
func getPages[E any](ctx context.Context, c *Client, path string, query url.Values, limit int) (all []E, warnings []string, err error) {
	all = []E{}
	for hasNext := true; hasNext && len(all) < limit; {
		query.Set("limit", strconv.Itoa(limit-len(all))) // the server may return fewer
		resp, err := c.Send(ctx, Request{Method: http.MethodGet, Path: path, Query: query})
		if err != nil {
			return nil, nil, err
		}
		var page response.List[E]
		if hasNext, err = readPage(resp, query, &page); err != nil {
			return nil, nil, err
		}
		all = append(all, page.Items...)
		for _, header := range resp.Header.Values("Warning") {
			if text, err := strconv.Unquote(strings.TrimPrefix(header, "299 - ")); err == nil {
				warnings = append(warnings, text)
			}
		}
	}
	return all, warnings, nil
}

// getPage decodes one page of a list into page. If there is a next page, it updates query to request that page.
func (c *Client) getPage(ctx context.Context, path string, query url.Values, page any) (hasNext bool, err error) {
	resp, err := c.Send(ctx, Request{Method: http.MethodGet, Path: path, Query: query})
	if err != nil {
		return false, err
	}
	return readPage(resp, query, page)
}

// readPage is like [Client.getPage] for a response, whose body it closes.
func readPage(resp *http.Response, query url.Values, page any) (hasNext bool, err error) {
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

// getList returns the items of a list that has only one page.
func getList[E any](ctx context.Context, c *Client, path string, query url.Values) ([]E, error) {
	var list response.List[E]
	err := c.Get(ctx, path, query, &list)
	return list.Items, err
}
