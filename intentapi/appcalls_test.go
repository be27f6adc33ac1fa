package intentapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
)

var (
	webPods    = intent.Pods{Namespace: "shop", Selector: "app=web"}
	basketPods = intent.Pods{Namespace: "shop", Selector: "app=basket"}
)

// callTo returns the record of a call from a service account in namespace shop, as basket's sidecar reports it.
func callTo(account string, reason intent.FailureReason, age time.Duration) intent.FailedCallFacts {
	at := time.Now().Add(-age)
	return intent.FailedCallFacts{
		FailedCallKey: intent.FailedCallKey{
			Reporter: basketPods, IsIncoming: true, Reason: reason, Caller: intent.Account{Namespace: "shop", Name: account}, Port: 8080, Method: "PUT", Path: "/basket",
		},
		TrustDomain: "cluster.local", Count: 3, FirstSeen: at, LastSeen: at,
	}
}

// reportFailedCalls stores healthy facts with the given records for a cluster.
func (s *server) reportFailedCalls(cluster string, calls ...intent.FailedCallFacts) {
	s.t.Helper()
	s.reportFacts(cluster, strings.Replace(healthyFacts, "{", `{"receivesFailedCalls":true,"failedCalls":`+encode(s.t, calls)+",", 1))
}

// turnOnReports sets reportFailedCalls in a cluster's record.
func (s *server) turnOnReports(cluster string) {
	s.t.Helper()
	s.patchSpec(acmePrefix+cluster, `"reportFailedCalls":true`)
}

// appCalls summarizes the calls of an app.
func (s *server) appCalls(query string) string {
	s.t.Helper()
	var app response.AppCalls
	parseInto(s.t, s.must(200, "GET", "/v2/calls?app="+query, "").body, &app)
	text := fmt.Sprint(app.Verdict, ", reporting ", app.Reporting)
	for _, c := range app.Calls {
		text += fmt.Sprintf(", %s %s", c.Service.Name(), c.Cause)
	}
	for _, c := range app.FailedCalls {
		text += fmt.Sprintf(", %s on %s", c.Reason, c.Cluster)
	}
	return text
}

// TestFailingServices checks that only the readers of a project see its failing services in the fleet's status.
func TestFailingServices(t *testing.T) {
	t.Parallel()
	s, issuer := startWithAccess(t)
	s = s.withToken(issuer.Token("root"))
	s.turnOnReports("edge-1")
	s.acknowledgeAll(s.connect("edge-1", clusters.AgentProtocol), "edge-1")
	refused := callTo("web", intent.FailureNoConnection, 0)
	refused.IsPersistent = true
	refused.Rate.IsFrequent = true
	s.reportFailedCalls("edge-1", refused)

	basket := response.FailingService{
		Service: "shop/production/basket", Project: "shop", IsOutage: true, Servers: response.FailingClusters{Outage: 1, Reporting: 1}, Cluster: "acme/edge-1",
	}
	for user, want := range map[string][]response.FailingService{"viewer": {basket}, "viewer-elsewhere": nil} {
		var status response.FleetStatus
		parseInto(t, s.withToken(issuer.Token(user)).must(200, "GET", "/v2/status", "").body, &status)
		diff(t, user, want, status.FailingServices)
	}
}

