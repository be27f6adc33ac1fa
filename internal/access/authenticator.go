package access

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/meshwright/meshwright/api/response"
)

// CredentialError reports a missing or invalid credential. Its message is shown to the caller, and reveals
// nothing about the credential's contents.
type CredentialError string

// Error returns the message.
func (e CredentialError) Error() string { return string(e) }

// ErrNoCredential is returned when the caller presents no credential.
const ErrNoCredential CredentialError = "the request has no credential: use a client certificate, or send a token in an Authorization: Bearer header"

const errExpired CredentialError = "the credential has expired"

// ErrKeysUnavailable is returned when a token can't be verified because its issuer's keys could not be fetched
// yet.
var ErrKeysUnavailable = errors.New("the token issuer's keys are currently unavailable: try again")

// Config specifies which credentials are accepted.
type Config struct {
	Issuers   []string // OIDC issuer URLs; if empty, only certificates are accepted
	Audiences []string // a token must have one of these audiences
	JWKS      string   // see [Config.KeySources]
	Admins    []string // names of identities that have all permissions
	Logger    *slog.Logger
	Now       func() time.Time

	// These fields apply only to the first issuer, which users sign in to. Additional issuers are usually
	// Kubernetes clusters, whose tokens identify the caller only by subject.
	ClientID    string // optional ID of the public client used for sign-in; also accepted as an audience
	NameClaim   string // default sub
	GroupsClaim string // default groups
}

// Authenticator authenticates callers.
type Authenticator struct {
	config  Config
	issuers map[string]*issuerKeys
	tokens  *lru.Cache[[sha256.Size]byte, verifiedToken]
}

// New returns an Authenticator. Issuer keys are fetched lazily, when the first token is verified.
func New(config Config) (*Authenticator, error) {
	if config.Logger == nil || config.Now == nil {
		return nil, errors.New("access config: Logger and Now are required")
	}
	if err := config.Validate(); err != nil {
		return nil, err
	}
	tokens, err := lru.New[[sha256.Size]byte, verifiedToken](maxCachedTokens)
	if err != nil {
		return nil, fmt.Errorf("create the token cache: %w", err)
	}
	a := &Authenticator{config: config, issuers: map[string]*issuerKeys{}, tokens: tokens}
	sources, _ := config.KeySources() // Validate has reported any error
	for _, issuer := range config.Issuers {
		a.issuers[issuer] = newIssuerKeys(issuer, sources[issuer], config)
	}
	return a, nil
}

// Validate returns an error when the issuers can't be used as configured.
func (c Config) Validate() error {
	for _, issuer := range c.Issuers {
		if err := CheckURL(issuer); err != nil {
			return fmt.Errorf("issuer: %w", err)
		}
		if strings.ContainsAny(issuer, "?#") {
			return fmt.Errorf("issuer: %q must not have a query or fragment", issuer)
		}
	}
	switch {
	case len(c.Issuers) == 0 && c.ClientID+c.NameClaim+c.GroupsClaim != "":
		return errors.New("a client ID, name claim or groups claim requires an issuer: configure an issuer")
	case slices.ContainsFunc(c.Issuers, func(issuer string) bool { return len(c.claimRules(issuer).audiences) == 0 }):
		return errors.New("an issuer requires an audience: without one, tokens intended for any other service would be accepted")
	}
	_, err := c.KeySources()
	return err
}

// KeySources returns the URL or file of the JWKS for each issuer that does not use the URL in its metadata. c.JWKS is a
// comma-separated list of ISSUER=SOURCE. If there is only one issuer, "ISSUER=" may be omitted.
func (c Config) KeySources() (map[string]string, error) {
	sources := map[string]string{}
	if c.JWKS == "" {
		return sources, nil
	}
	for entry := range strings.SplitSeq(c.JWKS, ",") {
		entry = strings.TrimSpace(entry)
		issuer, source, _ := strings.Cut(entry, "=")
		if !slices.Contains(c.Issuers, issuer) {
			if len(c.Issuers) != 1 {
				return nil, fmt.Errorf("JWKS %q names none of the issuers: write ISSUER=URL or ISSUER=FILE", entry)
			}
			issuer = c.Issuers[0]
			source = entry
		}
		if source == "" || sources[issuer] != "" {
			return nil, fmt.Errorf("specify exactly one JWKS for issuer %s", issuer)
		}
		if isURL(source) {
			if err := CheckURL(source); err != nil {
				return nil, err
			}
		}
		sources[issuer] = source
	}
	return sources, nil
}

// Authenticate identifies a caller from its TLS connection state, which is nil for plaintext, and the values of
// its Authorization headers. A token takes precedence over a certificate. The error is a [CredentialError] or
// [ErrKeysUnavailable].
func (a *Authenticator) Authenticate(ctx context.Context, connection *tls.ConnectionState, authorization []string) (*Identity, error) {
	id, err := a.readCredential(ctx, connection, authorization)
	if err != nil {
		return nil, err
	}
	if !a.config.Now().Before(id.ExpiresAt) {
		return nil, errExpired
	}
	copied := *id // the cached identity is shared between requests
	copied.isAdmin = slices.Contains(a.config.Admins, id.Name)
	return &copied, nil
}

// AcceptsTokens reports whether any token issuer is configured.
func (a *Authenticator) AcceptsTokens() bool { return len(a.issuers) > 0 }

// Login returns the settings that users need to sign in. It returns false if no client ID is configured.
func (a *Authenticator) Login() (response.Login, bool) {
	if a.config.ClientID == "" {
		return response.Login{}, false
	}
	issuer := a.config.Issuers[0]
	// Some providers include the groups claim only if a scope of the same name is requested.
	scopes := []string{"openid", "profile", "email", a.config.claimRules(issuer).groupsClaim}
	return response.Login{Issuer: issuer, ClientID: a.config.ClientID, Scopes: scopes}, true
}

// readCredential returns the identity in a token or a certificate.
func (a *Authenticator) readCredential(ctx context.Context, connection *tls.ConnectionState, authorization []string) (*Identity, error) {
	switch {
	case len(authorization) > 1:
		return nil, CredentialError("the request has more than one Authorization header")
	case len(authorization) == 1:
		scheme, token, _ := strings.Cut(authorization[0], " ")
		if !strings.EqualFold(scheme, "Bearer") {
			return nil, CredentialError("the Authorization header must have the form Bearer TOKEN")
		}
		return a.identityFromToken(ctx, strings.TrimSpace(token))
	case connection != nil && len(connection.VerifiedChains) > 0:
		return identityFromCertificate(connection.PeerCertificates[0])
	}
	return nil, ErrNoCredential
}
