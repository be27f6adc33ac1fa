package node

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
)

const (
	clusterURL             = "/v2/clusters/a"
	clusterKey intent.Path = "/v2/cluster-providers/edge/clusters/a" // in the store
)

func testConfig(t testing.TB) Config {
	t.Helper()
	c := DefaultConfig()
	c.DataDir, c.LogOutput = t.TempDir(), io.Discard
	c.RESTAddr, c.XDSAddr, c.XDSTLSAddr, c.RaftAddr = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	return c
}

// launch starts a node, which is stopped when the test ends.
func launch(t *testing.T, c Config) *Node {
	t.Helper()
	n, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mustStop(t, n) })
	return n
}

// start is like launch, but also waits until the node is ready.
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

// call sends a request, with headers given as "Name: value", and returns its status and body.
func call(t *testing.T, n *Node, method, path, body string, headers ...string) (int, string) {
	t.Helper()
	r := process.MustSend(t, http.DefaultClient, method, "http://"+n.RESTAddr()+path, body, headers...)
	return r.Status, r.Body
}

// mustCall is like call, but fails the test unless the response's status is want.
func mustCall(t *testing.T, n *Node, want int, method, path, body string, headers ...string) string {
	t.Helper()
	status, text := call(t, n, method, path, body, headers...)
	if status != want {
		t.Fatalf("%s %s: %d, want %d: %s", method, path, status, want, text)
	}
	return text
}

// mustGet fetches path and decodes the JSON response into the value that into points to.
func mustGet(t *testing.T, n *Node, path string, into any) {
	t.Helper()
	if err := process.GetJSON("http://"+n.RESTAddr()+path, into); err != nil {
		t.Fatal(err)
	}
}

func putCluster(t *testing.T, n *Node) {
	t.Helper()
	mustCall(t, n, 201, "PUT", clusterURL, `{"metadata":{"name":"a"},"spec":{"configSourceHosts":["127.0.0.1"]}}`)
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

// TestFailedStart checks that a node that fails to start releases its directory and ports.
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

const groupURL = "/v2/projects/p/groups/g"

// putGroup stores a group.
func putGroup(t *testing.T, n *Node) {
	t.Helper()
	mustCall(t, n, 201, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop"}}`)
}

// putEntry stores a ServiceEntry for the cluster.
func putEntry(t *testing.T, n *Node, name string) {
	t.Helper()
	mustCall(t, n, 201, "PUT", groupURL+"/istio-resources/"+name, entryBody(name))
}

func entryBody(name string) string {
	return `{"metadata":{"name":"` + name + `"},"spec":{"clusters":["a"],
		"resource":{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"` + name + `"},
		"spec":{"hosts":["` + name + `.example"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}}}}`
}

// threeNodes starts nodes that bootstrap a store together, over mutual TLS.
func threeNodes(t *testing.T) []*Node {
	t.Helper()
	return threeNodesOf(t, accesstest.NewCA(t))
}

// threeNodesOf is like threeNodes, but uses certificates issued by authority.
func threeNodesOf(t *testing.T, authority *accesstest.CA) []*Node {
	t.Helper()
	cert, key := authority.ServerFiles()
	var configs []Config
	var addrs []string
	for range 3 {
		c := testConfig(t)
		c.RaftAddr, c.RaftCert, c.RaftKey, c.RaftCA, c.BootstrapExpect = process.FreeAddr(t), cert, key, authority.CAFile, 3
		c.XDSCert, c.XDSKey = cert, key
		configs, addrs = append(configs, c), append(addrs, c.RaftAddr)
	}
	var nodes []*Node
	for _, c := range configs {
		c.Join = strings.Join(addrs, ",")
		nodes = append(nodes, launch(t, c))
	}
	for _, n := range nodes {
		if err := n.store.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return nodes
}

// putFirstEntry registers a cluster with one ServiceEntry.
func putFirstEntry(t *testing.T, n *Node, name string) {
	t.Helper()
	putCluster(t, n)
	putGroup(t, n)
	putEntry(t, n, name)
}

// startWithEntry starts a node whose cluster has one ServiceEntry, and an istiod that has received it.
func startWithEntry(t *testing.T, c Config, name string) (*Node, *entryStream) {
	t.Helper()
	n := start(t, c)
	putFirstEntry(t, n, name)
	istiod := watchEntries(t, n)
	istiod.waitFor(name, name)
	return n, istiod
}
