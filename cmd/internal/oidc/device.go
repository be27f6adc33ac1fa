package oidc

import (
	"cmp"
	"context"
	"errors"
	"time"

	"golang.org/x/oauth2"
)

// SignInWithDevice runs the device flow (RFC 8628). It calls show with the URL that the user must open on any
// device and the code to confirm there, and waits until the user signs in or the code expires.
func (p *Provider) SignInWithDevice(ctx context.Context, show func(url, code string)) (*Session, error) {
	if p.config.Endpoint.DeviceAuthURL == "" {
		return nil, errors.New("the OIDC provider does not support the device flow; sign in without --device")
	}
	ctx = withClient(ctx, p.http)
	verifier := oauth2.GenerateVerifier() // A provider that requires PKCE of a client may do so in this flow too.
	grant, err := p.config.DeviceAuth(ctx, oauth2.S256ChallengeOption(verifier))
	if err != nil {
		return nil, explain(err)
	}
	grant.Interval = max(grant.Interval, 0) // package oauth2 panics on a negative interval
	show(cmp.Or(grant.VerificationURIComplete, grant.VerificationURI), grant.UserCode)
	token, err := p.config.DeviceAccessToken(ctx, grant, oauth2.VerifierOption(verifier))
	if err != nil && !grant.Expiry.IsZero() && time.Now().After(grant.Expiry) {
		return nil, errors.New("the code has expired: run the command again")
	}
	if err != nil {
		return nil, explain(err)
	}
	session := p.session
	return &session, session.accept(token, "")
}
