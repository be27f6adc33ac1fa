package main

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/process"
)

const group = "/v2/projects/p/composite-apps/ca/v1/deployment-intent-groups/g"

// result is the output and exit code of a command line.
type result struct {
	Code           int
	Stdout, Stderr string
}

// meshwright runs a command line in this process.
func meshwright(stdin string, env cli.Environment, args ...string) result {
	var stdout, stderr bytes.Buffer
	code := run(args, strings.NewReader(stdin), &stdout, &stderr, env)
	return result{code, stdout.String(), stderr.String()}
}

// mustRun is like meshwright for a command that must succeed, and returns its output.
func mustRun(t *testing.T, stdin string, env cli.Environment, args ...string) string {
	t.Helper()
	got := meshwright(stdin, env, args...)
	if got.Code != cli.ExitOK {
		t.Fatalf("meshwright %v: %+v", args, got)
	}
	return got.Stdout
}

// startServer starts a server that answers every request with one status and body.
func startServer(t *testing.T, status int, contentType, body string) string {
	t.Helper()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// TestExitCodes checks the codes that help promises, and what each failure says.
func TestExitCodes(t *testing.T) {
	const problemJSON = "application/problem+json"
	refused := startServer(t, 404, problemJSON, `{"title":"Not Found","status":404,"detail":"there is none"}`)
	for name, c := range map[string]struct {
		args []string
		want int
		says string
	}{
		"help":                  {nil, cli.ExitOK, ""},
		"version":               {[]string{"version"}, cli.ExitOK, ""},
		"completion":            {[]string{"completion", "bash"}, cli.ExitOK, ""},
		"no such command":       {[]string{"aply"}, cli.ExitUsage, `unknown command "aply"`},
		"no such shell":         {[]string{"completion", "nosh"}, cli.ExitUsage, `unknown command "nosh"`},
		"no such flag":          {[]string{"get", "--x"}, cli.ExitUsage, "unknown flag: --x"},
		"no argument":           {[]string{"get"}, cli.ExitUsage, "accepts 1 arg(s)"},
		"too many":              {[]string{"status", "a/b", "c/d"}, cli.ExitUsage, "accepts at most 1 arg(s)"},
		"bad -o":                {[]string{"status", "-o", "xml"}, cli.ExitUsage, "must be yaml, json or table"},
		"no such path":          {[]string{"get", "/v2/nothing"}, cli.ExitUsage, `"/v2/nothing" is not the path of an object`},
		"no cluster":            {[]string{"bundle", "a/b/c"}, cli.ExitUsage, `"a/b/c" is no cluster`},
		"no status":             {[]string{"status", "a"}, cli.ExitUsage, "neither PROVIDER/CLUSTER nor"},
		"no history":            {[]string{"history", "edge/shop-1"}, cli.ExitUsage, "is not the path of an object"},
		"no roll-back":          {[]string{"rollback", "edge/shop-1", "1"}, cli.ExitUsage, "is not the path of an object"},
		"no version":            {[]string{"rollback", "/v2/cluster-providers/edge/clusters/shop-1"}, cli.ExitUsage, "accepts 2 arg(s)"},
		"no limit":              {[]string{"audit", "--limit", "0"}, cli.ExitUsage, "--limit must be at least 1"},
		"no files":              {[]string{"apply"}, cli.ExitUsage, "no file is given"},
		"empty file":            {[]string{"apply", "-f", os.DevNull}, cli.ExitUsage, "there is no document in it"},
		"absent file":           {[]string{"apply", "-f", "/nonexistent/x.yaml"}, cli.ExitUsage, "no such file"},
		"nothing to delete":     {[]string{"delete"}, cli.ExitUsage, "give either the paths"},
		"bad server":            {[]string{"status", "--server", "localhost:9018"}, cli.ExitUsage, "must be a URL"},
		"absent CA":             {[]string{"status", "--server", "https://127.0.0.1:1", "--ca-file", "/nonexistent/ca"}, cli.ExitUsage, "--ca-file"},
		"CA without TLS":        {[]string{"status", "--ca-file", "/nonexistent/ca"}, cli.ExitUsage, "--ca-file needs an https --server"},
		"token over plain HTTP": {[]string{"status", "--server", "http://hub.example", "--token", "t"}, cli.ExitUsage, "a token is sent only over https"},
		"two tokens":            {[]string{"status", "--token", "t", "--token-file", "f"}, cli.ExitUsage, "give only one of them"},
		"absent token":          {[]string{"status", "--token-file", "/nonexistent/token"}, cli.ExitUsage, "--token-file"},
		"empty token":           {[]string{"status", "--token-file", os.DevNull}, cli.ExitUsage, "is empty"},
		"server: bad flag":      {[]string{"server", "--rest-addr", "x"}, cli.ExitUsage, "--rest-addr"},
		"server: open":          {[]string{"server", "--rest-addr", "0.0.0.0:0"}, cli.ExitUsage, "--insecure"},
		"refused":               {[]string{"status", "--server", refused}, cli.ExitRefused, "GET /v2/status: 404 Not Found: there is none"},
		"failed":                {[]string{"status", "--server", startServer(t, 500, "text/plain", "oops")}, cli.ExitRefused, "500 Internal Server Error: oops"},
		"answer is not JSON":    {[]string{"status", "--server", startServer(t, 200, "text/plain", "hello")}, cli.ExitRefused, "read the answer to GET /v2/status"},
		"unavailable":           {[]string{"status", "--server", startServer(t, 503, problemJSON, `{"title":"x","outcome":"unknown"}`)}, cli.ExitUnreachable, "Run the same command again"},
		"no server":             {[]string{"status", "--server", "http://" + process.FreeAddr(t)}, cli.ExitUnreachable, "Start a server with `meshwright server`"},
		"timeout":               {[]string{"status", "--timeout", "1ms", "--server", "http://" + silentPort(t)}, cli.ExitUnreachable, "Timeout"},
		"silent backup":         {[]string{"backup", "-o", "-", "--timeout", "1ms", "--server", "http://" + silentPort(t)}, cli.ExitUnreachable, "no data was transferred for --timeout"},
		"no timeout":            {[]string{"backup", "--timeout", "0s"}, cli.ExitUsage, "--timeout must be more than 0"},
		"timeout is no value":   {[]string{"status", "--timeout", "soon"}, cli.ExitUsage, "--timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			got := meshwright("", nil, c.args...)
			if got.Code != c.want || !strings.Contains(got.Stderr, c.says) {
				t.Errorf("code %d, want %d; stderr %q, want %q", got.Code, c.want, got.Stderr, c.says)
			}
			if got.Code != cli.ExitOK && got.Stdout != "" {
				t.Errorf("stdout: %q", got.Stdout)
			}
		})
	}
}

