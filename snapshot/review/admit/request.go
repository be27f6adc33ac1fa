package admit

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A Request holds the known attributes of a call. An empty field is unknown.
type Request struct {
	Method, Path string
	Query        string     // known whenever Path is known
	Attributes   Attributes // the others, apart from the caller and the port; an attribute that has no entry is unknown
}

// NewRequest returns an HTTP request. target is a path, and may have a query.
func NewRequest(method, target string) Request {
	q := Request{Method: method}
	q.Path, q.Query, _ = strings.Cut(encodeTarget(target), "?")
	return q
}

// encodeTarget percent-encodes the bytes outside printable ASCII, as HTTP clients do. Proxies match the encoded form.
func encodeTarget(target string) string {
	var encoded strings.Builder
	for _, c := range []byte(target) {
		if c <= ' ' || c > '~' {
			fmt.Fprintf(&encoded, "%%%02X", c)
		} else {
			encoded.WriteByte(c)
		}
	}
	return encoded.String()
}

// String returns the request as the subject of a sentence.
func (q Request) String() string {
	if q.Path == "" {
		return "the call"
	}
	return q.Method + " " + q.Path
}

var (
	percentEscape   = regexp.MustCompile(`%[[:xdigit:]]{2}`)
	unreservedText  = regexp.MustCompile(`^[\w.~-]$`)
	encodedSlash    = regexp.MustCompile(`(?i)%2f|%5c`)
	unsafeSymbol    = regexp.MustCompile("[\"<>^`{|}]") // Envoy encodes these
	repeatedSlashes = regexp.MustCompile(`//+`)
)

// HasEncodedSlash reports whether the path has an encoded slash or backslash, which the generated path filter refuses.
func (q Request) HasEncodedSlash() bool { return encodedSlash.MatchString(q.Path) }

// FilterNormalization is the path normalization at the ports that have the generated path filter.
const FilterNormalization = "MERGE_SLASHES"

// Normalized returns q as proxies match and forward it under the given Istio path normalization.
func (q Request) Normalized(normalization string) Request {
	decodesSlashes := normalization == v1.DecodeAndMergeSlashes
	if q.Path == "" || normalization == "NONE" {
		return q
	}

	q.Path = percentEscape.ReplaceAllStringFunc(q.Path, func(escape string) string {
		code, _ := strconv.ParseUint(escape[1:], 16, 8) // it has two hexadecimal digits
		c := string(rune(code))
		isSlash := c == "/" || c == `\`
		if unreservedText.MatchString(c) || (decodesSlashes && isSlash) {
			return c
		}
		return escape
	})
	q.Path = unsafeSymbol.ReplaceAllStringFunc(q.Path, url.PathEscape)
	q.Path = removeDotSegments(strings.ReplaceAll(q.Path, `\`, "/"))
	if decodesSlashes || normalization == "MERGE_SLASHES" {
		q.Path = repeatedSlashes.ReplaceAllString(q.Path, "/")
	}
	return q
}

// removeDotSegments follows RFC 3986. Unlike [path.Clean], it keeps empty segments.
func removeDotSegments(p string) string {
	var kept []string
	for segment := range strings.SplitSeq(strings.TrimPrefix(p, "/"), "/") {
		switch segment {
		case ".":
		case "..":
			kept = kept[:max(0, len(kept)-1)]
		default:
			kept = append(kept, segment)
		}
	}
	if _, last := path.Split(p); last == "." || last == ".." {
		kept = append(kept, "")
	}
	return "/" + strings.Join(kept, "/")
}

// MatchPermission reports whether p matches q. If the result is maybe, cause explains why.
func (q Request) MatchPermission(p *response.Permission) (result Truth, cause response.Cause) {
	result = Always
	add := func(t Truth, c response.Cause) {
		result = min(result, t)
		if t == Maybe && (cause == "" || c == response.CauseDependsOnRequest) {
			cause = c
		}
	}
	add(q.MatchMethod(p.Methods, nil))
	add(q.match(pathKey, p.Paths, nil), response.CauseDependsOnRequest)
	add(q.match(userKey, p.Users, nil), response.CauseNeedsToken)
	for _, c := range p.When {
		switch {
		case attributeOf(c.Key) == methodKey:
			add(q.MatchMethod(c.Values, c.NotValues))
		case c.Key == pathKey:
			add(q.match(c.Key, c.Values, c.NotValues), response.CauseDependsOnRequest)
		case strings.HasPrefix(c.Key, tokenPrefix):
			add(q.match(c.Key, c.Values, c.NotValues), response.CauseNeedsToken)
		default:
			add(q.match(c.Key, c.Values, c.NotValues), response.CauseCondition)
		}
	}
	return result, cause
}

// match reports whether the attribute that key tests matches one of patterns, if there are any, and none of notPatterns.
func (q Request) match(key string, patterns, notPatterns []string) Truth {
	if len(patterns)+len(notPatterns) == 0 {
		return Always
	}
	values, isKnown := q.Attributes[attributeOf(key)]
	switch key {
	case methodKey:
		values, isKnown = []string{q.Method}, q.Method != ""
	case pathKey:
		values, isKnown = []string{q.Path}, q.Path != ""
	}
	if !isKnown {
		return Maybe
	}
	isIncluded := len(patterns) == 0 || has(key, patterns...).holds(values)
	return TruthOf(isIncluded && !has(key, notPatterns...).holds(values))
}

// MatchMethod reports whether the method matches one of a policy's patterns, if there are any, and none of notPatterns. Istio
// ignores their case from 1.31.2, 1.30.6 and 1.29.9, so a method in lower case matches on only some releases.
func (q Request) MatchMethod(patterns, notPatterns []string) (Truth, response.Cause) {
	result := q.match(methodKey, patterns, notPatterns)
	q.Method = strings.ToUpper(q.Method)
	if result != q.match(methodKey, inUpperCase(patterns), inUpperCase(notPatterns)) {
		return Maybe, response.CauseCondition
	}
	return result, response.CauseDependsOnRequest
}

// inUpperCase returns patterns itself if it has no letter in lower case.
func inUpperCase(patterns []string) []string {
	if !slices.ContainsFunc(patterns, func(pattern string) bool { return pattern != strings.ToUpper(pattern) }) {
		return patterns
	}
	upper := make([]string, len(patterns))
	for i, pattern := range patterns {
		upper[i] = strings.ToUpper(pattern)
	}
	return upper
}
