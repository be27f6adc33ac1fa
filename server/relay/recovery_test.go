package relay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// region returns the configuration of a relay of cluster 0 that is the hub for relays of
// others.
func (f *fleet) region(others []int, hubs ...*hub) Config {
	f.t.Helper()
	c := f.config(fleettest.ClusterPath(0), hubs...)
	c.XDSTLSAddr = "127.0.0.1:0"
	c.XDSCert, c.XDSKey = f.servers.ServerFiles()
	for _, i := range others {
		c.Clusters = append(c.Clusters, fleettest.ClusterPath(i).ClusterName())
	}
	return c
}

// regionRole returns the operation that lets the relay of cluster 0 have the configuration
// of another cluster.
func regionRole(t *testing.T, i int) intent.Op {
	t.Helper()
	return fleettest.PutOp(t, intent.Path(fmt.Sprint("/v2/role-bindings/region-", i)), &intent.RoleBindingSpec{
		Role: intent.Edge, Cluster: fleettest.ClusterPath(i).ClusterName(), Subjects: []intent.Subject{{User: "spiffe://meshwright/edge/edge/c0"}},
	})
}

// TestIstioRevision checks that a relay follows when its cluster gets another revision of
// istiod, and when a resource names a revision of its own.
func TestIstioRevision(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 3)
	h, r := f.startHubAndRelay()
	spec := fleettest.ClusterSpec(1)
	spec.Istio = &intent.IstioInstall{Version: "1.29.6", Revision: "canary"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	f.waitInSync(r, h)
	own := fleettest.IstioResourceSpec("own", 1)
	own.Resource.Metadata.Labels = map[string]string{"istio.io/rev": "stable"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 4), own))
	f.waitInSync(r, h)
}

// TestNewAuthority checks that relays follow when the store gets another relay authority, also
// one that has another relay as its hub.
func TestNewAuthority(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, regionRole(t, 1))
	h := f.startHub("")
	region := startRelay(t, f.region([]int{1}, h))
	r := startRelay(t, f.config(fleettest.ClusterPath(1), &hub{addr: region.XDSTLSAddr().String()}))
	f.waitInSync(r, h)
	next, err := access.NewAuthority(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	next.Certificates = append(next.Certificates, f.authority.Certificates...)
	f.store.MustApply(t, putAuthority(t, next))
	wait.True(t, "the first relay knows the authority without any change", func() bool {
		return slices.ContainsFunc(region.identity.current.Load().authorities, next.Certificates[0].Equal)
	})
	putRoutes(t, f, "second", 1, 1)
	f.waitInSync(r, h)
}

// TestNewStore puts a hub with a new store in the place of the old one. Its revisions are
// lower, and istiods that are connected still get its configuration.
func TestNewStore(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 30)
	h, r := f.startHubAndRelay()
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

// TestRefusedCluster checks that a relay which may not have one of its clusters any more
// still serves the others without interruption.
func TestRefusedCluster(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, regionRole(t, 1))
	h := f.startHub("")
	r := startRelay(t, f.region([]int{1}, h))
	wait.True(t, "both clusters are connected", func() bool { return strings.Count(statusOf(t, r), `"connected":true`) == 2 })
	own := func() time.Time {
		s := r.startedLinks()[0].status
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.since
	}
	since := own()
	f.store.MustApply(t, fleettest.RemoveOp("/v2/role-bindings/region-1"))
	waitForStatus(t, r, "one cluster is refused", "the role edge")
	f.store.MustApply(t, regionRole(t, 1))
	wait.True(t, "both clusters are connected again", func() bool { return strings.Count(statusOf(t, r), `"connected":true`) == 2 })
	if own() != since {
		t.Error("the other cluster was interrupted")
	}
}

// TestManyClusters checks that the istiods of a relay with many clusters are served, also
// when the hub's store has only a few revisions.
func TestManyClusters(t *testing.T) {
	f := newFleet(t, fleettest.NewMemoryStore())
	var others []int
	ops := []intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(0), fleettest.ClusterSpec(0))}
	for i := 1; i <= 10; i++ {
		others = append(others, i)
		ops = append(ops, fleettest.PutOp(t, fleettest.ClusterPath(i), fleettest.ClusterSpec(i)), regionRole(t, i))
	}
	f.store.MustApply(t, ops...)
	r := startRelay(t, f.region(others, f.startHub("")))
	wait.True(t, "all clusters have their configuration", func() bool { return strings.Count(statusOf(t, r), `"revision":2`) == 11 })
	connectIstiod(t, r).Next()
}

// TestLongList checks that a relay with more resources than it can list in a request still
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

// TestBundleDelivery checks that a relay follows when its cluster takes bundles instead, and
// back.
func TestBundleDelivery(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndRelay()
	spec := fleettest.ClusterSpec(1)
	spec.Delivery = intent.DeliverBundle
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), spec, "index", "1"))
	waitForStatus(t, r, "the relay holds the update back", "permit-deletes")
	f.permitDeletions()
	f.waitInSync(r, h)
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(1), fleettest.ClusterSpec(1), "index", "1"))
	f.waitInSync(r, h)
}
