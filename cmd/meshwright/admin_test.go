package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/process"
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
	for host, want := range map[string]string{
		":30018": "has no host", "hub.example:http": "must be a number", "a:1,b:2": "the same port", "192.0.2.1:30012": "can't share port 30012",
		"2001:db8::1:30018": "needs brackets", "2001:db8::1:443": "needs brackets", "[2001:db8::1": "neither an IP address",
	} {
		checkFailure(t, meshwright("", nil, admin("init", "--host", host)...), cli.ExitUsage, want)
	}
	checkFailure(t, meshwright("", nil, "admin", "init", dir, "--host", "192.0.2.1"), cli.ExitUsage, "add a node port, as in 192.0.2.1:30018")
	checkFailure(t, meshwright("", nil, "admin", "init", dir, "--host", "[2001:db8::1]"), cli.ExitUsage, "as in [2001:db8::1]:30018")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example", "--agent-addr", "2001:db8::1:443")...), cli.ExitUsage, "needs brackets")
	checkChanged("")

	mustRun(t, "", nil, admin("init", "--host", "hub.example")...)
	checkChanged(".gitignore admin.crt admin.key ca.crt ca.key keys members-ca.crt members-ca.key members.crt members.key server.crt server.key values.yaml")
	mustRun(t, "", nil, admin("init", "--host", "hub.example")...)
	checkFailure(t, meshwright("", nil, admin("init", "--host", "192.0.2.1")...), cli.ExitUsage, "are not for 192.0.2.1")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example:443")...), cli.ExitUsage, "for port 9018, and not 443")
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example", "--agent-addr", "hub.example:443")...), cli.ExitUsage, "have another address for agents")
	checkChanged("")

	mustRun(t, "", nil, admin("renew")...)
	checkChanged("admin.crt members.crt server.crt")
	mustRun(t, "", nil, admin("init", "--host", "192.0.2.1", "--change-address")...)
	checkChanged("admin.crt members.crt server.crt values.yaml")
	mustRun(t, "", nil, admin("init", "--host", "hub.example,192.0.2.1")...)

	if err := os.Remove(filepath.Join(dir, "keys")); err != nil {
		t.Fatal(err)
	}
	checkFailure(t, meshwright("", nil, admin("init", "--host", "hub.example")...), cli.ExitRefused, "is not a complete directory")
	checkChanged("")
}

// TestChangeAddress corrects a typo with the command in the error, and then moves the hub to a load balancer.
func TestChangeAddress(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Alice's hub")
	values := filepath.Join(dir, "values.yaml")
	initialize := []string{"admin", "init", dir, "--files-only", "--contexts-file=", "--host"}
	mustRun(t, "", nil, append(initialize, "192.0.2.1:30018")...)
	first := testfile.Read(t, values) + "replicas: 1 # my own\n"
	testfile.Write(t, values, first)

	_, repair, _ := strings.Cut(meshwright("", nil, append(initialize, "192.0.2.10:30018")...).Stderr, "run:\n")
	if out, err := exec.Command("sh", "-c", repair).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", repair, err, out)
	}
	if diff := cmp.Diff(strings.Replace(first, "192.0.2.1:", "192.0.2.10:", 1), testfile.Read(t, values)); diff != "" {
		t.Errorf("the corrected values (-want +got):\n%s", diff)
	}

	if out := mustRun(t, "", nil, append(initialize, "192.0.2.1:30018")...); !strings.Contains(out, "192.0.2.10:30012. If that is wrong") {
		t.Errorf("the return to an earlier address prints:\n%s", out)
	}

	mustRun(t, "", nil, append(initialize, "hub.example:443", "--change-address")...)
	golden.Check(t, "testdata/moved-values.yaml", testfile.Read(t, values))

	// Adding a name keeps the user's choices.
	mustRun(t, "", nil, append(initialize, "hub.example", "--agent-addr=agents.example:443", "--change-address")...)
	chosen := strings.Replace(testfile.Read(t, values), "LoadBalancer", "ClusterIP", 1)
	testfile.Write(t, values, chosen)
	mustRun(t, "", nil, append(initialize, "hub.example,second.example", "--change-address")...)
	if diff := cmp.Diff(chosen, testfile.Read(t, values)); diff != "" {
		t.Errorf("the values with a second name (-want +got):\n%s", diff)
	}

	out, err := exec.Command("sh", "-c", `cd "$0" && git init --quiet && git ls-files --others --exclude-standard`, dir).Output()
	if want := ".gitignore\nvalues.yaml\n"; err != nil || string(out) != want {
		t.Errorf("Git would add %q (error: %v), want %q", out, err, want)
	}
}

// startSecureHub starts a node with the files of `meshwright admin init`. env selects the admin's context.
func startSecureHub(t *testing.T) (keyDir string, env cli.Environment) {
	t.Helper()
	keyDir = t.TempDir()
	env = cli.Environment{"MESHWRIGHT_CONTEXTS_FILE": filepath.Join(t.TempDir(), "contexts.yaml")}
	mustRun(t, "", env, "admin", "init", keyDir, "--files-only", "--host", "127.0.0.1")
	address := process.FreeAddr(t)
	startProcess(t, keyDir, nil, "server", "--data-dir", t.TempDir(), "--encryption-key-file", "keys", "--admin", "admin,root",
		"--rest-addr", address, "--rest-cert", "server.crt", "--rest-key", "server.key", "--rest-client-ca", "ca.crt",
		"--raft-addr", "127.0.0.1:0", "--xds-addr", "127.0.0.1:0", "--xds-tls-addr", "127.0.0.1:0")
	mustRun(t, "", env, "context", "set", "admin.127.0.0.1", "--server", address)
	waitForLine(t, func() string { return fmt.Sprint(meshwright("", env, "admin", "members")) }, "voter", "leader")
	return keyDir, env
}

