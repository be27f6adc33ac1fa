package meshwright

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/credential"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// SecureNode is a node with TLS, authentication and an encrypted store.
type SecureNode struct {
	*Node
	IP     string // The node listens on the default ports of this address.
	KeyDir string // The test must copy the node's certificates and keys here.
}

// NewSecure returns a node that is not started yet. Its methods authenticate with the files that `meshwright admin init`
// writes into adminDir.
func NewSecure(t testing.TB, ip, adminDir string) SecureNode {
	t.Helper()
	node := SecureNode{Node: New(t, "--admin", "admin"), IP: ip, KeyDir: t.TempDir()}
	node.rest, node.raft, node.tls, node.adminDir = ip+":9018", ip+":9019", ip+":15012", adminDir
	for flag, file := range map[string]string{
		"--raft-cert": "members.crt", "--raft-key": "members.key", "--raft-ca": "members-ca.crt",
		"--rest-cert": "server.crt", "--rest-key": "server.key", "--rest-client-ca": "ca.crt",
		"--xds-cert": "server.crt", "--xds-key": "server.key", "--xds-client-ca": "ca.crt",
		"--encryption-key-file": "keys",
	} {
		node.AddFlags(flag, filepath.Join(node.KeyDir, file))
	}
	return node
}

// ClientFlags returns the flags that connect a client command to the node.
func (node *Node) ClientFlags() []string {
	flags := []string{"--server", node.URL()}
	if dir := node.adminDir; dir != "" {
		flags = append(flags, "--ca-file", dir+"/ca.crt", "--cert-file", dir+"/admin.crt", "--key-file", dir+"/admin.key")
	}
	return flags
}

// roundTrip sends a request. It reads the admin's files each time, because a test may replace them.
func (node *Node) roundTrip(req *http.Request) (*http.Response, error) {
	if node.adminDir == "" {
		return client.Do(req)
	}
	roots, err := credential.ReadCAFile(node.adminDir + "/ca.crt")
	if err != nil {
		return nil, err
	}
	admin, err := tls.LoadX509KeyPair(node.adminDir+"/admin.crt", node.adminDir+"/admin.key")
	if err != nil {
		return nil, err
	}
	secure := *client
	secure.Transport = &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{admin}}}
	return secure.Do(req)
}

// WaitReady waits until the node is ready.
func (node SecureNode) WaitReady(t testing.TB) {
	t.Helper()
	wait.Every(t, 200*time.Millisecond, 2*time.Minute, "the node to be ready", func() error {
		if node.HasExited() {
			t.Fatalf("the node exited with code %d before it was ready", node.ExitCode())
		}
		status, answer, err := node.Send(http.MethodGet, "/readyz", "")
		if err == nil && status != http.StatusOK {
			return fmt.Errorf("it answers %d %s", status, answer)
		}
		return err
	})
}
