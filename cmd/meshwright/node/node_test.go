package node

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/process"
)

const clusterURL = "/v2/cluster-providers/edge/clusters/a"

func testConfig(t *testing.T) Config {
	t.Helper()
	c := DefaultConfig()
	c.DataDir, c.LogOutput = t.TempDir(), io.Discard
	c.RESTAddr, c.XDSAddr, c.XDSTLSAddr, c.RaftAddr = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	return c
}

// launch starts a node, which is stopped with the test.
func launch(t *testing.T, c Config) *Node {
	t.Helper()
	n, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mustStop(t, n) })
	return n
}

// start is like launch, and waits until the node serves.
func start(t *testing.T, c Config) *Node {
	t.Helper()
	n := launch(t, c)
	if err := n.store.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	return n
}

func mustStop(t *testing.T, n *Node) {
	t.Helper()
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
}

// sendRequest sends a request after some changes. The caller closes the body of the response.
func sendRequest(t *testing.T, n *Node, method, path, body string, change ...func(*http.Request)) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+n.RESTAddr()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range change {
		f(req)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// call sends a request and returns its status and body.
func call(t *testing.T, n *Node, method, path, body string, change ...func(*http.Request)) (int, string) {
	t.Helper()
	resp := sendRequest(t, n, method, path, body, change...)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// mustCall is like call, but the request must get a certain status.
func mustCall(t *testing.T, n *Node, want int, method, path, body string, change ...func(*http.Request)) string {
	t.Helper()
	status, text := call(t, n, method, path, body, change...)
	if status != want {
		t.Fatalf("%s %s: %d, want %d: %s", method, path, status, want, text)
	}
	return text
}

// mustGet decodes the JSON at a path into a pointer.
func mustGet(t *testing.T, n *Node, path string, into any) {
	t.Helper()
	if err := process.GetJSON("http://"+n.RESTAddr()+path, into); err != nil {
		t.Fatal(err)
	}
}

func putCluster(t *testing.T, n *Node) {
	t.Helper()
	mustCall(t, n, 201, "PUT", clusterURL, `{"metadata":{"name":"a"},"spec":{"authorities":["127.0.0.1"]}}`)
}

// TestRestart checks that a restarted node answers with the same bytes.
func TestRestart(t *testing.T) {
	c := testConfig(t)
	n := start(t, c)
	putCluster(t, n)
	_, before := call(t, n, "GET", clusterURL, "")
	mustStop(t, n)
	_, after := call(t, start(t, c), "GET", clusterURL, "")
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("the object after a restart (-before +after):\n%s", diff)
	}
}

// TestDNSRebinding checks that a node without authentication refuses requests for host
// names that are not its own: a web page could have such a name resolve to this machine.
func TestDNSRebinding(t *testing.T) {
	for _, insecure := range []bool{false, true} {
		c := testConfig(t)
		c.Insecure = insecure
		n := start(t, c)
		_, port, err := net.SplitHostPort(n.RESTAddr())
		if err != nil {
			t.Fatal(err)
		}
		for host, here := range map[string]bool{
			"127.0.0.1:" + port: true, "[::1]": true, "LocalHost:" + port: true, "192.0.2.1": true,
			"page.example:" + port: false, "localhost.page.example": false,
		} {
			status, _ := call(t, n, "GET", "/v2/status", "", func(r *http.Request) { r.Host = host })
			if answered := status == http.StatusOK; answered != (here || insecure) {
				t.Errorf("insecure %t: a request for %s is answered with %d", insecure, host, status)
			}
		}
	}
}

// TestLogFormat checks that every event is a line of JSON.
func TestLogFormat(t *testing.T) {
	c := testConfig(t)
	log := &process.Log{}
	c.LogOutput, c.LogLevel = log, "debug"
	n := start(t, c)
	putCluster(t, n)
	mustStop(t, n)
	components := map[string]bool{}
	written := false
	for line := range strings.Lines(log.String()) {
		var event map[string]any
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Errorf("%v: %s", err, line)
			continue
		}
		for _, key := range []string{"time", "level", "message", "component"} {
			if s, ok := event[key].(string); !ok || s == "" {
				t.Errorf("no %s: %s", key, line)
			}
		}
		if _, err := time.Parse(time.RFC3339Nano, event["time"].(string)); err != nil {
			t.Error(err)
		}
		components[event["component"].(string)] = true
		if event["method"] == "PUT" {
			written = true
			if id, ok := event["request_id"].(string); !ok || id == "" {
				t.Errorf("a request without its id: %s", line)
			}
		}
	}
	for _, want := range []string{"node", "raftstore", "xds", "intentapi"} {
		if !components[want] {
			t.Errorf("%s logged nothing", want)
		}
	}
	if !written {
		t.Error("the write is not in the audit log")
	}
}

