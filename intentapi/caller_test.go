package intentapi_test

import (
	"testing"
)

func TestCaller(t *testing.T) {
	s, issuer := startWithAccess(t)
	for name, want := range map[string]string{
		"root":              `[{"role":"admin"}]`,
		"editor":            `[{"role":"editor","project":"shop"}]`,
		"viewer-everywhere": `[{"role":"viewer","project":"*"}]`,
		"installer":         `[{"role":"installer","cluster":"acme/edge-1"}]`,
		"stranger":          `[]`,
	} {
		caller := s.withToken(issuer.Token(name)).must(200, "GET", "/v2/caller", "").decoded(t).(map[string]any)
		diff(t, "name", any(issuer.URL+"#"+name), caller["name"])
		diff(t, "roles of "+name, parse(t, want), caller["roles"])
	}
	diff(t, "without authentication", parse(t, `{"roles":[{"role":"admin"}]}`), start(t).must(200, "GET", "/v2/caller", "").decoded(t))
}
