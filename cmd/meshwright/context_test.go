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
		{"context use a", usageResult("there is no context \"a\": create it with `meshwright login` or `meshwright context set`")},
		{"login", usageResult("there is no current context: name the server, as in `meshwright login https://hub.example:9018`")},
		{"login http://hub.example", usageResult("http://hub.example must use https: http is for this machine only")},
		{"context set a", usageResult("a new context needs --server")},
		{"context set a --server https://me:secret@a.example", usageResult("the server must be a URL such as https://hub.example:9018, without a user or a query")},
		{"context set a --server a.example --cert-file /c", usageResult("a context needs both --cert-file and --key-file, or neither")},
		{"context set a --server a.example/ --token-file /t -p shop", result{Stdout: "The context a is stored, for https://a.example\n"}},
		{"context set b --server b.example --cert-file /c --key-file /k", result{Stdout: "The context b is stored, for https://b.example\n"}},
		{"context use b", result{Stdout: "The current context is b, for https://b.example\n"}},
		{"context list", result{Stdout: "CURRENT   NAME   SERVER              PROJECT   CREDENTIAL\n" +
			"          a      https://a.example   shop      token file\n*         b      https://b.example   -         certificate\n"}},
		{"login c.example --context a", usageResult("the context a is for https://a.example: choose another name with --context")},
		{"whoami --context c", usageResult(`there is no context "c": the contexts are a, b`)},
		{"context set a --server c.example", result{Stdout: "The context a is stored, for https://c.example\n"}},
		{"context delete b", result{Stdout: "The context b is deleted.\n"}},
		{"context delete b", usageResult(`there is no context "b": the contexts are a`)},
	} {
		expectResult(t, env, step.commandLine, step.want)
	}
	if got, want := testfile.Read(t, file), "contexts:\n  a:\n    server: https://c.example\n"; got != want {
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
	expectResult(t, env, "context use x", usageResult(`there is no context "x": the contexts are a, n0, n1, n2, n3, n4, n5, n6, n7`))

	env["MESHWRIGHT_TOKEN"] = "secret"
	expectResult(t, env, "context use a", result{0, "The current context is a, for https://c.example\n", "warning: the variable MESHWRIGHT_TOKEN conflicts with this context: unset it\n"})
}

// TestContextCredentials checks which server gets which token.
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
		want  string // the request, or else the error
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
		{"--context a", cli.Environment{"MESHWRIGHT_SERVER": b}, "meshwright: the context a is for " + a + ", but MESHWRIGHT_SERVER is " + b + ": unset the variable\n"},
		{"--context old", nil, "meshwright: your sign-in to " + a + " has expired (the provider has given no refresh token): run `meshwright login --context old`\n"},
		{"--contexts-file= --server " + a, nil, "a:"},
		{"--contexts-file " + damaged + " --server " + a, nil, "a:"},
	} {
		env := cli.Environment{"MESHWRIGHT_CONTEXTS_FILE": file}
		maps.Copy(env, test.env)
		before := len(received.String())
		stderr := meshwright("", env, strings.Fields("whoami "+test.flags)...).Stderr
		if got := received.String()[before:] + stderr; got != test.want {
			t.Errorf("%s %v: got %q, want %q", test.flags, test.env, got, test.want)
		}
	}
	if got := meshwright("", nil, "whoami", "--contexts-file", damaged); got.Code != cli.ExitUsage || !strings.Contains(got.Stderr, damaged+" is damaged") || strings.Contains(got.Stderr, "secret") {
		t.Errorf("a damaged file: %+v", got)
	}
}

// TestWriteNamesServer checks when a command says where it writes.
func TestWriteNamesServer(t *testing.T) {
	n := mustStart(t)
	server, env := "http://"+n.RESTAddr(), cli.Environment{"XDG_CONFIG_HOME": t.TempDir()}
	remote := strings.Replace(server, "127.0.0.1", "0.0.0.0", 1) // is no loopback address, but reaches this machine
	mustRun(t, "", env, "context", "set", "dev", "--server", server)
	const cluster = "/v2/cluster-providers/edge/clusters/shop-1"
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
		got := meshwright("anchor: "+cluster+"\nspec: {}\n", env, strings.Fields(step[0])...)
		if got.Stderr != step[1] || got.Stdout == "" {
			t.Errorf("%s: %+v, want %q on standard error", step[0], got, step[1])
		}
	}
	expectResult(t, env, "whoami --context dev -o yaml", result{Stdout: "context: dev\nroles:\n- role: admin\nserver: " + server + "\n"})
	expectResult(t, env, "login --context dev", result{Code: cli.ExitRefused, Stderr: "meshwright: " + server +
		": this server does not authenticate callers, so nobody needs to sign in\n`meshwright context set` stores a server without signing in\n"})
}

// TestContextProject resolves a name that two projects have.
func TestContextProject(t *testing.T) {
	server, env := "http://"+mustStart(t).RESTAddr(), cli.Environment{"HOME": t.TempDir()}
	mustRun(t, "", env, "context", "set", "dev", "--server", server, "--project", "shop")
	mustRun(t, "", env, "context", "use", "dev")
	for _, project := range []string{"shop", "bank", "mail"} {
		mustRun(t, "anchor: /v2/projects/"+project+"/composite-apps/default/v1/deployment-intent-groups/prod\nspec: {namespace: "+project+"}\n", env, "apply", "-f", "-")
	}
	for _, step := range [][2]string{
		{"delete group prod", "deleted   group shop/prod\n"},
		{"delete group prod -p bank", "deleted   group bank/prod\n"},
		{"delete group prod", ""}, // The name must not pass to the only project that still has it.
		{"delete group mail/prod", "deleted   group mail/prod\n"},
	} {
		if got := meshwright("", env, strings.Fields(step[0])...); got.Stdout != step[1] {
			t.Errorf("%s: %+v, want %q", step[0], got, step[1])
		}
	}
}
