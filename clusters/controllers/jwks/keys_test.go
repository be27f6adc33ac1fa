package jwks

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"
)

// publish returns a JWKS response body that contains keys.
func publish(t *testing.T, keys ...any) []byte {
	t.Helper()
	body, err := json.Marshal(map[string]any{"keys": keys})
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func TestParseKeys(t *testing.T) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	large, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Fatal(err)
	}
	first, second := jose.JSONWebKey{Key: public, KeyID: "first"}, jose.JSONWebKey{Key: large.Public(), KeyID: "second", Algorithm: "RS256", Use: "sig"}
	unusable := []any{
		jose.JSONWebKey{Key: private, KeyID: "private"},
		jose.JSONWebKey{Key: []byte("secret"), KeyID: "symmetric"},
		jose.JSONWebKey{Key: large.Public(), KeyID: "encryption", Use: "enc"},
		jose.JSONWebKey{Key: large.Public(), KeyID: "other algorithm", Algorithm: "RSA-OAEP"},
		map[string]string{"kty": "future"},
	}
	want, err := parseKeys(publish(t, first, second))
	if err != nil || strings.Count(want, `"kid"`) != 2 {
		t.Fatalf("two good keys give %s, %v", want, err)
	}
	if got, err := parseKeys(publish(t, append(unusable, second, first, first)...)); got != want {
		t.Errorf("in another order and among unusable keys they give %s, %v, want %s", got, err, want)
	}
	for _, body := range [][]byte{publish(t, unusable...), publish(t), []byte("<html>")} {
		if got, err := parseKeys(body); !errors.Is(err, errNoKeys) {
			t.Errorf("%s gives %q, %v", body, got, err)
		}
	}
	first.KeyID = strings.Repeat("x", maxKeyBytes)
	if _, err := parseKeys(publish(t, first)); !errors.Is(err, errTooLarge) {
		t.Errorf("a key set above the limit gives %v", err)
	}
}
