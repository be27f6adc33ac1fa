package meshwright

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/doctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// Node is a node at fixed addresses, running or not.
type Node struct {
	Dir string // data

	program
	rest, xds, tls, raft string
	wrap                 []string // a command that runs the node, such as strace
	flags                []string
}

// Binary is the meshwright binary: $TEST_MESHWRIGHT, or bin/meshwright of
// the repository.
func Binary(t testing.TB) string {
	t.Helper()
	return repository.Binary(t, "meshwright", "TEST_MESHWRIGHT", "build")
}

// Start starts a node and waits until it is ready. The node serves xDS at 127.0.0.1
// to 127.0.0.9, all with the same port, so that each cluster can have an authority
// of its own. The node is killed when the test ends.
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
	args := append(append([]string{}, node.wrap...), Binary(t), "server", "--data-dir", node.Dir, "--rest-addr", node.rest,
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

// Strace returns the path of strace. It installs strace if it can.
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

// URL is the base URL of the REST interface.
func (node *Node) URL() string { return "http://" + node.rest }

// XDSAddr is the address for the istiod of cluster number n, 127.0.0.n. Its host is
// the cluster's authority.
func (node *Node) XDSAddr(n int) string {
	_, port, _ := net.SplitHostPort(node.xds) // it was split before
	return fmt.Sprintf("127.0.0.%d:%s", n, port)
}

// TLSAddr is the address of xDS over TLS. It is served when a flag names a
// certificate.
func (node *Node) TLSAddr() string { return node.tls }

// RaftAddr is the address for other nodes.
func (node *Node) RaftAddr() string { return node.raft }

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
