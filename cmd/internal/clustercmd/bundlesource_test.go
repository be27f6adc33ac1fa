package clustercmd

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestReadBundle checks that the installer accepts a response only if it is a complete bundle from a Meshwright
// hub.
func TestReadBundle(t *testing.T) {
	const list = `{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}]}`
	complete := map[string]string{"ETag": `W/"9b74"`, "Meshwright-Position": `{"timeline":{"id":"0f1e"},"revision":7,"changed":5}`}
	read := func(body string, without string) error {
		resp := &http.Response{Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
		for name, value := range complete {
			if name != without {
				resp.Header.Set(name, value)
			}
		}
		b, err := readBundle(resp, "", "edge/a")
		if err == nil && (b.ETag != "9b74" || b.Position.String() != complete["Meshwright-Position"] || len(b.Objects) != 1) {
			t.Errorf("%s: %+v", body, b)
		}
		return err
	}
	if err := read(list, ""); err != nil {
		t.Error(err)
	}
	for name := range complete {
		if read(list, name) == nil {
			t.Errorf("a bundle without %s is used", name)
		}
	}
	for _, body := range []string{"", list[:60], "<html>log in</html>", "{}", `{"kind":"Status"}`} {
		if read(body, "") == nil {
			t.Errorf("%q is used", body)
		}
	}
}
