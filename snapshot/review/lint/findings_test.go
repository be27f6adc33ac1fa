package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/analysis"
)

// putVirtualService returns the operation that stores an IstioResource in group 0. The resource is a
// VirtualService that routes calls for host to destination.
func putVirtualService(t testing.TB, name, host, destination string, clusters ...int) intent.Op {
	spec := fleettest.IstioResourceSpec(name, clusters...)
	spec.Resource.Spec = fmt.Appendf(nil, `{"hosts":[%q],"http":[{"route":[{"destination":{"host":%q}}]}]}`, host, destination)
	return fleettest.PutOp(t, fleettest.GroupPath(0)+"/istio-resources/"+intent.Path(name), spec)
}

// write applies ops and returns only the warnings that come from Istio's analyzers.
func write(t testing.TB, m *fleettest.MemoryStore, canRead func(intent.Path) bool, ops ...intent.Op) []string {
	t.Helper()
	warnings, err := validateWrite(t, m, canRead, ops...)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, "IST0") && !strings.Contains(w, "analyzers") })
}

// TestNewFindings checks that each write reports exactly the findings that it causes, along with the affected
// clusters.
func TestNewFindings(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	conflict := func(names, host string) string {
		return "IST0109: The VirtualServices " + names + " associated with mesh gateway define the same host " + host + " which can lead to undefined behavior. This can be fixed by merging the conflicting VirtualServices into a single resource."
	}
	const global, kubernetes = "svc0.shop.mesh.internal", "svc0.shop.svc.cluster.local"
	for _, step := range []struct {
		name string
		ops  []intent.Op
		want []string
	}{
		{"a sound one", []intent.Op{putVirtualService(t, "one", "a.example", "cart", 0, 1)}, nil},
		{"a missing host", []intent.Op{putVirtualService(t, "two", "b.example", "pay.example", 0, 1)}, []string{
			`Istio resource two on c0, c1: IST0101: Referenced host not found: "pay.example"`,
		}},
		{"another one", []intent.Op{putVirtualService(t, "three", "c.example", "cart", 0, 1)}, nil},
		{"a conflict on one cluster", []intent.Op{putVirtualService(t, "four", "a.example", "cart", 1)}, []string{
			"Istio resource four on c1: " + conflict("shop/four,shop/one", "*/a.example"),
		}},
		{"the cause is gone", []intent.Op{putVirtualService(t, "two", "b.example", "cart", 0, 1)}, nil},
		{"a route for the global name of a service", []intent.Op{putVirtualService(t, "five", "d.example", global, 1)}, nil},
		{"the service is deleted", []intent.Op{fleettest.RemoveOp(fleettest.ServicePath(0, 0))}, []string{
			"Istio resource five on c1: IST0101: Referenced host not found: \"" + global + "\"",
		}},
		{"a route for the Kubernetes name of a service", []intent.Op{putVirtualService(t, "six", kubernetes, "cart", 0, 1)}, nil},
		{"the service is back, with a route of its own", fleettest.ServiceOps(t, 0, 0), []string{
			"service in0 on c1: " + conflict("shop/mw-p-g0-in0-alias-ocyypdy7sdvcvcjx,shop/six", "shop/"+kubernetes),
		}},
	} {
		got := write(t, m, nil, step.ops...)
		if diff := cmp.Diff(step.want, got); diff != "" && len(step.want)+len(got) > 0 {
			t.Errorf("%s: warnings (-want +got):\n%s", step.name, diff)
		}
	}
}

// TestNewFindingsForReader checks that a writer receives no findings about intents that it may not read, and
// that a finding about a conflict with such an intent omits the intent's name.
// A new client changes its service only on some clusters. The analyzers must still see the service on the others.
func TestNewFindingsBesideNewClient(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	client := fleettest.ClientSpec()
	client.App = "server"
	warnings := write(t, m, func(intent.Path) bool { return true },
		fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/local", client),
		putVirtualService(t, "one", "a.example", "svc0.shop.mesh.internal", 1))
	if text := fmt.Sprint(warnings); strings.Contains(text, "IST0101") {
		t.Errorf("the service's host is reported as missing: %s", text)
	}
}

func TestNewFindingsForReader(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	canRead := func(p intent.Path) bool { return p.Name() != "secret" }
	write(t, m, canRead, putVirtualService(t, "secret", "a.example", "cart", 0))
	want := []string{
		"Istio resource mine on c0: IST0109: The VirtualServices shop/mine,(an object that you may not read) associated with mesh gateway define the same host */a.example which can lead to undefined behavior. This can be fixed by merging the conflicting VirtualServices into a single resource.",
	}
	if diff := cmp.Diff(want, write(t, m, canRead, putVirtualService(t, "mine", "a.example", "cart", 0))); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}