// TestLogLevel changes the level while the node runs. The log has each change, even if the
// new level hides all other events.
func TestLogLevel(t *testing.T) {
	c := testConfig(t)
	log := &process.Log{}
	c.LogOutput = log
	n := start(t, c)
	read := func(path string) { mustCall(t, n, 200, "GET", path, "") }
	read("/v2/status")
	mustCall(t, n, 200, "PUT", "/v2/log-level", `{"level":"debug"}`)
	read("/v2/audit")
	mustCall(t, n, 200, "PUT", "/v2/log-level", `{"level":"error"}`)
	putCluster(t, n)
	if got := mustCall(t, n, 200, "GET", "/v2/log-level", ""); !strings.Contains(got, `"error"`) {
		t.Errorf("the level is %s", got)
	}
	mustCall(t, n, 400, "PUT", "/v2/log-level", `{"level":"loud"}`)
	for text, isLogged := range map[string]bool{
		`"path":"/v2/status"`: false, `"from":"INFO","to":"DEBUG"`: true, `"path":"/v2/audit"`: true,
		`"from":"DEBUG","to":"ERROR"`: true, clusterURL: false,
	} {
		if strings.Contains(log.String(), text) != isLogged {
			t.Errorf("the log has %s: want %t", text, isLogged)
		}
	}
}

// TestFailedStart checks that a node that can't start frees its directory and ports.
func TestFailedStart(t *testing.T) {
	for name, test := range map[string]struct {
		spoil func(*Config)
		want  string
	}{
		"REST address taken":  {func(c *Config) { c.RESTAddr = c.XDSAddr }, "REST"},
		"REST without a cert": {func(c *Config) { c.RESTCert, c.RESTKey = "nowhere", "nowhere" }, "certificate"},
		"xDS without a cert":  {func(c *Config) { c.XDSCert, c.XDSKey = "nowhere", "nowhere" }, "certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			good := testConfig(t)
			good.RESTAddr, good.XDSAddr, good.RaftAddr = process.FreeAddr(t), process.FreeAddr(t), process.FreeAddr(t)
			spoilt := good
			test.spoil(&spoilt)
			if _, err := Start(t.Context(), spoilt); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Fatalf("Start: %v", err)
			}
			start(t, good)
		})
	}
}

