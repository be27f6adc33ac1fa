package access

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
)

// fingerprintBytes is long enough to resist second-preimage attacks and short enough for people to compare.
const fingerprintBytes = 16

// KeyFingerprint returns the fingerprint of a DER-encoded public key (SubjectPublicKeyInfo).
func KeyFingerprint(der []byte) string {
	sum := sha256.Sum256(der)
	return hex.EncodeToString(sum[:fingerprintBytes])
}

// KeyFingerprints returns the fingerprints of the certificates' public keys.
func KeyFingerprints(certificates []*x509.Certificate) []string {
	var out []string
	for _, c := range certificates {
		out = append(out, KeyFingerprint(c.RawSubjectPublicKeyInfo))
	}
	return out
}

// IsFingerprint reports whether text has the form of a result of [KeyFingerprint].
func IsFingerprint(text string) bool {
	decoded, err := hex.DecodeString(text)
	return err == nil && len(decoded) == fingerprintBytes
}
