package access_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// clock is a fake clock that the test advances manually.
type clock struct {
	mu  sync.Mutex // guards now
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

func newAuthenticator(t testing.TB, change func(*access.Config)) *access.Authenticator {
	t.Helper()
	c := access.Config{Audiences: []string{"other", accesstest.Audience}, Logger: slog.New(slog.DiscardHandler), Now: time.Now}
	change(&c)
	v, err := access.New(c)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// authenticateToken returns the name of the token's identity, or the error message if authentication fails.
func authenticateToken(t *testing.T, v *access.Authenticator, token string) string {
	t.Helper()
	id, err := v.Authenticate(t.Context(), nil, []string{"Bearer " + token})
	if err != nil {
		return err.Error()
	}
	return id.Name
}

func TestTokens(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers = []string{issuer.URL} })
	key := issuer.Key()
	with := func(change func(map[string]any)) string {
		claims := issuer.Claims("alice")
		change(claims)
		return accesstest.Sign(t, jose.ES256, key, claims)
	}
	set := func(name string, value any) string { return with(func(c map[string]any) { c[name] = value }) }
	without := func(name string) string { return with(func(c map[string]any) { delete(c, name) }) }
	foreign := accesstest.NewKey(t)
	public, err := x509.MarshalPKIXPublicKey(key.Public().Key)
	if err != nil {
		t.Fatal(err)
	}
	asSecret := jose.JSONWebKey{KeyID: key.KeyID, Key: pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})}
	good := issuer.Token("alice")
	parts := strings.Split(good, ".")
	none := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none","kid":"`+key.KeyID+`"}`)) + "." + parts[1] + "."
	const noSignature = "the token is not a JWT signed with a supported asymmetric algorithm"

	for name, test := range map[string]struct{ token, want string }{
		"good":                       {good, issuer.URL + "#alice"},
		"one of several":             {set("aud", []string{"x", accesstest.Audience}), issuer.URL + "#alice"},
		"expired":                    {set("exp", time.Now().Add(-time.Second).Unix()), "the credential has expired"},
		"expired for long":           {set("exp", time.Now().Add(-time.Hour).Unix()), "the credential has expired"},
		"never expires":              {without("exp"), "the token has no expiration time, which is required"},
		"not yet valid":              {set("nbf", time.Now().Add(time.Hour).Unix()), "the token is not valid yet"},
		"wrong audience":             {set("aud", "x"), "the token is for another audience"},
		"no audience":                {without("aud"), "the token is for another audience"},
		"wrong issuer":               {set("iss", "https://login.example"), "the token's issuer is not accepted by this hub"},
		"no issuer":                  {without("iss"), "the token's issuer is not accepted by this hub"},
		"no subject":                 {without("sub"), "the token's subject is missing or contains characters that are not allowed in a name"},
		"subject with a line end":    {set("sub", "alice\nadmin"), "the token's subject is missing or contains characters that are not allowed in a name"},
		"claims of wrong types":      {set("exp", "soon"), "the token's claims cannot be parsed"},
		"signed with another key":    {accesstest.Sign(t, jose.ES256, jose.JSONWebKey{KeyID: key.KeyID, Key: foreign}, issuer.Claims("alice")), "the token's signature is invalid"},
		"signed with an unknown key": {accesstest.Sign(t, jose.ES256, jose.JSONWebKey{KeyID: "x", Key: foreign}, issuer.Claims("alice")), "the token is signed with a key that its issuer does not publish"},
		"signature of another token": {parts[0] + "." + strings.Split(set("sub", "admin"), ".")[1] + "." + parts[2], "the token's signature is invalid"},
		"HS256 by the public key":    {accesstest.Sign(t, jose.HS256, asSecret, issuer.Claims("alice")), noSignature},
		"alg none":                   {none, noSignature},
		"alg none, signed":           {none + parts[2], noSignature},
		"no token":                   {"", noSignature},
		"junk":                       {"a.b.c", noSignature},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, authenticateToken(t, v, test.token)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestKeyRotation checks when the issuer's keys are fetched, and that a key is
// trusted as long as the issuer publishes it.
func TestKeyRotation(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	issuer.SetBroken(true)
	now := &clock{now: time.Now()}
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers, c.Now = []string{issuer.URL}, now.Now })
	const unknown = "the token is signed with a key that its issuer does not publish"
	alice := issuer.URL + "#alice"
	step := func(what, token, want string, asked int) {
		t.Helper()
		if got := authenticateToken(t, v, token); got != want || issuer.FetchCount() != asked {
			t.Fatalf("%s: %q after %d fetches, want %q after %d", what, got, issuer.FetchCount(), want, asked)
		}
	}
	first := issuer.Token("alice")
	step("an issuer that can't be reached", first, access.ErrKeysUnavailable.Error(), 0)
	issuer.SetBroken(false)
	step("reachable again, but fetched a moment ago", first, access.ErrKeysUnavailable.Error(), 0)
	now.advance(10 * time.Second)
	step("back", first, alice, 1)
	step("again", first, alice, 1)

	issuer.Rotate()
	second := issuer.Token("alice")
	step("a new key, just asked", second, unknown, 1)
	step("the old one meanwhile", first, alice, 1)
	now.advance(10 * time.Second)
	step("a new key", second, alice, 2)
	step("the old one is gone", first, unknown, 2)

	issuer.Rotate()
	step("a revoked key, not heard of yet", second, alice, 2)
	now.advance(10 * time.Minute)
	step("a revoked key", second, unknown, 3)
	third := issuer.Token("alice")
	issuer.SetBroken(true)
	now.advance(10 * time.Minute)
	step("an issuer that went away", third, alice, 3)
}

