package generate_test

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkClasses checks that a cluster class captures every cluster field that the generators read. Few clusters
// in a test fleet share a class, so it adds a twin for each cluster, and also copies fields between cluster
// records, one field at a time.
func checkClasses(t testing.TB, st *state.State) {
	t.Helper()
	st = withTwins(t, st)
	checkParts(t, st)
	checkClassesOf(t, st, plan.AllParts)
	checkClassesOf(t, st, plan.AccessPart)
}

// checkParts checks that each of a unit's objects and problems belongs to exactly one of the unit's parts.
func checkParts(t testing.TB, st *state.State) {
	t.Helper()
	for cluster := range st.List(intent.KindCluster, "") {
		for _, path := range plan.ClusterUnits(st, cluster.Path) {
			unit := st.Get(path)
			want := describeParts(st, unit, cluster, plan.AllParts)
			if got := describeParts(st, unit, cluster, plan.RoutingPart, plan.AccessPart); !slices.Equal(want, got) {
				t.Fatalf("%s on %s (-whole +parts):\n%s", path, cluster.Path, cmp.Diff(want, got))
			}
		}
	}
}

// describeParts generates each selection of parts separately, and lists all objects and problems in order.
func describeParts(st *state.State, unit, cluster *intent.Object, selections ...plan.Parts) (out []string) {
	for _, parts := range selections {
		configs, problems := generate.Configs(plan.BuildParts(st, unit, cluster, parts))
		for _, p := range problems {
			out = append(out, fmt.Sprint(p))
		}
		for _, c := range configs {
			out = append(out, fmt.Sprint(nameOf(&c), c.Labels, c.Annotations, c.Origins, resource.MustMarshal(c.Spec)))
		}
	}
	slices.Sort(out)
	return out
}

func checkClassesOf(t testing.TB, st *state.State, parts plan.Parts) {
	t.Helper()
	type key struct {
		unit  intent.Path
		class plan.ClusterClass
	}
	known, clusters := map[key][]string{}, slices.Collect(st.List(intent.KindCluster, ""))
	for i, cluster := range clusters {
		records := []*intent.Object{cluster}
		if !strings.HasSuffix(string(cluster.Path), twinSuffix) {
			records = crossedRecords(cluster, clusters[(i+2)%len(clusters)])
		}
		for _, path := range plan.ClusterUnits(st, cluster.Path) {
			unit := st.Get(path)
			classOf := plan.ClassesOf(st, unit, parts)
			for _, record := range records {
				k := key{path, classOf(record)}
				if !k.class.IsShared() || k.class != classOf(cluster) {
					continue
				}
				got := describeParts(st, unit, record, parts)
				if want, ok := known[k]; ok && !slices.Equal(want, got) {
					t.Fatalf("%s differs within a variant, on %s:\n%s", path, cluster.Path, cmp.Diff(want, got))
				}
				known[k] = got
			}
		}
	}
}

const twinSuffix = "-twin"

// withTwins adds a twin for each cluster. A twin runs the same apps, except those that would conflict there. It
// has its own name, network and addresses, and its own trust domain unless the original uses the default.
func withTwins(t testing.TB, st *state.State) *state.State {
	for i, cluster := range slices.Collect(st.List(intent.KindCluster, "")) {
		spec := fleettest.CopySpec(cluster.Path, cluster.ClusterSpec())
		spec.Network, spec.ConfigSourceHosts = new(fmt.Sprint("twin-", i)), nil
		if spec.TrustDomain != intent.IstioTrustDomain {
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
		st = fleettest.MustTransact(t, st, fleettest.Epoch, intent.Op{Method: intent.Put, Path: twin.Path, Object: twin})
	}
	for _, group := range slices.Collect(st.List(intent.KindGroup, "")) {
		spec := fleettest.CopySpec(group.Path, group.GroupSpec())
		for i, p := range spec.Placements {
			for _, ref := range p.Clusters {
				if ref.Cluster += twinSuffix; ref.ClusterLabel == "" {
					spec.Placements[i].Clusters = append(spec.Placements[i].Clusters, ref)
				}
			}
		}
		st, _, _ = rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: []intent.Op{fleettest.PutOp(t, group.Path, spec)}})
	}
	return st
}

// TestShopsShareClasses checks that two shops are in the same cluster class for every unit, and that this
// classification is correct.
func TestShopsShareClasses(t *testing.T) {
	for _, chain := range []fleettest.Chain{{Shops: 2}, {Shops: 2, HasGateways: true, HasTrustDomains: true}} {
		st := fleettest.Shops(t, chain).State()
		first, second := st.Get(fleettest.ShopPath(0)), st.Get(fleettest.ShopPath(1))
		for _, unit := range plan.ClusterUnits(st, first.Path) {
			if classOf := plan.ClassesOf(st, st.Get(unit), plan.AllParts); classOf(first) != classOf(second) {
				t.Errorf("%+v: two shops have different variants of %s", chain, unit)
			}
		}
		checkClasses(t, st)
	}
}

// crossedRecords returns the record cluster, plus one copy for each field in which other differs. Each copy has
// other's value for that field.
func crossedRecords(cluster, other *intent.Object) []*intent.Object {
	records := []*intent.Object{cluster}
	for field, value := range reflect.ValueOf(other.Spec).Elem().Fields() {
		record, spec := *cluster, *cluster.ClusterSpec()
		reflect.ValueOf(&spec).Elem().FieldByIndex(field.Index).Set(value)
		if record.Spec = &spec; !reflect.DeepEqual(record.Spec, cluster.Spec) {
			records = append(records, &record)
		}
	}
	return records
}

// TestClassHasEveryField fails if the class lacks a field of the cluster record, so that a shop could receive its neighbor's
// objects. Add a new field to the key in package plan, or list it here with the reason why shared objects can't depend on it.
func TestClassHasEveryField(t *testing.T) {
	want := slices.Concat(
		// A cluster whose objects contain these values has a class of its own, and a service's class includes its scope.
		[]string{"spec.Network", "spec.Region", "spec.Zone", "spec.Gateways.Addresses", "spec.DNS.Provider", "spec.DNS.Zone"},
		// No unit reads these.
		[]string{
			"spec.IsTrustDomainAssumed",
			"spec.Gateways.KeptPolicies.Name", "spec.Gateways.KeptPolicies.Namespace", "spec.Gateways.KeptPolicies.Action",
			"spec.Gateways.KeptPolicies.Digest",
			"spec.ConfigSourceHosts", "spec.AllowUnauthenticated", "spec.Probes",
		},
		[]string{"spec.ReportFailedCalls", "spec.FailedCallsAddress"},
		// A retired cluster has no units.
		[]string{"spec.Retired"},
	)
	got := fleettest.IgnoredClusterFields(plan.ClusterClasses(fleettest.NewMemoryStore().State()))
	if diff := cmp.Diff(want, got, cmpopts.SortSlices(strings.Compare)); diff != "" {
		t.Errorf("the fields that the class ignores (-want +got):\n%s", diff)
	}
}
