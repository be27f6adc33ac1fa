package intent

import (
	"crypto/sha256"
	"encoding/hex"
)

// KeyRef identifies a private key without revealing it.
type KeyRef struct {
	Path        Path   `json:"path"` // of the object that has the key
	Fingerprint string `json:"fingerprint"`
}

// KeyFingerprint returns the text that responses have in the place of an object's private key.
func KeyFingerprint(key string) string {
	sum := sha256.Sum256([]byte(key))
	return "sha256:" + hex.EncodeToString(sum[:])
}