func TestTokenWithoutKeyID(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	now := &clock{now: time.Now()}
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers, c.Now = []string{issuer.URL}, now.Now })
	check := func(what string, key any, want string) {
		t.Helper()
		if got := authenticateToken(t, v, accesstest.Sign(t, jose.ES256, key, issuer.Claims("alice"))); got != want {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	first := issuer.Key()
	check("the only key", first.Key, issuer.URL+"#alice")
	check("another key", accesstest.NewKey(t), "the token's signature is invalid")

	issuer.Rotate()
	second := issuer.Key()
	now.advance(10 * time.Second)
	check("the next key", second.Key, issuer.URL+"#alice")
	check("the replaced key", first.Key, "the token's signature is invalid")

	both, err := json.Marshal(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{first.Public(), second.Public()}})
	if err != nil {
		t.Fatal(err)
	}
	v = newAuthenticator(t, func(c *access.Config) { c.Issuers, c.JWKS = []string{issuer.URL}, testfile.Temp(t, string(both)) })
	check("one of two keys", first.Key, "the token has no key ID (kid), which is required because its issuer publishes several keys")
}

// TestKeysAreFetchedOnce authenticates many requests with a new token concurrently. No request may be refused
// because another request has just triggered a key fetch.
func TestKeysAreFetchedOnce(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers = []string{issuer.URL} })
	token := issuer.Token("alice")
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if got := authenticateToken(t, v, token); got != issuer.URL+"#alice" {
				t.Error(got)
			}
		})
	}
	wg.Wait()
	if n := issuer.FetchCount(); n != 1 {
		t.Errorf("the keys were fetched %d times", n)
	}
}

func TestKeysFromFile(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	key := issuer.Key()
	text, err := json.Marshal(map[string]any{"keys": []any{map[string]string{"kty": "OKP", "crv": "X25519", "x": "AA"}, key.Public()}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "keys.json")
	testfile.Write(t, file, text)
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers, c.JWKS = []string{issuer.URL}, file })
	if got := authenticateToken(t, v, issuer.Token("alice")); got != issuer.URL+"#alice" || issuer.FetchCount() != 0 {
		t.Errorf("%s, after %d fetches", got, issuer.FetchCount())
	}

	// With several issuers, the file applies only to the issuer that it is given for.
	login := accesstest.NewIssuer(t)
	v = newAuthenticator(t, func(c *access.Config) { c.Issuers, c.JWKS = []string{login.URL, issuer.URL}, issuer.URL+"="+file })
	forged := accesstest.Sign(t, jose.SignatureAlgorithm(key.Algorithm), key, login.Claims("alice"))
	if got := authenticateToken(t, v, forged); got == login.URL+"#alice" {
		t.Error("one issuer's key can sign the tokens of another issuer")
	}
	for _, i := range []*accesstest.Issuer{login, issuer} {
		if got := authenticateToken(t, v, i.Token("alice")); got != i.URL+"#alice" || issuer.FetchCount() != 0 {
			t.Errorf("%s, after %d fetches", got, issuer.FetchCount())
		}
	}
}

func connection(pair tls.Certificate) *tls.ConnectionState {
	chain := []*x509.Certificate{pair.Leaf}
	return &tls.ConnectionState{PeerCertificates: chain, VerifiedChains: [][]*x509.Certificate{chain}}
}

