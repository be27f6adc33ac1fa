package jwks

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"

	"github.com/meshwright/meshwright/api/intent/field"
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
		if json.Unmarshal(raw, &key) != nil || !field.CanVerify(&key) { // RFC 7517 says to ignore unknown keys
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
