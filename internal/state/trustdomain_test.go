package state_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestCallerDomains has a service on one cluster, and a client on the clusters with the label tier=shop.
func TestCallerDomains(t *testing.T) {
	const three = "a.s.x b.s.x c.s.x"
	for _, c := range []struct {
		name            string
		callers, others string // their trust domains; those that begin with c are in the region south
		scope           intent.Scope
		isNamed         bool // the placement names the callers
		want            string
	}{
		{name: "three", callers: three, want: "[] [{.s.x []}]"},
		{name: "two", callers: "a.s.x b.s.x", want: "[a.s.x b.s.x] []"},
		{name: "one that three clusters share", callers: "a.s.x a.s.x a.s.x", want: "[a.s.x] []"},
		{name: "named clusters", callers: three, isNamed: true, want: "[a.s.x b.s.x c.s.x] []"},
		{name: "a suffix of one label", callers: "a.x b.x c.x", want: "[a.x b.x c.x] []"},
		{name: "a common suffix that is no parent", callers: "a.a.s.x b.b.s.x c.c.s.x", want: "[a.a.s.x b.b.s.x c.c.s.x] []"},
		{name: "further callers", callers: three + " s.x cluster.local d.t.x d.e.s.x", want: "[cluster.local d.t.x s.x] [{.s.x []}]"},
		{name: "two patterns", callers: three + " a.t.x b.t.x c.t.x", want: "[] [{.s.x []} {.t.x []}]"},
		{name: "a pattern within another", callers: three + " a.t.s.x b.t.s.x c.t.s.x", want: "[] [{.s.x []}]"},
		{name: "an exclusion", callers: three, others: "d.s.x d.s.x s.x d.ss.x", want: "[] [{.s.x [d.s.x]}]"},
		{name: "a deeper exclusion", callers: three, others: "d.e.s.x", want: "[] [{.s.x [d.e.s.x]}]"},
		{name: "a caller's trust domain elsewhere", callers: three, others: "a.s.x", want: "[] [{.s.x []}]"},
		{name: "a third excluded", callers: three + " d.s.x", others: "e.s.x f.s.x", want: "[a.s.x b.s.x c.s.x d.s.x] []"},
		{name: "a third excluded, and further callers", callers: three + " d.x e.x", others: "e.s.x f.s.x", want: "[a.s.x b.s.x c.s.x d.x e.x] []"},
		{name: "out of scope", callers: three + " d.s.x", scope: intent.ScopeRegion, want: "[] [{.s.x [c.s.x]}]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, server := fleettest.NewMemoryStore(), fleettest.ClusterPath(0)
			m.MustApply(t, fleettest.PutOp(t, server, &intent.ClusterSpec{Region: "north"}))
			callers := intent.Placement{App: "client", Selector: &intent.Selector{MatchLabels: map[string]string{"tier": "shop"}}}
			var numbers []int
			for i, domain := range strings.Fields(c.callers + " " + c.others) {
				spec, tier := &intent.ClusterSpec{TrustDomain: domain, Region: "north"}, "other"
				if domain[0] == 'c' {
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

			visibility, client := m.State().Visibility(m.State().Get(in)), m.State().Get(in+"/clients/c")
			got := visibility.CallerDomains(client, server, true)
			if text := fmt.Sprint(got.Listed, got.Patterns); text != c.want || got.HasOwn {
				t.Errorf("got %+v, want %s", got, c.want)
			}
			if summary := visibility.SummarizeDomains(client, true); fmt.Sprint(summary.Patterns) != fmt.Sprint(got.Patterns) {
				t.Errorf("the summary has the patterns %v, want %v", summary.Patterns, got.Patterns)
			}
			if exact := visibility.CallerDomains(client, server, false); len(exact.Patterns) > 0 || len(exact.Listed) == 0 {
				t.Errorf("without patterns got %+v, want a list", exact)
			}
		})
	}
}
