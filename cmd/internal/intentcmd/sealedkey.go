package intentcmd

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"

	"filippo.io/age"

	"github.com/meshwright/meshwright/api/document"
)

// openKeys decrypts the private keys in exported documents, using the age identities in file. If file is "", it
// keeps only the keys' fingerprints; the hub accepts a fingerprint that matches the stored key.
func openKeys(files []document.File, file string) error {
	var identities []age.Identity
	if file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("--identity: %w", err)
		}
		if identities, err = age.ParseIdentities(bytes.NewReader(text)); err != nil {
			return fmt.Errorf("--identity %s: %w", file, err)
		}
	}
	for i := range files {
		f := &files[i]
		errs := []error{}
		if !sealedKey.Match(f.Data) { // much faster than quotedSealedKey, which has no fixed prefix
			continue
		}
		f.Data = quotedSealedKey.ReplaceAllFunc(f.Data, func(sealed []byte) []byte {
			found := sealedKey.FindSubmatch(sealed)
			if identities == nil {
				return strconv.AppendQuote(nil, string(found[1]))
			}
			key, err := openKey(found[2], identities)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: cannot decrypt the private key with --identity: %w", f.Name, err))
			}
			return key
		})
		if len(errs) > 0 {
			return errors.Join(errs...)
		}
	}
	return nil
}

// openKey decrypts a key and returns it as a JSON string, which is also valid YAML and preserves the line
// numbers.
func openKey(sealed []byte, identities []age.Identity) ([]byte, error) {
	r, err := age.Decrypt(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(sealed)), identities...)
	if err != nil {
		return nil, err
	}
	key, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	return json.Marshal(string(key))
}

// sealedKey matches a private key that the hub has encrypted: its fingerprint, followed by a base64-encoded age
// file.
var sealedKey = regexp.MustCompile(`(sha256:[0-9a-f]{64}),age:([A-Za-z0-9+/=]+)`)

// quotedSealedKey also matches the quotation marks, if there are any.
var quotedSealedKey = regexp.MustCompile(`["']?` + sealedKey.String() + `["']?`)

// keepSealed replaces each encrypted key in text with the ciphertext that old has for the same key. Encryption
// is randomized, so the file would otherwise change on every export.
func keepSealed(old, text []byte) []byte {
	known := map[string][][]byte{} // several objects may have the same key, each with its own ciphertext
	for _, found := range sealedKey.FindAllSubmatch(old, -1) {
		known[string(found[1])] = append(known[string(found[1])], found[0])
	}
	return sealedKey.ReplaceAllFunc(text, func(sealed []byte) []byte {
		fingerprint, _, _ := bytes.Cut(sealed, []byte(","))
		if same := known[string(fingerprint)]; len(same) > 0 {
			known[string(fingerprint)] = same[1:]
			return same[0]
		}
		return sealed
	})
}
