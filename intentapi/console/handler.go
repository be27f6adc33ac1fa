package console

import (
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/meshwright/meshwright/internal/httpgzip"
)

//go:embed static
var static embed.FS

// Path is where the console is served.
const Path = "/ui/"

// contentTypes maps file extensions to media types. The system's MIME table may be incomplete.
var contentTypes = map[string]string{
	".css":  "text/css; charset=utf-8",
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
}

// contentSecurityPolicy allows only resources from this node, and requests to the issuer's origin
// if issuer is set. It also prevents scripts from parsing text as markup or code.
func contentSecurityPolicy(issuer string) string {
	connect := "'self'"
	if u, err := url.Parse(issuer); err == nil && u.Host != "" {
		connect += " " + u.Scheme + "://" + u.Host
	}
	return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src " + connect + "; " +
		"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
}

// Handler serves the files below [Path], and redirects / there. A path that matches no file
// returns index.html, whose script renders the page for that path. issuer is the OIDC provider at which users sign in, or "".
func Handler(issuer string) (http.Handler, error) {
	policy := contentSecurityPolicy(issuer)
	files := map[string]http.Handler{}
	err := fs.WalkDir(static, "static", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := static.ReadFile(name)
		if err != nil {
			return err
		}
		contentType, ok := contentTypes[path.Ext(name)]
		if !ok {
			return fmt.Errorf("console: unknown media type for %s: add its extension to contentTypes", name)
		}
		files[strings.TrimPrefix(name, "static/")] = httpgzip.File(contentType, content)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, isBelow := strings.CutPrefix(r.URL.Path, Path)
		switch {
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			w.Header().Set("Allow", "GET, HEAD")
			http.Error(w, "the console supports only GET and HEAD", http.StatusMethodNotAllowed)
			return
		case !isBelow:
			http.Redirect(w, r, Path, http.StatusFound)
			return
		}
		f, ok := files[name]
		if !ok && strings.HasPrefix(name, "assets/") {
			http.NotFound(w, r)
			return
		}
		if !ok {
			f = files["index.html"]
		}
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("Referrer-Policy", "no-referrer")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		f.ServeHTTP(w, r)
	}), nil
}
