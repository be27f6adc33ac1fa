package meshwright

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/internal/doctest"
)

// NewSession starts a shell for the commands of the documentation. The binary is in its PATH,
// and the node stands in for the one at the default address.
func (node *Node) NewSession(t *testing.T, cfg doctest.Config) *doctest.Session {
	t.Helper()
	path := filepath.Dir(Binary(t)) + ":" + os.Getenv("PATH") + ":/usr/sbin"
	cfg.Env = append([]string{"PATH=" + path, "MESHWRIGHT_SERVER=" + node.URL()}, cfg.Env...)
	s := doctest.NewSession(t, cfg)
	s.Replace("127.0.0.1:9018", node.rest)
	return s
}
