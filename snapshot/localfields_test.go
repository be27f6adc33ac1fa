package snapshot

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestLocalFieldsChangeNoOtherCluster changes, in random fleets, the fields that an installer may always write.
func TestLocalFieldsChangeNoOtherCluster(t *testing.T) {
	const clusters = 5
	claim := &v1.ClusterSpec{
		IPFamilies: []v1.IPFamily{v1.IPv6}, Istio: &v1.IstioInstall{Revision: "other", PathNormalization: "NONE"},
	}
	for _, name := range v1.LocalClusterFields {
		if claim.FieldDigest(name) == new(v1.ClusterSpec).FieldDigest(name) {
			t.Fatalf("the claim has no value for %s", name)
		}
	}
	for _, seed := range fleettest.FleetSeeds() {
		roll := fleettest.SeededDice(seed)
		m := fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: clusters, Groups: 4, PerGroup: 4, Namespaces: 2}, fleettest.NewTally()).Store
		before, record := newBuiltCache(m), *m.State().Get(fleettest.ClusterPath(roll("cluster", clusters)))
		record.Spec = record.ClusterSpec().WithFields(claim, v1.LocalClusterFields)
		m.MustApply(t, intent.Op{Method: intent.Put, Path: record.Path, Object: &record})
		after := newBuiltCache(m)
		for other := range m.State().List(intent.KindCluster, "") {
			if diff := cmp.Diff(describeSnapshot(before.Snapshot(other.Path)), describeSnapshot(after.Snapshot(other.Path))); diff != "" && other.Path != record.Path {
				t.Fatalf("fleet-seed=%d: %s after a change of %s (-before +after):\n%s", seed, other.Path, record.Path, diff)
			}
		}
	}
}
