package test

import (
	"flag"
	"fmt"
	"net"
	"path/filepath"
	"testing"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"
	mcp "istio.io/api/mcp/v1alpha1"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	readback "github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/server/agent/istiod/istiodtest"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/test/istiod"
)

const readbackData = "../server/agent/istiod/testdata/"

var record = flag.Bool("record", false, "TestReadBack writes the debug pages of istiod to "+readbackData+", for the tests of package server/agent/istiod")

// TestReadBack sends a real istiod objects that it does not use, and checks that the reader of istiod's debug
// pages determines why.
func TestReadBack(t *testing.T) {
	t.Parallel()
	snap := istiodtest.ReadSnapshot(t, readbackData+"sent.yaml")
	source := serveSnapshot(t, snap)
	i := istiod.Start(t, istiod.Config{
		MeshConfig: "configSources: [{address: 'k8s://'}, {address: 'xds://" + source + "'}]", // the first source takes precedence
		Revision:   "stable",
		Objects: []string{
			"{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {namespace: shop, name: shadowed}, spec: {egress: [{hosts: [shop/*]}]}}",
			"{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {namespace: shop, name: equal}, spec: {workloadSelector: {labels: {app: equal}}, egress: [{hosts: [./*]}]}}",
		},
	})
	connectProxy(t, i, "web-1", true)
	connectProxy(t, i, "web-2", false)

	config := readback.DefaultConfig()
	config.URLs, config.AgentVersion = []string{i.MonitoringURL()}, "1.4.0"
	reader, err := readback.New(config)
	if err != nil {
		t.Fatal(err)
	}
	want := &agentpb.ReportRequest{}
	text := []byte(testfile.Read(t, readbackData+"report.json"))
	if err := protojson.Unmarshal(text, want); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the report to be complete", func() error {
		result, err := reader.Compare(t.Context(), readback.Target{Snapshot: snap})
		got := result.Report
		if err != nil {
			return err
		}
		got.Istiods[0].Name = want.Istiods[0].Name
		if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
			return fmt.Errorf("the report (-want +got):\n%s", diff)
		}
		return nil
	})
	if *record {
		for _, page := range []string{"version", "debug/syncz", "debug/configz", "debug/resourcesz"} {
			savePage(t, i.MonitoringURL()+"/"+page+"?pretty", readbackData+filepath.Base(page))
		}
	}
}

func savePage(t *testing.T, url, file string) {
	t.Helper()
	text, err := process.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, file, text+"\n")
}

// snapshotSource is an xDS server that serves one fixed snapshot. Unlike Meshwright, it also sends objects that
// Istio rejects.
type snapshotSource struct {
	discovery.UnimplementedAggregatedDiscoveryServiceServer
	snap *snapshot.Snapshot
}

func serveSnapshot(t *testing.T, snap *snapshot.Snapshot) (addr string) {
	t.Helper()
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := grpc.NewServer()
	discovery.RegisterAggregatedDiscoveryServiceServer(srv, &snapshotSource{snap: snap})
	go func() { _ = srv.Serve(lis) }() // a failure shows up in istiod
	t.Cleanup(srv.Stop)
	return lis.Addr().String()
}

func (s *snapshotSource) StreamAggregatedResources(stream discovery.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return err
		}
		t, ok := resource.TypeByURL(request.TypeUrl)
		if !ok || request.VersionInfo != "" { // a type that needs no answer, or an ACK
			continue
		}
		var response discovery.DiscoveryResponse
		if err := proto.Unmarshal(s.snap.XDSResources(t.ID).EncodeStateOfTheWorld(request.TypeUrl), &response); err != nil {
			return err
		}
		for _, entry := range response.Resources {
			if err := omitPresence(entry); err != nil {
				return err
			}
		}
		if err := stream.Send(&response); err != nil {
			return err
		}
	}
}

// omitPresence removes the presence field from a RequestAuthentication's rules. This simulates an istiod that
// does not know the field, which ends up with the same object.
func omitPresence(entry *anypb.Any) error {
	var object mcp.Resource
	if err := entry.UnmarshalTo(&object); err != nil {
		return err
	}
	var spec security.RequestAuthentication
	if !object.Body.MessageIs(&spec) {
		return nil
	}
	if err := object.Body.UnmarshalTo(&spec); err != nil {
		return err
	}
	for _, rule := range spec.JwtRules {
		rule.Presence = 0
	}
	if err := object.Body.MarshalFrom(&spec); err != nil {
		return err
	}
	return entry.MarshalFrom(&object)
}

// connectProxy connects a proxy to istiod. The proxy acknowledges its Envoy clusters only if acknowledges is
// true.
func connectProxy(t *testing.T, i *istiod.Istiod, pod string, acknowledges bool) {
	t.Helper()
	conn, err := grpc.NewClient(i.XDSAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	request := &discovery.DiscoveryRequest{
		TypeUrl: "type.googleapis.com/envoy.config.cluster.v3.Cluster",
		Node: &core.Node{
			Id:       "sidecar~10.0.0.1~" + pod + ".shop~shop.svc.cluster.local",
			Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{"NAMESPACE": structpb.NewStringValue("shop"), "CLUSTER_ID": structpb.NewStringValue("Kubernetes")}},
		},
	}
	if err := stream.Send(request); err != nil {
		t.Fatal(err)
	}
	response, err := stream.Recv()
	if err != nil {
		t.Fatal(err)
	}
	if !acknowledges {
		return
	}
	go func() { // istiod may push again while it starts; the stream ends with the test
		for err == nil {
			request.VersionInfo, request.ResponseNonce = response.VersionInfo, response.Nonce
			if err = stream.Send(request); err == nil {
				response, err = stream.Recv()
			}
		}
	}()
}
