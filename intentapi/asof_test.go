package intentapi_test

import (
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// TestMoments checks each way to name a point in the history, in each request that accepts one.
func TestMoments(t *testing.T) {
	var day atomic.Int64
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time { return time.Date(2026, time.March, int(day.Load()), 12, 0, 0, 0, time.UTC) }
	})
	for _, network := range []string{"n1", "n2", "n3"} { // on March 1, 2 and 3
		day.Add(1)
		s.do("PUT", edge1URL, clusterBody(network))
	}
	day.Store(9)

	for moment, want := range map[string]string{
		"2": "2", "2026-03-03": "2", "2026-03-02T12:00:00Z": "2", "2026-03-02T11:59:59.999Z": "1", "2026-03-02T12:30:00+01:00": "1",
		"2026-03-02 12:00": "2", "2026-03-02T11:59:59": "1", "2026-03-02T12:30+01:00": "1", "1w": "2", "7d1s": "1", "144h": "3", "0s": "3",
	} {
		query := url.QueryEscape(moment)
		doc := s.must(200, "GET", edge1URL+"?at="+query, "")
		diff(t, "the document and revision at "+moment, []any{"n" + want, want}, []any{doc.member(t, "spec").(map[string]any)["network"], doc.header.Get("Meshwright-Revision")})
		diff(t, "the changes since "+moment, nil, s.must(200, "GET", "/v2/diff?to="+want+"&from="+query, "").member(t, "documents"))
	}
	for _, moment := range []string{"", "tuesday", "-1h", "1.5", "2026-02-30", "03/02/2026"} {
		s.must(400, "GET", edge1URL+"?at="+url.QueryEscape(moment), "")
	}
	s.must(400, "GET", "/v2/clusters?watch=true&at=1", "")
	s.must(400, "PUT", edge1URL+"?at=1", clusterBody("n4"))
	diff(t, "a missing object", "at revision 1, service basket not found", s.rejection(404, "GET", "/v2/resolve?kind=service&name=basket&at=1", ""))
	diff(t, "a future revision", "revision 4 does not exist yet; the latest revision is 3", s.rejection(404, "GET", edge1URL+"?at=4", ""))

	for _, path := range []string{
		edge1 + "?", "/v2/table/clusters?", "/v2/clusters?", "/v2/resolve?kind=clusters&name=acme/edge-1&", "/v2/traffic?",
		"/v2/why?client=a&service=b&", "/v2/callers?service=b&", "/v2/calls?app=a&",
	} {
		diff(t, path, "the history does not go back to 2026-02-23T12:00:00Z: the oldest available revision is 1 (2026-03-01T12:00:00Z)", s.rejection(410, "GET", path+"at=2w", ""))
	}
	s.must(200, "POST", edge1URL+"/rollback", `{"to":"2026-03-02"}`)
	diff(t, "the network after a rollback", "n1", s.must(200, "GET", edge1URL, "").member(t, "spec").(map[string]any)["network"])
}

const readBasket = "/v2/why?client=web&service=" + servicePath + "&method=GET&path=/basket/1"

// TestPastCalls checks that nothing that has happened since a revision affects the answers for that revision.
func TestPastCalls(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z"))
	s.fleet()
	paths := []string{
		readBasket, strings.Replace(readBasket, "GET", "PUT", 1),
		"/v2/callers?service=" + servicePath, "/v2/calls?app=web", "/v2/traffic?", "/v2/traffic?cluster=acme/edge-1",
		"/v2/table/clusters?", "/v2/table/services?", "/v2/services?", "/v2/resolve?kind=clients&name=web&", clientPath + "?",
	}
	read := func() (answers []any) {
		for _, path := range paths {
			answers = append(answers, s.must(200, "GET", path+"&at=7", "").decoded(t))
		}
		return answers
	}
	want := read()

	var allowed, refused response.Explanation
	parseInto(t, encode(t, want[0]), &allowed)
	parseInto(t, encode(t, want[1]), &refused)
	diff(t, "the verdicts", []response.Verdict{response.VerdictAllowed, response.VerdictRefused}, []response.Verdict{allowed.Verdict, refused.Verdict})
	diff(t, "the evidence", []response.ClusterEvidence{}, allowed.Clusters)
	diff(t, "the advice for the past", "", refused.Fix+refused.Document)
	diff(t, "the notes", []string{
		"This answer is based on the configuration that each cluster was assigned at revision 7 (2026-01-02T03:04:05Z).",
		"The hub keeps no history of acknowledgments or health. A cluster that was offline may still have used an older configuration.",
	}, allowed.Notes)

	s.stayInSync("edge-1", "edge-2")
	diff(t, "the answers after the clusters have connected", want, read())
	s.must(200, "DELETE", clientPath+"?cascade=true", "")
	diff(t, "the answers after a revocation", want, read())
	s.quarantine()
	diff(t, "the answers after a quarantine", want, read())
	s.must(200, "DELETE", groupPath+"?cascade=true", "")
	s.must(200, "DELETE", acmePrefix+"edge-2", "")
	diff(t, "the answers after the caller's cluster was deleted", want, read())
}

// TestPastUsesCurrentRoles checks that a role binding in the history neither grants nor withholds access.
func TestPastUsesCurrentRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, viewer := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("viewer"))
	whileViewer := root.currentRevision()
	statuses := func(revision string) (out []int) {
		for _, path := range []string{readBasket, "/v2/callers?service=" + servicePath, servicePath + "?", "/v2/resolve?kind=service&name=basket"} {
			out = append(out, viewer.do("GET", path+"&at="+revision, "").status)
		}
		for _, path := range []string{"/v2/traffic", "/v2/table/services", "/v2/services"} {
			out = append(out, min(1, strings.Count(viewer.must(200, "GET", path+"?at="+revision, "").body, "basket")))
		}
		return out
	}
	diff(t, "before the role was granted", []int{200, 200, 200, 200, 1, 1, 1}, statuses("7"))

	root.must(200, "PUT", "/v2/role-bindings/viewer", `{"spec":{"role":"viewer","project":"bank","subjects":[{"user":"`+issuer.URL+`#viewer"}]}}`)
	diff(t, "after the role was revoked", []int{404, 404, 403, 404, 0, 0, 0}, statuses(whileViewer))
}

// TestPastThatIsUnknown checks the calls of clusters whose earlier configuration the history does not determine.
func TestPastThatIsUnknown(t *testing.T) {
	s := start(t)
	s.fleet()
	const generator = "/v2/generators/g"
	s.as("", intent.PutOp(generator, &v1.GeneratorSpec{Host: "g", Port: 1}))
	s.as("", intent.PutOp(intent.GeneratorResultPath(generator, edge1), &v1.GeneratorResultSpec{}))
	s.quarantine()
	for revision, want := range map[string]string{
		"7":                 "its objects from external generators have changed since then, and have no history",
		s.currentRevision(): "it was quarantined, and kept an older configuration",
	} {
		var e response.Explanation
		parseInto(t, s.must(200, "GET", "/v2/why?client=basket&cluster=acme/edge-1&service="+servicePath+"&at="+revision, "").body, &e)
		diff(t, "revision "+revision, response.Outcome{
			Verdict: response.VerdictUnknown, Cause: response.CauseUnknownRevision, Message: "the configuration of acme/edge-1 is unknown, because " + want,
		}, e.Outcome)
	}
}
