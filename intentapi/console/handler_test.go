package console

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"
)

func get(t *testing.T, method, url string, header http.Header) *http.Response {
	t.Helper()
	handler, err := Handler("https://login.example:8443/realms/shop")
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequest(method, url, nil)
	if header != nil {
		r.Header = header
	}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	return w.Result()
}

func TestHandler(t *testing.T) {
	const wantPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' https://login.example:8443; " +
		"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
	if got, want := contentSecurityPolicy(""), strings.Replace(wantPolicy, " https://login.example:8443", "", 1); got != want {
		t.Errorf("the policy without an issuer is %q, want %q", got, want)
	}
	for _, test := range []struct {
		method, url string
		status      int
		contentType string
	}{
		{"GET", "/", http.StatusFound, "text/html; charset=utf-8"},
		{"GET", "/ui", http.StatusFound, "text/html; charset=utf-8"},
		{"GET", "/ui/", http.StatusOK, "text/html; charset=utf-8"},
		{"GET", "/ui/clusters/acme/cluster.js", http.StatusOK, "text/html; charset=utf-8"}, // the page for a cluster named acme/cluster.js
		{"GET", "/ui/assets/main.js", http.StatusOK, "text/javascript; charset=utf-8"},
		{"GET", "/ui/assets/none.js", http.StatusNotFound, "text/plain; charset=utf-8"},
		{"POST", "/ui/", http.StatusMethodNotAllowed, "text/plain; charset=utf-8"},
	} {
		resp := get(t, test.method, test.url, nil)
		if resp.StatusCode != test.status || resp.Header.Get("Content-Type") != test.contentType {
			t.Errorf("%s %s: %d %q, want %d %q", test.method, test.url, resp.StatusCode, resp.Header.Get("Content-Type"), test.status, test.contentType)
		}
		if policy := resp.Header.Get("Content-Security-Policy"); test.status == http.StatusOK && policy != wantPolicy {
			t.Errorf("%s: Content-Security-Policy %q", test.url, policy)
		}
	}
	first := get(t, "GET", "/ui/assets/main.js", nil)
	again := get(t, "GET", "/ui/assets/main.js", http.Header{"If-None-Match": {first.Header.Get("ETag")}})
	if again.StatusCode != http.StatusNotModified {
		t.Errorf("a file that has not changed: %d, want 304", again.StatusCode)
	}
}

// TestReferences checks that every file that a page or module refers to exists, and that nothing
// comes from another host.
func TestReferences(t *testing.T) {
	reference := regexp.MustCompile(`(?m)(?:^import .* from |import\(|href=|src=)["']([^"'$]+)["']`)
	found := 0
	for _, pattern := range []string{"static/*.html", "static/assets/*.js"} {
		names, err := fs.Glob(static, pattern)
		if len(names) == 0 {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		for _, name := range names {
			text, err := static.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range reference.FindAllStringSubmatch(string(text), -1) {
				target := m[1]
				if strings.HasPrefix(target, "#") || target == Path {
					continue
				}
				if below, ok := strings.CutPrefix(target, Path); ok {
					target = "static/" + below
				} else {
					target = path.Join(path.Dir(name), target)
				}
				found++
				if _, err := fs.Stat(static, target); err != nil {
					t.Errorf("%s refers to %s: %v", name, m[1], err)
				}
			}
		}
	}
	if found < 10 {
		t.Errorf("only %d references were found", found)
	}
}
