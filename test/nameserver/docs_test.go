package nameserver

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestDocumentedSetup sets up BIND and a node with the key and the files of the documentation.
func TestDocumentedSetup(t *testing.T) {
	install(t)
	blocks := doctest.Blocks(t, "docs/integrations/dns.md")
	keygen, zone, settings, intents := blocks[0], blocks[1], blocks[2], blocks[3]
	node := meshwright.New(t)
	s := node.NewSession(t, doctest.Config{})
	s.Run(t, keygen.Commands...)
	paths := strings.NewReplacer("/etc/bind", s.Dir, "/var/lib/bind/example.com", "zone")
	b := startWithZone(t, paths.Replace(zone.Content()))

	s.Replace("127.0.0.1:5353", b.Addr)
	s.Save(t, "dns.yaml", settings.Content())
	node.AddFlags("--dns-config", filepath.Join(s.Dir, "dns.yaml"))
	node.Launch(t)
	node.WaitReady(t)
	node.Run(t, intents.Content(), "apply", "-f", "-")
	waitForRecords(t, b, "web.example.com", "A", "203.0.113.10")
}
