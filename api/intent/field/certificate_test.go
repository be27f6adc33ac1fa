package field_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"testing"

	"github.com/meshwright/meshwright/api/intent/field"
)

func TestCertificatesThatEnvoyRejects(t *testing.T) {
	encode := func(kind string, blocks ...[]byte) string {
		var text []byte
		for _, block := range blocks {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: block})...)
		}
		return base64.StdEncoding.EncodeToString(text)
	}
	for curve, isSupported := range map[elliptic.Curve]bool{elliptic.P224(): false, elliptic.P256(): true} {
		key, err := ecdsa.GenerateKey(curve, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		cert, certErr := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
		private, keyErr := x509.MarshalPKCS8PrivateKey(key)
		if err := errors.Join(certErr, keyErr); err != nil {
			t.Fatal(err)
		}
		if got := field.CheckKeyPair(encode("CERTIFICATE", cert, cert), encode("PRIVATE KEY", private)); (got == "") != isSupported {
			t.Errorf("%s: %q, want it to be legal: %v", curve.Params().Name, got, isSupported)
		}
		if field.CheckPEM(encode("CERTIFICATE", cert, []byte("broken")), "CERTIFICATE") == "" {
			t.Error("a chain with a broken second certificate is legal")
		}
	}
}
