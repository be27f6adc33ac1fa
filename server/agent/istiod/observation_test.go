package istiod_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/server/agent/istiod/istiodtest"
	"github.com/meshwright/meshwright/snapshot"
)

func compareTarget(t *testing.T, target istiod.Target, istiods ...pages) istiod.Comparison {
	t.Helper()
	c := istiod.DefaultConfig()
	c.SettleTime = time.Millisecond
	for _, p := range istiods {
		c.URLs = append(c.URLs, serve(t, p))
	}
	r, err := istiod.New(c)
	if err != nil {
		t.Fatal(err)
	}
	result, _ := r.Compare(t.Context(), target) // the observation includes the error
	return result
}

func TestObservation(t *testing.T) {
	target := istiod.Target{Snapshot: istiodtest.ReadSnapshot(t, "testdata/sent.yaml")}
	recorded := recordedPages(t, target.Snapshot)
	recorded["/debug/mesh"], recorded["/metrics"] = "{}", "citadel_server_root_cert_expiry_timestamp 1.8e+09\n"
	object := func(kind, annotations, spec string) string {
		return `{"kind":"` + kind + `","apiVersion":"security.istio.io/v1","metadata":{"namespace":"shop","name":"x","annotations":{` + annotations + `}},"spec":{` + spec + `}},`
	}
	const authorization = "AuthorizationPolicy"
	recorded = recorded.with("/debug/configz", "[", "["+object(authorization, `"meshwright.io/intents":"extraneous"`, ""))
	livedIn := recorded.with("/debug/configz", "[", "["+object(authorization, "", `"rules":[{}]`)+object(authorization, "", `"action":"AUDIT"`)+
		object(authorization, `"istio.io/dry-run":"true"`, "")+object("PeerAuthentication", "", ""))

	want := istiod.Observation{
		Version: compareTarget(t, target, recorded).Observation.Version, // objects that Meshwright does not manage don't affect the version
		Proxies: map[string]istiod.ProxyStatus{"web-1.shop": {IsSynced: true}, "web-2.shop": {}},
		Meshes:  []istiod.MeshConfig{{Release: "unknown", CA: istiod.CA{RootExpiry: time.Unix(1.8e9, 0)}}},
		ForeignPolicies: []istiod.Policy{{
			PolicyFacts: intent.PolicyFacts{Kind: authorization, Namespace: "shop", Name: "x", Action: "ALLOW", HasRules: true, IsUnconditional: true, Digest: "28b437499a16b778"},
			Rules:       []byte(`{"rules":[{}]}`),
		}},
		ManagedAllows: []istiod.Policy{{PolicyFacts: intent.PolicyFacts{Namespace: "shop"}}}, // the extraneous policy
	}
	start := time.Now()
	got := compareTarget(t, target, livedIn).Observation
	want.ReadAt = slices.MaxFunc([]time.Time{start, got.ReadAt}, time.Time.Compare)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestInheritedMode has a PeerAuthentication that sets the mode of only one port.
func TestInheritedMode(t *testing.T) {
	target := istiod.Target{Snapshot: istiodtest.ReadSnapshot(t, "testdata/sent.yaml")}
	recorded := recordedPages(t, target.Snapshot)
	recorded["/debug/mesh"], recorded["/metrics"] = `{"rootNamespace":"root"}`, ""
	object := func(namespace, year, spec string) string {
		return `{"kind":"PeerAuthentication","apiVersion":"security.istio.io/v1","metadata":{"namespace":"` + namespace + `","name":"p` + year +
			`","creationTimestamp":"` + year + `-01-01T00:00:00Z"},"spec":{` + spec + `}},`
	}
	const strict, disabled = `"mtls":{"mode":"STRICT"}`, `"mtls":{"mode":"DISABLE"}`
	onPort := object("books", "2020", `"selector":{"matchLabels":{"app":"a"}},"portLevelMtls":{"90":{"mode":"PERMISSIVE"},"91":{}}`)
	for others, want := range map[string]string{
		object("other", "2021", strict):                                     "PERMISSIVE",
		object("root", "2021", strict):                                      "STRICT",
		object("root", "2021", strict) + object("books", "2022", disabled):  "DISABLE",
		object("books", "2022", disabled) + object("books", "2021", strict): "STRICT",
		object("books", "2021", "") + object("books", "2022", strict):       "PERMISSIVE",
	} {
		got := compareTarget(t, target, recorded.with("/debug/configz", "[", "["+onPort+others)).Observation.ForeignPolicies[0]
		if diff := cmp.Diff([]intent.PortMode{{Port: 90, Mode: "PERMISSIVE"}}, got.PortModes); diff != "" || got.Mode != want {
			t.Errorf("beside %s, the mode is %s, want %s\n%s", others, got.Mode, want, diff)
		}
	}
}

func TestDebugDisabled(t *testing.T) {
	target := istiod.Target{Snapshot: istiodtest.ReadSnapshot(t, "testdata/sent.yaml")}
	disabled := pages{"/version": "1.29.6-0-Clean"}
	for name, istiods := range map[string][]pages{"all": {disabled, disabled}, "one": {disabled, recordedPages(t, target.Snapshot)}, "not an istiod": {{}}} {
		if got := compareTarget(t, target, istiods...); got.IsDebugDisabled != (name == "all") || got.Observation.Err == nil {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// TestAppliedObjects checks an istiod that has none of the objects of a cluster with delivery: bundle.
func TestAppliedObjects(t *testing.T) {
	snap := istiodtest.ReadSnapshot(t, "testdata/sent.yaml")
	serving := recordedPages(t, snap)
	serving["/debug/configz"] = "[]"
	snap = snap.WithDescription(snapshot.Description{Delivery: v1.DeliverBundle})
	for name, test := range map[string]struct {
		istiod          pages
		isApplied       bool
		istiods, unused int
	}{
		"not applied yet":    {serving, false, 1, 0},
		"applied":            {serving, true, 1, 10},
		"istiod is starting": {serving.with("/debug/syncz", serving["/debug/syncz"], "[]"), true, 0, 0},
	} {
		report := compareTarget(t, istiod.Target{Snapshot: snap, IsApplied: test.isApplied}, test.istiod).Report
		if len(report.Istiods) != test.istiods || len(report.Unused) != test.unused {
			t.Errorf("%s: %v", name, report)
		}
	}
}

// TestIstiodCatchesUp checks that the objects that an istiod has not read from the API server yet are not reported
// as unused.
func TestIstiodCatchesUp(t *testing.T) {
	snap := istiodtest.ReadSnapshot(t, "testdata/sent.yaml")
	synced := recordedPages(t, snap)
	empty := synced.with("/debug/configz", synced["/debug/configz"], "[]")
	target := istiod.Target{Snapshot: snap.WithDescription(snapshot.Description{Delivery: v1.DeliverBundle}), IsApplied: true}
	want := compareTarget(t, target, synced).Report

	c := istiod.DefaultConfig()
	c.URLs, c.SettleTime = []string{serve(t, empty, empty, empty, synced)}, 0
	reader, err := istiod.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := reader.Compare(t.Context(), target); err != nil || got.Report.Accepted != want.Accepted {
		t.Errorf("an istiod that syncs after its last reading uses %d objects, want %d: %v", got.Report.Accepted, want.Accepted, err)
	}

	target.MayLag = true
	const lags = "istiod has not caught up with the API server, which was unavailable a moment ago"
	if got := compareTarget(t, target, empty); len(got.Report.Unused) > 0 || !strings.Contains(fmt.Sprint(got.Observation.Err), lags) {
		t.Errorf("after an outage of the API server, the report is %v, and the error is %v", got.Report, got.Observation.Err)
	}
}
