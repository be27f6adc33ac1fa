package node

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/meshwright/meshwright/api/generatorpb"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

const generatorURL = "/v2/generators/limits"

type (
	question = *generatorpb.GenerateRequest
	answerer = func(context.Context, question) (*generatorpb.GenerateResponse, error)
)

// testGenerator is a real generator whose response a test can change.
type testGenerator struct {
	generatorpb.UnimplementedGeneratorServer
	answer atomic.Pointer[answerer]
	asked  atomic.Int64
	port   int
	server *grpc.Server
}

func (g *testGenerator) Generate(ctx context.Context, q question) (*generatorpb.GenerateResponse, error) {
	g.asked.Add(1)
	return (*g.answer.Load())(ctx, q)
}

// startGenerator starts a generator on port, or on a free port if port is 0.
func startGenerator(t *testing.T, port int, answer answerer, options ...grpc.ServerOption) *testGenerator {
	t.Helper()
	addr := fmt.Sprint("127.0.0.1:", port)
	if port == 0 {
		addr = process.FreeAddr(t) // A test may later start another generator on the same port.
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	g := &testGenerator{port: listener.Addr().(*net.TCPAddr).Port, server: grpc.NewServer(options...)}
	g.answer.Store(&answer)
	generatorpb.RegisterGeneratorServer(g.server, g)
	go func() { _ = g.server.Serve(listener) }() // stops when the test ends
	t.Cleanup(g.server.Stop)
	return g
}

// entries returns an answerer that responds with the named ServiceEntries for every cluster.
func entries(names ...string) answerer {
	return func(context.Context, question) (*generatorpb.GenerateResponse, error) {
		response := &generatorpb.GenerateResponse{}
		for _, name := range names {
			response.Objects = append(response.Objects, &generatorpb.GeneratedObject{Manifest: entryManifest(name, "")})
		}
		return response, nil
	}
}

func entryManifest(name, more string) string {
	return `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"` + name + `","namespace":"shop","creationTimestamp":null},
		"spec":{"hosts":["` + name + `.generated.example"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"` + more + `},"status":{}}`
}

// register registers g with n at url.
func (g *testGenerator) register(t *testing.T, n *Node, url string, priority int, more string) {
	t.Helper()
	name := url[strings.LastIndexByte(url, '/')+1:]
	body := fmt.Sprintf(`{"metadata":{"name":%q},"spec":{"host":"127.0.0.1","port":%d,"priority":%d%s}}`, name, g.port, priority, more)
	if status, text := call(t, n, "PUT", url, body); status != http.StatusCreated && status != http.StatusOK {
		t.Fatalf("PUT %s: %d %s", url, status, text)
	}
}

// statusURL returns the URL path of the status of the object at path.
func statusURL(path string) string { return intent.Path(path).URL() + "/status" }

// waitForStatus waits until the status at url contains want.
func waitForStatus(t *testing.T, n *Node, url, want string) {
	t.Helper()
	wait.ForText(t, time.Minute, want, func() string { return mustCall(t, n, 200, "GET", url, "") })
}

// TestGenerator follows the objects of an external generator from its registration to its
// removal.
func TestGenerator(t *testing.T) {
	n, istiod := startWithEntry(t, testConfig(t), "own")
	questions := make(chan question, 100)
	g := startGenerator(t, 0, func(ctx context.Context, q question) (*generatorpb.GenerateResponse, error) {
		questions <- q
		response, _ := entries("one")(ctx, q)
		response.Objects[0].Intents = []string{groupURL + "/istio-resources/own"}
		return response, nil
	})
	g.register(t, n, generatorURL, 1, "")
	istiod.waitFor("own", "one", "own")

	q := <-questions
	var paths []string
	for _, o := range q.Intents {
		paths = append(paths, o.Kind+" "+o.Path)
	}
	if want := []string{"Group " + groupURL, "IstioResource " + groupURL + "/istio-resources/own"}; !slices.Equal(paths, want) || q.Generator != "limits" || q.Cluster.Path != string(clusterKey) {
		t.Errorf("%s is asked about %s with %v", q.Generator, q.Cluster.Path, paths)
	}
	bundle := mustCall(t, n, 200, "GET", clusterURL+"/bundle?kinds=ServiceEntry", "")
	if want := `"meshwright.io/intents":"generator/limits"`; !strings.Contains(strings.ReplaceAll(bundle, " ", ""), want) {
		t.Errorf("the bundle lacks %s: %s", want, bundle)
	}
	waitForStatus(t, n, statusURL(generatorURL), `"state":"InSync"`)

	// A change to an intent causes a new request to the generator, which may respond differently.
	answer := entries("one", "two")
	g.answer.Store(&answer)
	mustCall(t, n, 200, "PUT", groupURL, `{"metadata":{"name":"g","labels":{"a":"b"}},"spec":{"namespace":"shop"}}`)
	istiod.waitFor("own", "one", "own", "two")

	// An identical response changes nothing in the store.
	before, asked := n.store.State().Revision(), g.asked.Load()
	mustCall(t, n, 200, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop"}}`)
	wait.True(t, "the generator is asked again", func() bool { return g.asked.Load() != asked })
	mustCall(t, n, 200, "PUT", groupURL, `{"metadata":{"description":"x"},"spec":{"namespace":"shop"}}`)
	if after := n.store.State().Revision(); after != before+2 {
		t.Errorf("two writes of intents took the store from revision %d to %d", before, after)
	}

	mustCall(t, n, 200, "DELETE", generatorURL, "")
	istiod.waitFor("own", "own")
}

// TestGeneratorWaitsForRollout checks that a generator learns of a change only when its rollout has succeeded.
func TestGeneratorWaitsForRollout(t *testing.T) {
	n, _ := startWithEntry(t, testConfig(t), "own")
	intents := make(chan int, 100)
	g := startGenerator(t, 0, func(ctx context.Context, q question) (*generatorpb.GenerateResponse, error) {
		intents <- len(q.Intents)
		return entries()(ctx, q)
	})
	mustCall(t, n, 202, "DELETE", groupURL+`/istio-resources/own?rollout={"waves":[{"percent":100}],"soak":"1h"}`, "")
	rollout := string(n.store.State().ActiveRollouts()[0].Path)
	g.register(t, n, generatorURL, 1, "")
	during := <-intents

	for len(n.store.State().ActiveRollouts()) > 0 {
		mustCall(t, n, 200, "POST", rollout+"/promote", "")
	}
	if after := <-intents; during != 2 || after >= during {
		t.Errorf("the generator receives %d intents during the rollout, and %d afterwards", during, after)
	}
}

func TestGeneratorGetsNoPrivateKey(t *testing.T) {
	n, pair := start(t, testConfig(t)), fleettest.KeyPair()
	putCluster(t, n)
	mustCall(t, n, 201, "PUT", groupURL, `{"metadata":{"name":"g"},"spec":{"namespace":"shop","placements":[{"apps":["web"],"clusters":["a"]}]}}`)
	mustCall(t, n, 201, "PUT", groupURL+"/external-services/pay", fmt.Sprintf(`{"metadata":{"name":"pay"},"spec":{"app":"web","labels":{"app":"web"},"host":"pay.example",
		"port":80,"protocol":"HTTP","tls":{"mode":"MUTUAL","clientCertificate":%[1]q,"caCertificate":%[1]q,"clientPrivateKey":%[2]q}}}`, pair.ServerCertificate, pair.ServerPrivateKey))
	questions := make(chan question, 100)
	startGenerator(t, 0, func(ctx context.Context, q question) (*generatorpb.GenerateResponse, error) {
		questions <- q
		return entries()(ctx, q)
	}).register(t, n, generatorURL, 1, "")
	if text := fmt.Sprint(<-questions); !strings.Contains(text, pair.ServerCertificate) || strings.Contains(text, pair.ServerPrivateKey) {
		t.Errorf("the question lacks the certificate, or has its key: %s", text)
	}
}

// TestGeneratorNotAnswered checks that a generator is pending until its first response, and that the cluster
// needs attention if the generator fails.
func TestGeneratorNotAnswered(t *testing.T) {
	n, _ := startWithEntry(t, testConfig(t), "own")
	fail := make(chan struct{})
	g := startGenerator(t, 0, func(ctx context.Context, _ question) (*generatorpb.GenerateResponse, error) {
		select {
		case <-fail:
		case <-ctx.Done():
		}
		return nil, errors.New("it is broken")
	})
	g.register(t, n, generatorURL, 1, `,"timeout":"1m"`)
	const pending = `"clusters":[{"cluster":"edge/a","sync":{"state":"Pending","reason":"Building","message":"the generator has not responded yet"},"health":{"state":"Unknown","reason":"Facts","message":"no agent is reporting for the cluster"},"objects":[],"problems":[]}]`
	if got := mustCall(t, n, 200, "GET", statusURL(generatorURL), ""); !strings.Contains(got, pending) {
		t.Errorf("the status before the first answer is %s", got)
	}
	close(fail)
	waitForStatus(t, n, "/v2/status", `"message":"no agent is reporting for the cluster"},"problems":1,`)
	empty := entries()
	g.answer.Store(&empty)
	waitForStatus(t, n, statusURL(generatorURL), `"clusters":[]`)
	mustCall(t, n, 200, "GET", statusURL(generatorURL)+"?wait=true", "") // the same request as `meshwright wait`
	waitForStatus(t, n, "/v2/status", `"needsAttention":[]`)
}

// TestFailingGenerator checks that a cluster keeps a generator's last objects no matter how the generator
// fails, and that the status shows the reason.
func TestFailingGenerator(t *testing.T) {
	n, istiod := startWithEntry(t, testConfig(t), "own")
	g := startGenerator(t, 0, entries("one"))
	g.register(t, n, generatorURL, 1, `,"timeout":"1s"`)
	istiod.waitFor("own", "one", "own")
	manifest := func(texts ...string) answerer {
		return func(context.Context, question) (*generatorpb.GenerateResponse, error) {
			response := &generatorpb.GenerateResponse{}
			for _, text := range texts {
				response.Objects = append(response.Objects, &generatorpb.GeneratedObject{Manifest: text})
			}
			return response, nil
		}
	}
	changes := 0
	change := func() { // changes an intent, so that the generator is called
		changes++
		mustCall(t, n, 200, "PUT", groupURL, fmt.Sprintf(`{"metadata":{"name":"g","description":"%d"},"spec":{"namespace":"shop"}}`, changes))
	}
	for _, test := range []struct {
		name   string
		answer answerer
		want   string
	}{
		{"error", func(context.Context, question) (*generatorpb.GenerateResponse, error) {
			return nil, errors.New("no\nidea")
		}, "the generator returned Unknown: no idea"},
		{"slow", func(ctx context.Context, _ question) (*generatorpb.GenerateResponse, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}, "the generator did not respond within 1s"},
		{"no JSON", manifest("rubbish"), "the manifest of object 0 is not JSON"},
		{"unknown field", manifest(entryManifest("one", `,"color":"red"`)), `unknown field`},
		{"rejected by Istio", manifest(entryManifest("one", `,"addresses":["x"]`)), "is rejected by Istio"},
		{"Secret", manifest(`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","namespace":"shop"}}`), "Secret (v1) is not supported by this release"},
		{"generated name", manifest(entryManifest("mw-one", "")), "is reserved for generated objects"},
		{"twice", manifest(entryManifest("one", ""), entryManifest("one", "")), "is already at index 0"},
		{"huge", manifest(entryManifest("one", `,"exportTo":["`+strings.Repeat("x", 2<<20)+`"]`)), "too large"},
		{"many", entries(strings.Split(strings.Repeat("x,", 1001), ",")...), "must have at most 1000 entries"},
		{"other intents", func(context.Context, question) (*generatorpb.GenerateResponse, error) {
			return &generatorpb.GenerateResponse{Objects: []*generatorpb.GeneratedObject{{Manifest: entryManifest("one", ""), Intents: []string{"/v2/x"}}}}, nil
		}, "was not in the request"},
	} {
		g.answer.Store(&test.answer)
		change()
		waitForStatus(t, n, statusURL(generatorURL), test.want)
		waitForStatus(t, n, statusURL(clusterURL), test.want)
	}
	if text := mustCall(t, n, 200, "GET", statusURL(generatorURL), ""); !strings.Contains(text, `"reason":"Incomplete"`) || !strings.Contains(text, `"name":"one"`) {
		t.Errorf("the status does not have the failure and the last object: %s", text)
	}
	g.server.Stop()
	change()
	waitForStatus(t, n, statusURL(clusterURL), "the generator is unreachable")
	startGenerator(t, g.port, entries("two"))
	istiod.waitFor("own", "own", "two") // the first change since the failures began
	// The failure is cleared after the objects are stored, so istiod may receive them first.
	waitForStatus(t, n, statusURL(clusterURL), `"problems":[]`)
}

// TestOwnershipOfGeneratedObjects checks that an object belongs to the intent that claims it, or otherwise to
// the generator with the lowest priority number.
func TestOwnershipOfGeneratedObjects(t *testing.T) {
	n, istiod := startWithEntry(t, testConfig(t), "own")
	const second = "/v2/generators/second"
	startGenerator(t, 0, entries("own", "shared", "one")).register(t, n, generatorURL, 5, "")
	istiod.waitFor("own", "one", "own", "shared")
	waitForStatus(t, n, statusURL(generatorURL), "ServiceEntry shop/own is omitted because an object with that name already belongs to istioresource")

	startGenerator(t, 0, entries("shared", "two")).register(t, n, second, 6, "")
	istiod.waitFor("own", "one", "own", "shared", "two")
	waitForStatus(t, n, statusURL(second), "ServiceEntry shop/shared is omitted because an object with that name already belongs to generator limits")
	mustCall(t, n, 200, "DELETE", generatorURL, "")
	istiod.waitFor("own", "own", "shared", "two")

	putEntry(t, n, "two") // an intent replaces a generated object
	waitForStatus(t, n, statusURL(second), "ServiceEntry shop/two is omitted")
	mustCall(t, n, 200, "DELETE", groupURL+"/istio-resources/own", "")
	istiod.waitFor("two", "shared", "two")
}

// TestGeneratorAfterLeaderChange checks that a new leader continues to call the generator, and that all nodes
// have the results.
func TestGeneratorAfterLeaderChange(t *testing.T) {
	nodes := threeNodes(t)
	putCluster(t, nodes[0])
	g := startGenerator(t, 0, entries("one"))
	g.register(t, nodes[0], generatorURL, 1, "")
	for _, n := range nodes {
		watchEntries(t, n).waitFor("one", "one")
	}
	leader := slices.IndexFunc(nodes, func(n *Node) bool { return n.store.IsLeader() })
	if leader < 0 {
		t.Fatal("there is no leader")
	}
	answer := entries("one", "two")
	g.answer.Store(&answer)
	mustStop(t, nodes[leader])
	rest := slices.Delete(slices.Clone(nodes), leader, leader+1)
	for _, n := range rest {
		watchEntries(t, n).waitFor("one", "one", "two")
	}
	g.server.Stop()
	mustCall(t, rest[0], 200, "PUT", clusterURL, `{"metadata":{"name":"a"},"spec":{"configSourceHosts":["127.0.0.1"],"region":"r"}}`)
	for _, n := range rest {
		waitForStatus(t, n, statusURL(clusterURL), "the generator is unreachable")
	}
}

// TestGeneratorOverTLS checks that both sides' certificates are verified, and that the private key can't be
// read back.
func TestGeneratorOverTLS(t *testing.T) {
	n, istiod := startWithEntry(t, testConfig(t), "own")
	authority := accesstest.NewCA(t)
	g := startGenerator(t, 0, entries("one"), grpc.Creds(credentials.NewTLS(&tls.Config{
		Certificates: []tls.Certificate{authority.ServerCertificate()}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: authority.Pool,
	})))
	g.register(t, n, generatorURL, 1, `,"tls":{}`)
	waitForStatus(t, n, statusURL(generatorURL), "the TLS handshake with the generator failed: tls: failed to verify certificate: x509:")
	certificate, key := authority.WriteFiles(authority.ClientCertificate(&x509.Certificate{}))
	g.register(t, n, generatorURL, 1, fmt.Sprintf(`,"tls":{"caCertificate":%q,"clientCertificate":%q,"clientPrivateKey":%q}`,
		inBase64(t, authority.CAFile), inBase64(t, certificate), inBase64(t, key)))
	istiod.waitFor("own", "one", "own")
	var shown struct {
		Spec struct {
			TLS struct{ ClientPrivateKey string }
		}
	}
	mustGet(t, n, generatorURL, &shown)
	if !strings.HasPrefix(shown.Spec.TLS.ClientPrivateKey, "sha256:") {
		t.Errorf("the key is shown as %s", shown.Spec.TLS.ClientPrivateKey)
	}
}

// inBase64 returns the file's content in base64, as a generator registration requires.
func inBase64(t *testing.T, file string) string {
	t.Helper()
	return base64.StdEncoding.EncodeToString([]byte(testfile.Read(t, file)))
}
