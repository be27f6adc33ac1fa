// Package httpgzip provides the gzip content coding (RFC 9110, section 8.4.1.3) for bodies that are complete before they are sent.
//
// It is no middleware, because a middleware compresses a shared body again for each request, and holds a compressor of about 1 MB for as
// long as a slow client reads.
package httpgzip

import (
	"bytes"
	"cmp"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// IsAccepted reports whether the request's Accept-Encoding header names gzip, with a weight above 0.
func IsAccepted(r *http.Request) bool {
	for item := range strings.SplitSeq(strings.Join(r.Header.Values("Accept-Encoding"), ","), ",") {
		if coding, parameters, err := mime.ParseMediaType(item); err == nil && coding == "gzip" {
			weight, err := strconv.ParseFloat(cmp.Or(parameters["q"], "1"), 64)
			return err == nil && weight > 0
		}
	}
	return false
}

var writers = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Compress returns content in the gzip format.
func Compress(content []byte) []byte {
	w := writers.Get().(*gzip.Writer)
	defer writers.Put(w)

	var compressed bytes.Buffer
	w.Reset(&compressed)
	_, _ = w.Write(content) // a bytes.Buffer never fails
	_ = w.Close()
	return bytes.Clone(compressed.Bytes()) // without the spare capacity, because callers keep the result
}
