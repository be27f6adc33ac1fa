package main

import (
	"encoding/base64"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/archive"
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
	h.mustRun("", "admin", "ca", "init", "--root", filepath.Join(dir, "first.pem"))
	h.mustRun("", "admin", "ca", "rotate", "--root", filepath.Join(dir, "second.pem"))
	h.mustRun("", "admin", "ca", "activate")

	for _, path := range []string{"mesh-ca", "export", "export?path=/v2/mesh-ca", "history", "documents/meshca", "documents/meshca/mesh-ca", "history/meshca/mesh-ca", "backup"} {
		r, err := process.Send(t.Context(), http.DefaultClient, http.MethodGet, h.url()+"/v2/"+path, "")
		if err != nil || r.Status >= 500 || strings.Contains(r.Body, "PRIVATE KEY") {
			t.Errorf("GET %s: %v, %v", path, r, err)
		}
	}
}

// TestMeshCANeedsKeyOnAllMembers sends an issuing CA to a node that has an encryption key, while another member
// has none.
func TestMeshCANeedsKeyOnAllMembers(t *testing.T) {
	t.Parallel()
	dir, keyFile := t.TempDir(), accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
	keys, err := archive.ReadKeyring(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	backup := filepath.Join(dir, "with-ca.backup")
	other := &testHub{t: t, node: mustStart(t, func(c *node.Config) { c.EncryptionKeyFile = keyFile })}
	other.mustRun("", "admin", "ca", "init", "--root", filepath.Join(dir, "other.pem"))
	other.mustRun("", "admin", "backup", "--out", backup)

	keylessAddr, addr := process.FreeAddr(t), process.FreeAddr(t)
	mustStart(t, func(c *node.Config) { c.RaftAddr = keylessAddr })
	h := &testHub{t: t, node: mustStart(t, func(c *node.Config) { c.RaftAddr, c.Join, c.EncryptionKeyFile = addr, keylessAddr, keyFile })}
	wait.True(t, "both nodes vote", func() bool { return strings.Count(h.mustRun("", "admin", "members"), " voter ") == 2 })

	shown := map[string]string{}
	for line := range strings.Lines(h.mustRun("", "admin", "members")) {
		columns := strings.Fields(line)
		shown[columns[0]] = columns[len(columns)-1]
	}
	if diff := cmp.Diff(map[string]string{"ADDRESS": "KEY", keylessAddr: "none", addr: keys.CurrentKeyID()}, shown); diff != "" {
		t.Errorf("the first and last column of the members (-want +got):\n%s", diff)
	}

	commands := [][]string{{"admin", "restore", "--dry-run", backup}, {"admin", "ca", "init", "--root", filepath.Join(dir, "refused.pem")}}
	for _, args := range commands {
		if got := meshwright("", cli.Environment{"MESHWRIGHT_SERVER": h.url()}, args...); !strings.Contains(got.Stderr, "start all nodes with --encryption-key-file") {
			t.Errorf("%v: %+v, want the advice to encrypt all nodes", args, got)
		}
	}

	h.mustRun("", "admin", "members", "remove", keylessAddr)
	wait.True(t, "the backup is accepted", func() bool {
		return meshwright("", cli.Environment{"MESHWRIGHT_SERVER": h.url()}, commands[0]...).Code == cli.ExitOK
	})
	h.mustRun("", "admin", "ca", "init", "--root", filepath.Join(dir, "root.pem"))
}

func TestRepeatedCAInit(t *testing.T) {
	t.Parallel()
	dir, env := startSecureHub(t)
	first := mustRun(t, "", env, "admin", "ca", "init", "--root", dir+"/root.pem")
	if second := mustRun(t, "", env, "admin", "ca", "init", "--root", dir+"/root.pem"); second != first {
		t.Errorf("the second run prints\n%s\nwant\n%s", second, first)
	}
	checkFailure(t, meshwright("", env, "admin", "ca", "init", "--root", dir+"/other.pem"), cli.ExitRefused, "already has an issuing CA")
}

func TestStatusShowsRotations(t *testing.T) {
	t.Parallel()
	const (
		agentCA = "the agent CA is being rotated, and the old CA is still trusted: `meshwright admin agent-ca finish` removes it, or names the clusters that have not switched"
		root    = "the mesh's root is being rotated, and the old root is still trusted: `meshwright admin ca status` shows the next step"
	)
	dir := t.TempDir()
	h := startHub(t)
	h.initMeshCA()
	h.mustRun("", "cluster", "add", "shop-1")
	for _, step := range []struct{ args, want []string }{
		{[]string{"agent-ca", "rotate"}, []string{agentCA}},
		{[]string{"ca", "rotate", "--root", filepath.Join(dir, "second.pem")}, []string{agentCA, root}},
		{[]string{"agent-ca", "finish"}, []string{root}},
		{[]string{"ca", "activate", "--leave-behind", "shop-1,shop-2"}, []string{root}},
		{[]string{"ca", "finish", "--leave-behind", "shop-1,shop-2"}, nil},
	} {
		h.mustRun("", append([]string{"admin"}, step.args...)...)
		var got []string
		for line := range strings.Lines(h.mustRun("", "status")) {
			if message, ok := strings.CutPrefix(line, "warning: "); ok {
				got = append(got, strings.TrimSpace(message))
			}
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("the warnings after %v (-want +got):\n%s", step.args, diff)
		}
	}
}
