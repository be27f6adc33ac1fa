package intentapi_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// attention returns the state and the message of each cluster that the status of the fleet names.
func (s *server) attention() map[string]string {
	s.t.Helper()
	out := map[string]string{}
	for _, c := range s.must(200, "GET", "/v2/status", "").member(s.t, "needsAttention").([]any) {
		listed := c.(map[string]any)
		out[listed["cluster"].(string)] = describeState(listed)
	}
	return out
}

func describeState(status map[string]any) string {
	message, _ := status["message"].(string)
	return fmt.Sprint(status["state"], " ", message)
}

// connect records a connection of a cluster.
func (s *server) connect(cluster, protocol string) *clusters.Connection {
	return s.tracker.Connect(intent.ClusterPath("acme", cluster), response.Peer{Address: "192.0.2.50:1234", Protocol: protocol})
}

// acknowledgeAll has a connection acknowledge the current configuration of its cluster.
func (s *server) acknowledgeAll(c *clusters.Connection, cluster string) {
	snap := s.snapshots.Build(s.store.Set(), intent.ClusterPath("acme", cluster))
	for _, typ := range resource.XDSTypes {
		c.Sent(typ.GroupKind(), snap.XDSResources(typ.ID).Version(), snap.Revision)
		c.Acknowledged(typ.GroupKind(), snap.XDSResources(typ.ID).Version())
	}
}

// relayReports stores a report of the relay of edge-1 about the current configuration.
func (s *server) relayReports(report intent.RelayReport) {
	s.t.Helper()
	snap := s.snapshots.Build(s.store.Set(), intent.ClusterPath("acme", "edge-1"))
	s.tracker.RecordReport(snap.Cluster, snap.Summary().XDSHash(), snap.Revision, &report)
	if _, err := s.store.Propose(s.t.Context(), state.Command{Kind: state.Acknowledge, At: time.Now(), Acknowledgments: s.tracker.TakeAcknowledgments()}); err != nil {
		s.t.Fatal(err)
	}
}

