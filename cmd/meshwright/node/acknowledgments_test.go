package node

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// TestAcknowledgmentsSurviveRestart checks that a node knows after a restart which versions
// an istiod acknowledged, before that istiod is back.
func TestAcknowledgmentsSurviveRestart(t *testing.T) {
	c := testConfig(t)
	n := start(t, c)
	putCluster(t, n)
	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, n.XDSAddr()))
	istiod.Ask("networking.istio.io/v1alpha3/VirtualService")
	istiod.Ack(istiod.Next())
	istiod.Close() // The server has handled the acknowledgment when it ends the stream.
	mustStop(t, n)
	status, text := call(t, start(t, c), "GET", clusterURL+"/status", "")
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
	if status, text := call(t, n, "POST", clusterURL+"/reports", `{"revision":2,"hash":"x","objects":[{"kind":"Service","name":"s","state":"Failed","message":"m"}]}`); status != 204 {
		t.Fatalf("%d %s", status, text)
	}
	mustStop(t, n)
	status, text := call(t, start(t, c), "GET", clusterURL+"/status", "")
	if want := `"failed":1,"objects":[{"kind":"Service","name":"s","message":"m"}]`; !strings.Contains(text, want) {
		t.Errorf("%d %s: want %s", status, text, want)
	}
}

// TestLargeAcknowledgments checks that reports are stored which together exceed a log entry.
func TestLargeAcknowledgments(t *testing.T) {
	n := start(t, testConfig(t))
	facts := &intent.ClusterFacts{Errors: []string{strings.Repeat("x", intent.MaxFactsBytes)}}
	var clusters []intent.Path
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		cluster := intent.ClusterPath("edge", name)
		mustCall(t, n, 201, "PUT", string(cluster), `{"metadata":{"name":"`+name+`"}}`)
		clusters = append(clusters, cluster)
	}
	for _, cluster := range clusters {
		n.tracker.RecordFacts(cluster, "digest", facts)
	}
	wait.True(t, "all facts are stored", func() bool {
		n.writeAcknowledgments(t.Context())
		return !slices.ContainsFunc(clusters, func(p intent.Path) bool { return n.store.Set().Facts(p).Facts == nil })
	})
}
