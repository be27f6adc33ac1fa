package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/access/accesstest"
)

// TestToken gives a user a role, and passes the token in each possible way.
func TestToken(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	n := mustStart(t, func(c *node.Config) {
		c.OIDCIssuer, c.OIDCAudience, c.Admin = issuer.URL, accesstest.Audience, issuer.URL+"#root"
	})
	server := "http://" + n.RESTAddr()
	binding := "anchor: /v2/role-bindings/readers\nspec: {role: viewer, project: '*', subjects: [{group: '" + issuer.URL + "#staff'}]}\n"
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(issuer.Token("alice", "staff")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		stdin string
		env   cli.Environment
		args  []string
		code  int
		says  string
	}{
		{"", nil, []string{"status"}, cli.ExitRefused, "401 Unauthorized: the request has no credential"},
		{"", nil, []string{"status", "--token-file", file}, cli.ExitRefused, "403 Forbidden: " + issuer.URL + "#alice may not do this: the role viewer or editor or admin is required"},
		{binding, cli.Environment{"MESHWRIGHT_TOKEN": issuer.Token("root")}, []string{"apply", "-f", "-"}, cli.ExitOK, "created   /v2/role-bindings/readers"},
		{"", nil, []string{"status", "--token-file", file}, cli.ExitOK, ""},
		{"", cli.Environment{"MESHWRIGHT_TOKEN": issuer.Token("root") + "\n"}, []string{"status"}, cli.ExitOK, ""},
		{"", nil, []string{"get", "/v2/role-bindings", "--token", issuer.Token("root")}, cli.ExitOK, "readers"},
	} {
		got := meshwright(step.stdin, step.env, append(step.args, "--server", server)...)
		if got.Code != step.code || !strings.Contains(got.Stdout+got.Stderr, step.says) {
			t.Errorf("%v: %+v, want %d and %q", step.args, got, step.code, step.says)
		}
	}
}

// TestTokenIsNotRedirected checks that a redirect does not carry the token to another
// server.
func TestTokenIsNotRedirected(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the other server is called") }))
	t.Cleanup(other.Close)
	srv := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	t.Cleanup(srv.Close)
	if got := meshwright("", nil, "status", "--server", srv.URL, "--token", "t"); got.Code != cli.ExitRefused {
		t.Errorf("%+v", got)
	}
}
