package kubernetes

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// bookinfo returns the Bookinfo objects, with the reviews pods listening on port.
func bookinfo(t *testing.T, port uint32) string {
	t.Helper()
	return strings.ReplaceAll(testfile.Read(t, "testdata/bookinfo.yaml"), "PORT", fmt.Sprint(port))
}

const meshServices = 50

// meshObjects returns four objects for each of meshServices services.
func meshObjects(port uint32) string {
	var out []string
	for n := range meshServices {
		out = append(out, fmt.Sprintf(`
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: app-%[1]d, namespace: mesh}
spec: {hosts: [app-%[1]d.mesh.svc.cluster.local], addresses: [10.96.1.%[1]d], location: MESH_INTERNAL, resolution: STATIC, ports: [{number: 8000, targetPort: %[2]d, name: grpc, protocol: GRPC}], endpoints: [{address: 127.0.3.1, labels: {version: v1}}]}
---
apiVersion: networking.istio.io/v1alpha3
kind: DestinationRule
metadata: {name: app-%[1]d, namespace: mesh}
spec: {host: app-%[1]d, subsets: [{name: v1, labels: {version: v1}}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: app-%[1]d, namespace: mesh}
spec: {hosts: [app-%[1]d], http: [{timeout: 5s, route: [{destination: {host: app-%[1]d, subset: v1}}]}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: app-%[1]d, namespace: mesh}
spec: {selector: {matchLabels: {app: app-%[1]d}}, rules: [{from: [{source: {namespaces: [mesh]}}]}]}
`, n, port))
	}
	return strings.Join(out, "---")
}

// callers make calls until they are stopped.
type callers struct {
	stop chan struct{}
	wg   sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	calls    int
	failures []string
}

func startCallers(t *testing.T, i *istiod.Istiod, targets ...string) *callers {
	t.Helper()
	c := &callers{stop: make(chan struct{})}
	for _, target := range targets {
		client := grpcecho.Dial(t, i.XDSAddr(), target)
		wait.Until(t, "a first call of "+target, func() error { _, err := client.Call(); return err })
		c.wg.Go(func() {
			for {
				select {
				case <-c.stop:
					return
				case <-time.After(5 * time.Millisecond):
				}
				_, err := client.Call()
				c.mu.Lock()
				c.calls++
				if err != nil {
					c.failures = append(c.failures, fmt.Sprintf("%s %s: %v", time.Now().Format(time.TimeOnly), target, err))
				}
				c.mu.Unlock()
			}
		})
	}
	return c
}

// check checks that calls were made since the previous check, and that none failed.
func (c *callers) check(t *testing.T, when string) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == 0 || len(c.failures) > 0 {
		t.Errorf("%s, %d of %d calls have failed: %s", when, len(c.failures), c.calls, strings.Join(c.failures[:min(5, len(c.failures))], "\n"))
	}
	t.Logf("%s: %d calls", when, c.calls)
	c.calls, c.failures = 0, nil
}

// answers returns the configuration that an istiod serves to a sidecar, a gateway and two gRPC clients.
func answers(t *testing.T, i *istiod.Istiod) map[string]*proxy.Config {
	t.Helper()
	page := proxy.Node{Name: "productpage-1", Namespace: "bookinfo", IP: "10.0.0.9", Labels: map[string]string{"app": "productpage"}}
	gateway := proxy.Node{Type: "router", Name: "ingress-1", Namespace: "istio-system", Labels: map[string]string{"istio": "ingressgateway"}}
	out := map[string]*proxy.Config{"sidecar": proxy.Read(t, i.XDSAddr(), page), "gateway": proxy.Read(t, i.XDSAddr(), gateway)}
	for _, target := range []string{"reviews.bookinfo.svc.cluster.local:9080", "app-1.mesh.svc.cluster.local:8000"} {
		config, err := proxy.FetchGRPC(t.Context(), i.XDSAddr(), target, proxy.Node{})
		if err != nil || len(config.Endpoints) == 0 {
			t.Fatalf("the configuration of a gRPC client for %s: %v %+v", target, err, config)
		}
		out[target] = config
	}
	return out
}

