// These tests run a node, and a fake EMCO orchestrator that calls it.
package contextupdate_test

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/contextupdatepb"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/intentapi/emco/emcotest"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/grpctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// groupURL returns the path of a group. The group green belongs to the next version of the composite app.
func groupURL(name string) string {
	return "/v2/projects/shop/composite-apps/store/" + versionOf(name) + "/deployment-intent-groups/" + name
}

func versionOf(group string) string {
	if group == "green" {
		return "v2"
	}
	return "v1"
}

// fleet is a node with three clusters, and a client of its REST API. The gateway of
// shop-3 has no address.
type fleet struct {
	t      *testing.T
	config node.Config
	node   *node.Node
	scheme string
	client *http.Client
	etcd   *clientv3.Client // the orchestrator's etcd
}

func startFleet(t *testing.T, configure func(*node.Config)) *fleet {
	t.Helper()
	etcdURL, etcd := emcotest.StartEtcd(t)
	c := node.DefaultConfig()
	c.DataDir, c.LogOutput, c.EMCOEtcd = t.TempDir(), io.Discard, etcdURL
	c.RESTAddr, c.XDSAddr, c.XDSTLSAddr, c.RaftAddr = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	f := &fleet{t: t, scheme: "http://", client: http.DefaultClient, etcd: etcd}
	if configure != nil {
		configure(&c)
	}
	f.config = c
	var err error
	if f.node, err = node.Start(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := f.node.Stop(); err != nil {
			t.Error(err)
		}
	})
	return f
}

// orchestrator returns an orchestrator that connects to the node.
func (f *fleet) orchestrator(transport credentials.TransportCredentials) *emcotest.Orchestrator {
	f.t.Helper()
	return emcotest.New(f.etcd, grpctest.Dial(f.t, f.node.RESTAddr(), grpc.WithTransportCredentials(transport)))
}

// call sends a request, retrying until the node is ready, and returns the response's status and body.
func (f *fleet) call(method, path, body string) (int, string) {
	f.t.Helper()
	for {
		if r := process.MustSend(f.t, f.client, method, f.scheme+f.node.RESTAddr()+path, body); r.Status != http.StatusServiceUnavailable {
			return r.Status, r.Body
		}
	}
}

func (f *fleet) put(path, spec string) {
	f.t.Helper()
	name := path[strings.LastIndexByte(path, '/')+1:]
	if status, text := f.call("PUT", path, fmt.Sprintf(`{"metadata":{"name":%q},"spec":%s}`, name, spec)); status >= 300 {
		f.t.Fatalf("PUT %s: %d %s", path, status, text)
	}
}

// createIntents registers the clusters, and creates a group whose frontend calls the
// catalog.
func (f *fleet) createIntents(group string) {
	f.t.Helper()
	for i, addresses := range []string{`"192.0.2.10"`, `"192.0.2.20"`, ``} {
		f.put(fmt.Sprintf("/v2/cluster-providers/edge/clusters/shop-%d", i+1), fmt.Sprintf(`{"region":"eu","zone":"eu-1","network":"shop-%d","configSourceHosts":["shop-%d.example"],"gateways":[{"name":"eastwest","role":"eastwest","addresses":[%s]}]}`, i+1, i+1, addresses))
	}
	f.put(groupURL(group), `{"namespace":"shop","serviceAccounts":{"catalog":"catalog"}}`)
	f.put(groupURL(group)+"/traffic-group-intents/web", `{}`)
	service := groupURL(group) + "/traffic-group-intents/web/inbound-intents/catalog"
	f.put(service, `{"app":"catalog","appLabel":"app=catalog","serviceName":"catalog","port":8080,"targetPort":8080,"protocol":"HTTP"}`)
	f.put(service+"/clients/frontend", `{"app":"frontend","appLabel":"app=frontend","serviceName":"frontend","namespaces":[],"cidrs":[]}`)
}

