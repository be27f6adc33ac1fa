package archive

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/meshwright/meshwright/internal/access/accesstest"
)

func mustKeyring(t testing.TB, keys ...string) Keyring {
	t.Helper()
	k, err := ReadKeyring(accesstest.KeyringFile(t, keys...))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func TestReadKeyring(t *testing.T) {
	good, short := accesstest.NewEncryptionKey(), "c2hvcnQ="
	for name, test := range map[string]struct {
		keys []string
		want string // "" for no error
	}{
		"one":         {[]string{good}, ""},
		"empty lines": {[]string{"", good, "", " " + accesstest.NewEncryptionKey() + "\r", ""}, ""},
		"none":        {[]string{"", ""}, "contains no keys"},
		"too short":   {[]string{good, short}, "line 2"},
		"no base64":   {[]string{"-----BEGIN"}, "line 1"},
		"two in one":  {[]string{good + good}, "line 1"},
	} {
		path := accesstest.KeyringFile(t, test.keys...)
		k, err := ReadKeyring(path)
		if test.want == "" {
			if err != nil || len(k) == 0 {
				t.Errorf("%s: %d keys, %v", name, len(k), err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), test.want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: error %v, want one that names the file and says %q", name, err, test.want)
		}
		if err != nil && (strings.Contains(err.Error(), short) || strings.Contains(err.Error(), good)) {
			t.Errorf("%s: the error shows the content of the file: %v", name, err)
		}
	}
}

// encrypt encrypts n random bytes.
func encrypt(t testing.TB, k Keyring, n int) (plain, stream []byte) {
	t.Helper()
	plain = make([]byte, n)
	rand.Read(plain)
	var b bytes.Buffer
	w, err := k.NewWriter(&b)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(w, iotest.OneByteReader(bytes.NewReader(plain)))
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return plain, b.Bytes()
}

func decrypt(k Keyring, stream []byte) ([]byte, error) {
	r, _, err := k.NewReader(iotest.HalfReader(bytes.NewReader(stream)))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func TestEncryptedStream(t *testing.T) {
	old, current := accesstest.NewEncryptionKey(), accesstest.NewEncryptionKey()
	k := mustKeyring(t, old)
	for _, n := range []int{0, 1, ageChunkSize - 1, ageChunkSize, ageChunkSize + 1, 3*ageChunkSize - 1, 3 * ageChunkSize} {
		plain, stream := encrypt(t, k, n)
		if got := decryptedSize(int64(len(stream))); got != int64(n) {
			t.Errorf("decryptedSize returns %d for %d bytes", got, n)
		}
		got, err := decrypt(mustKeyring(t, current, old), stream)
		if err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%d bytes are decrypted to %d, %v", n, len(got), err)
		}
		if n > 16 && bytes.Contains(stream, plain[:16]) {
			t.Errorf("the plaintext of %d bytes is in the stream", n)
		}
	}
	plain, stream := encrypt(t, nil, 100)
	if got, err := decrypt(k, stream); !bytes.Equal(plain, stream) || !bytes.Equal(got, plain) || err != nil {
		t.Errorf("without a key: %x becomes %x, then %x, %v", plain, stream, got, err)
	}
	_, stream = encrypt(t, k, 100)
	for name, keys := range map[string]Keyring{"no key": nil, "another key": mustKeyring(t, current)} {
		if _, err := decrypt(keys, stream); err == nil || !strings.Contains(err.Error(), k.CurrentKeyID()) || !strings.Contains(err.Error(), "--encryption-key-file") {
			t.Errorf("%s: error %v, want one that says which key is missing where", name, err)
		}
	}
}

func TestDamagedEncryptedStream(t *testing.T) {
	k := mustKeyring(t, accesstest.NewEncryptionKey())
	_, stream := encrypt(t, k, 2*ageChunkSize+10)
	for at := len(ageMagic); at < len(stream); at += 97 {
		damaged := bytes.Clone(stream)
		damaged[at] ^= 1
		if _, err := decrypt(k, damaged); err == nil {
			t.Errorf("byte %d flipped: no error", at)
		}
		if _, err := decrypt(k, stream[:at]); err == nil {
			t.Errorf("cut to %d bytes: no error", at)
		}
	}
	if _, err := decrypt(k, append(bytes.Clone(stream), 0)); err == nil {
		t.Error("one byte more: no error")
	}
}
