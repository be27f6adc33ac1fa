package agent

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strings"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// removeRoutes returns the operations that delete the first routes of putRoutes.
func removeRoutes(count int) (ops []intent.Op) {
	for i := 1; i <= count; i++ {
		ops = append(ops, fleettest.RemoveOp(fleettest.IstioResourcePath(0, i)))
	}
	return ops
}

// TestDeletions checks that an agent holds back an update that deletes most of its resources,
// until an operator permits it.
func TestDeletions(t *testing.T) {
	for name, remove := range map[string][]intent.Op{"most of a type": removeRoutes(12), "everything": {fleettest.RemoveOp(fleettest.GroupPath(0))}} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, fleettest.Fleet(t, 2))
			putRoutes(t, f, "first", 1, 18)
			h, r := f.startHubAndAgent()
			before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))

			f.store.MustApply(t, remove...)
			waitForStatus(t, r, "the agent holds the update back", "permit-deletes")
			if versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) != before {
				t.Fatal("the agent has not kept its configuration")
			}
			heldBack := r.metrics.heldBack.WithLabelValues(fleettest.ClusterPath(1).ClusterName())
			if testutil.ToFloat64(heldBack) != 1 {
				t.Error("the metrics do not say that an update is held back")
			}
			f.permitDeletions()
			f.waitInSync(r, h)
			wait.True(t, "the metrics say that no update is held back", func() bool { return testutil.ToFloat64(heldBack) == 0 })
		})
	}
}

// TestPermitWhileAway checks that a permit counts for an agent that connects later, when the
// store has changed for other clusters.
func TestPermitWhileAway(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 18)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	f.store.MustApply(t, removeRoutes(12)...)
	waitForStatus(t, r, "the agent holds the update back", "permit-deletes")
	mustStop(t, r)
	f.permitDeletions()
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 50), fleettest.IstioResourceSpec("elsewhere", 0)))
	f.startInSync(c, h)
}

// TestUsedPermit checks that a permit does not count for the objects that an upgraded hub deletes by
// mistake, although nothing in its store has changed since.
func TestUsedPermit(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	f.permitDeletions()
	c := r.downstream.configurations[fleettest.ClusterPath(1)]
	permitted := uint64(f.store.Set().Revision())
	wait.True(t, "the agent has the revision of the permit", func() bool { return c.latest().checkpoint.Revision == permitted })
	h.stop()

	described := proto.CloneOf(c.latest().checkpoint)
	described.Types, described.Hash = nil, sha256.New().Sum(nil)
	var updates []*discovery.DeltaDiscoveryResponse
	for _, x := range resource.Types {
		update := &discovery.DeltaDiscoveryResponse{TypeUrl: x.APIVersion() + "/" + x.Kind}
		for o := range c.latest().snap.Resources(x.ID).All() {
			update.RemovedResources = append(update.RemovedResources, o.FullName())
		}
		if len(update.RemovedResources) > 0 {
			updates = append(updates, update)
		}
	}
	if err := c.apply(f.sign(described), updates); err == nil || !strings.Contains(err.Error(), "permit-deletes") {
		t.Errorf("the agent says %v", err)
	}
}

// TestRevertedDeletion checks that nobody is told of a refused update any more once the
// cluster's snapshot equals its configuration again.
func TestRevertedDeletion(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 18)
	h, r := f.startHubAndAgent()
	var restore []intent.Op
	for i := 1; i <= 12; i++ {
		restore = append(restore, route(t, i, "first"))
	}
	isRejected := func() bool {
		return slices.ContainsFunc(h.tracker.Status(fleettest.ClusterPath(1)).Types, func(s response.TypeStatus) bool { return s.Rejected != nil })
	}
	f.store.MustApply(t, removeRoutes(12)...)
	wait.True(t, "the agent holds the update back", func() bool {
		return isRejected() && r.downstream.configurations[fleettest.ClusterPath(1)].refusal() != ""
	})
	f.store.MustApply(t, restore...)
	wait.True(t, "the agent holds nothing back", func() bool { return r.downstream.configurations[fleettest.ClusterPath(1)].refusal() == "" })
	wait.True(t, "the hub knows that", func() bool { return !isRejected() })
	if got := h.tracker.Status(fleettest.ClusterPath(1)).Connectivity; got != response.Connected {
		t.Errorf("the cluster is %s", got)
	}
}

