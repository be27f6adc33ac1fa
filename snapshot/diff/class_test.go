package diff

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// recordEdits returns the kinds of random writes of cluster records.
func recordEdits(t *testing.T) []iter.Seq[fleettest.Edit] {
	return []iter.Seq[fleettest.Edit]{fleettest.RandomCampusEdits(t, 20), fleettest.RandomRecordEdits(t, 20)}
}

// describe lists the objects and problems of an output, in their order.
func describe(out *Output) (lines []string) {
	for _, c := range out.Configs {
		lines = append(lines, fmt.Sprint(c.Type.Kind, c.Namespace, c.Name, c.Labels, c.Annotations, c.Origins, resource.MustMarshal(c.Spec)))
	}
	return append(lines, fmt.Sprint(out.Problems))
}

// TestClassesShareOnlyEqualOutput compares the output of each cluster's class with what is generated for that cluster alone.
func TestClassesShareOnlyEqualOutput(t *testing.T) {
	shared := 0
	for _, edits := range recordEdits(t) {
		for e := range edits {
			d := New(e.Old, e.New, e.Changes)
			for service := range e.New.List(intent.KindService, "") {
				for _, cluster := range e.New.RecordsOf(plan.UnitClusters(e.New, service)) {
					class := d.Classifier(e.New, service, plan.AllParts).ClassOf(cluster)
					if access := class.sharedAccess(); access != nil && access.sample != cluster {
						shared++
					}
					if diff := cmp.Diff(describe(Generate(e.New, service, cluster)), describe(class.Output())); diff != "" {
						t.Fatalf("%s: %s on %s (-alone +in its class):\n%s", e.Name, service.Path, cluster.Path, diff)
					}
				}
			}
		}
	}
	if shared == 0 {
		t.Error("no cluster shared its policies")
	}
}

// TestCampusesSharePolicies counts the classes of a service whose scope is the campus. Each campus runs it in one or two plants.
func TestCampusesSharePolicies(t *testing.T) {
	store := fleettest.NewMemoryStore()
	store.MustApply(t, slices.Concat(fleettest.ParseWrites(t, fleettest.Manufacturer{Plants: 30, Teams: 1}.Documents())...)...)
	st := store.State()
	service := st.Get("/v2/projects/team-0/groups/prod/services/cell-1")

	if got := plan.ClassesOf(st, service, plan.AccessPart).Partition(st, topology.ServerClusters(st, service)); len(got) != 2 {
		t.Errorf("got the classes %v, want 2", got)
	}
}
