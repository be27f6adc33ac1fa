package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestCallerDomains uses a service on one cluster, and a client on the clusters with the label tier=shop.
func TestCallerDomains(t *testing.T) {
	const seven = "s-1.x s-2.x s-3.x s-4.x s-5.x s-6.x s-7.x"
	const eight = seven + " s-8.x"
	named := func(prefix string) string { return strings.ReplaceAll(eight, "s-", prefix) }
	for _, c := range []struct {
		name            string
		callers, others string // the clusters' trust domains; the suffix .south means the south region, and .own means that the cluster has its own CA
		scope           v1.Scope
		isNamed         bool // the placement lists the calling clusters by name
		want            string
	}{
		{name: "eight", callers: eight, want: "[] [{s- []}]"},
		{name: "seven", callers: seven, want: "[" + seven + "] []"},
		{name: "one with its own CA", callers: seven + " s-8.own", want: "[" + seven + " s-8.own] []"},
		{name: "named clusters", callers: eight, isNamed: true, want: "[" + eight + "] []"},
		{name: "no hyphen", callers: named("s"), want: "[" + named("s") + "] []"},
		{name: "a digit in the name", callers: named("k3-"), want: "[] [{k3- []}]"},
		{name: "further callers", callers: eight + " s-ulm.x s-9 t-1.x", want: "[s-9 s-ulm.x t-1.x] [{s- []}]"},
		{name: "two patterns", callers: eight + " " + named("t-"), want: "[] [{s- []} {t- []}]"},
		{name: "a pattern within another", callers: eight + " " + named("s-n-"), others: "s-n-9.x", want: "[] [{s- [s-N s-n]} {s-n- [s-n-9.]}]"},
		{name: "exclusions", callers: eight, others: "s-10.x s-9.own ss-1.x s.x", want: "[] [{s- [s-10. s-9.]}]"},
		{name: "a successor", callers: seven + " s-8-2.x", others: "s-8.x", want: "[] [{s- [s-8.]}]"},
		{name: "letters in an exclusion", callers: eight, others: "s-7a.x", want: "[] [{s- [s-7A s-7a]}]"},
		{name: "exclusions that match callers", callers: eight + " s-20.x", others: "s-1.y s-2", want: "[s-1.x s-2.x s-20.x] [{s- [s-1. s-2]}]"},
		{name: "a third excluded", callers: eight, others: "s-10.x s-11.x s-12.x s-13.x", want: "[" + eight + "] []"},
		{name: "out of scope", callers: eight + " s-9.south", scope: v1.ScopeRegion, want: "[] [{s- [s-9.]}]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, server := fleettest.NewMemoryStore(), fleettest.ClusterPath(0)
			m.MustApply(t, fleettest.PutOp(t, server, &v1.ClusterSpec{Region: "north"}))
			callers := intent.Placement{App: "client", Selector: &v1.Selector{MatchLabels: map[string]string{"tier": "shop"}}}
			var numbers []int
			for i, domain := range strings.Fields(c.callers + " " + c.others) {
				spec, tier := &v1.ClusterSpec{TrustDomain: domain, Region: "north", MeshCA: v1.CAFromHub}, "other"
				if strings.HasSuffix(domain, ".own") {
					spec.MeshCA = v1.CAFromCluster
				}
				if strings.HasSuffix(domain, ".south") {
					spec.Region = "south"
				}
				if i < len(strings.Fields(c.callers)) {
					tier, numbers = "shop", append(numbers, i+1)
				}
				m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i+1), spec, "tier", tier))
			}
			if c.isNamed {
				callers = intent.Placement{App: "client", Clusters: fleettest.ClusterRefs(numbers...)}
			}
			in, spec := fleettest.ServicePath(0, 0), fleettest.ServiceSpec(0)
			spec.Scope = c.scope
			m.MustApply(t, fleettest.GroupOps(t, 0, &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{{App: "server", Clusters: fleettest.ClusterRefs(0)}, callers}})...)
			m.MustApply(t, fleettest.PutOp(t, in, spec), fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec()))

			visibility, client := topology.VisibilityOf(m.State(), m.State().Get(in)), m.State().Get(in+"/clients/c")
			got := visibility.CallerDomains(client, server, true)
			if text := fmt.Sprint(got.Listed, got.Patterns); text != c.want || got.HasOwn {
				t.Errorf("got %+v, want %s", got, c.want)
			}
			if summary := visibility.SummarizeDomains(client, true); fmt.Sprint(summary.Patterns) != fmt.Sprint(got.Patterns) {
				t.Errorf("the summary has the patterns %v, want %v", summary.Patterns, got.Patterns)
			}
			for i := len(numbers); i < len(strings.Fields(c.callers+" "+c.others)); i++ {
				m.MustApply(t, fleettest.RemoveOp(fleettest.ClusterPath(i+1)))
			}
			if after := topology.VisibilityOf(m.State(), m.State().Get(in)).CallerDomains(client, server, true); fmt.Sprint(after) != fmt.Sprint(got) {
				t.Errorf("after the other clusters were deleted got %+v, want %+v", after, got)
			}
			if exact := visibility.CallerDomains(client, server, false); len(exact.Patterns) > 0 || len(exact.Listed) == 0 {
				t.Errorf("without patterns got %+v, want a list", exact)
			}
		})
	}
}