// TestClusterStates brings a cluster into each state, and checks that the status of the cluster,
// the status of the fleet, its event stream and its metrics agree, and what an intent's status says.
func TestClusterStates(t *testing.T) {
	const (
		awaited    = "the relay has not reported on istiod yet"
		noIstiod   = "no istiod is connected to the relay"
		unreported = "some objects are delivered in the bundle, and no installer has reported"
		policy     = `{"metadata":{"name":"s"},"spec":{"clusters":{"clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]},
			"resource":{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy","metadata":{"name":"s"},"spec":{"podSelector":{},"policyTypes":["Ingress"]}}}}`
	)
	used := intent.RelayReport{Istiods: []intent.Istiod{{Name: "i"}}, Objects: 40, Used: 40}
	relay := func(s *server) *clusters.Connection {
		c := s.connect("edge-1", clusters.RelayProtocol)
		s.acknowledgeAll(c, "edge-1")
		return c
	}
	reporting := func(report intent.RelayReport) func(*server) {
		return func(s *server) {
			relay(s)
			s.relayReports(report)
		}
	}
	changed := func(s *server) {
		c := relay(s)
		s.relayReports(used)
		s.must(200, "PUT", inboundPath, strings.Replace(inboundBody, "8080", "8081", 1))
		s.acknowledgeAll(c, "edge-1")
	}
	withoutGateway := func(s *server) { // the client on edge-1 can't reach its service
		s.must(201, "POST", clustersPath, `{"metadata":{"name":"edge-3"}}`)
		s.must(200, "PUT", groupPath, `{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[
			{"app":"basket","clusters":[{"clusterProvider":"acme","cluster":"edge-3"}]},
			{"app":"web","clusters":[{"clusterProvider":"acme","cluster":"edge-1"}]}],"serviceAccounts":{"web":"web"}}}`)
	}
	for name, test := range map[string]struct {
		prepare         func(*server)
		later           time.Duration
		cluster, intent string // the state of the cluster with the beginning of its message, and that of the intent
	}{
		"an istiod":                      {func(s *server) { s.acknowledgeAll(s.connect("edge-1", "sotw"), "edge-1") }, time.Hour, "InSync ", "InSync"},
		"a relay that reads back":        {reporting(used), time.Hour, "InSync ", "InSync"},
		"a relay that does not":          {reporting(intent.RelayReport{Objects: 40}), time.Hour, "InSync ", "InSync"},
		"a relay without an istiod":      {reporting(intent.RelayReport{AckError: noIstiod}), 0, "Unverified " + noIstiod, "Unverified"},
		"a read-back that fails":         {reporting(intent.RelayReport{ReadError: "no token"}), 0, "Unverified the relay can't read istiod's configuration: no token", "Unverified"},
		"a relay about to report":        {func(s *server) { relay(s) }, 0, "Pending " + awaited, "Sent"},
		"a relay that never reports":     {func(s *server) { relay(s) }, time.Hour, "Unverified the cluster's relay has never reported", "Unverified"},
		"a change about to be reported":  {changed, 0, "Pending " + awaited, "Sent"},
		"a change that is not reported":  {changed, time.Hour, "Unverified the cluster's relay has not reported on istiod since", "Unverified"},
		"a relay that stopped reporting": {reporting(used), 3 * time.Hour, "Unverified the cluster's relay has not reported on istiod since", "Unverified"},
		"more unused objects than named": {reporting(intent.RelayReport{Istiods: used.Istiods, Objects: 40, Used: 1}), 0, "Rejected istiod does not use 39 of 40 objects", "Unverified"},
		"a relay of relays that reconnects at a later revision": {func(s *server) {
			c := relay(s)
			s.relayReports(used)
			c.Close()
			s.must(201, "POST", clustersPath, `{"metadata":{"name":"edge-3"}}`)
			relay(s)
		}, time.Hour, "InSync ", "InSync"},
		"a relay that left without an istiod": {func(s *server) {
			c := relay(s)
			s.relayReports(intent.RelayReport{AckError: noIstiod})
			c.Close()
		}, 0, "Disconnected ", "Unverified"},
		"an istiod that has replaced a relay": {func(s *server) {
			s.relayReports(intent.RelayReport{AckError: noIstiod})
			s.acknowledgeAll(s.connect("edge-1", "sotw"), "edge-1")
		}, 0, "InSync ", "InSync"},
		"an object that needs an installer": {func(s *server) {
			s.must(201, "POST", tgPath+"/istio-resources", policy)
			s.acknowledgeAll(s.connect("edge-1", "sotw"), "edge-1")
		}, 0, "Unverified " + unreported, "InSync"},
		"an istiod of a cluster that takes only bundles": {func(s *server) {
			s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"network":"n1","delivery":"bundle","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]}}`)
			s.acknowledgeAll(s.connect("edge-1", "sotw"), "edge-1")
		}, 0, "Unverified " + unreported, "Pending"},
		"an installer of everything":        {func(s *server) { s.install("") }, 0, "InSync ", "InSync"},
		"an installer that needs an istiod": {func(s *server) { s.install("?channel=bundle-only") }, 0, "NeverSeen ", "Pending"},
		"a generation problem": {func(s *server) {
			withoutGateway(s)
			s.acknowledgeAll(s.connect("edge-1", "sotw"), "edge-1")
		}, 0, "Incomplete it has 1 generation problem", "Incomplete"},
		"a generation problem and no istiod": {func(s *server) {
			withoutGateway(s)
			reporting(intent.RelayReport{AckError: noIstiod})(s)
		}, 0, "Unverified " + noIstiod + "; it has 1 generation problem", "Incomplete"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var later atomic.Int64
			s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
				c.Now = func() time.Time { return time.Now().Add(time.Duration(later.Load())) }
			})
			s.fleet()
			test.prepare(s)
			later.Store(int64(test.later))
			got := describeState(s.must(200, "GET", edge1+"/status", "").decoded(t).(map[string]any))
			if !strings.HasPrefix(got, test.cluster) {
				t.Fatalf("the cluster is %q, want %q", got, test.cluster)
			}
			diff(t, "the intent", test.intent, s.states(inboundPath)["acme/edge-1"])
			fleet := s.attention()
			if _, isNamed := fleet["acme/edge-1"]; !isNamed {
				fleet["acme/edge-1"] = "InSync "
			}
			diff(t, "the fleet", got, fleet["acme/edge-1"])
			(&fleetWatcher{t: t, events: s.stream(t.Context(), "/v2/status/watch")}).until(fleet)
			counts, metrics := map[string]int{}, s.must(200, "GET", "/metrics", "").body
			for _, described := range fleet {
				counts[strings.Fields(described)[0]]++
			}
			for state, count := range counts {
				if line := fmt.Sprintf("meshwright_fleet_cluster_states{state=%q} %d\n", state, count); !strings.Contains(metrics, line) {
					t.Errorf("the metrics lack %s", line)
				}
			}
		})
	}
}

// install reports as the installer of edge-1 that it has applied the bundle of a query.
func (s *server) install(query string) {
	s.t.Helper()
	bundle := s.must(200, "GET", edge1+"/bundle"+query, "")
	s.must(204, "POST", edge1+"/reports", `{"revision":`+bundle.header.Get("Meshwright-Revision")+`,"hash":`+bundle.header.Get("ETag")+`}`)
}

// TestWorstClustersFirst checks that clusters that are only away do not push others off the page.
func TestWorstClustersFirst(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.MaxPage = 1 })
	s.fleet()
	s.connect("edge-2", "sotw")
	diff(t, "the page", map[string]string{"acme/edge-2": "Pending "}, s.attention())
}

// TestTypeStateBehindRelay checks that a lagging type is no evidence for the others.
func TestTypeStateBehindRelay(t *testing.T) {
	s := start(t)
	s.fleet()
	s.acknowledgeAll(s.connect("edge-1", clusters.RelayProtocol), "edge-1")
	s.must(200, "PUT", inboundPath, strings.Replace(inboundBody, "8080", "8081", 1))
	if status := s.must(200, "GET", edge1+"/status", "").body; strings.Contains(status, `"InSync"`) {
		t.Errorf("a type is in sync, and the relay has never reported: %s", status)
	}
}
