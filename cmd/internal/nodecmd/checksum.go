package nodecmd

import (
	"crypto/sha256"
	"errors"
	"hash"
	"io"
)

var errIncomplete = errors.New("the backup is incomplete or damaged: its checksum is not that of its content")

// copyBackup copies a backup and verifies it: the last 32 bytes are the SHA-256 of
// all before them.
func copyBackup(w io.Writer, r io.Reader) error {
	c := &checksumWriter{hash: sha256.New()}
	if _, err := io.Copy(io.MultiWriter(w, c), r); err != nil {
		return err
	}
	if string(c.last) != string(c.hash.Sum(nil)) {
		return errIncomplete
	}
	return nil
}

// checksumWriter hashes all but the last 32 bytes, which it keeps.
type checksumWriter struct {
	hash hash.Hash
	last []byte
}

func (c *checksumWriter) Write(p []byte) (int, error) {
	c.last = append(c.last, p...)
	if n := len(c.last) - sha256.Size; n > 0 {
		c.hash.Write(c.last[:n])
		c.last = append(c.last[:0], c.last[n:]...)
	}
	return len(p), nil
}