// placements returns the clusters of each app of a group.
func (f *fleet) placements(group string) string {
	f.t.Helper()
	code, text := f.call("GET", groupURL(group), "")
	var body struct {
		Spec struct {
			ServiceAccounts map[string]string
			Placements      []struct {
				App      string
				Clusters []struct{ Cluster string }
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &body); err != nil || code != http.StatusOK || body.Spec.ServiceAccounts["catalog"] != "catalog" {
		f.t.Fatalf("GET %s: %d %s", group, code, text)
	}
	var out []string
	for _, p := range body.Spec.Placements {
		out = append(out, fmt.Sprint(p.App, p.Clusters))
	}
	return strings.Join(out, " ")
}

// bundle returns the objects of the given kinds that a cluster receives.
func (f *fleet) bundle(cluster, kinds string) string {
	f.t.Helper()
	code, text := f.call("GET", "/v2/clusters/"+cluster+"/bundle?kinds="+kinds, "")
	if code != http.StatusOK {
		f.t.Fatalf("bundle of %s: %d %s", cluster, code, text)
	}
	return text
}

// routedGroups returns the groups whose ServiceEntries or Gateways route calls to the catalog on a cluster.
func (f *fleet) routedGroups(cluster string) string {
	f.t.Helper()
	objects := f.bundle(cluster, "ServiceEntry,Gateway")
	return strings.Join(slices.DeleteFunc([]string{"blue", "green"}, func(group string) bool {
		return !strings.Contains(objects, "catalog.shop.") || !strings.Contains(objects, group)
	}), " ")
}

// calledGateways returns the addresses to which a cluster sends calls for the catalog.
func (f *fleet) calledGateways(cluster string) []string {
	f.t.Helper()
	objects := f.bundle(cluster, "ServiceEntry")
	return slices.DeleteFunc([]string{"192.0.2.10", "192.0.2.20"}, func(address string) bool { return !strings.Contains(objects, address) })
}

// protectedClusters returns the clusters that have an authorization policy for the catalog.
func (f *fleet) protectedClusters() []string {
	f.t.Helper()
	return slices.DeleteFunc([]string{"shop-1", "shop-2", "shop-3"}, func(cluster string) bool {
		return !strings.Contains(f.bundle(cluster, "AuthorizationPolicy"), `"app":"catalog"`)
	})
}

// restart stops the node, calls meanwhile, and starts the node again. The node must have a fixed Raft address.
func (f *fleet) restart(meanwhile func()) {
	f.t.Helper()
	f.must(f.node.Stop())
	meanwhile()
	restarted, err := node.Start(f.t.Context(), f.config)
	f.must(err)
	f.node = restarted
}

// bothPlacements returns the placements of the groups blue and green.
func (f *fleet) bothPlacements() string { return f.placements("blue") + "|" + f.placements("green") }

func (f *fleet) awaitPlacements(want string) {
	f.t.Helper()
	wait.Until(f.t, "the placements", func() error {
		if got := f.bothPlacements(); got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// awaitReconciler waits for a full reconciler pass, by waiting until a deleted app context is removed from the
// group that sorts last.
func (f *fleet) awaitReconciler() {
	f.t.Helper()
	const last = "/v2/projects/zoo/composite-apps/a/v1/deployment-intent-groups/g"
	f.put(last, `{"namespace":"zoo","appContexts":[{"id":"1"}]}`)
	wait.True(f.t, "the reconciler has run", func() bool {
		_, text := f.call("GET", last, "")
		return !strings.Contains(text, "appContexts")
	})
}

func (f *fleet) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func newGroup(name string, clusters map[string][]string) *emcotest.Group {
	return &emcotest.Group{Project: "shop", CompositeApp: "store", Version: versionOf(name), Name: name, Namespace: "shop", Intent: "web", Clusters: clusters}
}

// TestLifeOfAGroup has the orchestrator instantiate, update, roll back, migrate and
// terminate deployment intent groups.
func TestLifeOfAGroup(t *testing.T) {
	t.Parallel()
	f := startFleet(t, nil)
	emco := f.orchestrator(insecure.NewCredentials())
	f.createIntents("blue")
	f.createIntents("green")
	blue := newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}, "frontend": {"edge+shop-2"}})
	green := newGroup("green", map[string][]string{"catalog": {"edge+shop-2"}, "frontend": {"edge+shop-1"}})
	const narrow, wide, moved = "catalog[{shop-1}] frontend[{shop-2}]|", "catalog[{shop-1} {shop-2}] frontend[{shop-2}]|", "catalog[{shop-2}] frontend[{shop-1}]"
	for _, step := range []struct {
		name                    string
		do                      func() error
		during, after           string // the placements before and after rsync is done
		callsDuring, callsAfter string // the group whose catalog shop-2 calls
	}{
		{"instantiate", func() error { return emco.Instantiate(t.Context(), blue) }, narrow, narrow, "blue", "blue"},
		{"update", func() error {
			blue.Clusters = map[string][]string{"catalog": {"edge+shop-1", "edge+shop-2"}, "frontend": {"edge+shop-2"}}
			return emco.Update(t.Context(), blue)
		}, wide, wide, "blue", "blue"},
		{"roll back", func() error { return emco.Rollback(t.Context(), blue) }, wide, narrow, "blue", "blue"},
		{"migrate", func() error { return emco.Migrate(t.Context(), blue, green) }, narrow + moved, "|" + moved, "blue", "green"},
		{"terminate", func() error { return emco.Terminate(t.Context(), green) }, "|" + moved, "|", "green", ""},
		{"instantiate again", func() error { return emco.Instantiate(t.Context(), blue) }, wide, wide, "blue", "blue"},
	} {
		if err := step.do(); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		if got, calls := f.bothPlacements(), f.routedGroups("shop-2"); got != step.during || calls != step.callsDuring {
			t.Errorf("%s: the placements are %q and shop-2 calls %q, want %q and %q", step.name, got, calls, step.during, step.callsDuring)
		}
		f.must(emco.Sync(t.Context(), blue, green))
		f.awaitPlacements(step.after)
		if got := f.routedGroups("shop-2"); got != step.callsAfter {
			t.Errorf("%s: in the end shop-2 calls %q, want %q", step.name, got, step.callsAfter)
		}
	}
	if first := emco.Events[0]; !strings.Contains(first, "cluster shop-1: Offline (NeverSeen)") {
		t.Errorf("after the first installation, the orchestrator hears %q", first)
	}
}

// TestOfflineCluster moves the catalog from shop-1 to shop-2 while rsync can't reach shop-3, which runs only the
// frontend. Calls must go to the new pods, and no cluster that may have pods may lose its policies.
func TestOfflineCluster(t *testing.T) {
	t.Parallel()
	before := map[string][]string{"catalog": {"edge+shop-1"}, "frontend": {"edge+shop-3"}}
	after := map[string][]string{"catalog": {"edge+shop-2"}, "frontend": {"edge+shop-3"}}
	const calledBefore, calledAfter, calledBoth = "[192.0.2.10]", "[192.0.2.20]", "[192.0.2.10 192.0.2.20]"
	for _, test := range []struct {
		operation, completed string // completed is the event that does not need shop-3
		atFirst, meanwhile   string
	}{
		{"migrate", "UpdateDelete", calledBefore + " [shop-1 shop-2]", calledAfter + " [shop-1 shop-2]"},
		{"migrate", "Update", calledBefore + " [shop-1 shop-2]", calledAfter + " [shop-1 shop-2]"},
		{"update", "UpdateDelete", calledBoth + " [shop-1 shop-2]", calledAfter + " [shop-2]"},
		{"update", "Update", calledBoth + " [shop-1 shop-2]", calledBoth + " [shop-1 shop-2]"}, // the old pods may be running
		{"roll back", "UpdateDelete", calledBoth + " [shop-1 shop-2]", calledAfter + " [shop-2]"},
	} {
		t.Run(test.operation+" "+test.completed, func(t *testing.T) {
			t.Parallel()
			f := startFleet(t, func(c *node.Config) { c.RaftAddr = process.FreeAddr(t) })
			ctx, emco := t.Context(), f.orchestrator(insecure.NewCredentials())
			f.createIntents("blue")
			f.createIntents("green")
			check := func(when, want string) {
				t.Helper()
				f.awaitReconciler()
				if got := fmt.Sprint(f.calledGateways("shop-3"), f.protectedClusters()); got != want {
					t.Errorf("%s, the called gateways and the protected clusters are %s, want %s", when, got, want)
				}
			}

			blue, green := newGroup("blue", before), newGroup("green", after)
			switch test.operation {
			case "migrate":
				f.must(errors.Join(emco.Instantiate(ctx, blue), emco.Sync(ctx, blue), emco.Migrate(ctx, blue, green)))
			case "update":
				f.must(errors.Join(emco.Instantiate(ctx, blue), emco.Sync(ctx, blue)))
				blue.Clusters = after
				f.must(emco.Update(ctx, blue))
			case "roll back":
				blue.Clusters = after
				f.must(emco.Instantiate(ctx, blue))
				blue.Clusters = before
				f.must(errors.Join(emco.Update(ctx, blue), emco.Sync(ctx, blue)))
				f.awaitReconciler()
				f.must(emco.Rollback(ctx, blue))
			}
			check("before rsync has completed anything", test.atFirst)

			f.restart(func() { f.must(emco.SyncOnly(ctx, test.completed)) })
			check("while shop-3 is offline", test.meanwhile)
			f.restart(func() {})
			check("after another restart", test.meanwhile)

			f.must(emco.Sync(ctx, blue, green))
			check("in the end", calledAfter+" [shop-2]")
		})
	}
}

// TestFailedMigration checks that the running group keeps its policies and routes if EMCO rejects a migration
// after it has called the hub, even though the other group is older.
func TestFailedMigration(t *testing.T) {
	t.Parallel()
	f := startFleet(t, nil)
	emco := f.orchestrator(insecure.NewCredentials())
	f.createIntents("green")
	f.createIntents("blue")
	blue := newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}, "frontend": {"edge+shop-2"}})
	green := newGroup("green", map[string][]string{"catalog": {"edge+shop-2"}, "frontend": {"edge+shop-2"}})
	f.must(errors.Join(emco.Instantiate(t.Context(), blue), emco.Sync(t.Context(), blue)))
	if err := emco.Instantiate(t.Context(), green); err == nil {
		t.Error("both versions can be instantiated without a migration")
	}

	emco.FailAfterCall = true
	if err := emco.Migrate(t.Context(), blue, green); !errors.Is(err, emcotest.ErrAfterCall) {
		t.Fatal(err)
	}
	f.awaitReconciler()
	f.awaitPlacements("catalog[{shop-1}] frontend[{shop-2}]|catalog[{shop-2}] frontend[{shop-2}]")
	for _, cluster := range []string{"shop-1", "shop-2"} {
		if got := f.routedGroups(cluster); got != "blue" {
			t.Errorf("%s routes to %q, want blue", cluster, got)
		}
		if got := f.bundle(cluster, "AuthorizationPolicy"); !strings.Contains(got, `"app":"catalog"`) {
			t.Errorf("%s has no policy for the catalog: %s", cluster, got)
		}
	}
}

