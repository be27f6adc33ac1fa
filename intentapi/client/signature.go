package client

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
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

// VerifySignature checks that the hub has signed body with one of keys, for any cluster and at any time. body may be a part of a bundle.
// Before you install a bundle, use [VerifyDelivery] instead.
func VerifySignature(keys []ed25519.PublicKey, body, signature []byte) error {
	for _, key := range keys {
		if len(key) != ed25519.PublicKeySize {
			return fmt.Errorf("an Ed25519 public key has %d bytes, not %d; decode a PEM file with x509.ParsePKIXPublicKey",
				ed25519.PublicKeySize, len(key))
		}
	}
	switch {
	case signature == nil:
		return ErrUnsigned
	case !isSigned(keys, body, signature):
		return ErrWrongSignature
	}
	return nil
}

// VerifyDelivery checks that the hub has signed body with one of keys, as the whole bundle of cluster at the position and revision in the
// response's headers h. [Client.Bundle] also checks that this position is not an earlier one.
func VerifyDelivery(keys []ed25519.PublicKey, cluster intent.Path, h http.Header, body []byte) error {
	if err := VerifySignature(keys, body, Signature(h)); err != nil {
		return err
	}
	encoded := h.Get("Meshwright-Delivery-Signature")
	if encoded == "" {
		return errors.New("the response is not signed as a whole bundle; check whether a proxy adds the query parameter kinds, or removes headers")
	}

	revision := h.Get("Meshwright-Revision")
	text := response.DeliveryText(cluster.ClusterName(), h.Get("Meshwright-Position"), revision, h.Get("Meshwright-Signature"))
	signature, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || !isSigned(keys, text, signature) {
		return fmt.Errorf("the bundle was not signed for cluster %s at revision %s; it belongs to another cluster or an earlier revision",
			cluster.ClusterName(), revision)
	}
	return nil
}

func isSigned(keys []ed25519.PublicKey, text, signature []byte) bool {
	return slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool { return ed25519.Verify(key, text, signature) })
}
