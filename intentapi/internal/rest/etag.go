package rest

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/problem"
)

// ReadConditions reads the If-Match and If-None-Match headers of a write. An empty ifMatch means that the write
// applies to any version.
func (r *Request) ReadConditions() (ifMatch []string, ifNoneMatch bool, err error) {
	if given := r.Gin.Request.Header.Values("If-Match"); len(given) > 0 {
		if ifMatch, err = ParseIfMatch(strings.Join(given, ",")); err != nil {
			return nil, false, problem.New(http.StatusBadRequest, "If-Match: "+err.Error())
		}
	}
	if ifNoneMatch, err = ParseIfNoneMatch(r.Gin.GetHeader("If-None-Match")); err != nil {
		return nil, false, problem.New(http.StatusBadRequest, "If-None-Match: "+err.Error())
	}
	return ifMatch, ifNoneMatch, nil
}

// ParseIfMatch returns the resourceVersions in an If-Match header. A weak tag keeps its W/ prefix, so it never
// matches.
func ParseIfMatch(text string) ([]string, error) {
	list := SplitETags(text)
	if len(list) == 0 { // a client that has lost the ETag must not overwrite other users' changes
		return nil, errors.New("must not be empty; send the ETag that you received when you read the object")
	}
	for i, tag := range list {
		list[i] = strings.Trim(tag, `"`)
	}
	return list, nil
}

// ParseIfNoneMatch reports whether the If-None-Match header of a write requires that the object does not exist.
func ParseIfNoneMatch(text string) (bool, error) {
	switch text {
	case "":
		return false, nil
	case "*":
		return true, nil
	}
	return false, errors.New("must be * for a write")
}

// SplitETags splits the entity tags of an If-Match or If-None-Match header.
func SplitETags(header string) []string {
	var tags []string
	for tag := range strings.SplitSeq(header, ",") {
		tag = strings.TrimSpace(tag)
		if tag != "" {
			tags = append(tags, tag)
		}
	}
	return tags
}

// MatchesETag reports whether header matches etag, using the weak comparison of RFC 9110, section 13.1.2.
func MatchesETag(header, etag string) bool {
	for _, tag := range SplitETags(header) {
		if tag == "*" || strings.TrimPrefix(tag, "W/") == strconv.Quote(etag) {
			return true
		}
	}
	return false
}
