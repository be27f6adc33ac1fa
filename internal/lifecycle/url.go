package lifecycle

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// ParseURL parses an orchestrator's URL. The URL must use one of schemes and must not contain credentials. A
// gRPC URL must have a port and no path.
func ParseURL(address string, schemes ...string) (*url.URL, error) {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return nil, errors.New("invalid URL") // The error from url.Parse quotes the whole URL, which may contain a password.
	case !slices.Contains(schemes, u.Scheme) || u.Hostname() == "":
		return nil, fmt.Errorf("%q must be a URL with a host and one of the schemes %v", DisplayURL(u), schemes)
	case u.User != nil:
		return nil, fmt.Errorf("%q must not contain a user name or password", DisplayURL(u))
	case strings.HasPrefix(u.Scheme, "grpc") && (u.Port() == "" || u.Path != ""):
		return nil, fmt.Errorf("%q must have the form grpcs://HOST:PORT", DisplayURL(u))
	}
	return u, nil
}

// DisplayURL returns a URL without the parts that may be secret.
func DisplayURL(u *url.URL) string {
	shown := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}
	return shown.String()
}
