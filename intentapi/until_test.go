package intentapi_test

import (
	"fmt"
	"log/slog"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/controllers/deadlines"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const vendorEnd = "2099-03-01T18:00:00Z"

func vendor(fields string) hospital {
	return hospital{"staff": "monitor, intern, vendor", "newClient": "{name: vendor, " + fields + "}"}
}

func vendorUntil(until string) hospital { return vendor("until: '" + until + "'") }

// A vendorSite is a hospital whose controller of deadlines has a clock that the test sets.
type vendorSite struct {
	hospitalStaff
	ahead *atomic.Int64 // of real time, in nanoseconds
}

func startVendorSite(t *testing.T, h hospital) vendorSite {
	ahead := &atomic.Int64{}
	staff := startStaffedHospital(t, h, "")
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	controller := &deadlines.Controller{Store: staff.admin.store, Now: now, Logger: slog.New(slog.DiscardHandler)}
	t.Cleanup(background.Run(t, controller.Run))
	return vendorSite{staff, ahead}
}

// passTime waits until the hub has recorded that until has passed.
func (v vendorSite) passTime(until intent.Until) {
	v.admin.t.Helper()
	v.ahead.Store(int64(time.Until(until.Time().Add(time.Hour))))
	wait.True(v.admin.t, "the deadline is stored", func() bool { return v.admin.store.State().HasDeadline(until) })
}

// reportAgent has each cluster's agent acknowledge its configuration.
func (s *server) reportAgent(report intent.AgentReport, names ...string) {
	s.t.Helper()
	for _, name := range names {
		snap := s.snapshots.Build(s.store.State(), intent.ClusterPath("edge", name))
		s.tracker.RecordReport(snap.Cluster, snap.Summary().XDSHash(), snap.Revision, new(report))
	}
	verified := (&delivery.Observer{Snapshots: s.snapshots}).Verify(s.store.State(), s.tracker.TakeAcknowledgments()...)
	if _, err := rules.Commit(s.t.Context(), s.store, rules.Command{Kind: rules.Acknowledge, At: time.Now(), Acknowledgments: verified}); err != nil {
		s.t.Fatal(err)
	}
}

// vendorRule says what the policies of a cluster have for the vendor: no rule, or a rule and its annotation.
func (s *server) vendorRule(cluster string) string {
	for o := range s.snapshots.Build(s.store.State(), intent.ClusterPath("edge", cluster)).Resources(resource.AuthorizationPolicy).All() {
		if strings.Contains(string(o.Encoded), "sa/vendor") {
			return fmt.Sprint("a rule ", o.Endings())
		}
	}
	return "no rule"
}

func (out *transcript) why(s *server, title string) {
	var e response.Explanation
	parseInto(s.t, s.must(200, "GET", "/v2/why?client=vendor&service=service/records&cluster=dc-1&method=GET&path=/", "").body, &e)
	policy := e.Destinations[0].Hops[len(e.Destinations[0].Hops)-1]
	fmt.Fprintf(out, "%s: %s (%s): %s %q\n", title, policy.Verdict, policy.Cause, policy.Message, e.Notes)
}

func (out *transcript) endWarnings(s *server, title string) {
	var d response.Diagnosis
	parseInto(s.t, s.must(200, "GET", "/v2/clusters/dc-1/diagnosis", "").body, &d)
	fmt.Fprintf(out, "%s: %v\n", title, d.Warnings)
}

func TestVendorsWeek(t *testing.T) {
	v := startVendorSite(t, hospital{})
	s, out := v.ops, &transcript{}
	week := vendorUntil("2099-03-01T19:00:00.5+01:00").emr()
	out.apply(s, "a date alone", "", vendorUntil("2099-03-01").emr())
	for _, spelling := range []string{"2099-03-01 19:00:00+01:00", "2099-03-01T19:00+01:00", "2099-03-01T19:00:00+0100"} {
		if plan := s.must(200, "POST", "/v2/apply?dryRun=true", vendorUntil(spelling).emr(), yamlHeader).body; !strings.Contains(plan, "ends at "+vendorEnd) {
			t.Errorf("%s doesn't end at %s: %s", spelling, vendorEnd, plan)
		}
	}
	out.apply(s, "the plan without an agent", "?dryRun=true", week)
	s.must(200, "POST", "/v2/apply?set=main", week, yamlHeader)
	out.endWarnings(s, "doctor without an agent")
	s.reportAgent(intent.AgentReport{}, "dc-1")
	out.endWarnings(s, "doctor with an old agent")
	out.why(s, "before the end")
	fmt.Fprintln(out, "dc-1 has", s.vendorRule("dc-1"))
	out.apply(s, "a later time", "?dryRun=true", vendorUntil("2099-04-01T00:00:00Z").emr())
	out.apply(s, "no time", "", vendor("").emr())
	before := s.must(200, "GET", recordsURL, "").body
	warnings := s.must(200, "GET", recordsURL+"/status", "").member(t, "warnings")

	v.passTime(vendorEnd)
	fmt.Fprintln(out, "after the end, dc-1 has", s.vendorRule("dc-1"))
	diff(t, "the document after the end", before, s.must(200, "GET", recordsURL, "").body)
	diff(t, "the warnings after the end", warnings, s.must(200, "GET", recordsURL+"/status", "").member(t, "warnings"))
	out.why(s, "an offline cluster with an old agent")
	out.endWarnings(s, "doctor for that cluster")
	out.apply(s, "the same files", "?set=main", week)
	s.reportAgent(intent.AgentReport{EndsAccess: true}, "dc-1")
	out.why(s, "a cluster that is in sync")
	for _, e := range itemsOf[response.HistoryEntry](t, s.must(200, "GET", recordsURL+"/history", "")) {
		fmt.Fprintln(out, "history:", e.Effect, e.Path, e.Ended)
	}
	for _, reader := range []*server{v.biller, v.admin} {
		isListed := strings.Contains(reader.must(200, "GET", "/v2/history?omitObjects=true", "").body, "deadlines/")
		fmt.Fprintln(out, "the history of all objects lists the end:", isListed)
	}

	out.apply(s, "no time after the end", "", vendor("").emr())
	out.apply(s, "an extension", "?set=main", vendorUntil("2199-04-01T00:00:00Z").emr())
	fmt.Fprintln(out, "dc-1 has", s.vendorRule("dc-1"))
	wait.True(t, "the unused deadline is deleted", func() bool { return !s.store.State().HasDeadline(vendorEnd) })
	out.apply(s, "a time in the past", "?dryRun=true", vendorUntil("2020-01-01T00:00:00Z").emr())
	golden.Check(t, "testdata/until.txt", out.String())
}

// TestWhyAboutOfflineAgent asks about a cluster whose agent has a time that the hub has since postponed, and so never records.
func TestWhyAboutOfflineAgent(t *testing.T) {
	var ahead atomic.Int64
	s := startStaffedHospital(t, hospital{}, "", func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}).ops
	until := intent.UntilOf(time.Now().Add(5 * time.Minute))
	s.must(200, "POST", "/v2/apply", vendorUntil(string(until)).emr(), yamlHeader)
	s.reportAgent(intent.AgentReport{EndsAccess: true}, "dc-1")
	s.must(200, "POST", "/v2/apply", vendorUntil(vendorEnd).emr(), yamlHeader)
	out := &transcript{}
	out.endWarnings(s, "doctor")
	out.why(s, "before")
	ahead.Store(int64(6 * time.Minute))
	out.why(s, "after")
	for _, url := range []string{"/v2/callers?service=service/emr/prod/records", "/v2/traffic", "/v2/calls?app=vendor"} {
		body := s.must(200, "GET", url, "").body
		fmt.Fprintln(out, url, "says", regexp.MustCompile(`has passed[^"]*`).FindAllString(body, -1))
	}
	golden.Check(t, "testdata/until-offline.txt", strings.ReplaceAll(out.String(), string(until), "TIME"))
}

