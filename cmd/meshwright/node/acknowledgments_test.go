package node

import (
	"crypto/rand"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestAcknowledgmentsSurviveRestart checks that a restarted node reports the versions that an istiod
// acknowledged, even before that istiod reconnects.
func TestAcknowledgmentsSurviveRestart(t *testing.T) {
	c := testConfig(t)
	n := start(t, c)
	putCluster(t, n)
	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, n.XDSAddr()))
	istiod.Ask("networking.istio.io/v1alpha3/VirtualService")
	istiod.Ack(istiod.Next())
	istiod.Close() // The server has processed the acknowledgment by the time it closes the stream.
	mustStop(t, n)
	status, text := call(t, start(t, c), "GET", statusURL(clusterURL), "")
	var got struct {
		Connectivity string
		Types        []struct {
			Type         string
			Acknowledged *struct{ Version string }
		}
	}
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%d %s: %v", status, text, err)
	}
	if got.Connectivity != "Disconnected" {
		t.Errorf("connectivity = %q, want Disconnected", got.Connectivity)
	}
	for _, typ := range got.Types {
		if typ.Type == "networking.istio.io/VirtualService" {
			if typ.Acknowledged == nil || typ.Acknowledged.Version == "" {
				t.Errorf("the acknowledgment is forgotten: %s", text)
			}
			return
		}
	}
	t.Errorf("the type is not in the status: %s", text)
}

// TestInstallerReportSurvivesRestart checks that the report of a cluster's installer survives a
// restart of the node.
func TestInstallerReportSurvivesRestart(t *testing.T) {
	c := testConfig(t)
	n := start(t, c)
	putCluster(t, n)
	if status, text := call(t, n, "POST", clusterURL+"/reports", `{"revision":1,"hash":"x","objects":[{"kind":"Service","name":"s","state":"Failed","message":"m"}]}`); status != 204 {
		t.Fatalf("%d %s", status, text)
	}
	mustStop(t, n)
	status, text := call(t, start(t, c), "GET", statusURL(clusterURL), "")
	if want := `"failed":1,"objects":[{"kind":"Service","name":"s","message":"m"}]`; !strings.Contains(text, want) {
		t.Errorf("%d %s: want %s", status, text, want)
	}
}

// TestLargeAcknowledgments checks that reports are stored even if together they exceed the size of a log entry.
func TestLargeAcknowledgments(t *testing.T) {
	n := start(t, testConfig(t))
	var clusters []intent.Path
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		cluster := intent.ClusterPath("edge", name)
		mustCall(t, n, 201, "PUT", cluster.URL(), `{"spec":{}}`)
		clusters = append(clusters, cluster)
	}
	for _, cluster := range clusters {
		facts := &intent.ClusterFacts{}
		for range intent.MaxFactsBytes / len(rand.Text()) { // random, because reports are compressed
			facts.Errors = append(facts.Errors, rand.Text())
		}
		n.tracker.RecordFacts(cluster, "digest", facts)
	}
	wait.True(t, "all facts are stored", func() bool {
		n.writeAcknowledgments(t.Context())
		return !slices.ContainsFunc(clusters, func(p intent.Path) bool { return n.store.State().Facts(p).Facts == nil })
	})
}

// TestAgentAcknowledgesOnlyWhatWasSent has an agent report configurations that its cluster never had, and then real
// configurations.
func TestAgentAcknowledgesOnlyWhatWasSent(t *testing.T) {
	servers, c := accesstest.NewCA(t), testConfig(t)
	c.XDSCert, c.XDSKey = servers.ServerFiles()
	n := start(t, c)
	putFirstEntry(t, n, "one")
	agent := newSimulatedAgent(t, servers)
	if answer := agent.join(n, joinToken(t, n)); answer != "OK" {
		t.Fatalf("join: %s", answer)
	}
	current := func() (intent.Revision, string, string) {
		st := n.store.State()
		summary := n.snapshots.Build(st, clusterKey).Summary()
		return st.Revision(), summary.XDSHash(), summary.Version(func(*resource.Type) bool { return true })
	}
	was, oldHash, oldBundle := current()
	putEntry(t, n, "two")
	is, hash, bundle := current()
	client := agentpb.NewReportsClient(agent.dial(n))
	for i, test := range []struct {
		name, timeline, hash, bundle string
		revision, want, confirmed    intent.Revision
	}{
		{"a revision of the future", "", hash, bundle, 1e15, 0, 0},
		{"a made-up configuration", "", "0123", "4567", is, 0, 0},
		{"an old configuration as the current one", "", oldHash, oldBundle, is, 0, 0},
		{"a timeline of the future", "next", hash, bundle, is, 0, 0},
		{"an old configuration", "", oldHash, oldBundle, was, was, was},
		{"the current configuration", "", hash, bundle, is, is, is},
	} {
		digest := strconv.Itoa(i)
		if _, err := client.Report(t.Context(), &agentpb.ReportRequest{
			Cluster: "edge/a", Timeline: test.timeline, Revision: uint64(test.revision), Version: test.hash, Digest: digest,
			InstallationDigest: digest, Installation: &agentpb.Installation{Revision: uint64(test.revision), Version: test.bundle},
		}); err != nil {
			t.Fatal(err)
		}
		var st *state.State
		wait.True(t, "the report of "+test.name+" is stored", func() bool {
			n.writeAcknowledgments(t.Context())
			st = n.store.State()
			return st.AgentStatus(clusterKey).Version == test.hash && st.InstallerStatus(clusterKey).Version == test.bundle
		})
		got := []intent.Revision{st.AgentStatus(clusterKey).Revision, st.InstallerStatus(clusterKey).Revision, st.AcknowledgedSnapshot(clusterKey).Revision}
		if want := []intent.Revision{test.want, test.want, test.confirmed}; !slices.Equal(got, want) {
			t.Errorf("after a report of %s, the agent, its bundle and the snapshot are at %v, want %v", test.name, got, want)
		}
	}
}
