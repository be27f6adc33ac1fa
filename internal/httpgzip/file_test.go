package httpgzip_test

import (
	"compress/gzip"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/httpgzip"
)

func TestFile(t *testing.T) {
	const etag = `W/"ba7816bf8f01cfea414140de5dae2223"`
	type answer struct {
		status         int
		encoding, body string
	}
	plain, compressed := answer{200, "", "abc"}, answer{200, "gzip", "abc"}
	file := httpgzip.File("text/plain", []byte("abc"))

	for headers, want := range map[string]answer{
		"":                                  plain,
		"Accept-Encoding: gzip":             compressed,
		"Accept-Encoding: br, GZIP ; q=0.5": compressed,
		"Accept-Encoding: br\nAccept-Encoding: gzip":    compressed,
		"Accept-Encoding: gzip;q=0.0, *":                plain,
		"Accept-Encoding: gzip;q=much":                  plain,
		"Accept-Encoding: notgzip":                      plain,
		"Range: bytes=1-\nIf-Range: " + etag:            plain,
		"Accept-Encoding: gzip\nIf-None-Match: " + etag: {304, "", ""},
	} {
		r := httptest.NewRequestWithContext(t.Context(), "GET", "/", nil)
		for line := range strings.Lines(headers) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			r.Header.Add(name, value)
		}
		w := httptest.NewRecorder()
		file.ServeHTTP(w, r)

		got := answer{w.Code, w.Header().Get("Content-Encoding"), w.Body.String()}
		if got.encoding == "gzip" {
			reader, err := gzip.NewReader(w.Body)
			if err != nil {
				t.Fatal(err)
			}
			text, _ := io.ReadAll(reader)
			got.body = string(text)
		}
		if got != want || w.Header().Get("ETag") != etag || w.Header().Get("Vary") != "Accept-Encoding" {
			t.Errorf("%q: got %v with %v, want %v", headers, got, w.Header(), want)
		}
	}
}
