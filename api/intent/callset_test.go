package intent

import (
	"testing"

	"sigs.k8s.io/yaml"

	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestCoversPath(t *testing.T) {
	for outer, c := range map[string]struct{ covered, others []string }{
		"*":         {[]string{"/", "*.json", "/a/{*}"}, nil},
		"/a":        {[]string{"/a"}, []string{"/a/", "/a*", "*/a"}},
		"/a/*":      {[]string{"/a/", "/a/b*", "/a/{**}"}, []string{"/a", "/a*", "*/a/b", "/{*}/b"}},
		"*.json":    {[]string{"/a.json", "*/a.json", "/{*}/a.json"}, []string{"/a.json*", "*json", "/{*}"}},
		"/a/{*}":    {[]string{"/a/1", "/a/{*}"}, []string{"/a", "/a/", "/a/1/2", "/a/*", "/a/{**}", "/b/1", "/a/ü"}},
		"/{*}/{**}": {[]string{"/a/1/2", "/a/{*}/b", "/a/{**}/b"}, []string{"/a", "/a/*", "/{**}/b", "*/a/b"}},
		"/a/{**}/z": {[]string{"/a/1/2/z", "/a/{*}/z"}, []string{"/a/z", "/a/1/y", "/a/{**}", "/a/1/z*"}},
	} {
		for want, patterns := range map[bool][]string{true: c.covered, false: c.others} {
			for _, inner := range patterns {
				if CoversPath(outer, inner) != want {
					t.Errorf("CoversPath(%q, %q) is not %t", outer, inner, want)
				}
			}
		}
	}
}

// TestCovers compares pairs of rules of which the first matches more calls, or of which neither covers the other.
func TestCovers(t *testing.T) {
	service := &v1.ServiceSpec{Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}, {Port: 5432, Protocol: "TCP"}}}
	calls := func(text string) []CallSet {
		var rules []*v1.ClientRuleSpec
		if err := yaml.UnmarshalStrict([]byte("["+text+"]"), &rules); err != nil {
			t.Fatal(err)
		}
		return CallsOf(service, rules...)
	}
	for _, c := range []struct {
		a, b    string
		isWider bool
	}{
		{"{}", "{access: [GET]}", true},
		{"{access: [GET]}, {access: [PUT]}", "{access: [GET, PUT], url: [/a]}", true},
		{"{url: [/a]}", "{url: [/a], ports: [80]}", true},
		{"{ports: [80, 5432]}", "{ports: [5432]}", true},
		{"{url: [/a]}", "{url: [/a], ports: [5432]}", false}, // paths have no effect on a TCP port
		{"{}", "{users: [{issuer: i}]}", true},
		{"{users: [{issuer: i}]}", "{users: [{issuer: i, subjects: [s]}]}", true},
		{"{users: [{issuer: i}]}", "{users: [{issuer: j}]}", false},
		{"{users: [{issuer: i, claims: {c: ['a*']}}]}", "{users: [{issuer: i, claims: {c: [ab], d: [e]}}]}", true},
		{"{when: [{key: k, notValues: [a]}]}", "{when: [{key: k, notValues: [a, b]}]}", true},
		{"{when: [{key: k, values: [a]}]}", "{when: [{key: l, values: [a]}]}", false},
		{"{action: DENY, access: [GET], url: [/a]}", "{action: DENY, access: [HEAD], url: [/a/b]}", true},
	} {
		if got := [2]bool{Covers(calls(c.a), calls(c.b)...), Covers(calls(c.b), calls(c.a)...)}; got != [2]bool{c.isWider, false} {
			t.Errorf("%s and %s cover each other: %v", c.a, c.b, got)
		}
	}
}