// TestEndedAccessStaysEnded writes a time that has passed, without a controller, and brings back versions and backups that have it.
func TestEndedAccessStaysEnded(t *testing.T) {
	staff := startStaffedHospital(t, vendorUntil("2020-01-01T00:00:00Z"), "")
	s := staff.admin
	diff(t, "after the first write", "no rule", s.vendorRule("dc-1"))
	version := s.store.State().Get(keyOf(recordsURL)).Metadata.ResourceVersion
	backup := s.must(200, "GET", "/v2/backup", "").body
	s.must(200, "POST", "/v2/apply", vendorUntil(vendorEnd).emr(), yamlHeader)
	s.must(200, "POST", recordsURL+"/rollback?confirm=true", `{"to":`+version+`}`)
	diff(t, "after a rollback", "no rule", s.vendorRule("dc-1"))
	s.must(200, "POST", "/v2/apply", vendorUntil(vendorEnd).emr(), yamlHeader)
	s.must(200, "POST", s.restorePath()+"&confirm=true", backup)
	diff(t, "after a restore", "no rule", s.vendorRule("dc-1"))
}

// TestUntilDuringRollout shortens a client's time while a paused rollout holds its narrower version, and then aborts.
func TestUntilDuringRollout(t *testing.T) {
	everywhere := hospital{"serverPlacement": "clusters: [dc-1, clinic-1]", "wardPlacement": "clusters: [dc-1, clinic-1]", "ward": ""}
	version := func(allow, until string) hospital {
		return vendor("app: ward, serviceAccount: vendor, allow: [" + allow + "], until: '" + until + "'").with(everywhere)
	}
	v := startVendorSite(t, version("GET /a", "2199-01-01T00:00:00Z"))
	s := v.ops
	waves := "?rollout=" + url.QueryEscape(`{"waves":[{"clusters":["clinic-1"]}],"soak":"1h"}`)
	rollout := s.must(202, "POST", "/v2/apply"+waves, version("GET /a, GET /b", "2199-01-01T00:00:00Z").emr(), yamlHeader).header.Get("Location")
	s.must(200, "POST", rollout+"/pause", "")
	check := func(when, want string) {
		t.Helper()
		diff(t, when, []string{want, want}, []string{s.vendorRule("dc-1"), s.vendorRule("clinic-1")})
	}
	s.must(200, "POST", "/v2/apply"+waves, version("GET /a, GET /b", vendorEnd).emr(), yamlHeader)
	check("after shortening", "a rule [{"+vendorEnd+" 1}]")
	v.passTime(vendorEnd)
	check("after the end", "no rule")
	s.must(200, "POST", rollout+"/abort", "")
	check("after the abort", "no rule")
}

