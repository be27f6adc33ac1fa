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

// crossOriginProtection refuses writes that a browser sends for a page of another
// site. The browser would add its user's client certificate, or it runs on this
// machine, where callers need no credential.
var crossOriginProtection = http.NewCrossOriginProtection()

// authenticate finds out who is calling.
func (r *Request) authenticate() error {
	req := r.received
	if crossOriginProtection.Check(req) != nil {
		return problem.New(http.StatusForbidden, "the request comes from a web page of another site: only pages of this server may write")
	}
	if r.server.LocalHostOnly && !isThisMachine(req.Host) {
		return problem.New(http.StatusForbidden, fmt.Sprintf("this server does not authenticate callers, so it only answers requests for localhost or an IP address, not for %.100q: use such a URL, or start the server with --insecure any-host", req.Host))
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
		if r.Route.BasicAuth { // registry clients take the realm of Bearer for a URL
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

// LimitToCredential ends the request's context when the caller's credential
// expires. It is for requests that stay open.
func (r *Request) LimitToCredential() context.CancelFunc {
	cancel := context.CancelFunc(func() {})
	if !r.Caller.ExpiresAt.IsZero() {
		r.Context, cancel = context.WithDeadline(r.Context, r.Caller.ExpiresAt)
	}
	return cancel
}
