package audit

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// TestOnlyRelevantRevisions changes another namespace between the changes to a service, and limits the evaluations.
func TestOnlyRelevantRevisions(t *testing.T) {
	service := func(project, clients string) string {
		return fleettest.FormatDocument("Service", "name: db, project: "+project, "labels: {app: db}, port: 80, targetPort: 80, protocol: TCP, clients: ["+clients+"]")
	}
	st := fleettest.ApplyDocuments(t, state.New(), fleettest.FormatDocument("Cluster", "name: dc", ""))
	for _, project := range []string{"emr", "games"} {
		st = fleettest.ApplyDocuments(t, st, fleettest.FormatDocument("Group", "name: default, project: "+project,
			"namespace: "+project+", placements: [{apps: [db, a, b], clusters: [dc]}]")+service(project, ""))
	}
	start := st.Revision()
	for _, clients := range []string{"a", "b", ""} {
		st = fleettest.ApplyDocuments(t, st, service("emr", clients))
		st = fleettest.ApplyDocuments(t, st, service("games", clients))
	}
	var path intent.Path
	for o := range st.List(intent.KindService, intent.ProjectPath("emr")) {
		path = o.Path
	}

	for limit, want := range map[int]string{
		10: "4 evaluations from 0, truncated false: a [1, 3) b [3, 5) []",
		2:  fmt.Sprintf("2 evaluations from 3, truncated true: b [0, 5) [The period is too large to evaluate at once, so the answer starts at revision %d: ask again with --to %[1]d.]", start+3),
	} {
		evaluations := 0
		periods, err := ListPeriods(t.Context(), Query{
			Question: why.Question{Service: path}, From: start, To: st,
			IsExhausted: func() bool { return evaluations >= limit },
			ContextOf: func(st *state.State) why.QueryContext {
				evaluations++
				return contextOf(st)
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%d evaluations from %d, truncated %t: ", evaluations, periods.From.Revision-start, periods.IsTruncated)
		for _, p := range periods.Periods {
			if p.Lost != nil {
				gained := start
				if p.Gained != nil {
					gained = p.Gained.Revision
				}
				got += fmt.Sprintf("%s [%d, %d) ", strings.TrimPrefix(p.Client, "emr/default/"), gained-start, p.Lost.Revision-start)
			}
		}
		if diff := cmp.Diff(want, got+fmt.Sprint(periods.Notes)); diff != "" {
			t.Errorf("with a limit of %d (-want +got):\n%s", limit, diff)
		}
	}
}

func TestGrantInWavesIsNoLoss(t *testing.T) {
	web := func(cluster string, o response.Outcome) access {
		return access{client: "shop/prod/web", port: 80, Outcome: o, cluster: intent.ClusterPath("edge", cluster)}
	}
	partial := response.Outcome{Verdict: response.VerdictUnknown, Cause: response.CauseNotAClient, Message: "some of the calls are refused"}
	limited := response.Outcome{Verdict: response.VerdictUnknown, Cause: response.CauseDependsOnRequest, Message: "GET is allowed"}
	whole := response.Outcome{Verdict: response.VerdictAllowed, Cause: response.CauseClient}

	before := map[access]response.Moment{web("granted", partial): {}, web("revoked", partial): {}, web("widened", limited): {}}
	completeGrants(before, map[access]response.Moment{web("granted", whole): {}, web("widened", whole): {}})
	want := map[access]response.Moment{web("granted", whole): {}, web("revoked", partial): {}, web("widened", limited): {}}
	if !maps.Equal(want, before) {
		t.Errorf("the earlier access is %v, want %v", before, want)
	}
}

// contextOf returns the sources for a fleet in which every cluster has the configuration of st.
func contextOf(st *state.State) why.QueryContext {
	return why.QueryContext{
		State: st, IsPast: true, CanSee: func(intent.Path, ...intent.Path) bool { return true },
		ExplainUnknown: func(intent.Path, intent.Revision) string { return "" },
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			assigned := map[intent.Path]why.Confirmation{}
			for _, cluster := range clusters {
				assigned[cluster] = why.Confirmation{Revision: st.Revision()}
			}
			return assigned
		},
	}
}