// TestHeldClientEnds postpones a time in waves. The cluster that the rollout has not reached must end the access at the first time.
func TestHeldClientEnds(t *testing.T) {
	v := startVendorSite(t, vendorUntil(vendorEnd).with(hospital{"serverPlacement": "clusters: [dc-1, clinic-1]"}))
	s, held := v.admin, intent.ClusterPath("edge", "dc-1")
	later := vendorUntil("2199-01-01T00:00:00Z").with(hospital{"serverPlacement": "clusters: [dc-1, clinic-1]", "records": timeoutRoute})
	s.must(202, "POST", "/v2/apply?rollout="+url.QueryEscape(`{"waves":[{"clusters":["clinic-1"]}],"soak":"1h"}`), later.emr(), yamlHeader)
	watch := s.snapshots.Watch(held)
	defer watch.Stop()
	awaitSnapshot := func() {
		wait.True(t, "the cached snapshot equals a new one", func() bool {
			cached := s.snapshots.Snapshot(held)
			return cached != nil && cached.Summary().XDSHash() == s.snapshots.Build(s.store.State(), held).Summary().XDSHash()
		})
	}
	awaitSnapshot()
	diff(t, "before the end", "a rule [{"+vendorEnd+" 1}]", s.vendorRule("dc-1"))

	v.passTime(vendorEnd)
	diff(t, "after the end", "no rule", s.vendorRule("dc-1"))
	awaitSnapshot()
	end := response.Moment{Revision: s.store.State().Revision(), At: intent.Until(vendorEnd).Time()}
	periods := slices.DeleteFunc(s.callerPeriods("from=2").Periods, func(p response.CallerPeriod) bool { return p.Client != "emr/prod/vendor" })
	diff(t, "the end of the vendor's period", &end, periods[0].Lost)
	diff(t, "the history's last row", &response.EndedAccess{Until: end.At, Clients: []intent.Path{keyOf(recordsURL + "/clients/vendor")}},
		itemsOf[response.HistoryEntry](t, s.must(200, "GET", recordsURL+"/history", ""))[0].Ended)
}

// TestUnenforceableUntil tries each setting under which an agent could not end the access, together with the time and after it.
func TestUnenforceableUntil(t *testing.T) {
	outside := hospital{"office": "{name: office, cidrs: [192.0.2.0/24], until: '" + vendorEnd + "'}"}
	local := hospital{"wardPlacement": onDataCenter, "reportsPlacement": onDataCenter} // ambient pods take no calls from other clusters
	timed := vendorUntil(vendorEnd).with(outside).with(local)
	out := &transcript{}
	fresh, running := startStaffedHospital(t, local, "").admin, startStaffedHospital(t, timed, "").admin
	for _, w := range []way{
		edit("open", "records", "authorization: open,"),
		edit("audit", "records", "authorization: audit,"),
		edit("no proxy", "records", "mesh: no-proxy,"),
		edit("an ambient group", "group", "dataPlane: ambient,"),
		edit("cidrs on an exposed TCP port", "protocol", "TCP", "expose", "expose: {},", "ward", "", "groupClients", ""),
		edit("cidrs beside a kept policy", "portal", "keptPolicies: [{name: legacy, action: ALLOW}],"),
		edit("an ambient cluster", "more", hospitalCluster("dc-1", "dc", "dataPlane: ambient, "+hospitalGateways)),
		edit("a group-wide client", "groupClients", "{name: monitor, until: '"+vendorEnd+"'}"),
		edit("the annotation in an IstioResource", "more", strings.Replace(rawPolicy("emr", authorizationKind, "emr", "rules: [{}]", onDataCenter),
			"namespace: emr", "annotations: {meshwright.io/until: '"+vendorEnd+"=1'}", 1)),
	} {
		var answers [2]transcript
		for i, s := range []*server{fresh, running} {
			answers[i].apply(s, w.title, "?"+confirmEverything, timed.with(w.settings).documents())
		}
		diff(t, "the answer to a later write", answers[0].String(), answers[1].String())
		out.WriteString(answers[0].String())
	}
	golden.Check(t, "testdata/until-refused.txt", out.String())
}

func TestOneWarningForAllTimedClients(t *testing.T) {
	h := vendorUntil(vendorEnd).with(hospital{"intern": "{name: intern, until: '2099-04-01T00:00:00Z'},"})
	out := &transcript{}
	out.endWarnings(startVendorSite(t, h).ops, "doctor")
	if got := out.String(); strings.Count(got, "keeps its access") != 1 || !strings.Contains(got, "(and 1 more in this project)") {
		t.Errorf("got %s, want one warning that counts the other client", got)
	}
}