// TestMigrationInPlace migrates an exposed service without moving its pods.
func TestMigrationInPlace(t *testing.T) {
	t.Parallel()
	f := startFleet(t, nil)
	emco := f.orchestrator(insecure.NewCredentials())
	for _, group := range []string{"blue", "green"} {
		f.createIntents(group)
		f.put(groupURL(group)+"/traffic-group-intents/web/inbound-intents/catalog",
			`{"app":"catalog","appLabel":"app=catalog","serviceName":"catalog","port":8080,"protocol":"HTTP","externalSupport":true,"externalName":"shop.example"}`)
	}
	f.put("/v2/cluster-providers/edge/clusters/web", `{"gateways":[{"name":"ingress","role":"ingress","addresses":["192.0.2.30"]}]}`)
	clusters := map[string][]string{"catalog": {"edge+web"}, "frontend": {"edge+web"}}
	blue, green := newGroup("blue", clusters), newGroup("green", clusters)
	checkOwner := func(want, other string) {
		t.Helper()
		for _, kind := range []string{"ServiceEntry", "Gateway", "VirtualService"} {
			if got := f.bundle("web", kind); !strings.Contains(got, want) || strings.Contains(got, other) {
				t.Errorf("each %s should belong to %s: %s", kind, want, got)
			}
		}
	}

	f.must(emco.Instantiate(t.Context(), blue))
	f.must(emco.Migrate(t.Context(), blue, green))
	checkOwner("blue", "green")
	f.must(emco.Sync(t.Context(), blue, green))
	f.awaitPlacements("|catalog[{web}] frontend[{web}]")
	checkOwner("green", "blue")

	// Only EMCO may place groups that share a host name.
	const manual = `{"metadata":{"name":"green"},"spec":{"namespace":"shop","placements":[{"app":"catalog","clusters":[{"clusterProvider":"edge","cluster":"web"}]}]}}`
	if code, text := f.call("PUT", groupURL("green")+"?confirm=true", manual); code != http.StatusConflict {
		t.Errorf("placing a version manually: %d %s", code, text)
	}
	for _, app := range []string{"bank/composite-apps/store", "shop/composite-apps/other"} {
		group := "/v2/projects/" + app + "/v1/deployment-intent-groups/blue"
		f.put(group, `{"namespace":"shop"}`)
		f.put(group+"/traffic-group-intents/web", `{}`)
		const service = `{"metadata":{"name":"catalog"},"spec":{"app":"catalog","appLabel":"app=catalog","serviceName":"catalog","port":8080,"protocol":"HTTP"}}`
		if code, text := f.call("POST", group+"/traffic-group-intents/web/inbound-intents", service); code != http.StatusConflict {
			t.Errorf("the same host name in %s: %d %s", app, code, text)
		}
	}
}

