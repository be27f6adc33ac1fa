package main

import (
	"encoding/base64"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestMeshCAKeyIsNeverShown checks that the issuing CA's key is absent from every response that could contain
// the stored object.
func TestMeshCAKeyIsNeverShown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	keys := filepath.Join(dir, "keys")
	testfile.Write(t, keys, base64.StdEncoding.EncodeToString(make([]byte, 32)))
	n, err := startNode(t.Context(), t.TempDir(), func(c *node.Config) { c.EncryptionKeyFile = keys })
	if err != nil {
		t.Fatal(err)
	}
	h := &testHub{t: t, node: n}
	t.Cleanup(h.stop)
	h.mustRun("", "ca", "init", "--root", filepath.Join(dir, "first.pem"))
	h.mustRun("", "ca", "rotate", "--root", filepath.Join(dir, "second.pem"))
	h.mustRun("", "ca", "activate")

	for _, path := range []string{"mesh-ca", "export", "export?path=/v2/mesh-ca", "audit", "documents/meshca", "documents/meshca/mesh-ca", "history/meshca/mesh-ca", "backup"} {
		r, err := process.Send(t.Context(), http.DefaultClient, http.MethodGet, h.url()+"/v2/"+path, "")
		if err != nil || r.Status >= 500 || strings.Contains(r.Body, "PRIVATE KEY") {
			t.Errorf("GET %s: %v, %v", path, r, err)
		}
	}
}
