package client

import (
	"context"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// SearchOptions says how [Client.Search] compares names, and where it looks.
type SearchOptions struct {
	Match          string // exact or prefix; "" is exact
	IncludesAbsent bool   // include objects that were deleted, even if a rollout still holds them
	Limit          int
}

// Search returns up to o.Limit objects that match r and that the caller may read.
func (c *Client) Search(ctx context.Context, r document.Reference, o SearchOptions) ([]response.FoundObject, error) {
	query := newQuery(map[string]string{
		"kind": string(r.Kind), "name": r.Name, "project": r.Project, "group": r.Group,
		"match": o.Match, "absent": strconv.FormatBool(o.IncludesAbsent), "limit": strconv.Itoa(o.Limit),
	})
	return getList[response.FoundObject](ctx, c, "/v2/objects", query)
}

// Resolve returns the path of the one object that a reference matches. The error has the status 404 if there is no
// such object, and 409 if there are several.
func (c *Client) Resolve(ctx context.Context, r document.Reference, deleted response.DeletedObjects) (intent.Path, error) {
	var found response.FoundObject
	query := newQuery(map[string]string{
		"kind":    string(r.Kind),
		"name":    r.Name,
		"project": r.Project,
		"group":   r.Group,
		"deleted": string(deleted),
	})
	err := c.Get(ctx, "/v2/resolve", query, &found)
	return found.Path, err
}
