package agent

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/server/agent/facts"
	"github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// serveIstiod serves the debug pages of an istiod without objects and proxies, and returns their address.
func serveIstiod(t *testing.T) string {
	pages := map[string]string{"/version": "1.31.0-commit-Clean", "/debug/mesh": "{}", "/metrics": ""}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page, isListed := pages[r.URL.Path]
		if !isListed {
			page = "[]"
		}
		io.WriteString(w, page)
	}))
	t.Cleanup(srv.Close)
	return srv.Listener.Addr().String()
}

// istiodPod returns a Pod with the ID NAME.NAMESPACE. metadata is empty, or further fields that end with a comma.
func istiodPod(id, address, ready, metadata string) string {
	name, namespace, _ := strings.Cut(id, ".")
	ip, port, _ := net.SplitHostPort(address)
	return fmt.Sprintf(`{"metadata": {%s "name": %q, "namespace": %q, "labels": {"app": "istiod"}},
		"spec": {"containers": [{"name": "discovery", "ports": [{"name": "http-monitoring", "containerPort": %s}]}]},
		"status": {"podIP": %q, "conditions": [{"type": "Ready", "status": %q}]}}`, metadata, name, namespace, port, ip, ready)
}

// TestReplicas scales istiod up and down. Only a ready replica that fails, or an unknown replica, is an error.
func TestReplicas(t *testing.T) {
	t.Parallel()
	events := make(chan string)
	apiServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("watch") {
			io.WriteString(w, `{"items": []}`)
			return
		}
		for {
			w.(http.Flusher).Flush()
			select {
			case event := <-events:
				io.WriteString(w, event)
			case <-r.Context().Done():
				return
			}
		}
	}))
	t.Cleanup(apiServer.Close)
	reader, err := facts.NewReader(&rest.Config{Host: apiServer.URL}, &testfile.Memory{})
	if err != nil {
		t.Fatal(err)
	}

	store, cluster, c := fleettest.Clusters(t, 1), fleettest.ClusterPath(0), DefaultConfig()
	c.IstiodNamespace, c.Istiods.SettleTime = "istio-system", 0
	tracker := clusters.NewTracker(clusters.TrackerConfig{Store: store})
	r, err := newReplicas(c, tracker, reader)
	if err != nil {
		t.Fatal(err)
	}
	cache := snapshot.DefaultConfig()
	cache.Source = store
	target := istiod.Target{Snapshot: snapshot.New(cache).Build(store.State(), cluster)}
	r.updatePods(t.Context()) // starts the watch

	const a, b, deleted = "a.istio-system", "b.istio-system", `"deletionTimestamp": "2026-01-01T00:00:00Z",`
	first, second, closed := serveIstiod(t), serveIstiod(t), process.FreeAddr(t)
	send := func(pod string) { events <- `{"type": "MODIFIED", "object": ` + pod + `}` }
	update := func(pod string) {
		send(pod)
		wait.True(t, "the agent sees the pod", func() bool { return r.updatePods(t.Context()) })
	}
	connect := func(id string) *clusters.Connection {
		return tracker.Connect(cluster, response.Peer{Node: "sidecar~10.0.0.1~" + id + "~istio-system.svc.cluster.local"})
	}
	expect := func(when, ackError, readError string, addresses ...string) {
		t.Helper()
		report, _ := r.compare(t.Context(), target)
		var asked []string
		for _, i := range report.Istiods {
			asked = append(asked, i.Name)
		}
		subject := func(message string) string { return strings.Split(message, ": ")[0] }
		if diff := cmp.Diff([]any{ackError, readError, addresses}, []any{subject(report.AckError), subject(report.ReadError), asked}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", when, diff)
		}
	}

	expect("without pods", "no istiod is connected to the agent", "no pod with the label app=istiod is ready in namespace istio-system")
	send(istiodPod("impostor.shop", second, "True", ""))
	update(istiodPod(a, first, "True", ""))
	connect(a)
	expect("with a tenant's pod that has istiod's label", "", "", first)

	update(istiodPod(b, closed, "False", ""))
	expect("while a replica starts", "", "", first)
	connection := connect(b)
	expect("when it has connected", "", "", first)
	update(istiodPod(b, second, "True", ""))
	expect("when it is ready", "", "", first, second)

	update(istiodPod(b, closed, "True", ""))
	expect("when it is ready, but doesn't respond", "", "istiod at "+closed, first)
	update(istiodPod(b, closed, "True", deleted))
	expect("while it terminates", "", "", first)
	connection.Close()
	expect("when it has disconnected", "", "", first)

	connection = connect("c.elsewhere")
	expect("with a replica in another namespace", "", "2 istiods are connected to the agent, but too few istiod pods are ready in namespace istio-system", first)
	connection.Close()

	apiServer.Listener.Close()
	apiServer.CloseClientConnections()
	wait.True(t, "the watch has failed", func() bool { return reader.Read(t.Context(), nil, istiod.Observation{}, time.Now()).Kubernetes == nil })
	expect("without the API server", "", "", first)
}

// TestRestartingIstiod checks that the objects that an istiod lacked before it acknowledged them are never reported
// without an AckError, because the hub would count them as rejected.
func TestRestartingIstiod(t *testing.T) {
	t.Parallel()
	store, cluster := fleettest.Fleet(t, 2), fleettest.ClusterPath(0)
	cache := snapshot.DefaultConfig()
	cache.Source = store
	snap := snapshot.New(cache).Build(store.State(), cluster)
	tracker := clusters.NewTracker(clusters.TrackerConfig{Store: store})
	connect := func() *clusters.Connection {
		c := tracker.Connect(cluster, response.Peer{})
		for _, typ := range resource.XDSTypes {
			c.Sent(typ.GroupKind(), snap.XDSResources(typ.ID).Version(), snap.Revision)
			c.Acknowledged(typ.GroupKind(), snap.XDSResources(typ.ID).Version())
		}
		return c
	}

	var reads atomic.Int32
	duringRead := make(chan func(), 1)
	pages := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: serveIstiod(t)})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/debug/configz" {
			reads.Add(1)
			if len(duringRead) > 0 {
				(<-duringRead)()
			}
		}
		pages.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	c := DefaultConfig()
	c.Istiods.URLs, c.Istiods.SettleTime, c.Istiods.ReadInterval = []string{server.URL}, 0, time.Hour
	r, err := newReplicas(c, tracker, nil)
	if err != nil {
		t.Fatal(err)
	}
	expect := func(when, ackError string, isRead bool) {
		t.Helper()
		report, _ := r.compare(t.Context(), istiod.Target{Snapshot: snap})
		got := []any{strings.Split(report.AckError, ": ")[0], reads.Swap(0) > 0, len(report.Unused) > 0}
		if diff := cmp.Diff([]any{ackError, isRead, true}, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", when, diff)
		}
	}

	expect("while istiod starts", "no istiod is connected to the agent", true)
	connection := connect()
	expect("when it has acknowledged the objects", "", true)
	expect("when nothing has changed", "", false)

	connection.Close()
	connection = connect()
	duringRead <- connection.Close
	expect("when it restarts during a reading", "an istiod reconnected or received an update while the agent was reading its configuration", true)
}
