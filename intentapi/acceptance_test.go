package intentapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/timeline"
)

// TestAccept selects clusters in every supported way. Of seven shops with agents, four have paused an update,
// and one has paused an update from another timeline.
func TestAccept(t *testing.T) {
	s := start(t)
	s.cluster("plain")
	line := s.store.State().Timeline().ID
	var reports []intent.ClusterStatus
	for i, pausedAt := range []string{line, line, line, line, "earlier", "", ""} {
		name := fmt.Sprint("shop-", i)
		s.must(201, "PUT", acmePrefix+name, fmt.Sprintf(`{"metadata":{"labels":{"half":"%d"}},"spec":{}}`, i%2))
		report := &intent.AgentReport{}
		if pausedAt != "" {
			report.PausedUpdate = &intent.PausedUpdate{Timeline: pausedAt, Deleted: 1, Objects: []intent.PausedObject{{Effect: intent.Deleted, Kind: "Gateway", Namespace: "shop", Name: "web"}}}
		}
		reports = append(reports, intent.ClusterStatus{Cluster: intent.ClusterPath("acme", name), Agent: &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{At: time.Now()}, Report: report}})
	}
	if _, err := rules.Commit(t.Context(), s.store, rules.Command{Kind: rules.Acknowledge, Acknowledgments: reports}); err != nil {
		t.Fatal(err)
	}
	agent := s.must(200, "GET", urlOf(acmePrefix+"shop-0")+"/status", "").decoded(t).(map[string]any)["agent"].(map[string]any)
	diff(t, "the paused update", parse(t, `{"timeline":"`+line+`","created":0,"replaced":0,"deleted":1,"objects":[{"effect":"deleted","kind":"Gateway","namespace":"shop","name":"web"}]}`), agent["pausedUpdate"])

	for query, want := range map[string]string{
		"cluster=acme/shop-6,acme/plain,acme/shop-6": "[plain shop-6]",
		"paused=true":                        "[shop-0 shop-1 shop-2 shop-3]",
		"labelSelector=half%3D1":             "[shop-1 shop-3 shop-5]",
		"labelSelector=half%3D0&paused=true": "[shop-0 shop-2]",
		"labelSelector=half%3D2":             "[]",
	} {
		before := s.store.State()
		s.must(200, "POST", "/v2/resume?"+query, "")
		var accepted []string
		for o := range s.store.State().List(intent.KindCluster, "") {
			if !s.store.State().Acceptance(o.Path).At.Equal(before.Acceptance(o.Path).At) {
				accepted = append(accepted, o.Path.Name())
			}
		}
		diff(t, query, want, fmt.Sprint(accepted))
	}
	got := s.must(200, "POST", "/v2/resume?cluster=acme/shop-0", "").decoded(t)
	diff(t, "the answer", parse(t, fmt.Sprintf(`{"timeline":%q,"revision":%d,"clusters":["acme/shop-0"]}`, line, s.store.State().Revision())), got)
	record := s.must(200, "GET", "/v2/clusters/acme~shop-0/agent", "").decoded(t).(map[string]any)
	at := s.store.State().Acceptance(intent.ClusterPath("acme", "shop-0")).At.Format(time.RFC3339Nano)
	diff(t, "the record", parse(t, fmt.Sprintf(`{"accepted":{"timeline":%q,"at":%q}}`, line, at)), record["spec"])
	for _, query := range []string{"", "paused=false", "cluster=a/b/c", "cluster=acme/shop-0&paused=true", "labelSelector=%3D"} {
		s.must(400, "POST", "/v2/resume?"+query, "")
	}
	s.must(404, "POST", "/v2/resume?cluster=acme/shop-0,acme/none", "")

	s.must(404, "POST", "/v2/resume?cluster=shop-0", "") // shop-0 belongs to acme, not to the default provider
	s.must(201, "PUT", "/v2/clusters/shop-1", emptySpec)
	diff(t, "a cluster without its provider", parse(t, `["edge/shop-1"]`), s.must(200, "POST", "/v2/resume?cluster=shop-1", "").member(t, "clusters"))
}

