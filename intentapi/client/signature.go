package client

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
)

// The errors of [VerifySignature].
var (
	ErrUnsigned       = errors.New("the hub does not sign bundles; start it with --signing-key-file")
	ErrWrongSignature = errors.New("the bundle's signature does not match the key")
)

// Signature returns the 64-byte signature in the headers of a bundle, or nil if it is missing or malformed.
func Signature(h http.Header) []byte {
	signature, err := base64.StdEncoding.DecodeString(h.Get("Meshwright-Signature"))
	if err != nil || len(signature) != ed25519.SignatureSize {
		return nil
	}
	return signature
}

// VerifySignature checks that the hub has signed body, for any cluster and at any time. [Client.Bundle] also checks those two.
func VerifySignature(key ed25519.PublicKey, body, signature []byte) error {
	switch {
	case len(key) != ed25519.PublicKeySize:
		return fmt.Errorf("an Ed25519 public key has %d bytes, not %d; decode a PEM file with x509.ParsePKIXPublicKey",
			ed25519.PublicKeySize, len(key))
	case signature == nil:
		return ErrUnsigned
	case !ed25519.Verify(key, body, signature):
		return ErrWrongSignature
	}
	return nil
}

// verifyDelivery checks that body was signed for cluster, and for the position and revision in h.
func verifyDelivery(key ed25519.PublicKey, cluster intent.Path, h http.Header, body []byte) error {
	if err := VerifySignature(key, body, Signature(h)); err != nil {
		return err
	}
	revision := h.Get("Meshwright-Revision")
	text := access.DeliveryText(cluster.ClusterName(), h.Get("Meshwright-Position"), revision, h.Get("Meshwright-Signature"))
	signature, err := base64.StdEncoding.DecodeString(h.Get("Meshwright-Delivery-Signature"))
	if err != nil || !ed25519.Verify(key, text, signature) {
		return fmt.Errorf("the bundle was not signed for cluster %s at revision %s; it belongs to another cluster or an earlier revision",
			cluster.ClusterName(), revision)
	}
	return nil
}