// TestNewFindingsAreBounded checks that only some clusters are analyzed for a write that affects many, and that
// a warning says so. Clusters with identical objects count as one.
func TestNewFindingsAreBounded(t *testing.T) {
	const clusters = 60
	m := fleettest.Fleet(t, clusters)
	all := make([]int, clusters)
	for i := range all {
		all[i] = i
	}
	var equal, different []intent.Op
	for i := range 100 {
		equal = append(equal, putVirtualService(t, fmt.Sprint("equal-", i), fmt.Sprint(i, ".equal.example"), "cart", all...))
	}
	if got := write(t, m, nil, equal...); len(got) > 0 {
		t.Errorf("equal clusters: %q", got)
	}
	for i := range clusters {
		different = append(different, putVirtualService(t, fmt.Sprint("only-", i), fmt.Sprint(i, ".example"), "cart", i))
	}
	want := []string{"the change is too large to analyze completely, so Istio's analyzers skipped 10 clusters: run meshwright cluster analyze to see their findings"}
	if diff := cmp.Diff(want, write(t, m, nil, different...)); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}

// TestRelatedUnitsAreEnough checks that analyzing a write with only the units that reference the same hosts
// yields the same findings for the written object as analyzing the whole cluster.
func TestRelatedUnitsAreEnough(t *testing.T) {
	hosts := rapid.SampledFrom([]string{"a.example", "b.example", "c.other", "*.example", "svc0", "svc0.shop.mesh.internal", "svc0.shop.svc.cluster.local", "svc1.shop.mesh.internal"})
	specs := map[string]string{
		"VirtualService":  `{"hosts":[%q],"http":[{"route":[{"destination":{"host":%q,"subset":"v1"}}]}]}`,
		"ServiceEntry":    `{"hosts":[%q,%q],"ports":[{"number":80,"name":"http","protocol":"HTTP"}]}`,
		"DestinationRule": `{"host":%[1]q,"subsets":[{"name":"v1"}]}`,
	}
	rapid.Check(t, func(rt *rapid.T) {
		st, cluster := fleettest.Fleet(t, 2).State(), fleettest.ClusterPath(1)
		for i := range 8 {
			op := putVirtualService(t, fmt.Sprint("o", i), "", "", 1)
			r := &op.Object.IstioResourceSpec().Resource
			r.Kind = rapid.SampledFrom(slices.Sorted(maps.Keys(specs))).Draw(rt, "kind")
			r.Spec = fmt.Appendf(nil, specs[r.Kind], hosts.Draw(rt, "host"), hosts.Draw(rt, "other"))
			next, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}})
			if err != nil {
				continue // the host is already in use
			}
			codes := func(units []intent.Path) (out []string) {
				classes := newUnitClasses(diff.New(next, next, nil), next)
				for _, f := range analysis.Analyze(classes.configsOf(sorted.Unique(units), next.Get(cluster)), false) {
					if slices.Contains(f.Origins, op.Path) {
						out = append(out, f.Code)
					}
				}
				return out
			}
			if related, ok := relatedUnits(st, next, []intent.Path{op.Path}); ok {
				if want, got := codes(plan.ClusterUnits(next, cluster)), codes(append(related, op.Path)); !slices.Equal(want, got) {
					rt.Fatalf("%s %s: found %v, want %v", r.Kind, r.Spec, got, want)
				}
			}
			st = next
		}
	})
}

// BenchmarkNewFindings measures the analysis of an IstioResource write and of a service write, for a cluster
// with many services.
func BenchmarkNewFindings(b *testing.B) {
	for _, services := range []int{100, 1000} {
		m := fleettest.Fleet(b, 2)
		for i := 1; i < services; i++ {
			m.MustApply(b, fleettest.ServiceOps(b, 0, i)...)
		}
		for i := range services / 10 {
			m.MustApply(b, putVirtualService(b, fmt.Sprint("r", i), fmt.Sprint(i, ".example"), "cart", 0, 1))
		}
		for name, op := range map[string]intent.Op{
			"resource": putVirtualService(b, "new", "new.example", "cart", 0, 1),
			"service":  fleettest.PutOp(b, fleettest.ServicePath(0, services), fleettest.ServiceSpec(services)),
			"policy":   fleettest.PutOp(b, fleettest.ServicePath(0, 0)+"/clients/c/rules/ap", fleettest.ClientRuleSpec("POST")),
		} {
			before, next, changes := m.MustChange(b, op)
			b.Run(fmt.Sprint(name, "/", services), func(b *testing.B) {
				for b.Loop() {
					newWriteWarnings(next, []intent.Path{op.Path}, nil).addFindings(b.Context(), diff.New(before, next, changes))
				}
			})
		}
	}
}
