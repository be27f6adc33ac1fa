package test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// hubFlags returns the flags of a hub that serves agents.
func hubFlags(t testing.TB) []string {
	t.Helper()
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles()
	return []string{"--xds-cert", cert, "--xds-key", key}
}

// hubAddr returns a node's TLS address, using the host name in its certificate.
func hubAddr(h *meshwright.Node) string {
	return strings.Replace(h.TLSAddr(), "127.0.0.1", "localhost", 1)
}

// TestAgentWithoutHub checks that an istiod becomes ready while the hub is down, and that the agent later
// receives only the changes that it missed.
func TestAgentWithoutHub(t *testing.T) {
	t.Parallel()
	hub := hubFlags(t)
	h := meshwright.Start(t, hub...)
	h.Run(t, "", "apply", "-f", exampleFile)
	path, body := counterResource(t, 1)
	h.Put(t, path, body)
	r := meshwright.NewAgent(t, "--hub", hubAddr(h), "--join-token", h.JoinToken(t, "edge/shop-1"))
	r.Launch(t)
	r.WaitReady(t)
	r.Stop(t)
	path, body = counterResource(t, 2)
	h.Put(t, path, body)
	h.Stop(t)

	r.Launch(t)
	r.WaitReady(t)
	i := istiod.Start(t, istiod.Config{ConfigSource: r.XDSAddr()})
	if got := counterOf(readConfig(t, i)); got != 1 {
		t.Errorf("without a hub, istiod has write %v, want the last one that the agent got", got)
	}
	g := watchConfig(t, i)
	h.Launch(t)
	h.WaitReady(t)
	back := time.Now()
	waitForBundle(t, h, i, "edge/shop-1")
	t.Logf("the cluster was in sync %s after the hub was ready", time.Since(back).Round(time.Millisecond))
	g.stopAndReport(t)
	received := r.Metric(t, `meshwright_agent_hub_bytes_total{direction="received"}`)
	if limit := float64(3*len(body) + 4096); received > limit {
		t.Errorf("the agent received %v bytes after one change, want at most %v", received, limit)
	}
}

// TestAgentFailover kills all hub nodes one by one, starting with the node that serves the agent, and then
// restarts them. The istiod behind the agent must never lose an object.
func TestAgentFailover(t *testing.T) {
	t.Parallel()
	hub := hubFlags(t)
	var hubs []*meshwright.Node
	var raft, addrs []string
	for range 3 {
		h := meshwright.New(t, hub...)
		hubs, raft, addrs = append(hubs, h), append(raft, h.RaftAddr()), append(addrs, hubAddr(h))
	}
	for _, h := range hubs {
		h.AddFlags("--join", strings.Join(raft, ","), "--bootstrap-expect", "3")
		h.Launch(t)
	}
	for _, h := range hubs {
		h.WaitReady(t)
	}
	hubs[0].Run(t, "", "apply", "-f", exampleFile)
	path, body := counterResource(t, 1)
	hubs[0].Put(t, path, body)
	r := meshwright.NewAgent(t, "--hub", strings.Join(addrs, ","), "--join-token", hubs[0].JoinToken(t, "edge/shop-1"))
	r.Launch(t)
	r.WaitReady(t)
	i := istiod.Start(t, istiod.Config{ConfigSource: r.XDSAddr()})
	waitForBundle(t, hubs[0], i, "edge/shop-1")
	g := watchConfig(t, i)

	first := 0
	wait.Until(t, "a hub to serve the agent", func() error {
		var status struct {
			Connections []struct{ Member, Protocol string }
		}
		hubs[0].Get(t, "/v2/clusters/shop-1/status", &status)
		for _, c := range status.Connections {
			if first = slices.Index(raft, c.Member); c.Protocol == "agent" && first >= 0 {
				return nil
			}
		}
		return fmt.Errorf("the connections are %v", status.Connections)
	})
	killed := time.Now()
	hubs[first].Kill()
	wait.Until(t, "another hub to serve the agent", func() error {
		if status := r.Status(t); !status.Connected || status.Since.Before(killed) {
			return fmt.Errorf("the agent says %+v", status)
		}
		return nil
	})
	t.Logf("another hub served the agent after %s", r.Status(t).Since.Sub(killed).Round(time.Millisecond))
	left := hubs[(first+1)%3]
	writeCounter(t, left, i, 2)
	hubs[(first+2)%3].Kill()
	left.Kill()
	for _, h := range hubs {
		h.Launch(t)
	}
	for _, h := range hubs {
		h.WaitReady(t)
	}
	writeCounter(t, hubs[0], i, 3)
	g.stopAndReport(t)
}

// TestUnusedObjects sends istiod an object for another Istio revision, and an object whose name is already
// taken in the cluster. istiod acknowledges both, and the agent must detect that istiod uses neither.
func TestUnusedObjects(t *testing.T) {
	t.Parallel()
	hub := hubFlags(t)
	h := meshwright.Start(t, hub...)
	h.Run(t, "", "apply", "-f", exampleFile)
	put := func(manifest string) (statusURL string) {
		name, body := meshwright.Raw(t, "edge/shop-1", manifest)
		h.Put(t, group+"/istio-resources/"+name, body)
		return "/v2/projects/shop/groups/prod/istio-resources/" + name + "/status"
	}
	gateway := func(revision string) string {
		return "{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: other, labels: {istio.io/rev: " + revision + "}}, " +
			"spec: {selector: {a: b}, servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ['*']}]}}"
	}
	dropped := put(gateway("canary"))
	shadowed := put("{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: own}, spec: {workloadSelector: {labels: {a: b}}, egress: [{hosts: [./*]}]}}")

	debugAddr := process.FreeAddr(t)
	r := meshwright.NewAgent(t, "--hub", hubAddr(h), "--join-token", h.JoinToken(t, "edge/shop-1"), "--istiod", "http://"+debugAddr)
	r.Launch(t)
	r.WaitReady(t)
	istiod.Start(t, istiod.Config{
		HTTPAddr: debugAddr, Revision: "stable",
		MeshConfig: "configSources: [{address: 'k8s://'}, {address: 'xds://" + r.XDSAddr() + "'}]", // the first source takes precedence
		Objects:    []string{"{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {namespace: shop, name: own}, spec: {egress: [{hosts: [shop/*]}]}}"},
	})
	waitForStates := func(want string) {
		t.Helper()
		wait.Until(t, "the status to be "+want, func() error {
			var cluster struct {
				Agent struct {
					Objects, Used int
					Istiods       []any
					Unused        []struct{ Kind, Name, State string }
				}
			}
			h.Get(t, "/v2/clusters/shop-1/status", &cluster)
			got := fmt.Sprint(len(cluster.Agent.Istiods), cluster.Agent.Unused, cluster.Agent.Objects-cluster.Agent.Used)
			for _, url := range []string{dropped, shadowed, "/v2/projects/shop/groups/prod/services/catalog/status"} {
				var status response.IntentStatus
				h.Get(t, url, &status)
				got += " " + string(status.Clusters[0].Sync.State)
			}
			if got != want {
				return fmt.Errorf("it is %s", got)
			}
			return nil
		})
	}
	const isDropped = "1 [{Gateway other Dropped} {Sidecar own Shadowed}] 2 Failed Failed InSync"
	waitForStates(isDropped)
	put(gateway("stable"))
	waitForStates("1 [{Sidecar own Shadowed}] 1 InSync Failed InSync")
	put(gateway("canary"))
	pushed := time.Now()
	waitForStates(isDropped)
	t.Logf("the status showed the dropped object after %s", time.Since(pushed).Round(time.Millisecond))
}
