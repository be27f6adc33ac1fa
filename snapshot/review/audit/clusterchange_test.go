package audit

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

func clusterDocument(name, tier, fields string) string {
	return fleettest.FormatDocument("Cluster", "name: "+name+", labels: {tier: "+tier+"}",
		"network: "+name, "gateways: [{name: gw, role: eastwest, addresses: ["+name+".example]}]", fields)
}

// gainsSince returns the revisions at which callers have gained access to the only service, and the number of evaluations.
func gainsSince(t *testing.T, st *state.State, from intent.Revision) (gains map[string]intent.Revision, evaluations int) {
	t.Helper()
	periods, err := ListPeriods(t.Context(), Query{
		Question: why.Question{Service: slices.Collect(st.List(intent.KindService, ""))[0].Path}, From: from, To: st,
		IsExhausted: func() bool { return false },
		ContextOf:   func(st *state.State) why.QueryContext { evaluations++; return contextOf(st) },
	})
	if err != nil {
		t.Fatal(err)
	}
	gains = map[string]intent.Revision{}
	for _, p := range periods.Periods {
		if p.Gained != nil && p.Client != "emr/default/db" {
			gains[strings.TrimPrefix(p.Client, "emr/default/")+" on "+strings.Join(p.Clusters, ",")] = p.Gained.Revision
		}
	}
	return gains, evaluations
}

// TestJoiningShops checks that a shop whose calls affect no other cluster costs no evaluation, and that its access begins when it joins.
func TestJoiningShops(t *testing.T) {
	for _, test := range []struct{ name, servers, trustDomain string }{
		{"a central service", "dc", "NAME.example"},
		{"a shared trust domain", "dc", "cluster.local"},
		{"a service in each shop", "shop", "NAME.example"},
	} {
		cluster := func(name, tier string) string {
			return clusterDocument(name, tier, "trustDomain: "+strings.Replace(test.trustDomain, "NAME", name, 1))
		}
		st := fleettest.ApplyDocuments(t, state.New(), cluster("dc", "dc")+cluster("shop-0", "shop")+cluster("shop-1", "shop")+
			fleettest.FormatDocument("Group", "name: default, project: emr",
				"placements: [{apps: [db], selector: {tier: "+test.servers+"}}, {apps: [till], selector: {tier: shop}}]")+
			fleettest.FormatDocument("Service", "name: db, project: emr", "labels: {app: db}, port: 80, targetPort: 80, clients: [till]"))
		start := st.Revision()
		want := map[string]intent.Revision{}
		for i := 2; i < 30; i++ {
			st = fleettest.ApplyDocuments(t, st, cluster(fmt.Sprint("shop-", i), "shop"))
			want[fmt.Sprint("till on edge/shop-", i)] = st.Revision()
		}

		got, evaluations := gainsSince(t, st, start)
		if diff := cmp.Diff(want, got); diff != "" || evaluations != 1 {
			t.Errorf("%s: %d evaluations, want 1; the gains (-want +got):\n%s", test.name, evaluations, diff)
		}
	}
}

// TestShopAdmitsSharedIdentity checks that the first shop of a region also gives access to another app with its client's identity.
func TestShopAdmitsSharedIdentity(t *testing.T) {
	st := fleettest.ApplyDocuments(t, state.New(),
		clusterDocument("north", "dc", "region: north")+clusterDocument("south", "dc", "region: south")+
			clusterDocument("shop-0", "shop", "region: south")+clusterDocument("shop-1", "shop", "region: south")+
			fleettest.FormatDocument("Group", "name: default, project: emr", "apps: {batch: {serviceAccount: till}}",
				"placements: [{apps: [db], selector: {tier: dc}}, {apps: [till], selector: {tier: shop}}, {apps: [batch], clusters: [north]}]")+
			fleettest.FormatDocument("Service", "name: db, project: emr",
				"labels: {app: db}, port: 80, targetPort: 80, scope: region, clients: [till]"))
	start := st.Revision()
	st = fleettest.ApplyDocuments(t, st, clusterDocument("shop-2", "shop", "region: north"))

	want := map[string]intent.Revision{"till on edge/shop-2": st.Revision(), "batch on edge/north": st.Revision()}
	if got, _ := gainsSince(t, st, start); !cmp.Equal(want, got) {
		t.Errorf("the gains are %v, want %v", got, want)
	}
}

// TestAccessBefore compares the shortcut for one cluster with the full evaluation.
func TestAccessBefore(t *testing.T) {
	verdicts := func(found map[access]response.Moment, err error) (lines []string) {
		if err != nil {
			t.Fatal(err)
		}
		for a := range found {
			note := ""
			if a.client == "" { // without the description of its clusters, which may depend on the others
				_, note, _ = strings.Cut(a.Message, ", for ")
			}
			lines = append(lines, fmt.Sprint(a.cluster, a.client, a.identity, a.port, a.Verdict, " ", a.Cause, note))
		}
		return sorted.Unique(lines)
	}

	compared := 0
	for _, edits := range []iter.Seq[fleettest.Edit]{fleettest.RandomRecordEdits(t, 20), fleettest.RandomCampusEdits(t, 10)} {
		for e := range edits {
			for service := range e.New.List(intent.KindService, "") {
				q := &Query{Question: why.Question{Service: service.Path}, ContextOf: contextOf}
				if !q.affectsOneCluster(e.Old, e.New, e.Changes, nil) {
					continue
				}
				compared++
				known, err := q.accessIn(t.Context(), e.New)
				if err != nil {
					t.Fatal(err)
				}
				want, got := verdicts(q.accessIn(t.Context(), e.Old)), verdicts(q.accessBefore(t.Context(), e.Old, e.New, e.Changes, known))
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s, %s (-full +shortcut):\n%s", e.Name, service.Path, diff)
				}
			}
		}
	}
	if compared == 0 {
		t.Error("no write has used the shortcut")
	}
}
