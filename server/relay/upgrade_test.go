package relay

import (
	"errors"
	"path/filepath"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/relaypb"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// TestNewerHub checks that a relay holds back an update with a type of a newer release, and
// does not ask for it again and again.
func TestNewerHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndRelay()
	h.stop()

	c := r.downstream.configurations[fleettest.ClusterPath(1)]
	described := proto.CloneOf(c.latest().checkpoint)
	described.Revision++
	described.Types = append(described.Types, &relaypb.TypeVersion{Type: "networking.istio.io/Tomorrow", Version: "1"})
	err := c.apply(f.sign(described), nil)
	if !errors.Is(err, checkpoint.ErrUnknownType) || needsUpdateAgain(err) {
		t.Errorf("the relay says %v", err)
	}
	if c.refusal() == "" {
		t.Error("the status does not say that the relay has to be upgraded")
	}
}

// TestWrongCheckpoint checks that a relay asks once for everything when it does not have what a
// checkpoint describes, and not again and again if that does not help.
func TestWrongCheckpoint(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndRelay()
	h.stop()
	c := r.downstream.configurations[fleettest.ClusterPath(1)]
	described := proto.CloneOf(c.latest().checkpoint)
	described.Revision++
	described.Types[0].Version = "1"
	if err := c.apply(f.sign(described), nil); !errors.Is(err, errOutOfStep) {
		t.Errorf("the relay says %v", err)
	}
	if err := c.apply(f.sign(described), nil); err == nil || needsUpdateAgain(err) || c.refusal() == "" {
		t.Errorf("the relay then says %v", err)
	}
}

// sign returns the last response of an update.
func (f *fleet) sign(described *relaypb.Checkpoint) *discovery.DeltaDiscoveryResponse {
	f.t.Helper()
	signed := &relaypb.SignedCheckpoint{}
	var err error
	if signed.Checkpoint, err = proto.Marshal(described); err != nil {
		f.t.Fatal(err)
	}
	if signed.Signature, err = f.authority.Sign(access.CheckpointSignature, signed.Checkpoint); err != nil {
		f.t.Fatal(err)
	}
	body, err := anypb.New(signed)
	if err != nil {
		f.t.Fatal(err)
	}
	return &discovery.DeltaDiscoveryResponse{Resources: []*discovery.Resource{{Resource: body}}}
}

// TestOlderRelay checks that a relay that knows only some types gets a checkpoint for these.
func TestOlderRelay(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 2)
	c := f.config(fleettest.ClusterPath(1), f.startHub(""))
	identity := &identityFile{path: filepath.Join(c.DataDir, "identity.pem")}
	if err := identity.load(); err != nil {
		t.Fatal(err)
	}
	up, err := newUpstream(c, identity, trafficMeter{newMetrics(prometheus.NewRegistry(), identity).traffic})
	if err != nil {
		t.Fatal(err)
	}
	defer up.close()
	conn, err := up.connection()
	if err != nil {
		t.Fatal(err)
	}
	ctx := metadata.AppendToOutgoingContext(t.Context(), checkpoint.VersionKey, checkpoint.Version)
	older := xdstest.NewDelta(ctx, t, discovery.NewAggregatedDiscoveryServiceClient(conn))
	older.Ask("networking.istio.io/v1/VirtualService", nil)
	older.Ask(checkpoint.TypeURL, nil)
	last := older.Next()
	for last.TypeUrl != checkpoint.TypeURL {
		last = older.Next()
	}
	signed := &relaypb.SignedCheckpoint{}
	if err := last.Resources[0].Resource.UnmarshalTo(signed); err != nil {
		t.Fatal(err)
	}
	described, err := verify(signed, f.authority.Certificates)
	if err != nil {
		t.Fatal(err)
	}
	if len(described.Types) != 1 || described.Types[0].Type != "networking.istio.io/VirtualService" {
		t.Errorf("the checkpoint has the types %v", described.Types)
	}
}
