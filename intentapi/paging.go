package intentapi

import (
	"encoding/base64"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// pageQuery says which part of a collection is requested.
type pageQuery struct {
	selector labels.Selector
	limit    int         // 0 means no limit
	after    intent.Path // the last object of the previous page
}

func (r *request) pageQuery(collection intent.Path) (q pageQuery, err error) {
	if q.selector, err = r.labelSelector(); err != nil {
		return q, err
	}
	if q.limit, err = r.pageLimit(0); err != nil {
		return q, err
	}
	if token := r.Gin.Query("continue"); token != "" {
		name, ok := decodePageToken(token)
		if !ok {
			return q, invalidPageToken()
		}
		q.after = collection + intent.Path("/"+name)
	}
	return q, nil
}

// pageLimit returns the maximum number of items on a page, or byDefault if the request sets no limit.
func (r *request) pageLimit(byDefault int) (int, error) {
	text, ok := r.Gin.GetQuery("limit")
	if !ok {
		return byDefault, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, rest.InvalidParameter("limit", "must be a positive integer")
	}
	return min(n, r.MaxPage), nil
}

func invalidPageToken() error {
	return rest.InvalidParameter("continue", "is not a valid continuation token; use the URL in the previous page's Link header")
}

// nextPageLink returns the Link header for the page that starts after last.
func (r *request) nextPageLink(last string) string {
	query := r.Gin.Request.URL.Query()
	query.Set("continue", encodePageToken(last))
	u := url.URL{Path: r.Gin.Request.URL.Path, RawQuery: query.Encode()}
	return "<" + u.String() + `>; rel="next"`
}

// pageTokenVersion is the prefix of a decoded page token. It is followed by the name of the page's last item.
const pageTokenVersion = "1:"

func encodePageToken(name string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(pageTokenVersion + name))
}

func decodePageToken(token string) (name string, ok bool) {
	name, ok = decodePagePosition(token)
	return name, ok && field.CheckName(name) == ""
}

// decodePagePosition is like decodePageToken, but does not require the decoded text to be a valid name.
func decodePagePosition(token string) (position string, ok bool) {
	text, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		return "", false
	}
	position, ok = strings.CutPrefix(string(text), pageTokenVersion)
	return position, ok && encodePageToken(position) == token // base64 ignores line breaks
}