// TestTakeOver moves a running mesh, which consists of Bookinfo and 200 more objects, into IstioResources. Calls continue
// throughout, and istiod must serve the same proxy configuration after each step. Finally, the takeover is undone.
func TestTakeOver(t *testing.T) {
	node, c := meshwright.Start(t), Start(t)
	one := grpcecho.StartServerAt(t, "v1", "127.0.3.1:0")
	grpcecho.StartServerAt(t, "v2", fmt.Sprintf("127.0.3.2:%d", one.Port()))
	for _, namespace := range []string{"istio-system", "bookinfo", "mesh"} {
		c.Kubectl(t, "", "create", "namespace", namespace)
	}
	originals := bookinfo(t, one.Port()) + "---" + meshObjects(one.Port())
	applyOriginals := func() { c.Kubectl(t, originals, "apply", "-f", "-") }
	applyOriginals()
	node.Put(t, intent.Path(istiodCluster).URL(), "{metadata: {name: a}, spec: {configSourceHosts: [127.0.0.2], istio: {version: '1.30'}}}")
	cluster := strings.Replace(strings.TrimPrefix(istiodCluster, "/v2/cluster-providers/"), "/clusters/", "/", 1)
	i := istiod.Start(t, istiod.Config{
		ConfigSource: node.XDSAddr(2), Kubeconfig: c.Kubeconfig, DebounceAfter: 100 * time.Millisecond,
		Env: []string{"PILOT_ENABLE_GATEWAY_API=false"},
	})
	callers := startCallers(t, i, "reviews.bookinfo.svc.cluster.local:9080", "app-1.mesh.svc.cluster.local:8000", "app-2.mesh.svc.cluster.local:8000")
	before := answers(t, i)
	check := func(when string, inCluster int) {
		t.Helper()
		callers.check(t, when)
		if diff := cmp.Diff(before, answers(t, i), protocmp.Transform()); diff != "" {
			t.Errorf("%s, istiod's answers differ (-before +after):\n%s", when, diff)
		}
		out := c.Kubectl(t, "", "get", "istio-io", "--all-namespaces", "--output=name")
		if n := strings.Count(out, "\n"); n != inCluster {
			t.Errorf("%s, the API server has %d objects, want %d", when, n, inCluster)
		}
	}
	const all, left = 13 + 4*meshServices, 2 // an EnvoyFilter and a WasmPlugin stay

	taken := strings.Join(slices.DeleteFunc(strings.Split(originals, "\n---"), func(object string) bool {
		return strings.Contains(object, "kind: EnvoyFilter") || strings.Contains(object, "kind: WasmPlugin")
	}), "\n---")
	node.Run(t, meshwright.IstioResources(t, "clusters: ["+cluster+"]", taken), "apply", "-f", "-")
	waitForCopies(t, c, i, all-left)
	check("after the takeover", all)

	c.Kubectl(t, taken, "delete", "--wait=false", "-f", "-")
	waitForProxies(t, c, i)
	check("after deleting the originals", left)

	applyOriginals()
	waitForProxies(t, c, i)
	node.Run(t, "", "delete", "group", meshwright.OwnGroup, "--cascade")
	waitForCopies(t, c, i, 0)
	check("after undoing the takeover", all)
	close(callers.stop)
	callers.wg.Wait()
}

// waitForCopies waits until an istiod uses exactly want objects from Meshwright.
func waitForCopies(t *testing.T, c *Cluster, i *istiod.Istiod, want int) {
	t.Helper()
	wait.Until(t, "istiod to use Meshwright's copies", func() error {
		objects := i.Configz(t)
		n := len(slices.DeleteFunc(objects, func(o istiod.Object) bool { return len(o.ResourceVersion) != 24 }))
		if n != want {
			return fmt.Errorf("it has %d, want %d", n, want)
		}
		return nil
	})
	waitForProxies(t, c, i)
}

// markers counts the marker objects that waitForProxies creates, to give each marker a unique host name.
var markers atomic.Int64

// waitForProxies waits until an istiod has pushed its current configuration to its proxies. It applies a marker
// object: a proxy that has received the marker has also received all earlier objects.
func waitForProxies(t *testing.T, c *Cluster, i *istiod.Istiod) {
	t.Helper()
	host := fmt.Sprintf("marker-%d.example", markers.Add(1))
	marker := "{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: marker, namespace: default}, " +
		"spec: {hosts: [" + host + "], exportTo: [.], resolution: DNS, ports: [{number: 80, name: http, protocol: HTTP}]}}"
	c.Kubectl(t, marker, "apply", "-f", "-")
	wait.Until(t, "istiod to tell its proxies of "+host, func() error {
		if proxy.Read(t, i.XDSAddr(), proxy.Node{Name: "marker-1", Namespace: "default", IP: "10.0.0.6"}).Clusters["outbound|80||"+host] == nil {
			return errors.New("they have not heard of it")
		}
		return nil
	})
	c.Kubectl(t, marker, "delete", "-f", "-")
}
