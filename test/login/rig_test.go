package login

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/provider"
)

// rig holds an OpenID Connect provider, a node that uses it for sign-in, and one user's home directory.
type rig struct {
	t        *testing.T
	provider *provider.Provider
	node     *meshwright.Node
	home     string
}

func newRig(t *testing.T) *rig {
	t.Helper()
	t.Parallel()
	r := &rig{t: t, provider: provider.Start(t), home: t.TempDir()}
	r.node = meshwright.Start(t, r.provider.Flags()...)
	testfile.Write(t, filepath.Join(r.home, "browser"), `echo "$1" >"$HOME/opened"`)
	return r
}

func (r *rig) contextsFile() string {
	return filepath.Join(r.home, ".config", "meshwright", "contexts.yaml")
}

// command is one run of the meshwright binary.
type command struct {
	*process.Process
	t              *testing.T
	stdout, stderr process.Log
}

type result struct {
	Code           int
	Stdout, Stderr string
}

func (r *rig) start(args ...string) *command {
	r.t.Helper()
	c, cmd := &command{t: r.t}, exec.Command(meshwright.Binary(r.t), args...)
	cmd.Env = []string{"HOME=" + r.home, "BROWSER=/bin/sh " + filepath.Join(r.home, "browser")}
	cmd.Stdout, cmd.Stderr = &c.stdout, &c.stderr
	c.Process = process.Start(r.t, cmd)
	return c
}

func (r *rig) run(args ...string) result {
	r.t.Helper()
	return r.start(args...).wait()
}

var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z`)

func (c *command) wait() result {
	c.t.Helper()
	wait.True(c.t, "the command ends", c.HasExited)
	return result{c.ExitCode(), timestamp.ReplaceAllString(c.stdout.String(), "TIME"), c.stderr.String()}
}

// outcome is like wait, but omits the three lines of instructions that a login prints.
func (c *command) outcome() result {
	c.t.Helper()
	got := c.wait()
	lines := strings.SplitAfterN(got.Stderr, "\n", 4)
	got.Stderr = lines[len(lines)-1]
	return got
}

var printedPage = regexp.MustCompile(`\n  (http\S+)\n`)

// page waits for the URL that a login prints.
func (c *command) page() *url.URL {
	c.t.Helper()
	wait.True(c.t, "the command prints a URL", func() bool { return c.HasExited() || printedPage.MatchString(c.stderr.String()) })
	match := printedPage.FindStringSubmatch(c.stderr.String())
	if match == nil {
		c.t.Fatalf("there is no URL in %+v", c.wait())
	}
	return parseURL(c.t, match[1])
}

func parseURL(t *testing.T, text string) *url.URL {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// withParameter returns a URL in which an attacker has replaced a parameter.
func withParameter(u *url.URL, name, value string) *url.URL {
	changed, query := *u, u.Query()
	query.Set(name, value)
	changed.RawQuery = query.Encode()
	return &changed
}

// browser follows the provider's redirects, but stops before the redirect to the command's callback.
type browser struct {
	t      *testing.T
	client *http.Client
}

func newBrowser(t *testing.T) browser {
	jar, _ := cookiejar.New(nil)
	return browser{t, &http.Client{Jar: jar, Timeout: time.Minute, CheckRedirect: func(r *http.Request, _ []*http.Request) error {
		if r.URL.Path == "/callback" {
			return http.ErrUseLastResponse
		}
		return nil
	}}}
}

// send gets page, or posts form if it is not nil. The response must have the given status.
func (b browser) send(status int, page string, form url.Values) *http.Response {
	b.t.Helper()
	var resp *http.Response
	var err error
	if form == nil {
		resp, err = b.client.Get(page)
	} else {
		resp, err = b.client.PostForm(page, form)
	}
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != status {
		b.t.Fatalf("%s: %s, want %d: %s %v", page, resp.Status, status, body, err)
	}
	return resp
}

// authorize signs a user in at the provider, and returns the URL to which the provider redirects.
func (r *rig) authorize(page *url.URL, user string) *url.URL {
	r.t.Helper()
	b := newBrowser(r.t)
	id := b.send(http.StatusOK, page.String(), nil).Request.URL.Query().Get("authRequestID")
	resp := b.send(http.StatusFound, r.provider.URL+"/login/username", url.Values{"id": {id}, "username": {user}, "password": {provider.Password}})
	return parseURL(r.t, resp.Header.Get("Location"))
}

// confirm answers a device flow at the provider, with "allowed" or "denied".
func (r *rig) confirm(page *url.URL, user, action string) {
	r.t.Helper()
	b := newBrowser(r.t)
	b.send(http.StatusOK, r.provider.URL+"/device/login", url.Values{"user_code": page.Query()["user_code"], "username": {user}, "password": {provider.Password}})
	b.send(http.StatusOK, r.provider.URL+"/device/confirm?action="+action, nil)
}

func (r *rig) visit(status int, page *url.URL) {
	r.t.Helper()
	newBrowser(r.t).send(status, page.String(), nil)
}

// login signs a user in to the context prod.
func (r *rig) login(user string) result {
	r.t.Helper()
	c := r.start("auth", "login", r.node.URL(), "--context", "prod")
	r.visit(http.StatusOK, r.authorize(c.page(), user))
	return c.outcome()
}

func (r *rig) signedIn(user, context string) string {
	return "Signed in to " + r.node.URL() + " as " + r.provider.Name(user) + "\nThe current context is " + context + ".\n"
}

// whoami returns the expected result of `meshwright auth whoami`.
func (r *rig) whoami(user, context, roles string) result {
	return result{Stdout: "Server:    " + r.node.URL() + "\nContext:   " + context + "\nName:      " + r.provider.Name(user) +
		"\nGroups:    " + r.provider.URL + "#staff\nRoles:     " + roles + "\nExpires:   TIME\n"}
}

// expire moves the ID token's stored expiry into the past, to avoid waiting an hour.
func (r *rig) expire() {
	r.t.Helper()
	testfile.Write(r.t, r.contextsFile(), timestamp.ReplaceAllString(testfile.Read(r.t, r.contextsFile()), "2001-01-01T00:00:00Z"))
}

func expect[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("%s (-want +got):\n%s", what, diff)
	}
}
