package node

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// TestAcknowledgmentsSurviveRestart checks that a node knows after a restart which versions
// an istiod acknowledged, before that istiod is back.
func TestAcknowledgmentsSurviveRestart(t *testing.T) {
	c := testConfig(t)
	n := start(t, c)
	putCluster(t, n)
	acknowledge(t, n, "networking.istio.io/v1alpha3/VirtualService")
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

// acknowledge subscribes to one type as an edge, and acknowledges the first
// answer.
func acknowledge(t *testing.T, n *Node, typeURL string) {
	t.Helper()
	conn, err := grpc.NewClient(n.XDSAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: typeURL, ResponseNonce: "junk"}); err != nil {
		t.Fatal(err)
	}
	answer, err := stream.Recv()
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: typeURL, VersionInfo: answer.VersionInfo, ResponseNonce: answer.Nonce}); err != nil {
		t.Fatal(err)
	}
	// The acknowledgment has arrived when a request behind it is answered.
	if err := stream.Send(&discovery.DiscoveryRequest{TypeUrl: "networking.istio.io/v1/Gateway"}); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); err != nil {
		t.Fatal(err)
	}
}
