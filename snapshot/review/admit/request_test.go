package admit

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestUnencodedRuleMatchesNothing covers stored rules with letters that a client encodes before a proxy sees them.
func TestUnencodedRuleMatchesNothing(t *testing.T) {
	for _, test := range []struct {
		pattern, path string
		want          Truth
	}{
		{"/gehälter", "/gehälter", Never},
		{"/bücher/*", "/bücher/1", Never},
		{"/geh%C3%A4lter", "/gehälter", Always},
		{"/geh%C3%A4lter", "/geh%C3%A4lter", Always},
	} {
		if got, _ := NewRequest("GET", test.path).MatchPermission(&response.Permission{Paths: []string{test.pattern}}); got != test.want {
			t.Errorf("%s for %s: got %v, want %v", test.pattern, test.path, got, test.want)
		}
	}
}

// TestMethodInLowerCase covers users' own policies, because the hub stores the methods of a client's rules in upper case.
func TestMethodInLowerCase(t *testing.T) {
	except := func(method string) []v1.Condition {
		return []v1.Condition{{Key: "request.method", NotValues: []string{method}}}
	}
	for _, test := range []struct {
		permission response.Permission
		want       Truth
	}{
		{response.Permission{Methods: []string{"GET"}}, Always},
		{response.Permission{Methods: []string{"get"}}, Maybe},
		{response.Permission{Methods: []string{"ge*"}}, Maybe},
		{response.Permission{Methods: []string{"get", "GET"}}, Always},
		{response.Permission{Methods: []string{"post"}}, Never},
		{response.Permission{When: except("GET")}, Never},
		{response.Permission{When: except("get")}, Maybe},
		{response.Permission{When: except("post")}, Always},
	} {
		if got, _ := NewRequest("GET", "/").MatchPermission(&test.permission); got != test.want {
			t.Errorf("%+v: got %v, want %v", test.permission, got, test.want)
		}
	}
}

// FuzzRequest checks that request matching handles any input, and that a normalized path contains no dot
// segments.
func FuzzRequest(f *testing.F) {
	f.Add("/a/%2e%2E//b\\..?x=%zz", "/a/{*}/{**}")
	f.Add("/v1/7", "/v1")
	f.Fuzz(func(t *testing.T, target, pattern string) {
		q := NewRequest("GET", "/"+target).Normalized(v1.DecodeAndMergeSlashes)
		if strings.Contains(q.Path+"/", "/../") || strings.Contains(q.Path, "//") || !strings.HasPrefix(q.Path, "/") {
			t.Errorf("%q is normalized to %q", target, q.Path)
		}
		if result, _ := q.MatchPermission(&response.Permission{Paths: []string{pattern}}); result == Maybe {
			t.Errorf("it is unknown whether %q matches %q", pattern, q.Path)
		}
	})
}
