package clusterclass

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestClusterKeyHasEveryField fails if the key lacks a field of the cluster record, so that one cluster's calls could be
// reported for another. Add a new field to the key, or list it here if no verdict or route depends on it.
func TestClusterKeyHasEveryField(t *testing.T) {
	want := []string{
		"spec.Network", "spec.IsTrustDomainAssumed",
		"spec.Gateways.KeptPolicies.Name", "spec.Gateways.KeptPolicies.Namespace", "spec.Gateways.KeptPolicies.Action",
		"spec.Gateways.KeptPolicies.Digest",
		"spec.ConfigSourceHosts", "spec.DNS.Provider", "spec.DNS.Zone",
		"spec.Retired", "spec.AllowUnauthenticated", "spec.Probes", "spec.ReportFailedCalls", "spec.FailedCallsAddress",
	}
	f := NewFleet(nil, fleettest.NewMemoryStore().State())
	got := fleettest.IgnoredClusterFields(func(cluster *intent.Object) clusterKey {
		spec := *cluster.ClusterSpec()
		spec.TrustDomain += ".example" // the class alone tells Istio's default from other trust domains
		record := &intent.Object{Path: cluster.Path, Spec: &spec}
		return f.clusterKeyOf(record, f.classes[0](record))
	})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the fields that the key ignores (-want +got):\n%s", diff)
	}
}

// TestClusterKeyHasScopeLabels checks the one part of the key that is not in a cluster's spec.
func TestClusterKeyHasScopeLabels(t *testing.T) {
	st := fleettest.ReadFleet(t, "../../../generate/testdata/scope-label/in.yaml")
	f := NewFleet(nil, st)
	keyWith := func(label, value string) clusterKey {
		record := &intent.Object{Path: fleettest.ClusterPath(0), Spec: &v1.ClusterSpec{}}
		record.Metadata.Labels = map[string]string{label: value}
		return f.clusterKeyOf(record, f.classes[0](record))
	}
	if keyWith("mall", "east") == keyWith("mall", "west") {
		t.Error("the key ignores a label that limits a service's scope")
	}
	if keyWith("owner", "ann") != keyWith("owner", "bob") {
		t.Error("the key includes an unused label")
	}
}

func TestSkippedClusterKeysAreTheSame(t *testing.T) {
	check := func(name string, old, next *state.State, changes []state.Change) {
		if slices.ContainsFunc(changes, MayChangeKeys) {
			return
		}
		f := NewFleet(nil, old, next)
		for cluster := range old.List(intent.KindCluster, "") {
			keyIn := func(i int) clusterKey {
				record := f.States[i].Get(cluster.Path)
				return f.clusterKeyOf(record, f.classes[i](record))
			}
			if keyIn(0) != keyIn(1) {
				t.Fatalf("%s: the key of %s changes from %#v to %#v", name, cluster.Path, keyIn(0), keyIn(1))
			}
		}
	}
	for e := range fleettest.RandomEdits(t, 60) {
		check(e.Name, e.Old, e.New, e.Changes)
		for group := range e.New.List(intent.KindGroup, "") {
			spec := fleettest.CopySpec(group.Path, group.GroupSpec())
			spec.ServiceAccounts = map[string]string{}
			spec.AppLabels = map[string]map[string]string{}
			for _, p := range spec.Placements {
				spec.ServiceAccounts[p.App] = "other-" + p.App
				spec.AppLabels[p.App] = map[string]string{"other": p.App}
			}
			tx := e.New.Begin(fleettest.Epoch)
			tx.Put(fleettest.PutOp(t, group.Path, spec).Object)
			check(e.Name+", and then new identities", e.New, tx.Snapshot(), tx.Changes())

			unplaced := *group.GroupSpec()
			unplaced.Placements = nil
			tx.Put(&intent.Object{Path: group.Path, Spec: &unplaced})
			check(e.Name+", and then no placements", e.New, tx.Snapshot(), tx.Changes())
		}
	}
}
