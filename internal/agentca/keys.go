// Package agentca keeps the private keys of the agent CA across rotations.
package agentca

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"slices"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// Keys returns all private keys of ca that can be parsed.
func Keys(ca *v1.AgentCASpec) (keys []*ecdsa.PrivateKey) {
	for _, k := range parseKeys(ca.PrivateKey) {
		keys = append(keys, k.key)
	}
	return keys
}

// InheritKeys returns ca with only the private keys that match its certificates, taken from ca or from
// earlier. The hub uses the older keys to authenticate itself to agents that were offline during a CA rotation.
// If ca cannot be parsed, it is returned unchanged.
func InheritKeys(ca, earlier *v1.AgentCASpec) *v1.AgentCASpec {
	certificates, _, err := ca.Parse()
	if err != nil {
		return ca
	}

	known := slices.Concat(parseKeys(ca.PrivateKey), parseKeys(earlier.PrivateKey))
	text := ""
	for _, c := range certificates {
		if i := slices.IndexFunc(known, func(k pemKey) bool { return k.key.PublicKey.Equal(c.PublicKey) }); i >= 0 {
			text += string(pem.EncodeToMemory(known[i].block))
		}
	}

	next := &v1.AgentCASpec{Certificate: ca.Certificate, PrivateKey: text}
	if slices.EqualFunc(Keys(ca), Keys(next), func(a, b *ecdsa.PrivateKey) bool { return a.Equal(b) }) {
		return ca // preserve the original PEM formatting
	}
	return next
}

// pemKey is a private key and the PEM block that it was parsed from.
type pemKey struct {
	key   *ecdsa.PrivateKey
	block *pem.Block
}

func parseKeys(text string) (keys []pemKey) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
		if err != nil {
			parsed, err = x509.ParseECPrivateKey(block.Bytes)
		}
		if key, ok := parsed.(*ecdsa.PrivateKey); ok && err == nil {
			keys = append(keys, pemKey{key, block})
		}
	}
	return keys
}
