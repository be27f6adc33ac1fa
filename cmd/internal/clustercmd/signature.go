package clustercmd

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"

	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/access"
)

// verifyBundle verifies the signature of body with the public key in keyFile.
func verifyBundle(keyFile string, body, signature []byte) error {
	key, err := readVerifyKey(keyFile)
	if err != nil {
		return err
	}
	return nameKeyFile(client.VerifySignature(key, body, signature), keyFile)
}

// nameKeyFile adds the file of the key to an error about a wrong signature.
func nameKeyFile(err error, keyFile string) error {
	if errors.Is(err, client.ErrWrongSignature) {
		return fmt.Errorf("%w in %s", err, keyFile)
	}
	return err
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
