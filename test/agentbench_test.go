package test

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/kubernetes"
	"github.com/meshwright/meshwright/test/meshwright"
)

// BenchmarkAgent measures the idle cost of an agent with 1,000 resources: its memory, and the bytes per minute
// on its connection to the hub, including TLS. The cluster has a real API server with 500 pods, and a real
// istiod. The resources are delivered either to istiod or to the API server.
func BenchmarkAgent(b *testing.B) {
	for _, delivery := range []string{"xds", "bundle"} {
		b.Run(delivery, func(b *testing.B) { measureAgent(b, delivery) })
	}
}

// startPods starts a cluster with 500 Pod objects that belong to 50 Services. The pods do not run.
func startPods(b *testing.B) *kubernetes.Cluster {
	b.Helper()
	c := kubernetes.Start(b)
	apply := func(path, format string, args ...any) {
		if err := c.Apply(b, "/api/v1/namespaces/"+path, fmt.Sprintf(format, args...)); err != nil {
			b.Fatal(err)
		}
	}
	for _, name := range []string{"istio-system", "shop"} {
		apply(name, "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s}", name)
	}
	apply("shop/serviceaccounts/default", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}")
	var env strings.Builder // makes a pod about as large as one with a sidecar
	for i := range 60 {
		fmt.Fprintf(&env, "{name: VARIABLE_%d, value: %s},", i, strings.Repeat("x", 60))
	}
	for i := range 500 {
		app := fmt.Sprint("app-", i%50)
		if i%50 == 0 {
			app = "catalog" // the example fleet's service
		}
		if i < 50 {
			apply("shop/services/"+app, "apiVersion: v1\nkind: Service\nmetadata: {name: %s}\nspec: {selector: {app: %[1]s}, ports: [{name: http, port: 80}]}", app)
		}
		apply(fmt.Sprint("shop/pods/pod-", i), "apiVersion: v1\nkind: Pod\nmetadata: {name: pod-%d, labels: {app: %s}}\n"+
			"spec: {containers: [{name: app, image: app}, {name: istio-proxy, image: proxy, env: [%s]}]}", i, app, env.String())
	}
	return c
}

func measureAgent(b *testing.B, delivery string) {
	hub := hubFlags(b)
	h, cluster := meshwright.Start(b, hub...), startPods(b)
	h.Run(b, strings.Replace(testfile.Read(b, exampleFile), "network: shop-1", "network: shop-1\n  delivery: "+delivery, 1), "apply", "-f", "-")
	var documents strings.Builder
	for i := range 1000 {
		name, body := meshwright.Raw(b, "edge/shop-1", fmt.Sprintf(`
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: route-%[1]d, namespace: shop}
spec: {hosts: [route-%[1]d.example], http: [{route: [{destination: {host: one.example}, weight: 90}, {destination: {host: two.example}, weight: 10}]}]}`, i))
		documents.WriteString(meshwright.Document(b, group+"/istio-resources/"+name, body))
	}
	h.Run(b, documents.String(), "apply", "-f", "-")
	link := newCountingProxy(b, h.TLSAddr())
	debugAddr := process.FreeAddr(b)
	r := meshwright.NewAgent(b, "--hub", link.addr, "--join-token", h.JoinToken(b, "edge/shop-1"),
		"--kubeconfig", cluster.Kubeconfig, "--istiod", "http://"+debugAddr)
	r.Launch(b)
	r.WaitReady(b)
	istiod.Start(b, istiod.Config{ConfigSource: r.XDSAddr(), HTTPAddr: debugAddr})
	wait.Within(b, 5*time.Minute, "the agent to apply the objects", func() error {
		var status response.ClusterStatus
		if h.Get(b, "/v2/clusters/shop-1/status", &status); status.Installer == nil || status.Installer.State != response.StateInSync {
			return fmt.Errorf("the status is %+v", status.Installer)
		}
		return nil
	})
	memory := func(field string) (megabytes float64) {
		_, rest, _ := strings.Cut(testfile.Read(b, fmt.Sprintf("/proc/%d/status", r.PID())), field+":")
		var kiB float64
		if _, err := fmt.Sscan(rest, &kiB); err != nil {
			b.Fatal(err)
		}
		return kiB * 1024 / 1e6
	}
	time.Sleep(10 * time.Second) // wait for the initial sync to finish
	var highest float64
	for b.Loop() {
		before := link.bytes.Load()
		for range 60 {
			time.Sleep(time.Second)
			highest = max(highest, memory("RssAnon"))
		}
		b.ReportMetric(float64(link.bytes.Load()-before), "B/min")
	}
	b.ReportMetric(highest, "highest-RssAnon-MB")
	b.ReportMetric(memory("RssAnon"), "RssAnon-MB")
	b.ReportMetric(memory("VmRSS"), "VmRSS-MB")
	b.ReportMetric(r.Metric(b, "go_memstats_next_gc_bytes")/1e6, "heap-goal-MB")
	b.ReportMetric(r.Metric(b, `meshwright_agent_resources{cluster="edge/shop-1"}`), "resources")
}

// countingProxy forwards connections to an address and counts the bytes transferred.
type countingProxy struct {
	addr  string
	bytes atomic.Int64
}

func newCountingProxy(b *testing.B, to string) *countingProxy {
	b.Helper()
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = lis.Close() })
	p := &countingProxy{addr: strings.Replace(lis.Addr().String(), "127.0.0.1", "localhost", 1)}
	go func() {
		for {
			client, err := lis.Accept()
			if err != nil {
				return // the benchmark has ended
			}
			server, err := net.Dial("tcp", to)
			if err != nil {
				_ = client.Close()
				continue
			}
			for from, into := range map[net.Conn]net.Conn{client: server, server: client} {
				go func() {
					_, _ = io.Copy(into, io.TeeReader(from, p)) // returns when the connection closes
					_ = into.Close()
				}()
			}
		}
	}()
	return p
}

// Write counts bytes.
func (p *countingProxy) Write(b []byte) (int, error) {
	p.bytes.Add(int64(len(b)))
	return len(b), nil
}
