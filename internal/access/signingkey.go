package access

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
)

// ParseSigningKey reads an Ed25519 private key as openssl genpkey writes it.
func ParseSigningKey(text []byte) (ed25519.PrivateKey, error) {
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParsePKCS8PrivateKey(block.Bytes); err == nil {
			if key, ok := key.(ed25519.PrivateKey); ok {
				return key, nil
			}
		}
	}
	return nil, errors.New("this is no Ed25519 private key in PEM: make one with openssl genpkey -algorithm ed25519")
}

// ParsePublicKey reads the public key to a signing key as openssl pkey -pubout writes it.
func ParsePublicKey(text []byte) (ed25519.PublicKey, error) {
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
			if key, ok := key.(ed25519.PublicKey); ok {
				return key, nil
			}
		}
	}
	return nil, errors.New("this is no Ed25519 public key in PEM: openssl pkey -pubout makes it of the private key")
}

// DeliveryText returns the text that the server signs together with a bundle, so that nobody
// can pass off the bundle of another cluster, or an earlier one. The arguments are as in the
// headers of the response.
func DeliveryText(cluster, position, revision, signature string) []byte {
	return fmt.Appendf(nil, "cluster %s\nposition %s\nrevision %s\nsignature %s\n", cluster, position, revision, signature)
}
