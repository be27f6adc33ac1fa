package lifecycle

import (
	"fmt"
	"net/url"
	"strings"
)

// ParseURL parses the URL of an orchestrator. It must have one of some schemes, and no
// password. For gRPC it has a port and no path.
func ParseURL(address string, schemes ...string) (*url.URL, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, fmt.Errorf("it is not a URL") //nolint:perfsprint // the error of url.Parse has all of it, and maybe a password
	}
	for _, scheme := range schemes {
		if u.Scheme != scheme || u.Hostname() == "" {
			continue
		}
		if u.User != nil {
			return nil, fmt.Errorf("%q must have no user and no password", DisplayURL(u))
		}
		if isGRPC := strings.HasPrefix(scheme, "grpc"); isGRPC && (u.Port() == "" || u.Path != "") {
			return nil, fmt.Errorf("%q must be like grpcs://HOST:PORT", DisplayURL(u))
		}
		return u, nil
	}
	return nil, fmt.Errorf("%q is not a URL of %v", DisplayURL(u), schemes)
}

// DisplayURL returns a URL without the parts that may be secret.
func DisplayURL(u *url.URL) string {
	shown := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}
	return shown.String()
}
