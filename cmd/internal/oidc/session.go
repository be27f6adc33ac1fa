package oidc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4/jwt"
	"golang.org/x/oauth2"

	"github.com/meshwright/meshwright/internal/access"
)

// Session holds the tokens of a user who has signed in, and the endpoints that renew and revoke them.
type Session struct {
	Issuer        string    `json:"issuer"`
	ClientID      string    `json:"clientId"`
	TokenURL      string    `json:"tokenUrl"`
	RevocationURL string    `json:"revocationUrl,omitempty"`
	IDToken       string    `json:"idToken"`
	RefreshToken  string    `json:"refreshToken,omitempty"`
	ExpiresAt     time.Time `json:"expiresAt"` // when the ID token expires
}

func (s *Session) config() oauth2.Config {
	// Without an AuthStyle, package oauth2 would retry a rejected request with the other style.
	return oauth2.Config{ClientID: s.ClientID, Endpoint: oauth2.Endpoint{TokenURL: s.TokenURL, AuthStyle: oauth2.AuthStyleInParams}}
}

// accept validates and stores the tokens from a token response. nonce is "" for flows that don't use one.
func (s *Session) accept(token *oauth2.Token, nonce string) error {
	s.RefreshToken = token.RefreshToken // keep it even if validation fails, because the old one is used up
	text, _ := token.Extra("id_token").(string)
	var claims struct {
		jwt.Claims
		Nonce string `json:"nonce"`
	}
	parsed, err := jwt.ParseSigned(text, access.TokenAlgorithms)
	switch {
	case err != nil || parsed.UnsafeClaimsWithoutVerification(&claims) != nil:
		return errors.New("the OIDC provider did not return a valid ID token")
	case claims.Issuer != s.Issuer || !claims.Audience.Contains(s.ClientID):
		return errors.New("the OIDC provider returned an ID token with the wrong issuer or audience")
	case nonce != "" && claims.Nonce != nonce:
		return errors.New("the OIDC provider returned an ID token with the wrong nonce")
	}
	s.IDToken = text
	s.ExpiresAt = claims.Expiry.Time().UTC()
	return nil
}

// Refresh renews the tokens. The provider may replace the refresh token, so the caller must
// store the session afterward, even after an error.
func (s *Session) Refresh(ctx context.Context, client *http.Client) error {
	if s.RefreshToken == "" {
		return errors.New("the OIDC provider did not issue a refresh token")
	}
	config := s.config()
	token, err := config.TokenSource(withClient(ctx, client), &oauth2.Token{RefreshToken: s.RefreshToken}).Token()
	if err != nil {
		return explain(err)
	}
	return s.accept(token, "")
}

// Revoke revokes the refresh token (RFC 7009). The ID token remains valid until it expires.
func (s *Session) Revoke(ctx context.Context, client *http.Client) error {
	if s.RefreshToken == "" {
		return nil
	}
	if s.RevocationURL == "" {
		return errors.New("the OIDC provider has no revocation endpoint")
	}
	form := url.Values{"client_id": {s.ClientID}, "token": {s.RefreshToken}, "token_type_hint": {"refresh_token"}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.RevocationURL, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := client.Do(req)
	if err != nil {
		return explain(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the OIDC provider returned status %d", resp.StatusCode)
	}
	return nil
}
