package intentapi

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
)

// getObject returns one object.
func getObject(r *request) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	o := r.Set.Get(p)
	if o == nil {
		return nil, objectNotFound(p)
	}
	version := o.Metadata.ResourceVersion
	if matchesETag(r.Gin.GetHeader("If-None-Match"), version) {
		return &rest.Response{Status: http.StatusNotModified, ETag: version}, nil
	}
	return &rest.Response{Status: http.StatusOK, Body: codec.RedactKeys(o), ETag: version}, nil
}

func objectNotFound(p intent.Path) error {
	return intent.Errorf(intent.NotFound, "the %s %s does not exist", p.Kind().Noun(), p)
}

// listObjects returns the objects of a collection, ordered by name.
func listObjects(r *request) (*rest.Response, error) {
	collection, err := r.Collection()
	if err != nil {
		return nil, err
	}
	if parent := (collection + "/" + codec.PlaceholderName).Parent(); parent != "" && r.Set.Get(parent) == nil {
		return nil, objectNotFound(parent)
	}
	page, err := r.pageQuery(collection)
	if err != nil {
		return nil, err
	}
	objects, hasMore := []*intent.Object{}, false
	for o := range r.Set.ListAfter(r.Route.Kind, collection, page.after) {
		if !page.selector.Matches(labels.Set(o.Metadata.Labels)) {
			continue
		}
		if hasMore = page.limit > 0 && len(objects) == page.limit; hasMore {
			break
		}
		objects = append(objects, codec.RedactKeys(o))
	}
	resp := &rest.Response{Status: http.StatusOK, Body: objects}
	if hasMore {
		resp.Link = r.nextPageLink(objects[len(objects)-1].Path.Name())
	}
	return resp, nil
}

// pageQuery says which part of a collection is requested.
type pageQuery struct {
	selector labels.Selector
	limit    int         // 0: no limit
	after    intent.Path // the last object of the page before
}

func (r *request) pageQuery(collection intent.Path) (pageQuery, error) {
	q := pageQuery{selector: labels.Everything()}
	var err error
	if text := r.Gin.Query("labelSelector"); text != "" {
		if q.selector, err = labels.Parse(text); err != nil {
			return q, rest.InvalidParameter("labelSelector", "can't be read: "+err.Error())
		}
	}
	if q.limit, err = r.pageLimit(); err != nil {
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

// pageLimit returns the largest number of items on a page, 0 if the request sets none.
func (r *request) pageLimit() (int, error) {
	text, ok := r.Gin.GetQuery("limit")
	if !ok {
		return 0, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, rest.InvalidParameter("limit", "must be a whole number from 1")
	}
	return min(n, r.MaxPage), nil
}

func invalidPageToken() error {
	return rest.InvalidParameter("continue", "is not a token of this server: follow the Link header of a page")
}

// nextPageLink returns the Link header that leads to the items after the last one.
func (r *request) nextPageLink(last string) string {
	query := r.Gin.Request.URL.Query()
	query.Set("continue", encodePageToken(last))
	u := url.URL{Path: r.Gin.Request.URL.Path, RawQuery: query.Encode()}
	return "<" + u.String() + `>; rel="next"`
}

// pageTokenVersion is the prefix of a page token, before its base64 encoding. The
// last name of the page follows.
const pageTokenVersion = "1:"

func encodePageToken(name string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(pageTokenVersion + name))
}

func decodePageToken(token string) (name string, ok bool) {
	text, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		return "", false
	}
	name, ok = strings.CutPrefix(string(text), pageTokenVersion)
	return name, ok && field.CheckName(name) == "" && encodePageToken(name) == token // base64 ignores line breaks
}

// splitETags splits the entity tags of an If-Match or If-None-Match header.
func splitETags(header string) []string {
	var tags []string
	for tag := range strings.SplitSeq(header, ",") {
		if tag = strings.TrimSpace(tag); tag != "" {
			tags = append(tags, tag)
		}
	}
	return tags
}

// matchesETag makes the weak comparison of RFC 9110, section 13.1.2.
func matchesETag(header, etag string) bool {
	for _, tag := range splitETags(header) {
		if tag == "*" || strings.TrimPrefix(tag, "W/") == strconv.Quote(etag) {
			return true
		}
	}
	return false
}

// catchUp has the request answered from everything that is committed, if the caller still has
// its roles there.
func (r *request) catchUp() error {
	if err := r.Barrier(); err != nil {
		return err
	}
	r.Set = r.Store.Set()
	return r.Authorize(r.Set)
}

// foundObject is an object that a search has found.
type foundObject struct {
	Path        intent.Path `json:"path"`
	Kind        intent.Kind `json:"kind"`
	Description string      `json:"description,omitempty"`
}

// searchObjects finds objects by the words in their paths. It returns the first ones, kind by
// kind in path order.
func searchObjects(r *request) (*rest.Response, error) {
	limit, err := r.pageLimit()
	if err != nil {
		return nil, err
	}
	if limit == 0 {
		limit = r.MaxPage
	}
	top, words := canonicalPrefix(r.Gin.Query("path")), strings.Fields(strings.ToLower(r.Gin.Query("search")))
	found := []foundObject{}
	for _, k := range intent.Kinds {
		for o := range r.Set.List(k, intent.Path(top)) {
			path := strings.ToLower(string(o.Path))
			if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(path, word) }) || !r.CanRead(o.Path) {
				continue
			}
			if found = append(found, foundObject{o.Path, k, o.Metadata.Description}); len(found) == limit {
				return &rest.Response{Status: http.StatusOK, Body: found}, nil
			}
		}
	}
	return &rest.Response{Status: http.StatusOK, Body: found}, nil
}

// callerReport says who sends a request, and what the caller may do.
type callerReport struct {
	Name      string       `json:"name,omitempty"` // "" if the server does not authenticate callers
	Roles     []callerRole `json:"roles"`
	ExpiresAt time.Time    `json:"expiresAt,omitzero"` // of the credential
}

// callerRole is a role that the caller has, for a project or a cluster.
type callerRole struct {
	Role    intent.Role `json:"role"`
	Project string      `json:"project,omitempty"`
	Cluster string      `json:"cluster,omitempty"`
}

// getCaller returns the caller's name and roles.
func getCaller(r *request) (*rest.Response, error) {
	out := callerReport{Name: r.Caller.Name, Roles: []callerRole{}, ExpiresAt: r.Caller.ExpiresAt}
	for _, b := range r.Caller.Roles(r.Set) {
		out.Roles = append(out.Roles, callerRole{b.Role, b.Project, b.Cluster})
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}
