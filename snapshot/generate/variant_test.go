package generate_test

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkVariants checks that a variant has all that generators read of a cluster. Few clusters of a fleet are
// alike, so it gives each a twin, and each record the fields of another one, one at a time.
func checkVariants(t testing.TB, set *state.Set) {
	t.Helper()
	set = withTwins(t, set)
	checkParts(t, set)
	checkVariantsOf(t, set, plan.AllParts)
	checkVariantsOf(t, set, plan.AccessPart)
}

// checkParts checks that each object and each problem of a unit is in exactly one of its parts.
func checkParts(t testing.TB, set *state.Set) {
	t.Helper()
	for cluster := range set.List(intent.KindCluster, "") {
		for _, path := range plan.ClusterUnits(set, cluster.Path) {
			unit := set.Get(path)
			want := describeParts(set, unit, cluster, plan.AllParts)
			if got := describeParts(set, unit, cluster, plan.RoutingPart, plan.AccessPart); !slices.Equal(want, got) {
				t.Fatalf("%s on %s (-whole +parts):\n%s", path, cluster.Path, cmp.Diff(want, got))
			}
		}
	}
}

// describeParts generates each selection of parts separately, and lists all objects and problems in order.
func describeParts(set *state.Set, unit, cluster *intent.Object, selections ...plan.Parts) (out []string) {
	for _, parts := range selections {
		configs, problems := generate.Configs(plan.BuildParts(set, unit, cluster, parts))
		for _, p := range problems {
			out = append(out, fmt.Sprint(p))
		}
		for _, c := range configs {
			out = append(out, fmt.Sprint(nameOf(&c), c.Labels, c.Annotations, c.Revision, c.Origins, resource.MustMarshal(c.Spec)))
		}
	}
	slices.Sort(out)
	return out
}

func checkVariantsOf(t testing.TB, set *state.Set, parts plan.Parts) {
	t.Helper()
	type key struct {
		unit    intent.Path
		variant plan.Variant
	}
	known, clusters := map[key][]string{}, slices.Collect(set.List(intent.KindCluster, ""))
	for i, cluster := range clusters {
		records := []*intent.Object{cluster}
		if !strings.HasSuffix(string(cluster.Path), twinSuffix) {
			records = crossedRecords(cluster, clusters[(i+2)%len(clusters)])
		}
		for _, path := range plan.ClusterUnits(set, cluster.Path) {
			unit := set.Get(path)
			variantOf := plan.VariantsOf(set, unit, parts)
			for _, record := range records {
				k := key{path, variantOf(record)}
				if !k.variant.IsShared() || k.variant != variantOf(cluster) {
					continue
				}
				got := describeParts(set, unit, record, parts)
				if want, ok := known[k]; ok && !slices.Equal(want, got) {
					t.Fatalf("%s differs within a variant, on %s:\n%s", path, cluster.Path, cmp.Diff(want, got))
				}
				known[k] = got
			}
		}
	}
}

const twinSuffix = "-twin"

// withTwins adds a cluster for each that has the same apps, but its own name, network and addresses, and
// its own trust domain unless that is the default. A twin lacks the apps that would conflict there.
func withTwins(t testing.TB, set *state.Set) *state.Set {
	for i, cluster := range slices.Collect(set.List(intent.KindCluster, "")) {
		spec := fleettest.CopySpec(cluster.Path, cluster.Spec.(*intent.ClusterSpec))
		spec.Network, spec.Authorities = fmt.Sprint("twin-", i), nil
		if spec.TrustDomain != plan.DefaultTrustDomain {
			spec.TrustDomain = "twin-" + spec.TrustDomain
		}
		for _, g := range spec.Gateways {
			for j, address := range g.Addresses {
				if ip, err := netip.ParseAddr(address); err == nil {
					g.Addresses[j] = ip.Next().String()
				}
			}
		}
		twin := &intent.Object{Path: cluster.Path + twinSuffix, Spec: spec, Metadata: intent.Metadata{Name: cluster.Path.Name() + twinSuffix, Labels: cluster.Metadata.Labels}}
		set = fleettest.MustTransact(t, set, fleettest.Epoch, intent.Op{Method: intent.Put, Path: twin.Path, Object: twin})
	}
	for _, group := range slices.Collect(set.List(intent.KindGroup, "")) {
		spec := fleettest.CopySpec(group.Path, group.Spec.(*intent.GroupSpec))
		for i, p := range spec.Placements {
			for _, ref := range p.Clusters {
				if ref.Cluster += twinSuffix; ref.ClusterLabel == "" {
					spec.Placements[i].Clusters = append(spec.Placements[i].Clusters, ref)
				}
			}
		}
		set, _, _ = rules.Apply(set, rules.Command{Kind: rules.Transact, Ops: []intent.Op{fleettest.PutOp(t, group.Path, spec)}})
	}
	return set
}

// TestShopsShareVariants checks that two shops share all units, and rightly so.
func TestShopsShareVariants(t *testing.T) {
	for _, chain := range []fleettest.Chain{{Shops: 2}, {Shops: 2, HasGateways: true, HasTrustDomains: true}} {
		set := fleettest.Shops(t, chain).Set()
		first, second := set.Get(fleettest.ShopPath(0)), set.Get(fleettest.ShopPath(1))
		for _, unit := range plan.ClusterUnits(set, first.Path) {
			if variantOf := plan.VariantsOf(set, set.Get(unit), plan.AllParts); variantOf(first) != variantOf(second) {
				t.Errorf("%+v: two shops have different variants of %s", chain, unit)
			}
		}
		checkVariants(t, set)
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
