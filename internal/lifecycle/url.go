package lifecycle

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// ParseURL parses the URL of an orchestrator. It must have one of some schemes, and no
// password. For gRPC it has a port and no path.
func ParseURL(address string, schemes ...string) (*url.URL, error) {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return nil, errors.New("it is not a URL") // The error of url.Parse has all of it, and maybe a password.
	case !slices.Contains(schemes, u.Scheme) || u.Hostname() == "":
		return nil, fmt.Errorf("%q is not a URL of %v", DisplayURL(u), schemes)
	case u.User != nil:
		return nil, fmt.Errorf("%q must have no user and no password", DisplayURL(u))
	case strings.HasPrefix(u.Scheme, "grpc") && (u.Port() == "" || u.Path != ""):
		return nil, fmt.Errorf("%q must be like grpcs://HOST:PORT", DisplayURL(u))
	}
	return u, nil
}

// DisplayURL returns a URL without the parts that may be secret.
func DisplayURL(u *url.URL) string {
	shown := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}
	return shown.String()
}