// TestAppCalls checks which records are listed for web on edge-2 and for basket on edge-1, and which of them
// change the verdict.
func TestAppCalls(t *testing.T) {
	t.Parallel()
	s, issuer := startWithAccess(t)
	s = s.withToken(issuer.Token("root"))
	var istiods []*clusters.Connection
	for _, name := range []string{"edge-1", "edge-2"} {
		istiods = append(istiods, s.connect(name, "sotw"))
		s.confirmAll(istiods[len(istiods)-1], name)
	}
	diff(t, "without an agent", "allowed, reporting Off, basket DependsOnRequest", s.appCalls("web"))
	for _, c := range istiods {
		c.Close()
	}

	s.turnOnReports("edge-1")
	s.turnOnReports("edge-2")
	s.acknowledgeAll(s.connect("edge-1", clusters.AgentProtocol), "edge-1")
	agent := s.connect("edge-2", clusters.AgentProtocol)
	s.acknowledgeAll(agent, "edge-2")
	timeout := intent.FailedCallFacts{
		FailedCallKey: intent.FailedCallKey{Reporter: webPods, Reason: intent.FailureTimeout, Host: "pay.example.com", Port: 443},
		Count:         1, FirstSeen: time.Now(), LastSeen: time.Now(),
	}
	fromElsewhere := callTo("web", intent.FailureDenied, 0)
	fromElsewhere.TrustDomain = "other.example"
	type records = []intent.FailedCallFacts
	const declared = ", reporting Current, basket DependsOnRequest"
	for name, c := range map[string]struct {
		server, client records
		want           string
	}{
		"no records":            {nil, nil, "allowed" + declared},
		"an undeclared host":    {nil, records{timeout}, "unknown" + declared + ", Timeout on acme/edge-2"},
		"a denial by a callee":  {records{callTo("web", intent.FailureDenied, 0)}, nil, "unknown" + declared + ", Denied on acme/edge-1"},
		"an old denial":         {records{callTo("web", intent.FailureDenied, time.Hour)}, nil, "allowed" + declared + ", Denied on acme/edge-1"},
		"an audited call":       {records{callTo("web", intent.FailureAudited, 0)}, nil, "allowed" + declared + ", Audited on acme/edge-1"},
		"another caller's call": {records{callTo("thief", intent.FailureDenied, 0), fromElsewhere}, nil, "allowed" + declared},
	} {
		s.reportFailedCalls("edge-1", c.server...)
		s.reportFailedCalls("edge-2", c.client...)
		diff(t, name, c.want, s.appCalls("web"))
	}

	s.reportFailedCalls("edge-1", callTo("thief", intent.FailureDenied, 0))
	diff(t, "the callee", "unknown, reporting Current, Denied on acme/edge-1", s.appCalls("basket"))
	s.withToken(issuer.Token("viewer-elsewhere")).must(404, "GET", "/v2/calls?app=basket&cluster=acme/edge-1", "")
	s.must(400, "GET", "/v2/calls?app=", "")

	// Both apps run on edge-1.
	s.must(200, "PUT", groupPath+"?confirm=true", strings.ReplaceAll(s.must(200, "GET", groupPath, "").body, "edge-2", "edge-1"))
	s.acknowledgeAll(s.connect("edge-1", clusters.AgentProtocol), "edge-1")
	s.reportFailedCalls("edge-1", callTo("web", intent.FailureDenied, 0))
	diff(t, "a denial in the app's cluster", "refused"+declared+", Denied on acme/edge-1", s.appCalls("web"))

	agent.Close()
	if got := s.appCalls("web&cluster=acme/edge-2"); !strings.Contains(got, "reporting Stale") {
		t.Errorf("an offline cluster has the answer %q", got)
	}
}

// TestAllAnswersShowFailures checks that an app's calls, one call, the callers and the graph judge a timeout alike.
func TestAllAnswersShowFailures(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.fleet()
	for _, name := range []string{"edge-1", "edge-2"} {
		s.turnOnReports(name)
		istiod := s.connect(name, "sotw")
		s.confirmAll(istiod, name)
		istiod.Close()
		s.acknowledgeAll(s.connect(name, clusters.AgentProtocol), name)
		s.reportFailedCalls(name)
	}
	at := time.Now().UTC().Truncate(time.Second)
	key := intent.FailedCallKey{Reporter: webPods, Reason: intent.FailureTimeout, Host: "basket.shop.svc.cluster.local", Port: 8080}
	for isPersistent, verdict := range map[bool]string{false: "allowed", true: "unknown"} {
		s.reportFailedCalls("edge-2", intent.FailedCallFacts{FailedCallKey: key, Count: 163, FirstSeen: at, LastSeen: at, IsPersistent: isPersistent})
		for i, url := range []string{"/v2/calls?app=web", "/v2/why?client=web&service=service/basket&method=GET&path=/basket/1", "/v2/callers?service=service/basket", "/v2/traffic"} {
			got := s.must(200, "GET", url, "")
			isShown := strings.Contains(got.body, "time out (records: 163, the last at "+at.Format(time.RFC3339)+")")
			diff(t, url, [2]bool{true, isPersistent}, [2]bool{isShown, strings.Contains(got.body, string(response.CauseCallsFailing))})
			if i < 2 {
				diff(t, url, verdict, got.member(t, "verdict"))
			}
		}
	}
}