func TestIssue(t *testing.T) {
	t.Parallel()
	keyDir, env := startSecureHub(t)
	home := t.TempDir()
	issue := func(output, args string) []string {
		return append([]string{"admin", "issue", keyDir, "--out", filepath.Join(home, output)}, strings.Fields(args)...)
	}
	checkRoles := func(output string, want ...response.CallerRole) {
		t.Helper()
		files := filepath.Join(home, output)
		var got response.Caller
		text := mustRun(t, "", env, "auth", "whoami", "-o", "json",
			"--ca-file", files+"/ca.crt", "--cert-file", files+"/tls.crt", "--key-file", files+"/tls.key")
		if err := json.Unmarshal([]byte(text), &got); err != nil || got.Name != output || !slices.Equal(got.Roles, want) {
			t.Errorf("the hub knows %s as %s, want the roles %v", output, text, want)
		}
	}

	mustRun(t, "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: shop}}", env, "apply", "-f", "-")
	var key string
	for range 2 {
		mustRun(t, "", env, issue("dan@example.com", "dan@example.com --role viewer --project shop")...)
		mustRun(t, "", env, issue("alice", "alice --role editor --project shop")...)
		mustRun(t, "", env, issue("bob", "bob --role admin")...)
		mustRun(t, "", env, issue("till", "till --role installer --cluster shop-1")...)
		mustRun(t, "", env, issue("prometheus", "prometheus")...)
		if key == "" {
			key = testfile.Read(t, home+"/alice/tls.key")
		}
	}
	if testfile.Read(t, home+"/alice/tls.key") != key {
		t.Error("the renewal has changed the key")
	}

	mustRun(t, "{apiVersion: meshwright.io/v1, kind: RoleBinding, metadata: {name: ops}, spec: {role: admin, subjects: [{user: eve}]}}", env, "apply", "-f", "-")
	for _, test := range []struct {
		output, args string
		code         int
		want         string
	}{
		{"new", "admin", cli.ExitRefused, "an admin's name"},
		{"new", "root --role admin", cli.ExitRefused, "an admin's name"},
		{"new", "eve --role viewer --project shop", cli.ExitRefused, "an admin's name"},
		{"new", "alice", cli.ExitRefused, "already editor of project shop"},
		{"alice", "alice --role editor --project bank", cli.ExitRefused, "already editor of project shop"},
		{"new", "ops --role admin", cli.ExitRefused, "the role binding ops already exists"},
		{"alice", "admin", cli.ExitUsage, "is not empty"},
		{"new", "carol --role editor", cli.ExitUsage, "--project: must name the project"},
		{"new", "carol --role edtor --project shop", cli.ExitUsage, "--role: "},
		{"new", "carol --role editor --project sohp", cli.ExitUsage, `project "sohp" not found`},
		{"new", "carol --project shop", cli.ExitUsage, "require --role"},
		{"new", "https://login.example#4711", cli.ExitUsage, "NAME: "},
	} {
		checkFailure(t, meshwright("", env, issue(test.output, test.args)...), test.code, test.want)
	}
	if got := meshwright("", env, issue("second", "alice --role editor --project shop")...); !strings.Contains(got.Stderr, "earlier keys") {
		t.Errorf("a second key for a name gives no warning: %+v", got)
	}
	otherDir := t.TempDir()
	mustRun(t, "", nil, "admin", "init", otherDir, "--files-only", "--host", "hub.example")
	checkFailure(t, meshwright("", env, "admin", "issue", otherDir, "carol", "--out", home+"/new"), cli.ExitRefused, "does not accept certificates")
	checkFailure(t, meshwright("", env, "admin", "issue", otherDir, "alice", "--out", home+"/alice"), cli.ExitUsage, "no certificate that this hub has issued")

	// A proxy that ends TLS, or a hub without authentication, answers with another name.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"name":"proxy"}`)
	}))
	defer proxy.Close()
	checkFailure(t, meshwright("", nil, issue("new", "carol --server "+proxy.URL)...), cli.ExitRefused, "does not accept certificates")

	files, _ := fs.Glob(os.DirFS(home), "[an]*/*")
	if diff := cmp.Diff([]string{"alice/.gitignore", "alice/ca.crt", "alice/tls.crt", "alice/tls.key"}, files); diff != "" {
		t.Errorf("the files (-want +got):\n%s", diff)
	}
	checkRoles("alice", response.CallerRole{Role: v1.Editor, Project: "shop"})
	checkRoles("bob", response.CallerRole{Role: v1.Admin})
	checkRoles("till", response.CallerRole{Role: v1.Installer, Cluster: "edge/shop-1"})
	checkRoles("prometheus")
	mustRun(t, "", env, "delete", "rolebinding", "alice")
	mustRun(t, "{apiVersion: meshwright.io/v1, kind: RoleBinding, metadata: {name: ops}, spec: {role: admin, subjects: [{user: fay}]}}", env, "apply", "-f", "-")
	for output, name := range map[string]string{"new": "alice", "alice": "alice", "eve": "eve"} {
		checkFailure(t, meshwright("", env, issue(output, name+" --role viewer --project shop")...), cli.ExitRefused, "would also readmit its earlier keys")
	}
	mustRun(t, "", env, issue("alice", "alice")...)
	checkRoles("alice")
	checkRoles("dan@example.com", response.CallerRole{Role: v1.Viewer, Project: "shop"})
}
