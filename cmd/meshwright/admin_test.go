package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestKeyDirectory checks which files a rerun and a renewal change. TestHubSecrets covers the cluster's side.
func TestKeyDirectory(t *testing.T) {
	volume, dir, known := t.TempDir(), filepath.Join(t.TempDir(), "link"), map[string]string{}
	if err := os.Symlink(volume, dir); err != nil {
		t.Fatal(err)
	}
	admin := func(command string, flags ...string) []string {
		return append([]string{"admin", command, dir, "--files-only"}, flags...)
	}
	checkChanged := func(want string) {
		t.Helper()
		changed := []string{}
		files, _ := filepath.Glob(filepath.Join(volume, "*"))
		for _, file := range files {
			if text := testfile.Read(t, file); text != known[file] {
				changed, known[file] = append(changed, filepath.Base(file)), text
			}
			if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
				t.Errorf("%s is not private: %v", file, err)
			}
		}
		if diff := cmp.Diff(strings.Fields(want), changed); diff != "" {
			t.Errorf("the changed files (-want +got):\n%s", diff)
		}
	}

	checkFailure(t, meshwright("", nil, admin("init")...), cli.ExitUsage, "--host is required")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "https://hub.example")...), cli.ExitUsage, "--host: ")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example", "--agent-addr", "hub.example")...), cli.ExitUsage, "is not HOST:PORT")
	checkChanged("")

	mustRun(t, "", nil, admin("init", "--host", "hub.example")...)
	checkChanged("admin.crt admin.key ca.crt ca.key keys members-ca.crt members-ca.key members.crt members.key server.crt server.key values.yaml")
	mustRun(t, "", nil, admin("init", "--host", "hub.example")...)
	checkFailure(t, meshwright("", nil, admin("init", "--host", "192.0.2.1")...), cli.ExitUsage, "meshwright admin renew")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example", "--agent-addr", "hub.example:443")...), cli.ExitUsage, "has another address for agents")
	checkChanged("")

	mustRun(t, "", nil, admin("renew", "--host", "192.0.2.1")...)
	checkChanged("admin.crt members.crt server.crt")
	mustRun(t, "", nil, admin("init", "--host", "hub.example,192.0.2.1")...)

	if err := os.Remove(filepath.Join(dir, "keys")); err != nil {
		t.Fatal(err)
	}
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example")...), cli.ExitRefused, "is not a complete directory")
	checkChanged("")
}