// TestInvalidConfig checks that errors name the flag, and that the node refuses to open
// an address to other machines without protection.
func TestInvalidConfig(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Config)
		flag   string // "" when the configuration is legal
	}{
		"default":                  {func(*Config) {}, ""},
		"no data":                  {func(c *Config) { c.DataDir = "" }, "--data-dir"},
		"no port":                  {func(c *Config) { c.RESTAddr = "127.0.0.1" }, "--rest-addr"},
		"open REST":                {func(c *Config) { c.RESTAddr = "0.0.0.0:9018" }, "--rest-addr"},
		"open REST, every host":    {func(c *Config) { c.RESTAddr = ":9018" }, "--rest-addr"},
		"REST without clients' CA": {func(c *Config) { c.RESTAddr, c.RESTCert, c.RESTKey = "0.0.0.0:9018", "c", "k" }, "--rest-addr"},
		"REST protected": {func(c *Config) {
			c.RESTAddr, c.RESTCert, c.RESTKey, c.RESTClientCA = "0.0.0.0:9018", "c", "k", "ca"
		}, ""},
		"REST protected by tokens": {func(c *Config) {
			c.RESTAddr, c.RESTCert, c.RESTKey, c.OIDCIssuer, c.OIDCAudience = "0.0.0.0:9018", "c", "k", "https://login.example", "a"
		}, ""},
		"tokens without TLS": {func(c *Config) {
			c.RESTAddr, c.OIDCIssuer, c.OIDCAudience = "0.0.0.0:9018", "https://login.example", "a"
		}, "--rest-addr"},
		"tokens for anybody": {func(c *Config) { c.OIDCIssuer = "https://login.example" }, "--oidc-issuer"},
		"admin of nothing":   {func(c *Config) { c.Admin = "alice" }, "--admin"},
		"rate limit":         {func(c *Config) { c.RateLimit = -1 }, "--rate-limit"},
		"REST insecure":      {func(c *Config) { c.RESTAddr, c.Insecure = "0.0.0.0:9018", true }, ""},
		"open xDS":           {func(c *Config) { c.XDSAddr = "127.0.0.1:15010,192.0.2.1:15010" }, "--xds-addr"},
		"bad xDS over TLS":   {func(c *Config) { c.XDSTLSAddr, c.XDSCert, c.XDSKey = "0.0.0.0", "c", "k" }, "--xds-tls-addr"},
		"open raft":          {func(c *Config) { c.RaftAddr = "[::]:9019" }, "--raft-addr"},
		"IPv6 loopback":      {func(c *Config) { c.RESTAddr = "[::1]:9018" }, ""},
		"key alone":          {func(c *Config) { c.RESTKey = "k" }, "--rest-cert"},
		"CA alone":           {func(c *Config) { c.XDSClientCA = "ca" }, "--xds-client-ca"},
		"log level":          {func(c *Config) { c.LogLevel = "loud" }, "--log-level"},
		"log to anybody":     {func(c *Config) { c.FluentdEndpoint = "tcp://192.0.2.1:24224" }, "--fluentd-endpoint"},
		"log over TLS":       {func(c *Config) { c.FluentdEndpoint = "tls://192.0.2.1:24224" }, ""},
		"log to no port":     {func(c *Config) { c.FluentdEndpoint = "tls://fluentd.example" }, "--fluentd-endpoint"},
		"no streams":         {func(c *Config) { c.MaxStreams = 0 }, "--max-streams"},
		"crossed bounds":     {func(c *Config) { c.DebounceAfter = time.Second }, "--debounce-after"},
		"long debounce":      {func(c *Config) { c.DebounceMax = time.Minute }, "--debounce-max"},
		"public profiles":    {func(c *Config) { c.PprofAddr, c.Insecure = ":6060", true }, "--pprof-addr"},
		"log key alone":      {func(c *Config) { c.FluentdSharedKeyFile = "key" }, "--fluentd-endpoint"},
		"range":              {func(c *Config) { c.VIPv4 = "240.241.0.0" }, "--vip-v4"},
		"narrow range":       {func(c *Config) { c.VIPv6 = "2001:2::/120" }, "--vip-v6"},
		"suffix":             {func(c *Config) { c.HostSuffix = "-" }, "--host-suffix"},
		"orchestrator":       {func(c *Config) { c.OrchestratorURL = "https://a.example/nodes,grpc://b.example:90" }, ""},
		"no such scheme":     {func(c *Config) { c.OrchestratorURL = "ftp://a.example" }, "--orchestrator-url"},
		"gRPC with a path":   {func(c *Config) { c.OrchestratorURL = "grpc://a.example:90/nodes" }, "--orchestrator-url"},
		"password in a URL":  {func(c *Config) { c.OrchestratorURL = "https://a:b@a.example" }, "--orchestrator-url"},
		"token without TLS": {func(c *Config) {
			c.OrchestratorURL, c.OrchestratorTokenFile = "http://a.example", "token"
		}, "--orchestrator-url"},
		"EMCO": {func(c *Config) {
			c.EMCOURL, c.EMCOEtcd, c.EMCOControllerAddr = "http://emco", "http://etcd:2379", "hub:9018"
		}, ""},
		"EMCO without etcd": {func(c *Config) { c.EMCOURL, c.EMCOControllerAddr = "http://emco", "hub:9018" }, "--emco-etcd"},
		"EMCO without port": {func(c *Config) {
			c.EMCOURL, c.EMCOEtcd, c.EMCOControllerAddr = "http://emco", "http://etcd:2379", "hub"
		}, "--emco-controller-addr"},
	} {
		t.Run(name, func(t *testing.T) {
			c := DefaultConfig()
			test.change(&c)
			err := c.Validate()
			switch {
			case test.flag == "" && err != nil:
				t.Errorf("refused: %v", err)
			case test.flag != "" && (err == nil || !strings.Contains(err.Error(), test.flag)):
				t.Errorf("error %v does not name %s", err, test.flag)
			}
		})
	}
}

// TestConsole checks that the console is served beside the API.
func TestConsole(t *testing.T) {
	n := start(t, testConfig(t))
	for path, want := range map[string]string{"/": "<title>Meshwright", "/ui/activity": "<title>Meshwright", "/v2/caller": `{"roles":[{"role":"admin"}]}`, "/uix": "there is no such path"} {
		if _, body := call(t, n, "GET", path, ""); !strings.Contains(body, want) {
			t.Errorf("GET %s: %s, want %s", path, body, want)
		}
	}
}
