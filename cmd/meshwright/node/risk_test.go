package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// TestEachRejectionNamesItsRisk checks that an insecure configuration is allowed by accepting the risk that its
// error names, and not by accepting all other risks.
func TestEachRejectionNamesItsRisk(t *testing.T) {
	authenticate := func(c *Config) { c.OIDCIssuer, c.OIDCAudience = "https://login.example", "a" }
	for _, test := range []struct {
		risk   string
		change func(*Config)
	}{
		{"unauthenticated-rest", func(c *Config) { c.RESTAddr = ":9018" }},
		{"unauthenticated-rest", func(c *Config) { c.RESTAddr, c.RESTCert, c.RESTKey = ":9018", "c", "k" }},
		{"plaintext-rest", func(c *Config) { authenticate(c); c.RESTAddr = ":9018" }},
		{"plaintext-xds", func(c *Config) { c.XDSAddr = ":15010" }},
		{"unauthenticated-raft", func(c *Config) { c.RaftAddr = "192.0.2.1:9019" }},
		{"unauthenticated-raft", func(c *Config) { authenticate(c); c.Join = "127.0.0.1:9020" }},
		{"plaintext-orchestrator", func(c *Config) { c.OrchestratorURL, c.OrchestratorTokenFile = "http://a.example", "token" }},
	} {
		c := DefaultConfig()
		test.change(&c)
		for _, other := range Risks {
			if other.Name != test.risk {
				c.Insecure += other.Name + ","
			}
		}
		if err := c.Validate(); err == nil || !strings.HasSuffix(err.Error(), "accept the risk with --insecure "+test.risk) {
			t.Errorf("without %s: %v", test.risk, err)
		}
		c.Insecure = test.risk
		if err := c.Validate(); err != nil {
			t.Errorf("with %s: %v", test.risk, err)
		}
	}
	c := DefaultConfig()
	c.Insecure = "true"
	want := `--insecure: unknown risk "true": specify one or more of unauthenticated-rest, plaintext-rest, any-host, plaintext-xds, ` +
		"unauthenticated-raft, plaintext-generators, plaintext-orchestrator"
	if got := fmt.Sprint(c.Validate()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAcceptedRisksAreLogged(t *testing.T) {
	c, log := testConfig(t), &process.Log{}
	c.Insecure, c.LogOutput = "plaintext-generators, any-host", log
	mustStop(t, start(t, c))
	var got []string
	for line := range strings.Lines(log.String()) {
		var event struct{ Risk string }
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatal(err)
		}
		if event.Risk != "" {
			got = append(got, event.Risk)
		}
	}
	if !slices.Equal(got, []string{"any-host", "plaintext-generators"}) {
		t.Errorf("the log has the risks %v", got)
	}
}

// authenticatedConfig returns the configuration for a loopback node whose REST API requires tokens, and a
// function that returns the Authorization header for a user. The user "root" is an admin.
func authenticatedConfig(t *testing.T) (c Config, as func(user string) string, issuerURL string) {
	t.Helper()
	issuer := accesstest.NewIssuer(t)
	c = testConfig(t)
	c.OIDCIssuer, c.OIDCAudience, c.Admin = issuer.URL, accesstest.Audience, issuer.URL+"#root"
	return c, func(user string) string { return "Authorization: Bearer " + issuer.Token(user) }, issuer.URL
}

// TestLocalUserCannotBecomeAdmin starts a node without authentication that tries to join a node with
// authentication, in order to write a role binding into the shared store. This must work only if the risk has
// been accepted.
func TestLocalUserCannotBecomeAdmin(t *testing.T) {
	c, as, issuer := authenticatedConfig(t)
	c.RaftAddr = process.FreeAddr(t)
	n := start(t, c)
	own, log := testConfig(t), &process.Log{}
	own.Join, own.LogOutput = c.RaftAddr, log
	intruder := launch(t, own)
	const rejection = "this node authenticates REST callers, so other nodes can't join it without Raft certificates: " +
		"specify --raft-cert, --raft-key and --raft-ca, or accept the risk with --insecure unauthenticated-raft"
	wait.ForText(t, wait.Limit, rejection, log.String)

	// A custom client does not have to request the status first, and may already know the store's ID.
	var http2 http.Protocols
	http2.SetUnencryptedHTTP2(true)
	client := &http.Client{Transport: &http.Transport{Protocols: &http2}}
	t.Cleanup(client.CloseIdleConnections)
	for _, request := range []string{"POST /proposals", "POST /members", "POST /promises", "POST /removed", "POST /queries/clusters", "GET /raft"} {
		method, path, _ := strings.Cut(request, " ")
		got := process.MustSend(t, client, method, "http://"+c.RaftAddr+path, "", "Meshwright-Protocol: 3", "Meshwright-Store: "+n.store.State().StoreID())
		if got.Status != http.StatusForbidden || got.Body != rejection+"\n" {
			t.Errorf("%s: %d %s", request, got.Status, got.Body)
		}
	}
	mustCall(t, n, 403, "GET", "/v2/members", "", as("mallory"))
	mustStop(t, n)

	accepting := c
	accepting.Insecure = "unauthenticated-raft"
	n = start(t, accepting)
	if err := intruder.store.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	mustCall(t, intruder, 201, "PUT", "/v2/role-bindings/mallory", `{"metadata":{"name":"mallory"},"spec":{"role":"admin","subjects":[{"user":"`+issuer+`#mallory"}]}}`)
	wait.True(t, "the user is an admin", func() bool {
		status, _ := call(t, n, "GET", "/v2/members", "", as("mallory"))
		return status == http.StatusOK
	})
	mustStop(t, n)

	// A store's first node does not need --join, so only its data shows that there are other members.
	_, err := Start(t.Context(), c)
	if got, want := fmt.Sprint(err), "open store: the store has other members, and "+rejection; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestLocalUserNeedsCredential tries the other addresses of a node whose REST API requires tokens.
func TestLocalUserNeedsCredential(t *testing.T) {
	c, as, _ := authenticatedConfig(t)
	n := start(t, c)
	mustCall(t, n, 201, "PUT", clusterURL, `{"metadata":{"name":"a"},"spec":{"configSourceHosts":["127.0.0.1"]}}`, as("root"))
	got := map[string]int{}
	for _, path := range []string{"/metrics", "/v2/backup", "/v2/status", "/healthz"} {
		got[path], _ = call(t, n, "GET", path, "")
	}
	if diff := cmp.Diff(map[string]int{"/metrics": 401, "/v2/backup": 401, "/v2/status": 401, "/healthz": 200}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, n.XDSAddr()))
	istiod.Ask(entryType)
	wait.True(t, "the stream is not served", func() bool { return metricstest.Sum(t, n.registry, "meshwright_xds_waiting_streams") == 1 })
	mustCall(t, n, 200, "PUT", clusterURL, `{"metadata":{"name":"a"},"spec":{"configSourceHosts":["127.0.0.1"],"allowUnauthenticated":true}}`, as("root"))
	istiod.Next()
}
