package meshwright

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// Node is a node process with fixed addresses. It can be stopped and restarted.
type Node struct {
	Dir     string // data directory
	Program string // the binary for the next launch; default: [Binary]

	program
	rest, xds, tls, raft string
	wrap                 []string // a command that runs the node, such as strace
	flags                []string
	token                string
	adminDir             string // set only for a [SecureNode]
}

// Binary returns the path of the meshwright binary: $TEST_MESHWRIGHT if it is set, or the repository's
// bin/meshwright.
func Binary(t testing.TB) string {
	t.Helper()
	return repository.Binary(t, "meshwright", "TEST_MESHWRIGHT", "build")
}

// Start starts a node and waits until it is ready. The node serves xDS on the same port at 127.0.0.1 through
// 127.0.0.9, so that each cluster can use a different :authority. The node is killed when the test ends.
func Start(t testing.TB, flags ...string) *Node {
	t.Helper()
	node := New(t, flags...)
	node.Launch(t)
	node.WaitReady(t)
	return node
}

// New returns a node that is not started yet.
func New(t testing.TB, flags ...string) *Node {
	t.Helper()
	node := &Node{Dir: t.TempDir(), rest: process.FreeAddr(t), xds: process.FreeAddr(t), tls: process.FreeAddr(t), raft: process.FreeAddr(t), flags: flags}
	node.Process = process.New(t)
	return node
}

// AddFlags adds flags for the next start of the node.
func (node *Node) AddFlags(flags ...string) { node.flags = append(node.flags, flags...) }

// Launch starts the node's process, with the same addresses and data as before. It
// does not wait until the node is ready.
func (node *Node) Launch(t testing.TB) {
	t.Helper()
	_, port, err := net.SplitHostPort(node.xds)
	if err != nil {
		t.Fatal(err)
	}
	var xds []string
	for n := 1; n < 10; n++ {
		xds = append(xds, fmt.Sprintf("127.0.0.%d:%s", n, port))
	}
	args := append(append([]string{}, node.wrap...), cmp.Or(node.Program, Binary(t)), "server", "--data-dir", node.Dir, "--rest-addr", node.rest,
		"--xds-addr", strings.Join(xds, ","), "--xds-tls-addr", node.tls, "--raft-addr", node.raft)
	args = append(args, node.flags...)
	node.start(t, args)
}

// LaunchUnder starts the node under another command, such as strace.
func (node *Node) LaunchUnder(t testing.TB, wrap ...string) {
	t.Helper()
	node.wrap = wrap
	defer func() { node.wrap = nil }()
	node.Launch(t)
}

// Strace returns the path of strace, installing it first if it is missing and the test runs as root.
func Strace(t testing.TB) string {
	t.Helper()
	path, err := exec.LookPath("strace")
	if err != nil && os.Geteuid() == 0 {
		out, _ := exec.Command("sh", "-c", "apt-get update -qq && apt-get install -y --no-install-recommends strace").CombinedOutput()
		if path, err = exec.LookPath("strace"); err != nil {
			t.Logf("install strace: %s", out)
		}
	}
	if err != nil {
		t.Fatal("this test breaks the disk with strace: install it (apt-get install strace)")
	}
	return path
}

// WaitReady waits until the node is ready.
func (node *Node) WaitReady(t testing.TB) {
	t.Helper()
	node.waitReady(t, node.URL())
}

// URL returns the base URL of the REST API.
func (node *Node) URL() string {
	if node.adminDir != "" {
		return "https://" + node.rest
	}
	return "http://" + node.rest
}

// XDSAddr returns the xDS address for the istiod of cluster number n. The host, 127.0.0.n, is the :authority
// that identifies the cluster.
func (node *Node) XDSAddr(n int) string {
	_, port, _ := net.SplitHostPort(node.xds) // Launch has already validated the address
	return fmt.Sprintf("127.0.0.%d:%s", n, port)
}

// TLSAddr returns the address for xDS over TLS. The node serves it only if a certificate is configured by
// flags.
func (node *Node) TLSAddr() string { return node.tls }

// RaftAddr returns the address that other nodes connect to.
func (node *Node) RaftAddr() string { return node.raft }

// NewSession starts a shell for the commands in the documentation. The meshwright binary is in the shell's
// PATH, and the default REST address is replaced with this node's address.
func (node *Node) NewSession(t *testing.T, cfg doctest.Config) *doctest.Session {
	t.Helper()
	path := filepath.Dir(Binary(t)) + ":" + os.Getenv("PATH") + ":/usr/sbin"
	cfg.Env = append([]string{"PATH=" + path, "MESHWRIGHT_SERVER=" + node.URL()}, cfg.Env...)
	s := doctest.NewSession(t, cfg)
	s.Replace("127.0.0.1:9018", node.rest)
	return s
}
