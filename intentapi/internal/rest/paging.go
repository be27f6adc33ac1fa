package rest

import (
	"encoding/base64"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent/field"
)

// PageLimit returns the maximum number of items on a page, or byDefault if the request sets no limit.
func (r *Request) PageLimit(byDefault int) (int, error) {
	text, ok := r.Gin.GetQuery("limit")
	if !ok {
		return byDefault, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, InvalidParameter("limit", "must be a positive integer")
	}
	return min(n, r.server.MaxPage), nil
}

// InvalidPageToken returns the problem for an invalid continue parameter.
func InvalidPageToken() error {
	return InvalidParameter("continue", "is not a valid continuation token; use the URL in the previous page's Link header")
}

// NextPageLink returns the Link header for the page that starts after last.
func (r *Request) NextPageLink(last string) string {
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

// DecodePageToken returns the name in a token from [Request.NextPageLink].
func DecodePageToken(token string) (name string, ok bool) {
	name, ok = DecodePagePosition(token)
	return name, ok && field.CheckName(name) == ""
}

// DecodePagePosition is like DecodePageToken, but does not require the decoded text to be a valid name.
func DecodePagePosition(token string) (position string, ok bool) {
	text, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		return "", false
	}
	position, ok = strings.CutPrefix(string(text), pageTokenVersion)
	return position, ok && encodePageToken(position) == token // base64 ignores line breaks
}

// LabelSelector returns the selector in the labelSelector query parameter. Without that parameter, the selector
// matches everything.
func (r *Request) LabelSelector() (labels.Selector, error) {
	selector, err := labels.Parse(r.Gin.Query("labelSelector"))
	if err != nil {
		return nil, InvalidParameter("labelSelector", "is invalid: "+err.Error())
	}
	return selector, nil
}
