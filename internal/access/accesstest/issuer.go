package accesstest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

// Audience is the audience of an issuer's tokens.
const Audience = "meshwright"

// Issuer is a small local OIDC issuer. It publishes its keys and runs until the test ends.
type Issuer struct {
	URL string

	t          testing.TB
	mu         sync.Mutex // guards the fields below
	key        jose.JSONWebKey
	fetchCount int
	broken     bool
}

// NewIssuer starts an issuer with one key.
func NewIssuer(t testing.TB) *Issuer {
	t.Helper()
	i := &Issuer{t: t}
	i.Rotate()
	server := httptest.NewServer(i)
	t.Cleanup(server.Close)
	i.URL = server.URL
	return i
}

// ServeHTTP serves the issuer's metadata and its public key.
func (i *Issuer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	var answer any
	switch r.URL.Path {
	case "/.well-known/openid-configuration":
		answer = map[string]string{"issuer": i.URL, "jwks_uri": i.URL + "/keys"}
	case "/keys":
		i.fetchCount++
		answer = jose.JSONWebKeySet{Keys: []jose.JSONWebKey{i.key.Public()}}
	}
	if answer == nil || i.broken {
		http.Error(w, "not here", http.StatusNotFound)
		return
	}
	if err := json.NewEncoder(w).Encode(answer); err != nil {
		i.t.Errorf("write the issuer's response: %v", err)
	}
}

// Rotate replaces the key with a new one.
func (i *Issuer) Rotate() {
	i.t.Helper()
	private := NewKey(i.t)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.key = jose.JSONWebKey{Key: private, KeyID: fmt.Sprintf("key-%x", private.X.Bytes()[:4]), Algorithm: string(jose.ES256)}
}

// SetBroken sets whether the issuer responds to every request with an error.
func (i *Issuer) SetBroken(broken bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.broken = broken
}

// FetchCount returns the number of times that the keys were fetched.
func (i *Issuer) FetchCount() int {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.fetchCount
}

// Key returns the current private key.
func (i *Issuer) Key() jose.JSONWebKey {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.key
}

// Claims returns valid claims for a token that lasts an hour.
func (i *Issuer) Claims(subject string, groups ...string) map[string]any {
	now := time.Now()
	return map[string]any{
		"iss": i.URL, "aud": Audience, "sub": subject, "groups": groups,
		"iat": now.Unix(), "nbf": now.Unix(), "exp": now.Add(time.Hour).Unix(),
	}
}

// Token returns a valid token.
func (i *Issuer) Token(subject string, groups ...string) string {
	i.t.Helper()
	return Sign(i.t, jose.ES256, i.Key(), i.Claims(subject, groups...))
}

// Sign returns a token with arbitrary claims, signed with key.
func Sign(t testing.TB, algorithm jose.SignatureAlgorithm, key any, claims map[string]any) string {
	t.Helper()
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: key}, nil)
	if err != nil {
		t.Fatal(err)
	}
	token, err := jwt.Signed(signer).Claims(claims).Serialize()
	if err != nil {
		t.Fatal(err)
	}
	return token
}
