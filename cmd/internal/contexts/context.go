package contexts

import (
	"errors"
	"net/url"
	"strings"

	"github.com/meshwright/meshwright/cmd/internal/oidc"
)

// Context holds a hub's URL and the settings for connecting to it. File paths are absolute.
type Context struct {
	Server    string        `json:"server"`
	Project   string        `json:"project,omitempty"`
	CAFile    string        `json:"caFile,omitempty"`
	CertFile  string        `json:"certFile,omitempty"`
	KeyFile   string        `json:"keyFile,omitempty"`
	TokenFile string        `json:"tokenFile,omitempty"`
	Session   *oidc.Session `json:"session,omitempty"` // nil unless the user has signed in
}

// IsFor reports whether server is the context's URL, ignoring a trailing slash.
func (c Context) IsFor(server string) bool {
	return strings.TrimSuffix(c.Server, "/") == strings.TrimSuffix(server, "/")
}

// ParseServer parses a hub's URL into the form that a context stores. The default scheme is https.
func ParseServer(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	u, err := url.Parse(strings.TrimSuffix(text, "/"))
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	hasExtraParts := isHTTP && (u.User != nil || u.RawQuery != "" || u.Fragment != "")
	if !isHTTP || u.Host == "" || hasExtraParts {
		return nil, errors.New("the server must be a URL such as https://hub.example:9018, without user information or a query")
	}
	return u, nil
}