// TestSlowTermination checks that pods keep their policies while rsync can't reach their cluster, and that a
// restarted node completes the termination.
func TestSlowTermination(t *testing.T) {
	t.Parallel()
	f := startFleet(t, func(c *node.Config) { c.RaftAddr = process.FreeAddr(t) })
	emco := f.orchestrator(insecure.NewCredentials())
	f.createIntents("blue")
	f.createIntents("green")
	blue := newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}, "frontend": {"edge+shop-2"}})
	f.must(errors.Join(emco.Instantiate(t.Context(), blue), emco.Sync(t.Context(), blue), emco.Terminate(t.Context(), blue)))

	f.restart(func() {})
	f.awaitReconciler()
	f.awaitPlacements("catalog[{shop-1}] frontend[{shop-2}]|")

	f.must(emco.Sync(t.Context(), blue))
	f.awaitPlacements("|")
}

// TestRejections checks that the orchestrator receives an error that explains why a group can't take effect,
// and that the group keeps its placements. EMCO's own controller reported all of these cases as success.
func TestRejections(t *testing.T) {
	f := startFleet(t, nil)
	emco := f.orchestrator(insecure.NewCredentials())
	installed := map[string][]string{"catalog": {"edge+shop-1"}, "frontend": {"edge+shop-2"}}
	f.createIntents("blue")
	if err := emco.Instantiate(t.Context(), newGroup("red", installed)); err == nil || !strings.Contains(err.Error(), "create it there") {
		t.Errorf("a group that Meshwright does not know: %v", err)
	}
	blue := newGroup("blue", installed)
	if err := emco.Instantiate(t.Context(), blue); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name   string
		change func(*emcotest.Group)
		want   []string
	}{
		{"no gateway", func(g *emcotest.Group) {
			g.Clusters = map[string][]string{"catalog": {"edge+shop-3"}, "frontend": {"edge+shop-2"}}
		}, []string{"cluster shop-2", "service shop/store~v1~blue/web~catalog", "cluster shop-3"}},
		{"an unknown cluster", func(g *emcotest.Group) { g.Clusters = map[string][]string{"catalog": {"edge+shop-9"}} }, []string{"cluster shop-9", "register it first"}},
		{"an unknown traffic group", func(g *emcotest.Group) { g.Intent = "wbe" }, []string{"trafficgroup shop/store~v1~blue/wbe"}},
		{"another namespace", func(g *emcotest.Group) { g.Namespace = "default" }, []string{`"default"`, `"shop"`}},
		{"no name", func(g *emcotest.Group) { g.Project = "../x" }, []string{"does not name a valid deployment intent group"}},
	} {
		changed := *blue
		c.change(&changed)
		err := emco.Update(t.Context(), &changed)
		if err == nil {
			t.Errorf("%s: the orchestrator hears of no error", c.name)
			continue
		}
		for _, want := range c.want {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: the orchestrator hears %q, which does not name %s", c.name, err, want)
			}
		}
		if got, want := f.placements("blue"), "catalog[{shop-1}] frontend[{shop-2}]"; got != want {
			t.Errorf("%s: the group has the placements %s, want %s", c.name, got, want)
		}
	}
}

