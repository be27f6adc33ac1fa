package main

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func expectResult(t *testing.T, env cli.Environment, commandLine string, want result) {
	t.Helper()
	if diff := cmp.Diff(want, meshwright("", env, strings.Fields(commandLine)...)); diff != "" {
		t.Errorf("%s (-want +got):\n%s", commandLine, diff)
	}
}

func usageResult(message string) result {
	return result{Code: cli.ExitUsage, Stderr: "meshwright: " + message + "\n"}
}

// TestContextCommands creates, changes and deletes contexts.
func TestContextCommands(t *testing.T) {
	env := cli.Environment{"HOME": t.TempDir()}
	file := filepath.Join(env["HOME"], ".config", "meshwright", "contexts.yaml")
	for _, step := range []struct {
		commandLine string
		want        result
	}{
		{"context use a", usageResult("context \"a\" not found; create it with `meshwright auth login` or `meshwright context set`")},
		{"auth login", usageResult("no current context is set; specify the hub's URL, as in `meshwright auth login https://hub.example:9018`")},
		{"auth login http://hub.example", usageResult("http://hub.example must use https: http is allowed only for localhost")},
		{"context set a", usageResult("--server is required for a new context")},
		{"context set a --server https://me:secret@a.example", usageResult("the server must be a URL such as https://hub.example:9018, without user information or a query")},
		{"context set a --server a.example --cert-file /c", usageResult("--cert-file and --key-file must be set together")},
		{"context set a --server a.example/ --token-file /t -p shop", result{Stdout: "Saved context a (https://a.example)\n"}},
		{"context set b --server b.example --cert-file /c --key-file /k", result{Stdout: "Saved context b (https://b.example)\n"}},
		{"context use b", result{Stdout: "Switched to context b (https://b.example)\n"}},
		{"context list", result{Stdout: "CURRENT   NAME   SERVER              PROJECT   CREDENTIAL\n" +
			"          a      https://a.example   shop      token file\n*         b      https://b.example   -         certificate\n"}},
		{"auth login c.example --context a", usageResult("context a already uses https://a.example; choose another name with --context")},
		{"auth whoami --context c", usageResult(`context "c" not found; available contexts: a, b`)},
		{"context set a --server c.example", result{Stdout: "Saved context a (https://c.example)\n"}},
		{"context delete b", result{Stdout: "Deleted context b.\n"}},
		{"context delete b", usageResult(`context "b" not found; available contexts: a`)},
	} {
		expectResult(t, env, step.commandLine, step.want)
	}
	if got, want := testfile.Read(t, file), "contexts:\n  a:\n    project: shop\n    server: https://c.example\n"; got != want {
		t.Errorf("the file has %q, want %q", got, want)
	}
	for path, want := range map[string]os.FileMode{file: 0o600, filepath.Dir(file): 0o700} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: %v, %v, want the mode %v", path, info, err, want)
		}
	}

	var writers sync.WaitGroup
	for i := range 8 {
		writers.Go(func() { meshwright("", env, "context", "set", fmt.Sprint("n", i), "--server", "n.example") })
	}
	writers.Wait()
	expectResult(t, env, "context use x", usageResult(`context "x" not found; available contexts: a, n0, n1, n2, n3, n4, n5, n6, n7`))

	env["MESHWRIGHT_TOKEN"] = "secret"
	expectResult(t, env, "context use a", result{0, "Switched to context a (https://c.example)\n", "warning: environment variable MESHWRIGHT_TOKEN conflicts with this context; unset it\n"})
}

