package snapshot

import (
	"slices"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestFailedCallFilter changes the settings of two clusters that have no intents, and checks every way of building
// their snapshots.
func TestFailedCallFilter(t *testing.T) {
	first, second := fleettest.ClusterPath(0), fleettest.ClusterPath(1)
	m := fleettest.Clusters(t, 2)
	cache := newBuiltCache(m)
	for _, step := range []struct {
		name    string
		spec    v1.ClusterSpec
		want    []string
		changes bool
	}{
		{"no probes", v1.ClusterSpec{Probes: v1.ProbesDisabled}, nil, false},
		{"turned on", v1.ClusterSpec{ReportFailedCalls: new(true)}, []string{"istio-system/mw-failed-calls"}, true},
		{"another field", v1.ClusterSpec{ReportFailedCalls: new(true), Region: "north"}, []string{"istio-system/mw-failed-calls"}, false},
		{"another address", v1.ClusterSpec{ReportFailedCalls: new(true), FailedCallsAddress: "192.0.2.1:80"}, []string{"istio-system/mw-failed-calls"}, true},
		{"another root namespace", v1.ClusterSpec{ReportFailedCalls: new(true), Istio: &v1.IstioInstall{RootNamespace: "mesh"}}, []string{"mesh/mw-failed-calls"}, true},
		{"turned off", v1.ClusterSpec{ReportFailedCalls: new(false), FailedCallsAddress: "192.0.2.1:80"}, nil, true},
	} {
		before := cache.Snapshot(first)
		old, next, changes := m.MustChange(t, fleettest.PutOp(t, first, new(step.spec)), fleettest.PutOp(t, second, new(step.spec)))
		cache.buildAll(next)
		snap := cache.Snapshot(first)

		var got []string
		for o := range snap.XDSResources(resource.EnvoyFilter).All() {
			got = append(got, o.FullName())
		}
		if !slices.Equal(got, step.want) || snap.Len() != len(step.want) || snap.HasObjectsOfIntents() {
			t.Errorf("%s: got %d objects with the filters %q, want only %q", step.name, snap.Len(), got, step.want)
		}
		if hasChanged := snap.view != before.view; hasChanged != step.changes {
			t.Errorf("%s: the snapshot has changed: %t, want %t", step.name, hasChanged, step.changes)
		}
		for name, other := range map[string]*Snapshot{
			"an equivalent cluster": cache.Snapshot(second), "a full build": cache.Build(next, first), "a rebuild": cache.Rebuild(before, old, next, changes),
		} {
			if other.view != snap.view {
				t.Errorf("%s: %s has another view", step.name, name)
			}
		}
		if n := cache.Builder(next, fleettest.GroupPath(0))(first).Len(); n > 0 {
			t.Errorf("%s: a group that doesn't exist has %d objects", step.name, n)
		}
	}
}