// TestEmptyHub puts a hub with an empty store in the place of the old one, as after a restart
// on an empty disk. The cluster keeps its configuration.
func TestEmptyHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))
	h.stop()

	empty := &fleet{t: t, store: testStore{fleettest.NewMemoryStore()}, authority: f.authority, servers: f.servers}
	empty.startHub(h.addr)
	wait.True(t, "the agent knows that the hub does not know its cluster", func() bool {
		return strings.Contains(statusOf(t, r), "not registered") || strings.Contains(statusOf(t, r), "revoked")
	})
	empty.store.MustApply(t, putAuthority(t, f.authority), fleettest.PutOp(t, fleettest.ClusterPath(1), fleettest.ClusterSpec(1)))
	waitForStatus(t, r, "the agent holds the empty configuration back", "permit-deletes")
	if versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) != before {
		t.Error("the agent has not kept its configuration")
	}
}

// TestNewerHub checks that an agent holds back an update with a type of a newer release, and
// does not ask for it again and again.
func TestNewerHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	h.stop()

	c := r.downstream.configurations[fleettest.ClusterPath(1)]
	described := proto.CloneOf(c.latest().checkpoint)
	described.Revision++
	described.Types = append(described.Types, "networking.istio.io/Tomorrow")
	err := c.apply(f.sign(described), nil)
	if !errors.Is(err, checkpoint.ErrUnknownType) || needsUpdateAgain(err) {
		t.Errorf("the agent says %v", err)
	}
	if c.refusal() == "" {
		t.Error("the status does not say that the agent has to be upgraded")
	}
}

// TestWrongCheckpoint checks that an agent asks once for everything when its resources do not match a
// checkpoint, and not again and again if that does not help.
func TestWrongCheckpoint(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	h.stop()
	c := r.downstream.configurations[fleettest.ClusterPath(1)]
	described := proto.CloneOf(c.latest().checkpoint)
	described.Revision++
	described.Hash[0]++
	if err := c.apply(f.sign(described), nil); !errors.Is(err, errOutOfStep) {
		t.Errorf("the agent says %v", err)
	}
	if err := c.apply(f.sign(described), nil); err == nil || needsUpdateAgain(err) || c.refusal() == "" {
		t.Errorf("the agent then says %v", err)
	}
}

// sign returns the last response of an update.
func (f *fleet) sign(described *agentpb.Checkpoint) *discovery.DeltaDiscoveryResponse {
	f.t.Helper()
	signed := &agentpb.SignedCheckpoint{}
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

// TestIstioRevision checks that an agent follows when its cluster gets another revision of
// istiod, and when a resource names a revision of its own.
func TestIstioRevision(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 3)
	h, r := f.startHubAndAgent()
	spec := fleettest.ClusterSpec(1)
	spec.Istio = &intent.IstioInstall{Version: "1.29.6", Revision: "canary"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	f.waitInSync(r, h)
	own := fleettest.IstioResourceSpec("own", 1)
	own.Resource.Metadata.Labels = map[string]string{"istio.io/rev": "stable"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 4), own))
	f.waitInSync(r, h)
}

// TestNewStore puts a hub with a new store in the place of the old one. Its revisions are
// lower, and istiods that are connected still get its configuration.
func TestNewStore(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 30)
	h, r := f.startHubAndAgent()
	istiod := connectIstiod(t, r)
	istiod.Ack(istiod.Next())
	h.stop()

	other := &fleet{t: t, store: testStore{fleettest.Fleet(t, 2)}, authority: f.authority, servers: f.servers}
	ops := []intent.Op{putAuthority(t, f.authority)}
	for i := 1; i <= 30; i++ {
		ops = append(ops, route(t, i, "second"))
	}
	other.store.MustApply(t, ops...)
	other.waitInSync(r, other.startHub(h.addr))
	istiod.Next()
}

// TestLongList checks that an agent with more resources than it can list in a request still
// gets changes after it has connected again.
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

// TestBundleDelivery checks that an agent follows when its cluster takes bundles instead, and
// back.
func TestBundleDelivery(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	spec := fleettest.ClusterSpec(1)
	spec.Delivery = intent.DeliverBundle
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	waitForStatus(t, r, "the agent holds the update back", "permit-deletes")
	f.permitDeletions()
	f.waitInSync(r, h)
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), fleettest.ClusterSpec(1), "index", "1"))
	f.waitInSync(r, h)
}
