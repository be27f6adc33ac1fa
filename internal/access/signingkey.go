package access

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
)

// ParseSigningKey parses a PEM-encoded Ed25519 private key, as written by openssl genpkey.
func ParseSigningKey(text []byte) (ed25519.PrivateKey, error) {
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParsePKCS8PrivateKey(block.Bytes); err == nil {
			if key, ok := key.(ed25519.PrivateKey); ok {
				return key, nil
			}
		}
	}
	return nil, errors.New("not a PEM-encoded Ed25519 private key: create one with openssl genpkey -algorithm ed25519")
}

// ParsePublicKeys parses one or more PEM-encoded Ed25519 public keys, as written by openssl pkey -pubout.
func ParsePublicKeys(text []byte) (keys []ed25519.PublicKey, _ error) {
	errInvalid := errors.New("not a PEM-encoded Ed25519 public key: extract it from the private key with openssl pkey -pubout")
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		parsed, _ := x509.ParsePKIXPublicKey(block.Bytes) // nil after an error
		key, isEd25519 := parsed.(ed25519.PublicKey)
		if !isEd25519 {
			return nil, fmt.Errorf("block %d: %w", len(keys)+1, errInvalid)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errInvalid
	}
	return keys, nil
}
