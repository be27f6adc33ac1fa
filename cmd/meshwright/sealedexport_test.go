package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/doctest"
)

// TestDocumentedSealedExport moves a fleet to another server with a key of the real age-keygen.
func TestDocumentedSealedExport(t *testing.T) {
	blocks := doctest.Blocks(t, "docs/files.md")
	source, target := "http://"+mustStart(t).RESTAddr(), "http://"+mustStart(t).RESTAddr()
	bin := t.TempDir()
	s := doctest.NewSession(t, doctest.Config{Env: []string{"MESHWRIGHT_SERVER=" + source, "PATH=" + bin + string(filepath.ListSeparator) + os.Getenv("PATH")}})
	s.Replace("https://new.example:9018", target)
	s.Exec(t, "go -C deploy/.. build -o "+bin+" filippo.io/age/cmd/age-keygen")
	s.Exec(t, "meshwright apply -f deploy/example/fleet.yaml")
	s.Run(t, blocks[0].Commands...)
	if diff := cmp.Diff(s.Exec(t, "meshwright export"), s.Exec(t, "meshwright export --server "+target)); diff != "" {
		t.Errorf("the servers have different objects (-source +target):\n%s", diff)
	}
}
