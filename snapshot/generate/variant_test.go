package generate_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkVariants checks that a variant has all that generators read of a cluster. Few clusters of a fleet are
// alike, so it also gives each record the fields of another one, one at a time.
func checkVariants(t testing.TB, set *state.Set) {
	t.Helper()
	type key struct {
		unit    intent.Path
		variant plan.Variant
	}
	known, clusters := map[key][]string{}, slices.Collect(set.List(intent.KindCluster, ""))
	for i, cluster := range clusters {
		records := crossedRecords(cluster, clusters[(i+1)%len(clusters)])
		for _, path := range plan.ClusterUnits(set, cluster.Path) {
			unit := set.Get(path)
			variantOf := plan.VariantsOf(set, unit)
			for _, record := range records {
				k := key{path, variantOf(record)}
				if !k.variant.IsShared() || k.variant != variantOf(cluster) {
					continue
				}
				configs, problems := generate.Configs(plan.Build(set, unit, record))
				got := []string{fmt.Sprint(problems)}
				for _, c := range configs {
					got = append(got, fmt.Sprint(nameOf(&c), c.Labels, c.Annotations, c.Revision, resource.MustMarshal(c.Spec)))
				}
				if want := known[k]; want != nil && !slices.Equal(want, got) {
					t.Fatalf("%s differs within a variant, on %s:\n%s", path, cluster.Path, cmp.Diff(want, got))
				}
				known[k] = got
			}
		}
	}
}

// crossedRecords returns a record, and a copy for each field in which another one differs, with that value.
func crossedRecords(cluster, other *intent.Object) []*intent.Object {
	records := []*intent.Object{cluster}
	for field, value := range reflect.ValueOf(other.Spec).Elem().Fields() {
		record, spec := *cluster, *cluster.Spec.(*intent.ClusterSpec)
		reflect.ValueOf(&spec).Elem().FieldByIndex(field.Index).Set(value)
		if record.Spec = &spec; !reflect.DeepEqual(record.Spec, cluster.Spec) {
			records = append(records, &record)
		}
	}
	return records
}
