package snapshot

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestScopeFollowsClusters moves clusters between the regions, zones or label values that define a scope. The
// service runs on c0 and c1. Its client runs on c2 and c3, and belongs to another group, which has a Sidecar.
// No placement selects by label.
func TestScopeFollowsClusters(t *testing.T) {
	for _, scope := range []v1.Scope{v1.ScopeRegion, v1.ScopeZone, "label:mall"} {
		t.Run(string(scope), func(t *testing.T) {
			move := func(i int, value string) intent.Op {
				spec, labels := fleettest.ClusterSpec(i), []string{}
				switch {
				case scope == v1.ScopeRegion:
					spec.Region, spec.Zone = value, ""
				case scope == v1.ScopeZone:
					spec.Zone = value
				case value != "":
					labels = []string{scope.Label(), value}
				}
				return fleettest.PutOp(t, fleettest.ClusterPath(i), spec, labels...)
			}
			m, in := fleettest.NewMemoryStore(), fleettest.ServicePath(0, 0)
			m.MustApply(t, move(0, "a"), move(1, "b"), move(2, "a"), move(3, "a"))
			m.MustApply(t, fleettest.GroupOps(t, 0, &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{{App: "server", Clusters: fleettest.ClusterRefs(0, 1)}}})...)
			m.MustApply(t, fleettest.GroupOps(t, 1, &intent.GroupSpec{Namespace: "tills", SidecarScope: true, Placements: []intent.Placement{{App: "client", Clusters: fleettest.ClusterRefs(2, 3)}}})...)
			service, client := fleettest.ServiceSpec(0), fleettest.ClientSpec()
			service.Scope, client.Group = scope, &intent.GroupRef{Project: "p", Group: "g1"}
			m.MustApply(t, fleettest.PutOp(t, in, service), fleettest.PutOp(t, in+"/clients/c", client))
			cache := newBuiltCache(m)

			for _, step := range []struct {
				name    string
				op      intent.Op
				changed string
			}{
				{"a client moves to the other server", move(3, "b"), "c1 c3"},
				{"a server leaves its client", move(0, "c"), "c0 c2"},
				{"it comes back", move(0, "a"), "c0 c2"},
				{"a client loses its value", move(3, ""), "c1 c3"},
				{"so does the server, which they don't share", move(1, ""), ""},
				{"the server gets one", move(1, "a"), "c1 c2"},
			} {
				before := snapshotsOf(m.State(), cache)
				m.MustApply(t, step.op)
				cache.buildAll(m.State())
				if diff := cmp.Diff(versionsOf(m.State(), newBuiltCache(m)), versionsOf(m.State(), cache)); diff != "" {
					t.Fatalf("%s (-built anew +updated):\n%s", step.name, diff)
				}
				var changed []string
				after := snapshotsOf(m.State(), cache)
				for _, cluster := range slices.Sorted(maps.Keys(after)) {
					if before[cluster] != after[cluster] {
						changed = append(changed, cluster.Name())
					}
				}
				if got := strings.Join(changed, " "); got != step.changed {
					t.Errorf("%s: the clusters %q change, want %q", step.name, got, step.changed)
				}
			}
		})
	}
}
