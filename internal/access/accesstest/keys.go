package accesstest

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// NewKey returns a new ECDSA P-256 key.
func NewKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// CertificateRequest returns the DER certificate request that an agent would send for key.
func CertificateRequest(t testing.TB, key *ecdsa.PrivateKey) []byte {
	t.Helper()
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

// NewSigningKey returns a new bundle signing key, and the paths of PEM files that contain its private and
// public keys.
func NewSigningKey(t testing.TB) (key ed25519.PrivateKey, privateFile, publicFile string) {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	privateDER, privateErr := x509.MarshalPKCS8PrivateKey(key)
	publicDER, publicErr := x509.MarshalPKIXPublicKey(public)
	if err := errors.Join(err, privateErr, publicErr); err != nil {
		t.Fatal(err)
	}
	return key, writePEM(t, "signing.key", "PRIVATE KEY", privateDER), writePEM(t, "signing.pub", "PUBLIC KEY", publicDER)
}

// NewEncryptionKey returns a new key, formatted as a line of the --encryption-key-file file.
func NewEncryptionKey() string {
	secret := make([]byte, 32)
	rand.Read(secret)
	return base64.StdEncoding.EncodeToString(secret)
}

// KeyringFile writes a file of encryption keys, and returns its path.
func KeyringFile(t testing.TB, keys ...string) string {
	t.Helper()
	return testfile.Temp(t, strings.Join(keys, "\n")+"\n")
}

// writePEM writes a file that is removed when the test ends, and returns its path.
func writePEM(t testing.TB, name, kind string, der []byte) string {
	t.Helper()
	return testfile.Write(t, filepath.Join(t.TempDir(), name), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}
