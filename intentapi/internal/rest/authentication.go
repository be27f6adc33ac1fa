package rest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/access"
)

// crossOriginProtection rejects writes that a browser sends on behalf of another site's page. Such a write
// could succeed because the browser adds its user's client certificate, or because it runs on this machine,
// where callers may need no credential.
var crossOriginProtection = http.NewCrossOriginProtection()

// authenticate identifies the caller.
func (r *Request) authenticate() error {
	req := r.received
	if crossOriginProtection.Check(req) != nil {
		return problem.New(http.StatusForbidden, "cross-origin request denied: only pages served by this hub may write")
	}
	if r.server.LocalHostOnly && !isThisMachine(req.Host) {
		return problem.New(http.StatusForbidden,
			fmt.Sprintf("this hub does not authenticate callers, so it accepts only requests for localhost or an IP address, not for %.100q; use such a URL, or start the hub with --insecure any-host",
				req.Host))
	}
	if r.server.Access == nil || r.Route.Public {
		r.Caller = access.Unrestricted
		return nil
	}
	authorization := req.Header.Values("Authorization")
	if _, password, ok := req.BasicAuth(); ok && r.Route.BasicAuth && len(authorization) == 1 {
		authorization = []string{"Bearer " + password}
	}
	caller, err := r.server.Access.Authenticate(r.Context, req.TLS, authorization)
	if err == nil && caller.IsRevoked(r.State, nil) {
		err = access.ErrRevoked
	}
	if errors.Is(err, access.ErrKeysUnavailable) {
		return problem.Unavailable(5, err.Error())
	}
	if err != nil {
		r.challenge = `Bearer realm="meshwright"`
		if err != access.ErrNoCredential {
			r.challenge += `, error="invalid_token"`
		}
		if r.Route.BasicAuth { // registry clients would interpret a Bearer realm as a URL
			r.challenge = `Basic realm="meshwright"`
		}
		return problem.New(http.StatusUnauthorized, err.Error())
	}
	r.Caller = caller
	return nil
}

// isThisMachine reports whether a Host header can only mean the machine that
// received the request.
func isThisMachine(host string) bool {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.Trim(host, "[]")
	}
	_, err = netip.ParseAddr(name)
	return err == nil || strings.EqualFold(name, "localhost") || host == "" // HTTP/1.0
}

// LimitToCredential makes the request's context expire with the caller's credential. It is for long-lived
// requests.
func (r *Request) LimitToCredential() context.CancelFunc {
	cancel := context.CancelFunc(func() {})
	if !r.Caller.ExpiresAt.IsZero() {
		r.Context, cancel = context.WithDeadline(r.Context, r.Caller.ExpiresAt)
	}
	return cancel
}
