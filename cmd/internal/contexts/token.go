package contexts

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/meshwright/meshwright/cmd/internal/oidc"
)

// renewalMargin is how long before its expiry a token is renewed. It allows for request duration and clock
// skew.
const renewalMargin = time.Minute

// TokenSource returns a function that returns the ID token of c's session, and renews the token before it
// expires. c must have a session. timeout limits each request to the OIDC provider.
func (f File) TokenSource(name string, c Context, timeout time.Duration) func(context.Context) (string, error) {
	var mu sync.Mutex // guards session
	session := c.Session
	return func(ctx context.Context) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		if time.Until(session.ExpiresAt) > renewalMargin {
			return session.IDToken, nil
		}
		renewed, err := f.renew(ctx, name, c.Server, timeout)
		if err == nil {
			session = renewed
		} else if !time.Now().Before(session.ExpiresAt) {
			return "", err
		}
		return session.IDToken, nil
	}
}

// renew refreshes and returns the stored session of the named context. It skips the refresh if another command
// has already done it.
func (f File) renew(ctx context.Context, name, server string, timeout time.Duration) (*oidc.Session, error) {
	var session *oidc.Session
	var refreshErr error
	err := f.Update(ctx, func(set *Set) error {
		stored := set.Contexts[name]
		// The user may have pointed the context at another hub since this command started.
		session = stored.Session
		if session == nil || !stored.IsFor(server) {
			return fmt.Errorf("you have signed out of %s: run `meshwright auth login %[1]s`", server)
		}
		if time.Until(session.ExpiresAt) > renewalMargin {
			return nil
		}
		client, err := oidc.NewHTTPClient(stored.CAFile, timeout)
		if err != nil {
			return err
		}
		defer client.CloseIdleConnections()
		// An interrupt must not lose the response, which contains the only valid refresh token.
		refreshErr = session.Refresh(context.WithoutCancel(ctx), client)
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case errors.Is(refreshErr, oidc.ErrUnavailable):
		return nil, fmt.Errorf("your sign-in to %s can't be renewed now: %w", server, refreshErr)
	case refreshErr != nil:
		return nil, fmt.Errorf("your sign-in to %s has expired (%w): run `meshwright auth login --context %s`", server, refreshErr, name)
	}
	return session, nil
}
