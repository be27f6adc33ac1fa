package test

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// BenchmarkAgent measures the cost of an agent with 1,000 resources while nothing changes: its
// memory, and the bytes on the link to its hub in a minute, TLS included.
func BenchmarkAgent(b *testing.B) {
	hub, agent := hubFlags(b)
	h := meshwright.Start(b, hub...)
	h.Run(b, "", "apply", "-f", exampleFile)
	var documents strings.Builder
	for i := range 1000 {
		name, body := meshwright.Raw(b, "edge/shop-1", fmt.Sprintf(`
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: route-%[1]d, namespace: shop}
spec: {hosts: [route-%[1]d.example], http: [{route: [{destination: {host: one.example}, weight: 90}, {destination: {host: two.example}, weight: 10}]}]}`, i))
		_ = name
		fmt.Fprintf(&documents, "---\n{anchor: %s/istio-resources, %s\n", webIntents, strings.TrimPrefix(body, "{"))
	}
	h.Run(b, documents.String(), "apply", "-f", "-")
	link := newCountingProxy(b, h.TLSAddr())
	r := meshwright.NewAgent(b, append(agent, "--hub", link.addr, "--join-token", h.JoinToken(b, "edge/shop-1"))...)
	r.Launch(b)
	r.WaitReady(b)
	time.Sleep(10 * time.Second) // the first synchronization is over, and its memory is returned
	for b.Loop() {
		before := link.bytes.Load()
		time.Sleep(time.Minute)
		b.ReportMetric(float64(link.bytes.Load()-before), "B/min")
	}
	status := testfile.Read(b, fmt.Sprintf("/proc/%d/status", r.PID()))
	for _, field := range []string{"VmRSS", "RssAnon"} {
		_, rest, _ := strings.Cut(status, field+":")
		var kB float64
		if _, err := fmt.Sscan(rest, &kB); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(kB/1e3, field+"-MB")
	}
	b.ReportMetric(r.Metric(b, `meshwright_agent_resources{cluster="edge/shop-1"}`), "resources")
}

// countingProxy passes connections on to an address, and counts their bytes.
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
					_, _ = io.Copy(into, io.TeeReader(from, p)) // it ends with the connection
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
