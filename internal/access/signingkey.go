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

// ParsePublicKey parses a PEM-encoded Ed25519 public key, as written by openssl pkey -pubout.
func ParsePublicKey(text []byte) (ed25519.PublicKey, error) {
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
			if key, ok := key.(ed25519.PublicKey); ok {
				return key, nil
			}
		}
	}
	return nil, errors.New("not a PEM-encoded Ed25519 public key: extract it from the private key with openssl pkey -pubout")
}

// DeliveryText returns the text that the hub signs along with a bundle, so that an attacker can't substitute an
// older bundle or another cluster's bundle. The arguments are the values of the response headers.
func DeliveryText(cluster, position, revision, signature string) []byte {
	return fmt.Appendf(nil, "cluster %s\nposition %s\nrevision %s\nsignature %s\n", cluster, position, revision, signature)
}