// TestAcceptAsksAboutIdentities accepts updates that would admit a revoked client and a quarantined cluster.
func TestAcceptAsksAboutIdentities(t *testing.T) {
	s := start(t)
	line, web := s.store.State().Timeline().ID, "a.example/ns/shop/sa/web"
	for name, update := range map[string]*intent.PausedUpdate{
		"core":   {Timeline: line, QuarantinedDomains: []string{"stolen.example"}, Admitted: 3, Identities: []string{"*", web}},
		"shop":   {Timeline: line, Admitted: 1, Identities: []string{web}},
		"stolen": nil,
	} {
		s.must(201, "PUT", acmePrefix+name, fmt.Sprintf(`{"spec":{"trustDomain":"%s.example"}}`, name))
		agent := &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{At: time.Now()}, Report: &intent.AgentReport{PausedUpdate: update}}
		if _, err := rules.Commit(t.Context(), s.store, rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: intent.ClusterPath("acme", name), Agent: agent}}}); err != nil {
			t.Fatal(err)
		}
	}
	accept := func(query string) reply { return s.do("POST", "/v2/resume?"+query, "") }
	all := []string{
		"acme/core would admit the trust domain stolen.example, whose quarantine this store has lost",
		"acme/core would admit 1 unlisted identities",
		"acme/core, acme/shop would admit " + web,
		"acme/core would admit any caller to some workloads",
	}
	before := s.store.State().Revision()
	diff(t, "a revoked client", []string{"acme/shop would admit " + web}, accept("cluster=acme/shop").losses(t))
	for _, query := range []string{"paused=true", "paused=true&confirm=true", "paused=true&confirm=true&readmit=other.example", "paused=true&readmit=other.example"} {
		diff(t, query, all, accept(query).losses(t))
	}
	diff(t, "a malformed trust domain", 400, accept("paused=true&readmit=a/b").status)
	diff(t, "the revision after the refusals", before, s.store.State().Revision())

	diff(t, "a confirmed client", 200, accept("cluster=acme/shop&confirm=true").status)
	diff(t, "a named trust domain", 200, accept("cluster=acme/core&confirm=true&readmit=stolen.example").status)
	diff(t, "the readmitted trust domains", []string{"stolen.example"}, s.store.State().Acceptance(intent.ClusterPath("acme", "core")).ReadmittedDomains)
	s.must(200, "GET", "/v2/clusters/acme~core/agent", "")
	s.must(200, "GET", urlOf(acmePrefix+"core")+"/status", "")

	s.must(200, "PUT", "/v2/clusters/acme~stolen/quarantine", "")
	diff(t, "after the quarantine was repeated", 200, accept("paused=true&confirm=true").status)
}

// TestBundlePosition checks that an installer learns of a restore that has not changed its bundle.
func TestBundlePosition(t *testing.T) {
	s := start(t)
	s.fleet()
	const path = "/v2/clusters/acme~edge-1/bundle"
	backup, first := s.backup(), s.store.State().Timeline().ID
	known := "?etag=" + strings.Trim(s.must(200, "GET", path, "").header.Get("ETag"), `"`) + "&timeline="
	s.must(201, "PUT", acmePrefix+"new", emptySpec)
	s.must(304, "GET", path+known+first, "")
	s = start(t)
	replaced := s.store.State().Timeline().ID
	s.must(200, "POST", s.restorePath(), backup)
	second := s.store.State().Timeline().ID
	got, err := timeline.ParsePosition(s.must(200, "GET", path+known+first, "").header.Get("Meshwright-Position"))
	if err != nil || got.Changed == 0 || got.Changed > got.Revision {
		t.Fatalf("the position is %s, %v", got, err)
	}
	want := timeline.Timeline{ID: second, Start: state.RevisionGap + 8, Ancestors: []timeline.Point{{Timeline: first, Revision: 7}, {Timeline: replaced}}}
	diff(t, "the position", timeline.Position{Timeline: want, Revision: want.Start, Changed: got.Changed}, got)
	s.must(304, "GET", path+known+second, "")
}

// TestResumeBesideInstaller checks that an installer's report doesn't keep an admin from resuming the cluster's agent.
func TestResumeBesideInstaller(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "POST", "/v2/resume?cluster=acme/edge-1", "") // nothing has reported yet
	s.reportBundle(204, edge1, s.fetchBundle(edge1), "")
	s.must(409, "POST", "/v2/resume?cluster=acme/edge-2,acme/edge-1", "")
	diff(t, "the other cluster is resumed", false, s.store.State().HasAgent(intent.ClusterPath("acme", "edge-2")))

	status := &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{At: time.Now()}, Report: &intent.AgentReport{}}
	reports := []intent.ClusterStatus{{Cluster: edge1, Agent: status}}
	if _, err := rules.Commit(t.Context(), s.store, rules.Command{Kind: rules.Acknowledge, Acknowledgments: reports}); err != nil {
		t.Fatal(err)
	}
	s.must(200, "POST", "/v2/resume?cluster=acme/edge-1", "")
}