// silentPort returns an address that accepts connections and never answers.
func silentPort(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}

// TestTablesWithoutControlCharacters prints text that others chose: it must not command
// the terminal.
func TestTablesWithoutControlCharacters(t *testing.T) {
	url := startServer(t, 200, "application/json", `[{"metadata":{"name":"a","description":"one\ntwo\u001b[2J\tthree"}}]`)
	got := meshwright("", nil, "get", "/v2/cluster-providers/edge/clusters", "--server", url)
	want := result{cli.ExitOK, "NAME   VERSION   GENERATION   UPDATED   LABELS   DESCRIPTION\na      -         -            -         -        one two [2J three\n", ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestRelayStatus prints what istiods do not use, for the fleet and for one cluster.
func TestRelayStatus(t *testing.T) {
	fleet := startServer(t, 200, "application/json", `{"revision":7,"builtRevision":7,"clusters":{"total":3,"connected":3,"needsAttention":3},"needsAttention":[
		{"cluster":"edge/a","state":"Rejected","message":"istiod does not use 3 of 40 objects"},{"cluster":"edge/b","state":"Pending","lag":{"types":1,"oldestRevision":6}}]}`)
	cluster := startServer(t, 200, "application/json", `{"cluster":"edge/a","state":"Rejected","message":"istiod does not use 3 of 40 objects","revision":7,"delivery":"xds","connectivity":"Connected","since":"2026-01-02T03:04:05Z","relay":{
		"version":"1.4.0","revision":7,"at":"2026-01-02T03:04:06Z","istiods":[{"name":"10.0.0.7:15014","version":"1.29.6","proxies":9,"syncedProxies":8}],"objects":40,"used":37,
		"unused":[{"kind":"Gateway","namespace":"shop","name":"web","state":"Shadowed","message":"another one is there"}]}}`)
	for url, want := range map[string]string{
		fleet: `
CLUSTERS   CONNECTED   DISCONNECTED   NEVER SEEN   BEHIND   WITH PROBLEMS   REVISION   BUILT
3          3           0              0            0        0               7          7

NEEDS ATTENTION   STATE      BEHIND SINCE REVISION   MESSAGE
edge/a            Rejected   -                       istiod does not use 3 of 40 objects
edge/b            Pending    6                       -
and 1 more
`,
		cluster: `
CLUSTER   CONNECTIVITY   SINCE                  DELIVERY   REVISION   STATE      MESSAGE
edge/a    Connected      2026-01-02T03:04:05Z   xds        7          Rejected   istiod does not use 3 of 40 objects

RELAY   REVISION   REPORTED               OBJECTS   USED   HELD BACK
1.4.0   7          2026-01-02T03:04:06Z   40        37     -

ISTIOD           RELEASE   PROXIES   UP TO DATE
10.0.0.7:15014   1.29.6    9         8

UNUSED     KIND      NAMESPACE   NAME   REASON
Shadowed   Gateway   shop        web    another one is there
and 2 more
`,
	} {
		args := []string{"status", "--server", url}
		if url == cluster {
			args = append(args, "edge/a")
		}
		got := meshwright("", nil, args...)
		if diff := cmp.Diff(result{cli.ExitOK, want[1:], ""}, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}
