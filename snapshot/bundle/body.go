package bundle

import (
	"bufio"
	"io"
)

// Body is an encoded bundle. It is immutable, and several clusters may share it.
type Body struct {
	IsGzipped bool   // whether the body has the content coding gzip
	Signature []byte // the Ed25519 signature of the bytes without that coding, or nil

	// The parts of an uncompressed body are shared with other bodies, so that a slow client holds no copy of the common objects.
	parts [][]byte
}

// Len returns the number of bytes that [Body.Write] writes.
func (b *Body) Len() (n int) {
	for _, part := range b.parts {
		n += len(part)
	}
	return n
}

// writeSize is the size of a full TLS record and of an HTTP/2 frame, in bytes.
const writeSize = 16 << 10

// Write writes the body to w.
func (b *Body) Write(w io.Writer) error {
	if len(b.parts) == 1 {
		_, err := w.Write(b.parts[0])
		return err
	}
	buffered := bufio.NewWriterSize(w, writeSize)
	for _, part := range b.parts {
		_, _ = buffered.Write(part) // Flush returns the error
	}
	return buffered.Flush()
}