// TestCredentials checks that the orchestrator needs the same credentials and roles as any other REST API
// client.
func TestCredentials(t *testing.T) {
	authority := accesstest.NewCA(t)
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	f := startFleet(t, func(c *node.Config) {
		c.LogOutput = log
		c.RESTCert, c.RESTKey = authority.ServerFiles()
		c.RESTClientCA, c.Admin = authority.CAFile, "admin"
	})
	certificate := func(name string) tls.Certificate {
		return authority.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: name}})
	}
	f.scheme = "https://"
	f.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authority.Pool, Certificates: []tls.Certificate{certificate("admin")}}}}
	t.Cleanup(f.client.CloseIdleConnections)
	f.createIntents("blue")
	f.put("/v2/projects/shop", `{"clusters":["*"],"namespaces":["shop"]}`)
	f.put("/v2/role-bindings/emco", `{"role":"editor","subjects":[{"user":"emco"}],"project":"shop"}`)
	f.put("/v2/role-bindings/viewer", `{"role":"viewer","subjects":[{"user":"viewer"}],"project":"shop"}`)
	f.put("/v2/role-bindings/neighbor", `{"role":"editor","subjects":[{"user":"neighbor"}],"project":"bank"}`)
	for name, want := range map[string]codes.Code{
		"": codes.Unauthenticated, "stranger": codes.PermissionDenied, "viewer": codes.PermissionDenied, "neighbor": codes.PermissionDenied, "emco": codes.OK,
	} {
		config := &tls.Config{RootCAs: authority.Pool}
		if name != "" {
			config.Certificates = []tls.Certificate{certificate(name)}
		}
		err := f.orchestrator(credentials.NewTLS(config)).Instantiate(t.Context(), newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}}))
		if got := status.Code(err); got != want {
			t.Errorf("caller %q: %v, want %v", name, err, want)
		}

		// The node notices that a request is too large only if it reads the request.
		conn := grpctest.Dial(t, f.node.RESTAddr(), grpc.WithTransportCredentials(credentials.NewTLS(config)))
		large := &contextupdatepb.TerminateRequest{AppContext: strings.Repeat("1", 20<<10)}
		_, err = contextupdatepb.NewContextupdateClient(conn).TerminateAppContext(t.Context(), large)
		if name != "" {
			want = codes.ResourceExhausted
		}
		if status.Code(err) != want {
			t.Errorf("a large request of caller %q: %v, want %v", name, err, want)
		}
	}
	const blue = "/v2/projects/shop/groups/store~v1~blue"
	if _, history := f.call("GET", blue+"/history", ""); !strings.Contains(history, `"emco"`) {
		t.Errorf("the history of the group does not name the orchestrator: %s", history)
	}

	var audited []string
	for line := range strings.Lines(testfile.Read(t, log.Name())) {
		var entry struct {
			Message, Path, By string
			Status            int
			Changes           []string
		}
		if json.Unmarshal([]byte(line), &entry) == nil && entry.Message == "audit" && entry.Path == "/contextupdate/UpdateAppContext" {
			audited = append(audited, fmt.Sprintf("%d %s %v", entry.Status, entry.By, entry.Changes))
		}
	}
	slices.Sort(audited)
	want := []string{"200 emco [PUT " + blue + "]", "401  []", "403 neighbor []", "403 stranger []", "403 viewer []"}
	if !slices.Equal(audited, want) {
		t.Errorf("the audit log has %q, want %q", audited, want)
	}
}

