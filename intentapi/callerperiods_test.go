package intentapi_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

func (s *server) callerPeriods(query string) (periods response.CallerPeriods) {
	s.t.Helper()
	parseInto(s.t, s.must(200, "GET", "/v2/caller-periods?service=service/emr/prod/records&"+query, "").body, &periods)
	return periods
}

func (out *transcript) periods(s *server, query string) {
	revision := func(m *response.Moment) string {
		if m == nil {
			return ""
		}
		return m.Revision.String()
	}
	answer := s.callerPeriods(query)
	fmt.Fprintf(out, "%s: revisions %s to %s\n", query, answer.From.Revision, answer.To.Revision)
	for _, p := range answer.Periods {
		fmt.Fprintf(out, "  [%s, %s) %s as %s on %v: %s\n", revision(p.Gained), revision(p.Lost), p.Client, p.Identity, p.Clusters, p.Message)
	}
}

// TestCallerPeriods gives access in ways that the service's own history doesn't list.
func TestCallerPeriods(t *testing.T) {
	v := startVendorSite(t, hospital{})
	s, out := v.admin, &transcript{}
	apply := func(documents string) {
		s.must(200, "POST", "/v2/apply?"+confirmEverything, documents, yamlHeader)
	}
	apply(hospital{"groupClients": "{name: monitor, allow: [GET /metrics]}, export", "staff": "monitor, intern, export"}.emr())
	apply(hospital{}.emr())
	apply(hospital{"billing": "apps: {reports: {serviceAccount: webshop}},"}.billing())
	apply(hospital{}.billing())
	apply(vendorUntil(vendorEnd).emr())
	v.passTime(vendorEnd)
	out.periods(s, "from=2000-01-01")
	out.periods(s, "from=2&to=4")
	periods := s.callerPeriods("from=6").Periods
	i := slices.IndexFunc(periods, func(p response.CallerPeriod) bool { return p.Client == "emr/prod/vendor" })
	diff(t, "the end of the vendor's access", intent.Until(vendorEnd).Time(), periods[i].Lost.At)

	s.must(200, "DELETE", recordsURL, "")
	out.periods(s, "from=7&cluster=clinic-2")
	const records = "/v2/caller-periods?service=service/emr/prod/records"
	out.request(s, "no start", "GET", records, "")
	out.request(s, "a start after the end", "GET", records+"&from=5&to=3", "")
	out.request(s, "an empty period", "GET", records+"&from=2030-01-01&to=2030-01-01", "")
	out.request(s, "a host", "GET", "/v2/caller-periods?service=records.emr&from=1", "")
	out.request(v.biller, "another project's client", "GET", records+"&from=1", "")
	golden.Check(t, "testdata/caller-periods.txt", out.String())
}

// TestRandomCallerPeriods compares the periods with the callers at each revision.
func TestRandomCallerPeriods(t *testing.T) {
	t.Parallel()
	random := seeds.Rand(t)
	s, h := startStaffedHospital(t, hospital{}, "").admin, hospital{}
	for i := range 60 {
		next, query := randomEdit(random, h, nil), confirmEverything
		if i%10 == 5 {
			query += "&rollout=" + url.QueryEscape(`{"waves":[{"clusters":["clinic-1"]}],"soak":"1h"}`)
		}
		switch r := s.do("POST", "/v2/apply?set=main&prune=true&"+query, next.documents(), yamlHeader); r.status {
		case 200:
			h = next
		case 202:
			s.must(200, "POST", r.header.Get("Location")+"/complete", "")
			h = next
		}
	}

	answer := s.callerPeriods("from=1")
	for revision := intent.Revision(1); revision <= answer.To.Revision; revision++ {
		var want, got []string
		var callers response.Callers
		parseInto(t, s.must(200, "GET", "/v2/callers?service=service/emr/prod/records&at="+revision.String(), "").body, &callers)
		for _, c := range callers.Callers {
			for _, cluster := range c.Clusters {
				if c.Verdict != response.VerdictRefused {
					want = append(want, fmt.Sprint(c.Client, c.Identity, c.Port, cluster, c.Outcome))
				}
			}
		}
		for _, p := range answer.Periods {
			for _, cluster := range p.Clusters {
				if (p.Gained == nil || p.Gained.Revision <= revision) && (p.Lost == nil || revision < p.Lost.Revision) {
					got = append(got, fmt.Sprint(p.Client, p.Identity, p.Port, cluster, p.Outcome))
				}
			}
		}
		slices.Sort(want)
		slices.Sort(got)
		diff(t, "the callers at revision "+revision.String(), strings.Join(want, "\n"), strings.Join(got, "\n"))
	}
}