// TestContextCredentials checks which token is sent to which server.
func TestContextCredentials(t *testing.T) {
	var received process.Log
	start := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(&received, "%s:%s", name, strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
			io.WriteString(w, "{}")
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	a, b, dir := start("a"), start("b"), t.TempDir()
	file := testfile.Write(t, filepath.Join(dir, "contexts.yaml"), fmt.Sprintf(`current: a
contexts:
  a: {server: %q, session: {idToken: of-a, expiresAt: "2999-01-01T00:00:00Z"}}
  b: {server: %q, tokenFile: %q}
  old: {server: %[1]q, session: {idToken: of-old, expiresAt: "2001-01-01T00:00:00Z"}}
`, a, b, testfile.Write(t, filepath.Join(dir, "token"), "of-b")))
	damaged := testfile.Write(t, filepath.Join(dir, "damaged.yaml"), "contexts: secret")
	rejection := func(variable string) string {
		return "meshwright: " + variable + " is used only with the server in MESHWRIGHT_SERVER, but a context or --server selects another server: " +
			"unset " + variable + ", or set MESHWRIGHT_SERVER to the server that the credential belongs to\n"
	}
	token, pipeline := cli.Environment{"MESHWRIGHT_TOKEN": "mine"}, cli.Environment{"MESHWRIGHT_SERVER": b, "MESHWRIGHT_TOKEN": "mine"}
	for _, test := range []struct {
		flags string
		env   cli.Environment
		want  string // the expected request or error
	}{
		{"", nil, "a:of-a"},
		{"--context b", nil, "b:of-b"},
		{"", cli.Environment{"MESHWRIGHT_CONTEXT": "b"}, "b:of-b"},
		{"--context a", cli.Environment{"MESHWRIGHT_CONTEXT": "b"}, "a:of-a"},
		{"--server " + a + "/", nil, "a:of-a"},
		{"--server " + b, nil, "b:"},
		{"--server " + a + "/other", nil, "a:"},
		{"--context b --server " + a, nil, "a:"},
		{"", cli.Environment{"MESHWRIGHT_SERVER": b}, "b:"},
		{"--token mine", nil, "a:mine"},
		{"", pipeline, "b:mine"},
		{"--context b", pipeline, "b:mine"},
		{"--server " + b + "/", pipeline, "b:mine"},
		{"--server " + a + " --token mine", pipeline, "a:mine"},
		{"--server " + a, pipeline, rejection("MESHWRIGHT_TOKEN")},
		{"", token, rejection("MESHWRIGHT_TOKEN")},
		{"--context b", token, rejection("MESHWRIGHT_TOKEN")},
		{"--server " + b, token, rejection("MESHWRIGHT_TOKEN")},
		{"", cli.Environment{"MESHWRIGHT_CONTEXT": "b", "MESHWRIGHT_TOKEN": "mine"}, rejection("MESHWRIGHT_TOKEN")},
		{"", cli.Environment{"MESHWRIGHT_TOKEN_FILE": "token"}, rejection("MESHWRIGHT_TOKEN_FILE")},
		{"", cli.Environment{"MESHWRIGHT_CERT_FILE": "cert", "MESHWRIGHT_KEY_FILE": "key"}, rejection("MESHWRIGHT_CERT_FILE")},
		{"--cert-file cert", cli.Environment{"MESHWRIGHT_KEY_FILE": "key"}, rejection("MESHWRIGHT_KEY_FILE")},
		{"", cli.Environment{"MESHWRIGHT_TOKEN": ""}, "a:of-a"},
		{"--context a", cli.Environment{"MESHWRIGHT_SERVER": b}, "meshwright: context a uses " + a + ", but MESHWRIGHT_SERVER is set to " + b + "; unset the environment variable\n"},
		{"--context old", nil, "meshwright: your sign-in to " + a + " has expired (the OIDC provider did not issue a refresh token): run `meshwright auth login --context old`\n"},
		{"--contexts-file= --server " + a, nil, "a:"},
		{"--contexts-file " + damaged + " --server " + a, nil, "a:"},
	} {
		env := cli.Environment{"MESHWRIGHT_CONTEXTS_FILE": file}
		maps.Copy(env, test.env)
		before := len(received.String())
		stderr := meshwright("", env, strings.Fields("auth whoami "+test.flags)...).Stderr
		if got := received.String()[before:] + stderr; got != test.want {
			t.Errorf("%s %v: got %q, want %q", test.flags, test.env, got, test.want)
		}
	}
	if got := meshwright("", nil, "auth", "whoami", "--contexts-file", damaged); got.Code != cli.ExitUsage || !strings.Contains(got.Stderr, damaged+" is invalid") || strings.Contains(got.Stderr, "secret") {
		t.Errorf("a damaged file: %+v", got)
	}
}

// TestWriteNamesServer checks when a command prints the address of the hub that it writes to.
func TestWriteNamesServer(t *testing.T) {
	n := mustStart(t)
	server, env := "http://"+n.RESTAddr(), cli.Environment{"XDG_CONFIG_HOME": t.TempDir()}
	remote := strings.Replace(server, "127.0.0.1", "0.0.0.0", 1) // not a loopback address, but still reaches this machine
	mustRun(t, "", env, "context", "set", "dev", "--server", server)
	line := "Writing to " + server + " (context dev)\n"
	for _, step := range [][2]string{
		{"apply -f - --context dev --dry-run", ""},
		{"diff -f - --context dev", ""},
		{"apply -f - --context dev", line},
		{"status shop-1 --context dev", ""},
		{"delete shop-1 --context dev", line},
		{"apply -f - --server " + server, ""},
		{"delete shop-1 --server " + remote, "Writing to " + remote + "\n"},
	} {
		got := meshwright("{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop-1}}", env, strings.Fields(step[0])...)
		if got.Stderr != step[1] || got.Stdout == "" {
			t.Errorf("%s: %+v, want %q on standard error", step[0], got, step[1])
		}
	}
	expectResult(t, env, "auth whoami --context dev -o yaml", result{Stdout: "context: dev\nroles:\n- role: admin\nserver: " + server + "\n"})
	expectResult(t, env, "auth login --context dev", result{Code: cli.ExitRefused, Stderr: "meshwright: " + server +
		": this hub does not authenticate callers, so you don't need to sign in\nTo save a hub's URL without signing in, use `meshwright context set`\n"})
}

// TestContextProject resolves a name that exists in several projects.
func TestContextProject(t *testing.T) {
	server, env := "http://"+mustStart(t).RESTAddr(), cli.Environment{"HOME": t.TempDir()}
	mustRun(t, "", env, "context", "set", "dev", "--server", server, "--project", "shop")
	mustRun(t, "", env, "context", "use", "dev")
	for _, project := range []string{"shop", "bank", "mail"} {
		mustRun(t, "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "+project+"}}", env, "apply", "-f", "-")
	}
	for _, step := range [][2]string{
		{"delete group prod", "deleted   group shop/prod\n"},
		{"delete group prod -p bank", "deleted   group bank/prod\n"},
		{"delete group prod", ""}, // The name must not resolve to the only other project that still has such a group.
		{"delete group mail/prod", "deleted   group mail/prod\n"},
	} {
		if got := meshwright("", env, strings.Fields(step[0])...); got.Stdout != step[1] {
			t.Errorf("%s: %+v, want %q", step[0], got, step[1])
		}
	}
}
