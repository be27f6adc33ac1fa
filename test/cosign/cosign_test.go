package cosign

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestCosign runs the documented command with the correct public key and with a wrong key.
func TestCosign(t *testing.T) {
	verify := doctest.Blocks(t, "docs/tasks/bundles.md")[0].Commands[0]
	node := meshwright.New(t)
	s := node.NewSession(t, doctest.Config{Env: []string{"HOME=" + t.TempDir()}})
	if _, code := s.Try(t, "command -v cosign"); code != 0 {
		t.Fatal("this test needs cosign 3: install it into the PATH or into bin")
	}
	const newKeys = "openssl genpkey -algorithm ed25519 | tee signing.key | openssl pkey -pubout -out signing.pub"
	s.Exec(t, newKeys+" && mv signing.key server.key")
	node.AddFlags("--signing-key-file", filepath.Join(s.Dir, "server.key"))
	node.Launch(t)
	node.WaitReady(t)
	s.Exec(t, "meshwright apply -f deploy/example/fleet.yaml")
	s.Run(t, verify)

	s.Exec(t, newKeys)
	if output, code := s.Try(t, verify.Text); code == 0 || !strings.Contains(output, "no matching") {
		t.Errorf("with another key, cosign exits with %d and prints:\n%s", code, output)
	}
}
