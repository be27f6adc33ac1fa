package jwks

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"encoding/json"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

// maxKeyBytes limits the keys of one issuer, as for the jwks of an intent.
const maxKeyBytes = 64 << 10

const errNoKeys failure = "its response is no JSON Web Key Set with a public key for signatures"

// parseKeys returns a key set with the public keys of a published one that Envoy can verify tokens
// with. The same keys give the same text, whatever their order and their certificates.
func parseKeys(body []byte) (string, error) {
	var published struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if json.Unmarshal(body, &published) != nil {
		return "", errNoKeys
	}
	var keys []string
	for _, raw := range published.Keys {
		var key jose.JSONWebKey
		if json.Unmarshal(raw, &key) != nil || !canVerify(&key) { // RFC 7517 says to ignore unknown keys
			continue
		}
		if text, err := json.Marshal(jose.JSONWebKey{Key: key.Key, KeyID: key.KeyID, Algorithm: key.Algorithm}); err == nil {
			keys = append(keys, string(text))
		}
	}
	slices.Sort(keys)
	set := `{"keys":[` + strings.Join(slices.Compact(keys), ",") + `]}`
	switch {
	case len(keys) == 0:
		return "", errNoKeys
	case len(set) > maxKeyBytes:
		return "", errTooLarge
	}
	return set, nil
}

// canVerify reports whether a key is a public key for signatures, with an algorithm that suits it.
func canVerify(key *jose.JSONWebKey) bool {
	var algorithms []string
	switch public := key.Key.(type) {
	case *rsa.PublicKey:
		algorithms = []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}
	case *ecdsa.PublicKey:
		algorithms = []string{map[string]string{"P-256": "ES256", "P-384": "ES384", "P-521": "ES512"}[public.Params().Name]}
	case ed25519.PublicKey:
		algorithms = []string{"EdDSA"}
	default:
		return false
	}
	return key.Valid() && (key.Use == "" || key.Use == "sig") && (key.Algorithm == "" || slices.Contains(algorithms, key.Algorithm))
}
