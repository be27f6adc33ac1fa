package enrollment_test

import (
	"net"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/peer"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/metricstest"
)

// TestIssuedMeshCAs checks that each issued mesh CA is counted and logged, and that a refused request is not.
func TestIssuedMeshCAs(t *testing.T) {
	h := newHub(t)
	ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 4000}})
	request := &agentpb.MeshCARequest{CertificateRequest: newAgent(t).request(t), Namespace: "istio-system"}
	if _, err := h.IssueMeshCA(ctx, request); err == nil {
		t.Fatal("a hub without an issuing CA issued a mesh CA")
	}
	h.apply(intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{Current: meshcatest.Encode(t, meshcatest.NewIssuingCA(t, h.now)), ChangedAt: h.now}))
	h.apply(fleettest.PutOp(t, shop, &v1.ClusterSpec{MeshCA: v1.CAFromHub}))
	for range 2 {
		if _, err := h.IssueMeshCA(ctx, request); err != nil {
			t.Fatal(err)
		}
	}

	if got := metricstest.Values(t, h.registry)["meshwright_mesh_cas_issued_total"]; got != 2 {
		t.Errorf("the metric counts %v mesh CAs, want 2", got)
	}
	const line = `msg="mesh CA issued to an agent" cluster=acme/shop-1 peer=192.0.2.7:4000`
	logged := regexp.MustCompile(`msg="mesh CA issued.* peer=\S+`).FindAllString(h.log.String(), -1)
	if diff := cmp.Diff([]string{line, line}, logged); diff != "" {
		t.Errorf("log (-want +got):\n%s", diff)
	}
}
