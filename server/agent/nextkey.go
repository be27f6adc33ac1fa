package agent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

const nextKeyName = "next-key.pem"

// nextKey returns the key for the agent's next certificate, and a certificate request for it. The key is stored
// until the certificate is issued. It must survive a restart, because an admin's approval or a used token is
// tied to it. The caller must hold replacing.
func (f *identityFile) nextKey() (*ecdsa.PrivateKey, []byte, error) {
	file := storedFile{f.storage, nextKeyName}
	key := readKey(file)
	if key == nil {
		var err error
		if key, err = createKey(file); err != nil {
			return nil, nil, fmt.Errorf("the agent can't store its key in %s: %w", file, err)
		}
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate request: %w", err)
	}
	return key, request, nil
}

// readKey returns the key in a file, or nil if the file has none.
func readKey(file storedFile) *ecdsa.PrivateKey {
	text, _ := file.Load() // an unreadable key is replaced with a new key
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	key, _ := x509.ParseECPrivateKey(block.Bytes)
	return key
}

func createKey(file storedFile) (*ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, err
	}
	return key, file.Store(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}))
}
