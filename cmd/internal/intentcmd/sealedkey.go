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

// openKeys decrypts the private keys in documents of an export with the age identities in a
// file. Without a file it keeps the fingerprints; the server accepts one that
// matches the stored key.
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
		f, errs := &files[i], []error{}
		f.Data = quotedSealedKey.ReplaceAllFunc(f.Data, func(sealed []byte) []byte {
			found := sealedKey.FindSubmatch(sealed)
			if identities == nil {
				return strconv.AppendQuote(nil, string(found[1]))
			}
			key, err := openKey(found[2], identities)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: the private key can't be opened with --identity: %w", f.Name, err))
			}
			return key
		})
		if len(errs) > 0 {
			return errors.Join(errs...)
		}
	}
	return nil
}

// openKey returns a key as a JSON string. That is valid YAML too, and keeps the line numbers.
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

// sealedKey matches a private key as the server seals it: its fingerprint, and an age file.
var sealedKey = regexp.MustCompile(`(sha256:[0-9a-f]{64}),age:([A-Za-z0-9+/=]+)`)

// quotedSealedKey also matches the quotation marks, if there are any.
var quotedSealedKey = regexp.MustCompile(`["']?` + sealedKey.String() + `["']?`)

// keepSealed puts the sealed keys of an old text in the place of the same keys in a new one:
// sealing a key again would change the file.
func keepSealed(old, text []byte) []byte {
	known := map[string][][]byte{} // several objects may have the same key, each sealed by itself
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