// TestEtcdUser checks that the node reads the orchestrator's etcd as a user who may read only the app contexts,
// and that the orchestrator receives an error if the password is wrong.
func TestEtcdUser(t *testing.T) {
	emcotest.SkipWithoutBinary(t)
	password := filepath.Join(t.TempDir(), "password")
	testfile.Write(t, password, "wrong\n")
	f := startFleet(t, func(c *node.Config) { c.EMCOEtcdUser, c.EMCOEtcdPasswordFile = "meshwright", password })
	f.createIntents("blue")
	ctx, etcd := t.Context(), f.etcd
	_, err1 := etcd.RoleAdd(ctx, "contexts")
	_, err2 := etcd.RoleGrantPermission(ctx, "contexts", "/context/", clientv3.GetPrefixRangeEnd("/context/"), clientv3.PermissionType(clientv3.PermRead))
	_, err3 := etcd.UserAdd(ctx, "meshwright", "right")
	_, err4 := etcd.UserGrantRole(ctx, "meshwright", "contexts")
	_, err5 := etcd.UserAdd(ctx, "root", "root")
	_, err6 := etcd.UserGrantRole(ctx, "root", "root")
	_, err7 := etcd.AuthEnable(ctx)
	if err := errors.Join(err1, err2, err3, err4, err5, err6, err7); err != nil {
		t.Fatal(err)
	}
	var err error
	if f.etcd, err = clientv3.New(clientv3.Config{Endpoints: etcd.Endpoints(), Username: "root", Password: "root"}); err != nil {
		t.Fatal(err)
	}
	defer f.etcd.Close()
	emco, blue := f.orchestrator(insecure.NewCredentials()), newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}})
	if err := emco.Instantiate(ctx, blue); err == nil || !strings.Contains(err.Error(), "authentication failed") {
		t.Errorf("with a wrong password, the orchestrator hears %v", err)
	}
	testfile.Write(t, password, "right\n")
	if err := emco.Instantiate(ctx, blue); err != nil {
		t.Error(err)
	}
}

