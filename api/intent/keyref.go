package intent

import (
	"crypto/sha256"
	"encoding/hex"
)

// KeyRef identifies a private key without revealing it.
type KeyRef struct {
	Path        Path   `json:"path"` // the object that contains the key
	Fingerprint string `json:"fingerprint"`
}

// KeyFingerprint returns the string that replaces a private key in responses: "sha256:" followed by the key's
// hex-encoded hash.
func KeyFingerprint(key string) string {
	sum := sha256.Sum256([]byte(key))
	return "sha256:" + hex.EncodeToString(sum[:])
}
