package rules

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
)

// fleet returns a State with about n intents on ten clusters. Each group contains 100 services, and each
// service has one client and one client rule.
func fleet(b *testing.B, n int) *state.State {
	b.Helper()
	s, at := state.New(), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var ops []intent.Op
	flush := func() {
		s, ops = mustApply(b, s, Command{Kind: Transact, At: at, Ops: ops}), nil // go through the log encoding, so that objects are allocated as in production
	}
	add := func(p intent.Path, spec intent.Spec, labels map[string]string) {
		op := putOp(p, spec, labels)
		op.Object.Normalize()
		if ops = append(ops, op); len(ops) == intent.MaxOps {
			flush()
		}
	}
	for i := range 10 {
		add(intent.ClusterPath("acme", fmt.Sprint("edge-", i)), &v1.ClusterSpec{
			ConfigSourceHosts: []string{fmt.Sprintf("edge-%d.example", i)},
			Gateways:          []v1.Gateway{{Name: "ew", Role: v1.EastWest, Addresses: []string{fmt.Sprint("192.0.2.", i)}}},
		}, map[string]string{"env": "prod", "edge": fmt.Sprint(i)})
	}
	for i := range n / 3 {
		group := intent.Path(fmt.Sprintf("%sgroup-%d", testGroup, i/100))
		if i%100 == 0 {
			add(group, benchGroup(i/100), nil)
		}
		in := intent.Path(fmt.Sprintf("%s/services/service-%d", group, i))
		add(in, benchService(i), nil)
		add(in+"/clients/front", benchClient(), nil)
		add(in+"/clients/front/rules/read", &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/api/*"}, Methods: []string{"GET"}}, nil)
	}
	if len(ops) > 0 {
		flush()
	}
	return s
}

func benchGroup(i int) *intent.GroupSpec {
	return &intent.GroupSpec{Namespace: fmt.Sprint("ns-", i), Placements: []intent.Placement{
		{App: "cart", Clusters: []intent.ClusterRef{{ClusterProvider: "acme", Cluster: fmt.Sprint("edge-", i%10)}}},
		{App: "front", Selector: &v1.Selector{MatchLabels: map[string]string{"env": "prod"}}},
	}}
}

func benchService(i int) *v1.ServiceSpec {
	spec := &v1.ServiceSpec{App: "cart", Labels: map[string]string{"app": "cart"}, ServiceName: fmt.Sprint("service-", i), Ports: []v1.ServicePort{{Port: 8080, Protocol: "HTTP"}}}
	spec.Normalize()
	return spec
}

func benchClient() *intent.ClientSpec {
	return &intent.ClientSpec{App: "front", Labels: map[string]string{"app": "front"}, ServiceName: "front", Namespaces: []string{"front"}, CIDRs: []string{}, ServiceAccount: "front"}
}

var benchSizes = []int{10, 1_000, 100_000}

// BenchmarkApply applies one command to States of several sizes.
func BenchmarkApply(b *testing.B) {
	for _, n := range benchSizes {
		s := fleet(b, n)
		in := intent.Path(testGroup + "group-0/services/service-1")
		group := intent.Path(testGroup + "group-0")
		for _, bench := range []struct {
			name string
			spec intent.Spec
			path intent.Path
		}{
			{"service", benchService(1), in},
			{"client", benchClient(), in + "/clients/other"},
			{"group", benchGroup(0), group},
			{"cluster", &v1.ClusterSpec{}, intent.ClusterPath("acme", "edge-0")},
		} {
			b.Run(fmt.Sprintf("%s/intents=%d", bench.name, n), func(b *testing.B) {
				b.ReportAllocs()
				st, i := s, 0
				for b.Loop() {
					o := &intent.Object{Path: bench.path, Metadata: intent.Metadata{Name: bench.path.Name(), Description: fmt.Sprint(i)}, Spec: bench.spec}
					next, _, err := Apply(st, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: bench.path, Object: o}}})
					if err != nil {
						b.Fatal(err)
					}
					st, i = next, i+1 // every iteration changes the description, so no write is a no-op
				}
			})
		}
	}
}

// BenchmarkApplyIdentified applies a command with an idempotency key to a State that already stores the maximum
// number of keys.
func BenchmarkApplyIdentified(b *testing.B) {
	st, i := fleet(b, 1000), 0
	p := intent.Path(testGroup + "group-0/services/service-1")
	apply := func() {
		o := &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name(), Description: fmt.Sprint(i)}, Spec: benchService(1)}
		next, _, err := Apply(st, Command{Kind: Transact, ID: fmt.Sprint("key-", i), Digest: "d", Ops: []intent.Op{{Method: intent.Put, Path: p, Object: o}}})
		if err != nil {
			b.Fatal(err)
		}
		st, i = next, i+1
	}
	for range state.MaxIdempotencyKeys {
		apply()
	}
	b.ReportAllocs()
	for b.Loop() {
		apply()
	}
}

// BenchmarkFromRecords decodes a State and reports how much memory it uses.
func BenchmarkFromRecords(b *testing.B) {
	for _, n := range benchSizes {
		b.Run(fmt.Sprintf("intents=%d", n), func(b *testing.B) {
			records := slices.Collect(fleet(b, n).Records())
			all := func(yield func(state.Record, error) bool) {
				_ = slices.ContainsFunc(records, func(r state.Record) bool { return !yield(r, nil) })
			}
			var st *state.State
			before := metricstest.HeapSize()
			for b.Loop() {
				st = nil // so that one State is held at a time
				var err error
				if st, err = state.FromRecords(all); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(metricstest.HeapSize()-before)/float64(n), "B/intent")
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/intent")
			runtime.KeepAlive(st)
			runtime.KeepAlive(records)
		})
	}
}

// BenchmarkHistory searches a long history for an object that has no entries.
func BenchmarkHistory(b *testing.B) {
	s := fleet(b, 100_000)
	b.ReportAllocs()
	for b.Loop() {
		for e := range s.HistoryOf(intent.ClusterPath("acme", "none")) {
			b.Fatal(e)
		}
	}
}

// BenchmarkList lists a collection of 100 services.
func BenchmarkList(b *testing.B) {
	s := fleet(b, 100_000)
	b.ReportAllocs()
	for b.Loop() {
		if n := len(slices.Collect(s.List(intent.KindService, testGroup+"group-7"))); n != 100 {
			b.Fatal(n)
		}
	}
}