// TestEtcdTLS checks that the node presents its client certificate to an etcd that requires mutual TLS.
func TestEtcdTLS(t *testing.T) {
	authority := accesstest.NewCA(t)
	address, etcd := emcotest.StartTLSEtcd(t, authority)
	f := startFleet(t, func(c *node.Config) {
		c.EMCOEtcd, c.OrchestratorCA = address, authority.CAFile
		c.OrchestratorCert, c.OrchestratorKey = authority.WriteFiles(authority.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: "meshwright"}}))
	})
	f.createIntents("blue")
	f.etcd = etcd
	if err := f.orchestrator(insecure.NewCredentials()).Instantiate(t.Context(), newGroup("blue", map[string][]string{"catalog": {"edge+shop-1"}})); err != nil {
		t.Error(err)
	}
}

// TestSilentEtcd checks that the orchestrator receives a timely error if its etcd does not respond.
func TestSilentEtcd(t *testing.T) {
	f := startFleet(t, func(c *node.Config) { c.EMCOEtcd = "http://127.0.0.1:1" })
	f.createIntents("blue")
	err := f.orchestrator(insecure.NewCredentials()).Instantiate(t.Context(), newGroup("blue", nil))
	if err == nil || !strings.Contains(err.Error(), "the orchestrator's etcd") {
		t.Errorf("the orchestrator hears %v", err)
	}
}
