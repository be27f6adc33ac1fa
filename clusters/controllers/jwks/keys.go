package jwks

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"

	"github.com/meshwright/meshwright/api/intent/field"
)

// maxKeyBytes limits the size of one issuer's keys. The same limit applies to an intent's jwks field.
const maxKeyBytes = 64 << 10

const errNoKeys failure = "the response is not a JSON Web Key Set that contains a public signing key"

// parseKeys parses a published key set and returns a key set with only the public keys that Envoy can use to
// verify tokens. The same keys always produce the same text, regardless of their order and certificates.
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
