// Package provider runs an OpenID Connect provider for tests. It uses the certified zitadel/oidc library, with
// the storage and pages from that library's example. The provider rotates refresh tokens.
package provider

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/oidc"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// The provider has one public client and the following users. All users are in the group staff and have the
// email address NAME@shop.example.
const (
	ClientID   = "meshwright"
	Password   = "secret"
	Admin      = "root"
	User       = "ann"
	Unverified = "eve" // email address is not verified
)

const groupsScope = "groups"

func init() { op.DefaultSupportedScopes = append(op.DefaultSupportedScopes, groupsScope) }

// Provider is an OpenID Connect provider that runs until the test ends.
type Provider struct {
	URL string

	// Lifetime is the lifetime of new ID tokens, in seconds. The initial value is one hour.
	Lifetime atomic.Int64
	// Refreshes counts refresh token requests, including refused requests.
	Refreshes atomic.Int64
	// IsDown makes the provider answer 503.
	IsDown atomic.Bool
	// AlwaysRefreshes makes the provider issue refresh tokens even without the offline_access scope, as
	// Keycloak does.
	AlwaysRefreshes atomic.Bool
}

// Start starts a provider. Its client may redirect to /callback and /ui/callback at any port of 127.0.0.1.
func Start(t testing.TB) *Provider {
	t.Helper()
	server := httptest.NewUnstartedServer(nil)
	p := &Provider{URL: "http://" + server.Listener.Addr().String()}
	p.Lifetime.Store(3600)
	clients := map[string]*storage.Client{ClientID: storage.NativeClient(ClientID, "http://127.0.0.1/callback", "http://127.0.0.1/ui/callback")}
	handler := exampleop.SetupServer(p.URL, store{storage.NewStorageWithClients(users{}, clients), p}, slog.New(slog.DiscardHandler), false)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.IsDown.Load() {
			http.Error(w, "down", http.StatusServiceUnavailable)
			return
		}
		handler.ServeHTTP(w, r)
	})
	server.Start()
	t.Cleanup(server.Close)
	return p
}

// Flags returns the flags for a node whose users sign in with this provider and are identified by email
// address.
func (p *Provider) Flags() []string {
	return []string{"--oidc-issuer", p.URL, "--oidc-client-id", ClientID, "--oidc-name-claim", "email", "--admin", p.Name(Admin)}
}

// Name returns the name that a node started with [Provider.Flags] gives to user.
func (p *Provider) Name(user string) string { return p.URL + "#" + user + "@shop.example" }

// users uses each user's name as the user ID, because the example's device flow treats the two as
// interchangeable.
type users struct{}

func (users) ExampleClientID() string               { return "service" }
func (u users) GetUserByID(id string) *storage.User { return u.GetUserByUsername(id) }
func (users) GetUserByUsername(name string) *storage.User {
	if !slices.Contains([]string{Admin, User, Unverified}, name) {
		return nil
	}
	return &storage.User{ID: name, Username: name, Password: Password, Email: name + "@shop.example", EmailVerified: name != Unverified}
}

// store adds groups and the settings of a [Provider] to the example's storage.
type store struct {
	*storage.Storage
	provider *Provider
}

func (s store) GetClientByClientID(ctx context.Context, id string) (op.Client, error) {
	c, err := s.Storage.GetClientByClientID(ctx, id)
	return client{c, s.provider}, err
}

func (s store) CreateAuthRequest(ctx context.Context, r *oidc.AuthRequest, user string) (op.AuthRequest, error) {
	if s.provider.AlwaysRefreshes.Load() {
		r.Scopes = append(r.Scopes, oidc.ScopeOfflineAccess)
	}
	return s.Storage.CreateAuthRequest(ctx, r, user)
}

func (s store) SetUserinfoFromRequest(ctx context.Context, info *oidc.UserInfo, r op.IDTokenRequest, scopes []string) error {
	if slices.Contains(scopes, groupsScope) {
		info.AppendClaims("groups", []string{"staff"})
	}
	return s.Storage.SetUserinfoFromRequest(ctx, info, r, scopes)
}

func (s store) TokenRequestByRefreshToken(ctx context.Context, token string) (op.RefreshTokenRequest, error) {
	s.provider.Refreshes.Add(1)
	return s.Storage.TokenRequestByRefreshToken(ctx, token)
}

// CreateAccessAndRefreshTokens preserves the client ID in the device flow, which the example's storage drops.
func (s store) CreateAccessAndRefreshTokens(ctx context.Context, r op.TokenRequest, old string) (id, refreshToken string, expiry time.Time, err error) {
	if device, ok := r.(*op.DeviceAuthorizationState); ok {
		r = &storage.AuthRequest{ApplicationID: device.ClientID, UserID: device.Subject, Scopes: device.Scopes}
	}
	return s.Storage.CreateAccessAndRefreshTokens(ctx, r, old)
}

// client is the example's native client with the device flow, and with the user's claims in ID tokens.
type client struct {
	op.Client
	provider *Provider
}

func (c client) GrantTypes() []oidc.GrantType {
	return append(slices.Clone(c.Client.GrantTypes()), oidc.GrantTypeDeviceCode)
}

func (c client) IDTokenLifetime() time.Duration {
	return time.Duration(c.provider.Lifetime.Load()) * time.Second
}

func (client) IDTokenUserinfoClaimsAssertion() bool { return true }
func (client) IsScopeAllowed(scope string) bool     { return scope == groupsScope }
