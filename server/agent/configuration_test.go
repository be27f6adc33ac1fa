package agent

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestWrongCheckpoint checks that an agent requests a full resync when its resources do not match a checkpoint,
// and that it does not keep repeating the request if the mismatch remains.
func TestWrongCheckpoint(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	h.stop()
	c := r.link.Load().configuration
	described := proto.CloneOf(c.latest().checkpoint)
	described.Revision++
	described.Hash[0]++
	if err := c.apply(f.sign(described), nil); !errors.Is(err, errOutOfSync) {
		t.Errorf("the agent says %v", err)
	}
	if err := c.apply(f.sign(described), nil); err == nil || needsUpdateAgain(err) || c.rejection() == "" {
		t.Errorf("the agent then says %v", err)
	}
}

// TestRepeatedResource sends a changed policy followed by the old policy, so that their hashes cancel out.
func TestRepeatedResource(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, server := f.startHub(""), fleettest.ClusterPath(0)
	c := f.startInSync(f.config(server, h), h).link.Load().configuration
	h.stop()
	have := c.latest()
	old := slices.Collect(have.snap.Resources(resource.AuthorizationPolicy).All())[0]
	changed, err := resource.NewResource(&resource.Config{Type: old.Type, Namespace: old.Namespace, Name: old.Name, Spec: old.Type.NewSpec()})
	if err != nil {
		t.Fatal(err)
	}
	update := func(changes ...*resource.Resource) map[resource.TypeID]snapshot.TypeUpdate {
		return map[resource.TypeID]snapshot.TypeUpdate{resource.AuthorizationPolicy: {Changed: changes}}
	}
	next := c.mirror.Next(have.snap, c.cluster, have.snap.Revision, update(changed)).WithDescription(have.snap.Description())
	described := checkpoint.New(next, resource.AllTypes, have.position.Timeline, have.position.Revision, checkpoint.Terms{}, time.Now())
	if _, err := c.build(have, described, nil, update(changed)); err != nil {
		t.Errorf("the hub's update: %v", err)
	}
	if _, err := c.build(have, described, nil, update(changed, old)); err == nil {
		t.Error("the agent takes an update that ends with the old policy")
	}
}

// sign returns the final response of an update, which carries the signed checkpoint.
func (f *fleet) sign(described *agentpb.Checkpoint) *discovery.DeltaDiscoveryResponse {
	f.t.Helper()
	signed := &agentpb.SignedCheckpoint{}
	var err error
	if signed.Checkpoint, err = proto.Marshal(described); err != nil {
		f.t.Fatal(err)
	}
	if signed.Signature, err = f.ca.Sign(access.CheckpointSignature, signed.Checkpoint); err != nil {
		f.t.Fatal(err)
	}
	body, err := anypb.New(signed)
	if err != nil {
		f.t.Fatal(err)
	}
	return &discovery.DeltaDiscoveryResponse{Resources: []*discovery.Resource{{Resource: body}}}
}

// TestIstioRevision checks that an agent stays in sync when its cluster switches to another istiod revision,
// and when a resource specifies its own revision.
func TestIstioRevision(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 3)
	h, r := f.startHubAndAgent()
	spec := fleettest.ClusterSpec(1)
	spec.Istio = &v1.IstioInstall{Version: "1.29.6", Revision: "canary"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	f.waitInSync(r, h)
	own := fleettest.IstioResourceSpec("own", 1)
	own.Resource.Metadata.Labels = map[string]string{"istio.io/rev": "stable"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 4), own))
	f.waitInSync(r, h)
}

// TestLongList checks that an agent with more resources than it can list in one request still receives changes
// after reconnecting.
func TestLongList(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 200)
	f.maxRequestBytes = 4 << 10
	usual := maxListBytes
	t.Cleanup(func() { maxListBytes = usual })
	maxListBytes = 3 << 10
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	mustStop(t, r)
	f.store.MustApply(t, fleettest.RemoveOp(fleettest.IstioResourcePath(0, 1)))
	f.startInSync(c, h)
}

// TestBundleDelivery checks that an agent stays in sync when its cluster switches to bundle delivery and back.
func TestBundleDelivery(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	spec := fleettest.ClusterSpec(1)
	spec.Delivery = v1.DeliverBundle
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	f.waitInSync(r, h)
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), fleettest.ClusterSpec(1), "index", "1"))
	f.waitInSync(r, h)
}

// TestUnknownKind checks that a kind from a newer hub holds up no update, and reaches the hub as a failure.
func TestUnknownKind(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, cluster := f.startHub(""), fleettest.ClusterPath(0)
	c := f.startInSync(f.config(cluster, h), h).link.Load().configuration
	have := c.latest()
	withoutPolicies := resource.AllTypes &^ resource.MaskOf(resource.AuthorizationPolicy)
	if got := checkpoint.New(have.snap, withoutPolicies, have.position.Timeline, 0, checkpoint.Terms{}, time.Now()); !slices.Equal(got.Types, have.checkpoint.Types) {
		t.Errorf("an older agent is told only of %v", got.Types)
	}

	// An agent finds a kind that it knows, such as WasmPlugin, in the checkpoint that it stored before its upgrade.
	for _, kind := range []string{"Future", "WasmPlugin"} {
		described := proto.CloneOf(have.checkpoint)
		described.Types, described.XdsVersion = append(described.Types, "extensions.istio.io/"+kind), fmt.Sprintf("%032x", kind)
		if err := c.apply(f.sign(described), nil); err != nil {
			t.Fatal(err)
		}
		want := intent.FailedObject{Kind: kind, Name: "*", Message: intent.UnknownToAgent}
		wait.True(t, "the report", func() bool {
			return slices.ContainsFunc(h.tracker.TakeAcknowledgments(), func(s intent.ClusterStatus) bool {
				return s.Agent != nil && s.Agent.Version == described.XdsVersion && slices.Contains(s.Agent.Report.Failures(), want)
			})
		})
	}
}
