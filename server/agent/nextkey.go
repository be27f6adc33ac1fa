package agent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"

	"github.com/meshwright/meshwright/internal/atomicfile"
)

func (f *identityFile) nextKeyPath() string {
	return filepath.Join(filepath.Dir(f.path), "next-key.pem")
}

// nextKey returns the key for the agent's next certificate, and the request for that. The key is
// on the disk until then: an admin approves it, and a token is used up for it, so it must survive
// a restart. The caller holds replacing.
func (f *identityFile) nextKey() (*ecdsa.PrivateKey, []byte, error) {
	key := readKey(f.nextKeyPath())
	if key == nil {
		var err error
		if key, err = createKey(f.nextKeyPath()); err != nil {
			return nil, nil, fmt.Errorf("--data-dir: the agent can't store its key: %w", err)
		}
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return nil, nil, fmt.Errorf("make a certificate request: %w", err)
	}
	return key, request, nil
}

// readKey returns the key in a file, or nil if the file has none.
func readKey(path string) *ecdsa.PrivateKey {
	text, _ := os.ReadFile(path) // a new key replaces one that can't be read
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	key, _ := x509.ParseECPrivateKey(block.Bytes)
	return key
}

func createKey(path string) (*ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, err
	}
	return key, atomicfile.Write(path, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}))
}