// TestCertificates checks the identity name that is derived from a certificate, and that it can't collide with
// the name of a token's identity.
func TestCertificates(t *testing.T) {
	ca := accesstest.NewCA(t)
	uri := func(s string) *url.URL {
		u, err := url.Parse(s)
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	v := newAuthenticator(t, func(*access.Config) {})
	const nobody = "the client certificate has no usable name: it needs a SPIFFE ID, or a common name that is not a URL"
	for name, test := range map[string]struct {
		template x509.Certificate
		want     string
	}{
		"common name":       {x509.Certificate{Subject: pkix.Name{CommonName: "alice"}}, "alice"},
		"SPIFFE ID":         {x509.Certificate{Subject: pkix.Name{CommonName: "alice"}, URIs: []*url.URL{uri("spiffe://mesh.example/a")}}, "spiffe://mesh.example/a"},
		"other URI":         {x509.Certificate{Subject: pkix.Name{CommonName: "alice"}, URIs: []*url.URL{uri("urn:uuid:1")}}, "alice"},
		"two SPIFFE IDs":    {x509.Certificate{URIs: []*url.URL{uri("spiffe://a/b"), uri("spiffe://a/c")}}, "the client certificate has several SPIFFE IDs, but only one is allowed"},
		"illegal SPIFFE ID": {x509.Certificate{URIs: []*url.URL{uri("spiffe://a/b?c")}}, "the client certificate has an invalid SPIFFE ID: path segment characters are limited to letters, numbers, dots, dashes, and underscores"},
		"no name":           {x509.Certificate{}, nobody},
		"a token's name":    {x509.Certificate{Subject: pkix.Name{CommonName: "https://login.example#alice"}}, nobody},
		"a SPIFFE ID's":     {x509.Certificate{Subject: pkix.Name{CommonName: "spiffe://mesh.example/cluster/acme/a"}}, nobody},
		"expired":           {x509.Certificate{Subject: pkix.Name{CommonName: "alice"}, NotAfter: time.Now().Add(-time.Minute)}, "the credential has expired"},
	} {
		t.Run(name, func(t *testing.T) {
			id, err := v.Authenticate(t.Context(), connection(ca.ClientCertificate(&test.template)), nil)
			got := ""
			if err != nil {
				got = err.Error()
			} else {
				got = id.Name
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestCredentialPrecedence checks which credential is used when a request has several credentials or none.
func TestCredentialPrecedence(t *testing.T) {
	issuer, ca := accesstest.NewIssuer(t), accesstest.NewCA(t)
	v := newAuthenticator(t, func(c *access.Config) { c.Issuers = []string{issuer.URL} })
	alice := connection(ca.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: "alice"}}))
	unverified := &tls.ConnectionState{PeerCertificates: alice.PeerCertificates}
	bob := "Bearer " + issuer.Token("bob")
	for name, test := range map[string]struct {
		connection *tls.ConnectionState
		headers    []string
		want       string
	}{
		"certificate":            {alice, nil, "alice"},
		"token":                  {nil, []string{bob}, issuer.URL + "#bob"},
		"both":                   {alice, []string{bob}, issuer.URL + "#bob"},
		"certificate, bad token": {alice, []string{"Bearer x"}, "the token is not a JWT signed with a supported asymmetric algorithm"},
		"certificate, password":  {alice, []string{"Basic YTpi"}, "the Authorization header must have the form Bearer TOKEN"},
		"two tokens":             {nil, []string{bob, bob}, "the request has more than one Authorization header"},
		"unverified certificate": {unverified, nil, access.ErrNoCredential.Error()},
		"none":                   {&tls.ConnectionState{}, nil, access.ErrNoCredential.Error()},
		"none over plaintext":    {nil, nil, access.ErrNoCredential.Error()},
	} {
		t.Run(name, func(t *testing.T) {
			id, err := v.Authenticate(t.Context(), test.connection, test.headers)
			got := ""
			var rejection access.CredentialError
			if errors.As(err, &rejection) {
				got = string(rejection)
			} else {
				got = id.Name
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestAuthorization checks which callers need a role from the store to read a bundle.
func TestAuthorization(t *testing.T) {
	ca := accesstest.NewCA(t)
	v := newAuthenticator(t, func(c *access.Config) { c.Admins = []string{"root"} })
	clusterID, err := url.Parse("spiffe://mesh.example/cluster/acme/a")
	if err != nil {
		t.Fatal(err)
	}
	bundle := intent.RoleRequirement{Roles: []v1.Role{v1.ClusterRole, v1.Admin}, Cluster: "acme/a"}
	for name, test := range map[string]struct {
		certificate x509.Certificate
		required    intent.RoleRequirement
		want        *state.Authorization
	}{
		"admin":           {x509.Certificate{Subject: pkix.Name{CommonName: "root"}}, bundle, nil},
		"cluster":         {x509.Certificate{URIs: []*url.URL{clusterID}}, bundle, nil},
		"another cluster": {x509.Certificate{URIs: []*url.URL{clusterID}}, intent.RoleRequirement{Roles: bundle.Roles, Cluster: "acme/b"}, &state.Authorization{Required: []intent.RoleRequirement{{Roles: bundle.Roles, Cluster: "acme/b"}}}},
		"user":            {x509.Certificate{Subject: pkix.Name{CommonName: "alice", Organization: []string{"ops"}}}, bundle, &state.Authorization{Groups: []string{"ops"}, Required: []intent.RoleRequirement{bundle}}},
	} {
		t.Run(name, func(t *testing.T) {
			id, err := v.Authenticate(t.Context(), connection(ca.ClientCertificate(&test.certificate)), nil)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, id.Authorization(test.required, test.required)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestInvalidConfig(t *testing.T) {
	for name, change := range map[string]func(*access.Config){
		"plaintext issuer":       func(c *access.Config) { c.Issuers = []string{"http://login.example"} },
		"issuer that is none":    func(c *access.Config) { c.Issuers = []string{"login.example"} },
		"issuer with a fragment": func(c *access.Config) { c.Issuers = []string{"https://login.example/#a"} },
		"no audience":            func(c *access.Config) { c.Issuers, c.Audiences = []string{"https://login.example"}, nil },
		"keys of nobody":         func(c *access.Config) { c.JWKS = "keys.json" },
		"keys by plaintext": func(c *access.Config) {
			c.Issuers, c.JWKS = []string{"https://login.example"}, "http://login.example/keys"
		},
		"two key sets of one issuer": func(c *access.Config) {
			c.Issuers, c.JWKS = []string{"https://a.example"}, "https://a.example=a.json,https://a.example=b.json"
		},
		"keys of an unknown issuer": func(c *access.Config) {
			c.Issuers, c.JWKS = []string{"https://a.example", "https://b.example"}, "https://c.example=keys.json"
		},
		"keys of several issuers": func(c *access.Config) {
			c.Issuers, c.JWKS = []string{"https://a.example", "https://b.example"}, "keys.json"
		},
	} {
		c := access.Config{Audiences: []string{"a"}, Logger: slog.New(slog.DiscardHandler), Now: time.Now}
		change(&c)
		if _, err := access.New(c); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func FuzzToken(f *testing.F) {
	f.Add("eyJhbGciOiJub25lIn0.eyJpc3MiOiJodHRwczovL2EifQ.")
	f.Add("a.b.c")
	v := newAuthenticator(f, func(c *access.Config) { c.Issuers, c.JWKS = []string{"https://a"}, "/dev/null" })
	f.Fuzz(func(t *testing.T, token string) {
		if id, err := v.Authenticate(context.Background(), nil, []string{"Bearer " + token}); err == nil {
			t.Fatalf("the token %q is accepted for %+v", token, id)
		}
	})
}

// FuzzCertificate checks that a certificate's identity name can never collide with a token's identity name, and
// that the identity has the cluster role only for the cluster in its SPIFFE ID.
func FuzzCertificate(f *testing.F) {
	f.Add("alice", "admins", "")
	f.Add("https://a#b", "https://a#b", "spiffe://a/cluster/acme/shop-1")
	f.Add("", "", "spiffe://a/cluster/acme/shop-1/x")
	v := newAuthenticator(f, func(*access.Config) {})
	f.Fuzz(func(t *testing.T, common, organization, id string) {
		leaf := &x509.Certificate{Subject: pkix.Name{CommonName: common, Organization: []string{organization}}, NotAfter: time.Now().Add(time.Hour)}
		if u, err := url.Parse(id); err == nil && id != "" {
			leaf.URIs = []*url.URL{u}
		}
		who, err := v.Authenticate(t.Context(), connection(tls.Certificate{Leaf: leaf}), nil)
		if err != nil {
			return
		}
		for _, name := range append([]string{who.Name}, who.Groups...) {
			if name == "" || v1.CheckSubject(name) != "" || strings.Contains(name, "://") && !strings.HasPrefix(name, "spiffe://") {
				t.Errorf("the certificate with %q, %q, %q has the name %q", common, organization, id, name)
			}
		}
		for _, cluster := range who.BoundClusters(state.New()) {
			if intent.ParseClusterName(cluster) == "" || !strings.HasSuffix(id, "/cluster/"+cluster) {
				t.Errorf("%q is bound to cluster %q", id, cluster)
			}
		}
	})
}
