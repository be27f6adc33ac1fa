package intentapi_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// A sentBundle is the revision and hash that identify a bundle in a report.
type sentBundle struct{ revision, hash string }

func (s *server) fetchBundle(cluster string) sentBundle {
	r := s.must(200, "GET", urlOf(cluster)+"/bundle", "")
	return sentBundle{r.header.Get("Meshwright-Revision"), r.header.Get("ETag")}
}

func (s *server) reportBundle(status int, cluster string, b sentBundle, objects string) {
	s.t.Helper()
	s.must(status, "POST", urlOf(cluster)+"/reports", `{"revision":`+b.revision+`,"hash":`+b.hash+`,"objects":[`+objects+`]}`)
}

func TestReportWithWrongTime(t *testing.T) {
	s := start(t)
	s.fleet()
	body := s.must(400, "POST", urlOf(edge1)+"/reports", `{"revision":1,"hash":"0","objects":[],"repairs":[{"kind":"Namespace","name":"shop","at":"noon"}]}`).body
	if !strings.Contains(body, "repairs") || !strings.Contains(body, "RFC 3339") {
		t.Errorf("the rejection is %s", body)
	}
}

// TestReportAcknowledgesOnlyASentBundle has an installer report bundles that it never received, during a rollout.
func TestReportAcknowledgesOnlyASentBundle(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, installer := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("installer"))
	old := installer.fetchBundle(edge1)
	installer.reportBundle(204, edge1, old, "")
	installer.reportBundle(422, edge1, sentBundle{"1000000000000000", old.hash}, "")
	name := root.must(202, "PUT", canaryPath+serverFirst, canary).header.Get("Location")
	state := func() response.State {
		st := s.store.State()
		s.delivery.WaitForBuild(t.Context(), st.Revision())
		return s.delivery.Rollout(t.Context(), st, st.Get(intent.Path(name)))["acme/edge-1"].Sync.State
	}
	sent := installer.fetchBundle(edge1)
	const failure = `{"kind":"Secret","namespace":"bank","name":"never-sent","state":"Failed"}`
	for what, b := range map[string]sentBundle{
		"the old bundle":           {sent.revision, old.hash},
		"a made-up bundle":         {sent.revision, `"0123"`},
		"another cluster's bundle": {sent.revision, root.fetchBundle(acmePrefix + "edge-2").hash},
	} {
		for _, objects := range []string{"", failure} {
			installer.reportBundle(204, edge1, b, objects)
			diff(t, "the state after a report of "+what, response.StateOffline, state())
		}
	}
	installer.reportBundle(204, edge1, sent, failure)
	diff(t, "the state after the failure of an object that was never sent", response.StateInSync, state())

	installer.reportBundle(204, edge1, sentBundle{sent.revision, old.hash}, "")
	diff(t, "the state before the honest report", response.StateOffline, state())
	// The truthful report arrives after a newer write, as is usual for a busy cluster.
	root.must(200, "PUT", clientPath, webReading("/basket/7"))
	if installer.fetchBundle(edge1).hash == sent.hash {
		t.Fatal("the bundle has not changed")
	}
	installer.reportBundle(204, edge1, sent, "")
	diff(t, "the state after the honest report", response.StateInSync, state())
}

// TestReportEndsNoDrainingRouteAndCompletesNoDeletion has the installer of a caller's cluster report a revision
// whose bundle it has not fetched.
func TestReportEndsNoDrainingRouteAndCompletesNoDeletion(t *testing.T) {
	s, issuer := startWithAccess(t)
	const edge2 = acmePrefix + "edge-2"
	root, installer := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("installer-elsewhere"))
	root.must(201, "PUT", canaryPath, canary)
	old := installer.fetchBundle(edge2)
	installer.reportBundle(204, edge2, old, "")
	root.must(200, "DELETE", canaryPath, "")
	progress := func() []bool {
		return []bool{
			strings.Contains(fmt.Sprint(root.must(200, "GET", servicePath+"/status", "").member(t, "warnings")), "gateways keep the routes"),
			strings.Contains(root.inEffect(canaryPath)["acme/edge-2"], "VirtualService"),
		}
	}
	for _, hash := range []string{old.hash, `"0123"`} {
		installer.reportBundle(204, edge2, sentBundle{root.currentRevision(), hash}, `{"kind":"Service","name":"x","state":"Failed"}`)
		installer.reportBundle(204, edge2, sentBundle{root.currentRevision(), hash}, "")
		diff(t, "retained, and in force", []bool{true, true}, progress())
	}
	installer.reportBundle(204, edge2, installer.fetchBundle(edge2), "")
	diff(t, "after the honest report", []bool{false, false}, progress())
}

func TestMoveFromIstiodToInstaller(t *testing.T) {
	for name, test := range map[string]struct {
		delivery string
		hasAgent bool
		want     response.State
	}{
		"only an installer":        {"bundle", false, response.StateInSync},
		"istiod is still expected": {"both", false, response.StateOffline},
		"an agent is expected":     {"bundle", true, response.StateOffline},
	} {
		var ahead atomic.Int64
		s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
			c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		})
		s.fleet()
		state := func() response.State {
			var status response.ClusterStatus
			parseInto(t, s.must(200, "GET", edge1URL+"/status", "").body, &status)
			return status.Sync.State
		}
		istiod := s.connect("edge-1", "sotw")
		s.patchSpec(edge1URL, `"delivery":"`+test.delivery+`"`)
		if test.hasAgent {
			s.must(201, "POST", edge1URL+"/join-tokens", "{}")
		}
		applied := s.fetchBundle(edge1URL)
		s.reportBundle(204, edge1URL, applied, "")

		istiod.Close()
		diff(t, name+": the whole site may be down", response.StateOffline, state())
		ahead.Store(int64(time.Minute))
		s.reportBundle(204, edge1URL, applied, "")
		diff(t, name+": the installer repeats its report", test.want, state())
	}
}
