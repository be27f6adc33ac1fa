package httpgzip

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// File returns a handler for a static file, which it compresses on first use. Browsers must revalidate the file by its ETag on every use,
// so that a page never mixes files from two releases after an upgrade.
func File(contentType string, content []byte) http.Handler {
	etag := fmt.Sprintf(`W/"%.16x"`, sha256.Sum256(content)) // weak, so that no download resumes in the other coding
	compressed := sync.OnceValue(func() []byte { return Compress(content) })

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-cache")
		h.Set("Content-Type", contentType)
		h.Set("ETag", etag)
		h.Set("Vary", "Accept-Encoding")

		body := content
		if IsAccepted(r) {
			h.Set("Content-Encoding", "gzip")
			body = compressed()
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
	})
}
