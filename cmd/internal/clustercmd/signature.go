package clustercmd

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/meshwright/meshwright/internal/access"
)

// bundleSignature returns the signature in resp's header, or nil if it is missing or malformed.
func bundleSignature(resp *http.Response) []byte {
	signature, err := base64.StdEncoding.DecodeString(resp.Header.Get("Meshwright-Signature"))
	if err != nil || len(signature) != ed25519.SignatureSize {
		return nil
	}
	return signature
}

var errUnsigned = errors.New("the hub does not sign bundles; start it with --signing-key-file")

// verifyBundle verifies the signature of body with the public key in keyFile.
func verifyBundle(keyFile string, body, signature []byte) error {
	key, err := readVerifyKey(keyFile)
	switch {
	case err != nil:
		return err
	case signature == nil:
		return errUnsigned
	case !ed25519.Verify(key, body, signature):
		return fmt.Errorf("the bundle's signature does not match the key in %s", keyFile)
	}
	return nil
}

// verifyDelivery is like verifyBundle, but also checks that the bundle was signed for cluster, and for the
// position and revision in resp's headers.
func verifyDelivery(keyFile, cluster string, resp *http.Response, body []byte) error {
	if err := verifyBundle(keyFile, body, bundleSignature(resp)); err != nil {
		return err
	}
	key, err := readVerifyKey(keyFile)
	if err != nil {
		return err
	}
	h := resp.Header
	text := access.DeliveryText(cluster, h.Get("Meshwright-Position"), h.Get("Meshwright-Revision"), h.Get("Meshwright-Signature"))
	signature, err := base64.StdEncoding.DecodeString(h.Get("Meshwright-Delivery-Signature"))
	if err != nil || !ed25519.Verify(key, text, signature) {
		return fmt.Errorf("the bundle was not signed for cluster %s at revision %s; it belongs to another cluster or an earlier revision",
			cluster, h.Get("Meshwright-Revision"))
	}
	return nil
}

func readVerifyKey(file string) (ed25519.PublicKey, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--verify-key: %w", err)
	}
	key, err := access.ParsePublicKey(text)
	if err != nil {
		return nil, fmt.Errorf("--verify-key %s: %w", file, err)
	}
	return key, nil
}
